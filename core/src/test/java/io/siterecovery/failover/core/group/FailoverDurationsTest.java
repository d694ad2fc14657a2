package io.siterecovery.failover.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.model.FailoverStatus.Estimate;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailoverDurationsTest {

  @Test
  void a_group_that_never_failed_over_has_no_estimate() {
    assertThat(FailoverDurations.NONE.estimate()).isEmpty();
  }

  @Test
  void estimates_are_the_groups_own_past() {
    List<Duration> took =
        IntStream.rangeClosed(1, 20).mapToObj(s -> Duration.ofSeconds(10L * s)).toList();
    assertThat(new FailoverDurations(took.reversed()).estimate().map(Estimate::described))
        .contains("100 s, 95th percentile 4 min (based on 20 failovers)");
    assertThat(
            new FailoverDurations(List.of(Duration.ofMillis(180)))
                .estimate()
                .map(Estimate::described))
        .contains("1 s, 95th percentile 1 s (based on 1 failover)");
  }
}
