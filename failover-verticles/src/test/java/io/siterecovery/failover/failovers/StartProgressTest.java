package io.siterecovery.failover.failovers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class StartProgressTest {

  private static final ClusterId DR = new ClusterId("dr");

  private final StartProgress progress = new StartProgress();
  private final FailoverMemory first = new FailoverMemory();

  @Test
  void the_timeout_counts_from_the_last_vm_that_the_site_has_started_for_any_failover() {
    progress.observe(first, DR, 5, 0, at(100));
    progress.observe(new FailoverMemory(), DR, 1, 0, at(200));
    assertThat(progress.countsFrom(DR, at(10))).isEqualTo(at(200));

    progress.observe(first, DR, 5, 1, at(300));

    assertThat(progress.countsFrom(DR, at(10))).isEqualTo(at(300));
    assertThat(progress.countsFrom(DR, at(400))).isEqualTo(at(400));
    assertThat(progress.countsFrom(new ClusterId("primary"), at(10))).isEqualTo(at(10));
  }

  @Test
  void a_vm_that_keeps_crashing_is_no_progress() {
    progress.observe(first, DR, 1, 1, at(20));
    progress.observe(first, DR, 0, 0, at(30));
    progress.observe(first, DR, 1, 1, at(40));

    assertThat(progress.countsFrom(DR, at(10))).isEqualTo(at(20));
  }

  private static Instant at(int seconds) {
    return Instant.ofEpochSecond(seconds);
  }
}
