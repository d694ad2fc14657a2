package io.siterecovery.sandbox.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressDeadlineTest {
  private long now;
  private final ProgressDeadline deadline =
      new ProgressDeadline(Duration.ofNanos(120), List.of(), () -> now);

  @Test
  void it_counts_from_the_last_progress() {
    now = 100;
    deadline.progressed();
    now = 220;
    assertThat(deadline.hasPassed()).isFalse();
    now = 221;
    assertThat(deadline.hasPassed()).isTrue();
  }

  @Test
  void endless_progress_does_not_extend_it_forever() {
    now = 601;
    deadline.progressed();
    assertThat(deadline.hasPassed()).isTrue();
  }
}
