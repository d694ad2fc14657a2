package io.siterecovery.failover.core.status;

import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.ProtectionZoneStatus.RiskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * History of the data at risk, in the status of a ProtectionZone for the whole deployment, and in
 * the status of each group. Each entry of the zone is a write, so a small change or a short
 * decrease makes no entry there.
 */
public final class RiskRecord {

  private static final Duration KEPT = Duration.ofDays(1);
  private static final int MAX_OF_ZONE = 200;

  /**
   * The greatest recent value.
   *
   * @param bytes 0, or a power of two that the measured value does not exceed
   */
  public record Peak(long bytes, Instant since) {

    /** A greater value counts at once, a smaller one only after this time. */
    private static final Duration HELD = Duration.ofMinutes(1);

    public Peak next(long measured, Instant now) {
      long shown = EventRate.shown(bytes, measured);
      return shown > bytes || (shown < bytes && !now.isBefore(ends()))
          ? new Peak(shown, now)
          : this;
    }

    /** The time from which a smaller value counts. */
    public Instant ends() {
      return since.plus(HELD);
    }
  }

  /** The zone's history with the present value; null if there has never been data at risk. */
  public static @Nullable List<RiskStatus> with(
      @Nullable List<RiskStatus> past, long bytes, boolean unknown, Instant now) {
    return with(past, new RiskStatus(now, bytes, unknown ? true : null), MAX_OF_ZONE);
  }

  /** A group's history with the present value, which is absent while it has no active site. */
  public static @Nullable List<RiskStatus> with(
      @Nullable List<RiskStatus> past, @Nullable DataAtRisk risk, Instant now) {
    return risk == null
        ? past
        : with(
            past,
            new RiskStatus(now, risk.bytes(), risk.unknown()),
            ProtectionGroupStatus.MOST_RISKS);
  }

  private static @Nullable List<RiskStatus> with(
      @Nullable List<RiskStatus> past, RiskStatus present, int max) {
    Instant now = present.at();
    if (past == null || past.isEmpty()) {
      return present.bytes() == 0 && present.unknown() == null ? null : List.of(present);
    }
    RiskStatus last = past.getLast();
    if (new RiskStatus(now, last.bytes(), last.unknown()).equals(present)) {
      return past;
    }
    List<RiskStatus> next = new ArrayList<>(past);
    next.add(present);
    // The entry before the last day stays, because it has the value with which that day began.
    while (next.size() > max || !next.get(1).at().isAfter(now.minus(KEPT))) {
      next.removeFirst();
    }
    return List.copyOf(next);
  }

  private RiskRecord() {}
}
