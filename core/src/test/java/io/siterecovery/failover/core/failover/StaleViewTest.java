package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.refusal.RequestCause;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaleViewTest extends FailoverScene {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # step  | lock    | frozen | seconds left | reads
          Proving | ours    | false  |  1           | false
          Proving | ours    | false  | -1           | false
          Proving | ours    | true   |  0           | false
          Proving | ours    | true   | -1           | true
          Proving | free    | false  |  1           | true
          Proving | another | false  |  1           | true
          Proving | unknown | false  |  1           | true
          Closing | free    | false  |  1           | false
          Closing | free    | true   | -1           | true
          """)
  void the_ownership_is_read_before_it_fails_a_failover(
      String step, String lock, boolean frozen, int secondsLeft, boolean reads) {
    Ownership ofAnother =
        AT_SOURCE.lockedBy(new Ownership.Lock("other-uid", "other"), accepted().historyEntry());
    Optional<ObservedOwnership> cached =
        Optional.ofNullable(
                Map.of("ours", CLOSED, "free", AT_SOURCE, "another", ofAnother).get(lock))
            .map(ownership -> new ObservedOwnership("uid", "1", ownership));

    assertThat(StaleView.needsOwnershipRead(state(step, secondsLeft), cached, frozen, NOW))
        .isEqualTo(reads);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # step  | next        | cancelled | seconds left | undetermined | waits
          Proving | RollingBack | false     | 1            | true         | true
          Closing | RollingBack | false     | 1            | true         | false
          Proving | Proving     | false     | 1            | true         | false
          Proving | RollingBack | true      | 1            | true         | false
          Proving | RollingBack | false     | 0            | true         | false
          Proving | RollingBack | false     | 1            | false        | false
          """)
  void a_rollback_waits_until_the_state_of_the_source_is_known(
      String step,
      String next,
      boolean cancelled,
      int secondsLeft,
      boolean undetermined,
      boolean waits) {
    world.cancelled = cancelled;
    Decision decision = Decision.of(state(next, secondsLeft));

    assertThat(
            StaleView.givesUpEarly(
                state(step, secondsLeft), decision, world.observe(), undetermined))
        .isEqualTo(waits);
  }

  private static Active state(String step, int secondsLeft) {
    Instant deadline = NOW.plusSeconds(secondsLeft);
    return switch (step) {
      case "Closing" -> new Closing(accepted(), deadline);
      case "Proving" -> new Proving(accepted(), CLOSED_AT, deadline);
      case "RollingBack" ->
          new RollingBack(
              accepted(), new Refusal(new RequestCause.CancelledBeforeStart()), deadline);
      default -> throw new IllegalArgumentException(step);
    };
  }
}
