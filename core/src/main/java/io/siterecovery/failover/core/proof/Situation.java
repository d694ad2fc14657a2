package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What {@link EmergencyProof} decides on.
 *
 * @param from per site id, the end of {@code site-<id>.drbd} that was read after Close: earlier
 *     records prove nothing. Empty before Close: then any fresh report counts, and no VM has to be
 *     stopped yet
 * @param sourceReachable the source's API server is reachable, so its VMs can be stopped
 * @param confirmed a user has confirmed with {@code force: true} that no VM of the group is running
 *     at the source, and that target nodes may be skipped
 * @param waited {@code DRBD_WAIT_TIME} has elapsed: a disk that is still Consistent will not become
 *     UpToDate automatically
 * @param fromSnapshot the VM that does not start from its replicas; see {@link AbandonedDisks}
 */
public record Situation(
    Replication replication,
    ClusterId source,
    ClusterId target,
    Optional<Map<String, Long>> from,
    boolean sourceReachable,
    Optional<SourceInspection> inspection,
    boolean confirmed,
    boolean waited,
    Instant now,
    Optional<FromSnapshot> fromSnapshot) {

  public Situation(
      Replication replication,
      ClusterId source,
      ClusterId target,
      Optional<Map<String, Long>> from,
      boolean sourceReachable,
      Optional<SourceInspection> inspection,
      boolean confirmed,
      boolean waited,
      Instant now) {
    this(
        replication,
        source,
        target,
        from,
        sourceReachable,
        inspection,
        confirmed,
        waited,
        now,
        Optional.empty());
  }

  /**
   * With {@code force: true}, a Consistent disk is no obstacle before Close: it may still become
   * UpToDate, so no user has to act yet.
   */
  public Situation(
      Replication replication,
      ClusterId source,
      ClusterId target,
      Optional<Map<String, Long>> from,
      boolean sourceReachable,
      Optional<SourceInspection> inspection,
      boolean confirmed,
      Instant now) {
    this(
        replication,
        source,
        target,
        from,
        sourceReachable,
        inspection,
        confirmed,
        from.isEmpty(),
        now);
  }

  /** The source nodes that their taint confirms to be off. It confirms nothing else. */
  public Set<String> outOfService() {
    return sourceReachable && replication.nodes().containsValue(NodeState.OUT_OF_SERVICE)
        ? replication.verdicts(now).at(source, NodeVerdict.OUT_OF_SERVICE::equals)
        : Set.of();
  }

  NodeVerdict verdict(String node) {
    return replication.verdicts(now).of(node);
  }

  boolean isConfirmedOff(String node) {
    return confirmed || outOfService().contains(node);
  }

  /** The same, as if requested with {@code force: true}. */
  public Situation asConfirmed() {
    return new Situation(
        replication,
        source,
        target,
        from,
        sourceReachable,
        inspection,
        true,
        waited,
        now,
        fromSnapshot);
  }

  public Situation starting(Optional<FromSnapshot> vm) {
    return new Situation(
        replication, source, target, from, sourceReachable, inspection, confirmed, waited, now, vm);
  }

  boolean hasReportedSinceClose(NodeReport report) {
    if (from.isEmpty()) {
      return true;
    }
    Long start = from.get().get(report.siteId());
    return start != null && report.acknowledgedOffset() >= start;
  }
}
