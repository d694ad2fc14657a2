package io.siterecovery.failover.core.snapshot;

import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.testfailover.CronSchedule;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.model.ProtectionGroupSpec.SnapshotSchedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** A group's {@code spec.snapshots}, parsed and with its defaults. */
public record Schedule(CronSchedule times, Duration window, int keep) {

  private static final int DEFAULT_KEEP = 7;

  /** The field as the user wrote it; empty if the group takes no snapshots. */
  public static Optional<SnapshotSchedule> in(GroupObservation observed) {
    return observed.definition().map(definition -> definition.spec().snapshots());
  }

  /**
   * @throws IllegalArgumentException with a user-facing message
   */
  public static Schedule of(SnapshotSchedule spec) {
    return new Schedule(
        CronSchedule.parse(spec.cron(), spec.timeZone()),
        ScheduledTestPolicy.window(spec.window()),
        Objects.requireNonNullElse(spec.keep(), DEFAULT_KEEP));
  }

  /** The last scheduled time. Every valid schedule has one. */
  public Instant latest(Instant now) {
    return times.latest(now).orElse(Instant.EPOCH);
  }

  /** The last scheduled time whose snapshot must exist by now. */
  Instant lastOwed(Instant now) {
    return latest(now.minus(window).minus(SnapshotManifests.MAX_DURATION));
  }
}
