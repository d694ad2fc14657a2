package io.siterecovery.failover.core.protection;

import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.model.Condition;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Initial sync progress of a VM's disks, rounded to limit status writes. */
public record InitialSyncProgress(long total, long left) {

  /** If the amount does not change for this long, users are told to check the connection. */
  static final Duration STALLED = Duration.ofMinutes(10);

  /** The DRBD Operator may report several times a second, and each update is a status write. */
  private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(5);

  private static final String CONDITION = "Syncing";
  private static final double GIB = 1L << 30;

  public static InitialSyncProgress of(List<Volume> volumes) {
    long total = 0;
    long left = 0;
    for (Volume volume : volumes) {
      long size = volume.here().spec().map(DrbdVolumeSpec::sizeBytes).orElse(0L);
      total += size;
      left += Math.min(size, left(volume, size));
    }
    return new InitialSyncProgress(total, left);
  }

  /** DRBD knows what is left only once the replicas have met; until then, everything is. */
  private static long left(Volume volume, long size) {
    if (volume.replicas().allMatch(r -> r.is("Synced") || (r.is("Ready") && !r.isBehind()))) {
      return 0;
    }
    return volume
        .replicas()
        .flatMap(replica -> Stream.ofNullable(replica.status().outOfSyncBytes()))
        .filter(bytes -> bytes > 0)
        .max(Long::compare)
        .orElse(size);
  }

  public int percent() {
    return total == 0 ? 0 : (int) ((total - left) * 100 / total);
  }

  ProtectionRequestStatus shownOn(
      ProtectionRequestStatus status, Optional<Duration> rest, Instant now) {
    Condition before = shown(status).orElse(null);
    boolean copying = left > 0;
    String reason = copying ? "Copying" : "Synced";
    ProtectionRequestStatus.Sync progress = new ProtectionRequestStatus.Sync(percent(), left);
    String amount = described(progress);
    if (before != null
        && before.reason().equals(reason)
        && ((status.sync() != null && described(status.sync()).equals(amount))
            || isRecent(before, now))) {
      return status;
    }
    String message = amount + rest.map(time -> ", about " + format(time)).orElse("");
    Condition condition =
        new Condition(CONDITION, copying ? "True" : "False", reason, message, now, null);
    return status.withConditions(List.of(condition)).withSync(progress);
  }

  /** With the size, because one percent of a large disk can take longer than {@link #STALLED}. */
  private static String described(ProtectionRequestStatus.Sync sync) {
    return sync.percent()
        + " % copied"
        + (sync.leftBytes() > 0
            ? String.format(Locale.ROOT, ", %.1f GiB left", sync.leftBytes() / GIB)
            : "");
  }

  /** Since when the amount has not changed. */
  static Optional<Instant> unchangedSince(ProtectionRequestStatus status) {
    return shown(status).map(Condition::lastTransitionTime);
  }

  private static boolean isRecent(Condition condition, Instant now) {
    Instant updated = condition.lastTransitionTime();
    return updated != null && now.isBefore(updated.plus(UPDATE_INTERVAL));
  }

  private static Optional<Condition> shown(ProtectionRequestStatus status) {
    List<Condition> conditions = status.conditions();
    return conditions == null
        ? Optional.empty()
        : conditions.stream().filter(c -> c.type().equals(CONDITION)).findFirst();
  }

  private static String format(Duration time) {
    return time.toMinutes() < 1
        ? Math.max(1, time.toSeconds()) + " s"
        : time.toHours() < 2 ? time.toMinutes() + " minutes" : time.toHours() + " hours";
  }
}
