package io.siterecovery.failover.core.snapshot;

import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.snapshot.RestorePoints.Point;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which snapshots of one VM go.
 *
 * <p>A snapshot is displaced only by newer ones that are at least as good, and a site's last one
 * never. One that cannot be restored as a whole keeps its place all the same, because it may hold
 * the only copy of a disk that the VM no longer has. For that reason, too, a stand-in displaces
 * nothing: a few changes of a VM would otherwise wipe out its history in an afternoon.
 *
 * @param limit the most snapshots that the platform allows, including stand-ins
 * @param tested the times of snapshots that a test has copied. Its user may be about to restore
 *     one, and its copy holds the same blocks anyway
 */
record Retention(int keep, int limit, List<Point> points, List<Instant> tested) {

  /**
   * @param snapshots newest first
   */
  List<Snapshot> surplus(List<Snapshot> snapshots) {
    List<Snapshot> surplus = new ArrayList<>();
    Set<ClusterId> covered = new HashSet<>();
    int successful = 0;
    int restorable = 0;
    int standIns = 0;
    int failures = 0;
    int kept = 0;
    for (Snapshot one : snapshots) {
      if (one.state() == State.TAKING) {
        continue;
      }
      boolean goes;
      if (one.state() == State.READY) {
        List<ClusterId> sites = sites(one);
        boolean isExpired;
        if (one.isStandIn()) {
          isExpired = ++standIns > keep || !covered.isEmpty();
        } else {
          successful++;
          isExpired = (sites.isEmpty() ? successful : ++restorable) > keep;
        }
        boolean isLastOfASite = covered.addAll(sites);
        goes = !isLastOfASite && (isExpired || kept >= limit);
        kept += goes ? 0 : 1;
      } else {
        goes = successful + standIns > 0 || ++failures > keep;
      }
      if (goes && !isTested(one)) {
        surplus.add(one);
      }
    }
    return surplus;
  }

  private boolean isTested(Snapshot snapshot) {
    return points.stream()
        .filter(point -> point.at().equals(snapshot.at()))
        .anyMatch(point -> point.saved().stream().anyMatch(tested::contains));
  }

  private List<ClusterId> sites(Snapshot snapshot) {
    return points.stream()
        .filter(point -> point.at().equals(snapshot.at()))
        .flatMap(point -> point.sites().stream())
        .toList();
  }
}
