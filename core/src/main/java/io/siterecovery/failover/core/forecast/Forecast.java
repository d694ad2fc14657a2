package io.siterecovery.failover.core.forecast;

import io.siterecovery.failover.core.layout.Fix;
import java.util.Optional;

/**
 * What the loss of a site would mean for a disk, why, and what improves it.
 *
 * @param why a clause that is the same for all disks with this cause; empty for the best outcome
 */
public record Forecast<O extends Enum<O>>(O outcome, String why, Optional<Fix> fix) {

  /** The outcome if the active site is lost, from the best to the worst. */
  public enum Emergency {
    UNATTENDED,
    CONFIRMATION_NEEDED,
    UNKNOWN,
    DATA_AT_RISK,
    NOT_RECOVERABLE
  }

  /** The outcome if the standby site or the link to it is lost, from the best to the worst. */
  public enum StandbyLoss {
    RUNS_ON,
    UNKNOWN,
    FREEZES
  }

  public static <O extends Enum<O>> Forecast<O> of(O outcome, String why) {
    return new Forecast<>(outcome, why, Optional.empty());
  }
}
