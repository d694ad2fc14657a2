package io.siterecovery.failover.core.failover;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.refusal.ReprotectCause;
import io.siterecovery.failover.core.repair.BlockDifference;
import io.siterecovery.failover.core.repair.Divergence;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.DrbdCommands;
import io.siterecovery.failover.core.repair.SplitBrainRepair;
import io.siterecovery.failover.core.repair.StuckReplicas;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides a Failover with {@code spec.reprotect}: node agents reconnect the replicas that DRBD has
 * left disconnected, and discard the diverged or differing data that the user has approved.
 *
 * <p>It changes neither VMs nor ownership, so it takes no lock and cannot delay an emergency
 * failover. It stays Pending until the replicas are connected and their resyncs have begun.
 */
public final class Reprotection {

  private final FailoverRequest request;
  private final GroupId group;
  private final ObservedGroup at;
  private final ClusterId active;
  private final Instant now;
  private final SplitBrainRepair repair;
  private final List<BlockDifference> differences;

  private Reprotection(
      FailoverRequest request, Subject.Known known, ClusterId active, Instant now) {
    this.request = request;
    this.group = known.group();
    this.at = known.observed();
    this.active = active;
    this.now = now;
    this.repair =
        new SplitBrainRepair(
            at.replication(),
            active,
            at.ownership().map(o -> o.notRecoveredAt(active)).orElse(Set.of()),
            now);
    this.differences = new StuckReplicas(at.replication(), now).differences(active);
  }

  /**
   * @param accepted its source and target are both the active site
   */
  static FailoverState evaluate(
      Pending pending, FailoverRequest request, Subject.Known known, AcceptedFailover accepted) {
    return new Reprotection(request, known, accepted.target(), accepted.startedAt())
        .evaluate(pending, accepted);
  }

  /** The actions to request while the Failover is Pending. */
  public static List<DrbdCommand> commands(FailoverRequest request, Preflight.Observed observed) {
    if (request.isDryRun()
        || !(observed.subject() instanceof Subject.Known known)
        || observed.target().isEmpty()
        || known.observed().frozen().isPresent()
        || known.observed().ownership().filter(o -> o.lock().isEmpty()).isEmpty()) {
      return List.of();
    }
    Reprotection step = new Reprotection(request, known, observed.target().get(), observed.now());
    return step.refusal().isEmpty()
        ? Stream.concat(step.repair.next().stream(), step.approvedResyncs().stream()).toList()
        : List.of();
  }

  private List<DrbdCommand> approvedResyncs() {
    return differences.stream()
        .filter(d -> request.discards().contains(d.id()))
        .map(BlockDifference::resync)
        .toList();
  }

  private FailoverState evaluate(Pending pending, AcceptedFailover accepted) {
    boolean over = now.isAfter(pending.deadline());
    if (repair.maySoonBeDecided() && !over) {
      return pending;
    }
    Optional<Cause> refusal = refusal();
    // Reports from the two ends of a link that is being repaired disagree for a moment.
    if (refusal.isPresent() && (over || !hasBegun())) {
      return new Failed(refusal.get());
    }
    if (request.isDryRun()) {
      return new DryRunPassed(accepted, List.of());
    }
    List<ReplicaIssue> disconnected = disconnected();
    List<DrbdCommand> resyncs = approvedResyncs();
    if (disconnected.isEmpty() && resyncs.isEmpty()) {
      return new Completed(accepted);
    }
    if (disconnected.isEmpty() && over) {
      return new Failed(
          new ReprotectCause.AgentsCannotReconnect(group, DrbdCommands.whyManual(resyncs)));
    }
    return over
        ? new Failed(
            new ReprotectCause.NotConnected(group, obstacle(), failures().toList(), disconnected))
        : pending;
  }

