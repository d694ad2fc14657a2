package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.SiteProblem;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides whether a VM may give up its disks, and start on restored ones.
 *
 * <p>A restored disk has no peer. DRBD therefore cannot keep the original VM from writing beside
 * the new one, and no quorum shows that it is off. The user's confirmation has to stand in for
 * that, and the old disks are the only place where a report can contradict it. So they are still
 * examined, for a writer instead of for usable data.
 *
 * <p>They are also examined for data. If a complete replica is within reach, as when the lost site
 * returns before the transfer, an ordinary failover or a rollback loses less than the snapshot. The
 * VM's own disks then win.
 */
public final class AbandonedDisks {

  private final Situation at;
  private final List<String> resources;

  public AbandonedDisks(Situation at) {
    this.at = at;
    this.resources =
        at.fromSnapshot()
            .filter(_ -> at.confirmed())
            .map(vm -> resources(vm, at.replication()))
            .orElse(List.of());
  }

  /** The volumes of a resource fail over together, so all of them must be replaced. */
  private static List<String> resources(FromSnapshot vm, Replication replication) {
    Map<String, Boolean> isReplaced = new TreeMap<>();
    for (GroupVolume volume : replication.volumes()) {
      volume
          .resource()
          .ifPresent(r ->
              isReplaced.merge(r, vm.replaces(volume.vm(), volume.pvc()), Boolean::logicalAnd));
    }
    isReplaced.values().removeIf(replaced -> !replaced);
    return List.copyOf(isReplaced.keySet());
  }

  boolean includes(String resource) {
    return resources.contains(resource);
  }

  boolean isEmpty() {
    return resources.isEmpty();
  }

  /** All are transient, because DRBD takes a while to notice that a site is gone. */
  public List<ProofGap> gaps() {
    // One lost disk is enough. The VM's other disks go back with it, so that they match.
    boolean isAnyLost = resources.stream().anyMatch(r -> data(r).findAny().isEmpty());
    return resources.stream()
        .flatMap(resource ->
            Stream.concat(writers(resource), isAnyLost ? Stream.empty() : data(resource))
                .map(issue ->
                    new ProofGap(
                        at.replication().vmsOf(resource),
                        at.replication().ofDisks(resource, issue),
                        true)))
        .toList();
  }

  private Stream<ReplicaIssue> writers(String resource) {
    List<ReplicaIssue> issues = new ArrayList<>();
    for (NodeReport report : current(resource)) {
      if (report.isInUse()) {
        issues.add(report.issue(NodeProblem.IN_USE));
      }
      report.state().peers().stream()
          .filter(peer -> peer.connection().is(CONNECTED) && peer.role().is(PRIMARY))
          .forEach(peer -> issues.add(report.issue(peer, LinkProblem.PEER_IS_WRITING)));
      if (isAtTarget(report) && !at.hasReportedSinceClose(report)) {
        issues.add(report.issue(NodeProblem.NO_REPORT_SINCE_FENCING));
      }
    }
    return issues.stream();
  }

  /** Why the resource may still be recovered; nothing if the reports show that it is lost. */
  private Stream<ReplicaIssue> data(String resource) {
    List<NodeReport> current = current(resource);
    List<NodeReport> all = at.replication().reportsOf(resource);
    if (current.stream().noneMatch(this::isAtTarget) && !hasNoCopy(all)) {
      return Stream.of(new ReplicaIssue.AtSite(at.target(), SiteProblem.REPLICA_NOT_REPORTED));
    }
    return all.stream()
        .filter(report ->
            current.contains(report)
                ? isComplete(report) || hasCompletePeers(report)
                : isComplete(report) && at.verdict(report.node()).showsLife())
        .map(report -> report.issue(NodeProblem.HAS_NEWER_DATA_THAN_SNAPSHOT));
  }

  /** A disk that was restored just before the loss has had no second replica yet. */
  private boolean hasNoCopy(List<NodeReport> all) {
    return !all.isEmpty()
        && all.stream().noneMatch(this::isAtTarget)
        && all.stream()
            .flatMap(report -> report.state().peers().stream())
            .allMatch(QuorumVotes::isDiskless);
  }

  private static boolean isComplete(NodeReport report) {
    return report.hasDisk()
        && report.state().volumes().stream()
            .allMatch(volume -> volume.disk().is(UP_TO_DATE) || volume.disk().is(CONSISTENT));
  }

  private static boolean hasCompletePeers(NodeReport report) {
    return !report.state().volumes().isEmpty()
        && report.state().volumes().stream()
            .allMatch(volume -> ReplicaProblems.hasCompletePeer(report.state(), volume, _ -> true));
  }

  private List<NodeReport> current(String resource) {
    return at.replication().reportsOf(resource).stream()
        .filter(report -> report.isCurrentAt(at.now(), Freshness.PROOF))
        .toList();
  }

  private boolean isAtTarget(NodeReport report) {
    return report.cluster().equals(at.target());
  }
}
