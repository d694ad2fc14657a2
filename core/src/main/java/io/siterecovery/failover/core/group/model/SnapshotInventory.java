package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What LINSTOR has of a group's snapshots. A Kubernetes object stays ready when its data is gone.
 *
 * @param after the UIDs of the objects that were ready before LINSTOR was read
 * @param disks for each disk, its successful snapshots and those of the disks that it has replaced
 * @param online the nodes that LINSTOR is connected to
 * @param unfinished the snapshots without flags, and since when each is known
 */
public record SnapshotInventory(
    Instant readAt,
    Set<String> after,
    Map<GroupVolume, List<DiskSnapshot>> disks,
    Set<String> online,
    Map<Unfinished, Instant> unfinished) {

  /** Twice the time after which our own calls give up. */
  private static final Duration LONGEST_CALL = Duration.ofMinutes(5);

  /**
   * @param at by the clock of LINSTOR's controller
   */
  public record DiskSnapshot(Instant at, Set<String> nodes) {}

  public record Unfinished(String resource, String name) {}

  /** Only the call that takes a snapshot sets its flags, so these will never get any. */
  public List<Unfinished> interrupted() {
    return unfinished.entrySet().stream()
        .filter(one -> !one.getValue().plus(LONGEST_CALL).isAfter(readAt))
        .map(Map.Entry::getKey)
        .toList();
  }
}