  private Optional<Cause> refusal() {
    if (at.ownership().filter(o -> o.owner().isAt(active)).isEmpty()) {
      return Optional.of(new ReprotectCause.NotActiveSite(group, active));
    }
    // A request for StandAlone replicas has not been shown the differences.
    Stream<BlockDifference> shown =
        repair.commands().isEmpty() && !hasBegun() ? differences.stream() : Stream.empty();
    List<ReprotectCause.DivergedReplica> unapproved =
        Stream.concat(repair.diverged().stream().map(this::replica), shown.map(this::replica))
            .filter(d -> !request.discards().contains(d.id()))
            .toList();
    if (!unapproved.isEmpty()) {
      return Optional.of(
          new ReprotectCause.ApprovalNeeded(group, unapproved, !request.discards().isEmpty()));
    }
    List<DrbdCommand> manual =
        Stream.concat(repair.commands().stream(), approvedResyncs().stream())
            .filter(command -> !command.agentCanRun())
            .toList();
    return manual.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ReprotectCause.AgentsCannotReconnect(group, DrbdCommands.whyManual(manual)));
  }

  private ReprotectCause.DivergedReplica replica(Divergence divergence) {
    NodeReport loser = divergence.loser();
    return new ReprotectCause.DivergedReplica(
        at.replication().disksOf(loser.state().resource()), loser.node(), divergence.id());
  }

  private ReprotectCause.DivergedReplica replica(BlockDifference difference) {
    return new ReprotectCause.DivergedReplica(
        at.replication().disksOf(difference.resource()),
        difference.replica().name(),
        difference.id());
  }

  /**
   * Links of the group's nodes that are down, and disks whose agent is not reporting. The links of
   * a diskless node count too: no node with a disk sees the one to a tie-breaker, and nothing would
   * connect it after this request has ended.
   */
  private List<ReplicaIssue> disconnected() {
    List<NodeReport> all = at.replication().reports();
    return all.stream()
        .filter(replica -> replica.hasDisk() || replica.isCurrentAt(now, Freshness.REPORT))
        .flatMap(replica ->
            replica.isCurrentAt(now, Freshness.REPORT)
                ? disconnected(replica, all)
                : Stream.of(
                    new ReplicaIssue.OnNode(replica.node(), NodeProblem.AGENT_NOT_REPORTING)))
        .distinct()
        .toList();
  }

  private Stream<ReplicaIssue> disconnected(NodeReport replica, List<NodeReport> all) {
    String resource = replica.state().resource();
    return replica.state().peers().stream()
        .filter(peer -> !peer.connection().is(CONNECTED))
        .filter(peer ->
            SplitBrainRepair.isDroppedTieBreaker(peer)
                || all.stream()
                    .filter(r -> r.state().resource().equals(resource))
                    .filter(r -> r.isCurrentAt(now, Freshness.REPORT))
                    .anyMatch(r -> r.node().equals(peer.name())))
        .map(peer ->
            new ReplicaIssue.NotConnected(replica.node(), peer.name(), peer.connection().text()))
        .map(issue -> at.replication().ofDisks(resource, issue));
  }

  private ReprotectCause.Obstacle obstacle() {
    if (at.replication().reports().stream()
        .anyMatch(replica -> replica.hasDisk() && !replica.isCurrentAt(now, Freshness.REPORT))) {
      return ReprotectCause.Obstacle.SILENT_AGENT;
    }
    if (failures().findAny().isPresent()) {
      return ReprotectCause.Obstacle.AGENT_ERROR;
    }
    return repair.commands().isEmpty()
        ? ReprotectCause.Obstacle.NETWORK
        : ReprotectCause.Obstacle.STAND_ALONE;
  }

  private Stream<String> failures() {
    return repair.commands().stream().filter(DrbdCommand::hasFailed).map(DrbdCommand::whyManual);
  }

  /** The id of a request begins with the uid of its Failover. */
  private boolean hasBegun() {
    return at.replication().reports().stream()
        .flatMap(replica -> Stream.ofNullable(replica.state().lastAction()))
        .map(DrbdActionResult::id)
        .anyMatch(id -> id.startsWith(request.uid()));
  }
}
