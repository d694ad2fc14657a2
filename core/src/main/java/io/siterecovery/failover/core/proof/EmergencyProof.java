package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.messages.ReplicaMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.ReplicaProblems.Problem;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.SiteProblem;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether the target of an emergency failover may start. It may if no other node can write,
 * by one of three rules:
 *
 * <ul>
 *   <li>R: the source is reachable, and its VMs have stopped.
 *   <li>Q: the source is unreachable, and the target's replicas have DRBD's quorum.
 *   <li>F: neither is proven, and a user has confirmed that the source is off.
 * </ul>
 *
 * <p>Rule N lists the vetoes, which forbid a start under all three. The letters are stored in a
 * Failover's status.
 *
 * <p>The rules apply to all volumes of all VMs, as every replica of the target reports them.
 * Unreachable never means stopped. A user's confirmation replaces only facts that DRBD cannot know.
 */
public final class EmergencyProof {

  private final Situation at;

  /** Nodes on which the waiting VMs are scheduled; empty if none is. */
  private final Set<String> hosts;

  private final Map<String, TargetReplicas> resources = new TreeMap<>();
  private final AbandonedDisks abandoned;
  private final ProofGaps gaps = new ProofGaps();
  private final Set<String> overridden = new TreeSet<>();

  private EmergencyProof(Situation situation) {
    this(situation, Set.of());
  }

  private EmergencyProof(Situation situation, Set<String> hosts) {
    this.at = situation;
    this.hosts = hosts;
    this.abandoned = new AbandonedDisks(situation);
    situation.replication().volumes().stream()
        .flatMap(v -> v.resource().stream())
        .distinct()
        .filter(r -> !abandoned.includes(r))
        .forEach(r -> resources.put(r, new TargetReplicas(situation, r)));
  }

  /** The rule that applies, and the gaps in its proof. */
  public static Evidence evaluate(Situation situation) {
    return new EmergencyProof(situation).evaluate();
  }

  /**
   * Rule N: faults that forbid a start at the target even with {@code force: true}.
   *
   * <p>A connected Primary at the source is not such a fault if the source is reachable and has not
   * been inspected yet, because its VM can still be stopped.
   */
  public static List<ProofGap> vetoes(Situation situation) {
    EmergencyProof proof = new EmergencyProof(situation);
    proof.resources.forEach(proof::addVetoes);
    return proof.gaps.toList();
  }

  /** Whether at least one replica of each resource at the target has a current report. */
  public static boolean isReporting(Situation situation) {
    return new EmergencyProof(situation)
        .resources.values().stream().noneMatch(c -> c.reporting().isEmpty());
  }

  /**
   * Commands that must run before VMs can write at the active site. DRBD there may have lost its
   * connection to all nodes of the other site, or only to the last Primary.
   *
   * @param hosts nodes on which the VMs are scheduled; a command on another node does not help them
   */
  public static List<DrbdCommand> commandsAt(
      ClusterId activeSite, Replication replication, Set<String> hosts, Instant now) {
    // The other site may have failed before it reported a new disk, and Kafka may have lost its
    // reports. Its name only selects reports.
    ClusterId other =
        replication.reports().stream()
            .map(NodeReport::cluster)
            .filter(site -> !site.equals(activeSite))
            .findFirst()
            .orElseGet(() -> new ClusterId("not-" + activeSite.name()));
    if (isInUseElsewhere(activeSite, replication, now)) {
      return List.of();
    }
    boolean otherSiteReachable =
        replication.reports().stream()
            .filter(r -> !r.cluster().equals(activeSite))
            .anyMatch(r -> r.isCurrentAt(now, Freshness.PROOF));
    Situation situation =
        new Situation(
            replication,
            other,
            activeSite,
            Optional.empty(),
            otherSiteReachable,
            Optional.empty(),
            true,
            now);
    return new EmergencyProof(situation, hosts).evaluate().commands();
  }

  /** Whether a current report shows a node of another site as Primary. */
  private static boolean isInUseElsewhere(
      ClusterId activeSite, Replication replication, Instant now) {
    Set<String> own = new TreeSet<>();
    for (NodeReport report : replication.reports()) {
      if (report.cluster().equals(activeSite)) {
        own.add(report.node());
      }
    }
    return replication.reports().stream()
        .filter(report -> report.isCurrentAt(now, Freshness.PROOF))
        .anyMatch(report ->
            (!own.contains(report.node()) && report.state().role().is(PRIMARY))
                || report.state().peers().stream()
                    .anyMatch(peer ->
                        peer.connection().is(CONNECTED)
                            && peer.role().is(PRIMARY)
                            && !own.contains(peer.name())));
  }

  private Evidence evaluate() {
    requireKnownResources();
    gaps.addAll(abandoned.gaps());
    resources.forEach(this::addVetoes);
    resources.forEach(this::requireUsableTargetReplicas);
    if (at.sourceReachable()) {
      requireSourceStopped();
      boolean needsConfirmation =
          resources.values().stream()
              .map(TargetReplicas::lostPeers)
              .anyMatch(LostPeers::lostAPrimary);
      List<DrbdCommand> commands =
          gaps.isEmpty() ? commands(TargetReplicas::needConfirmation) : List.of();
      return evidence(needsConfirmation ? Rule.F : Rule.R, commands);
    }
    ProofGaps quorum = new ProofGaps();
    resources.forEach((resource, replicas) -> requireQuorum(resource, replicas, quorum));
    if (at.replication().volumes().isEmpty() && !at.confirmed()) {
      quorum.add(
          Set.of(), new ReplicaIssue.AtSite(at.source(), SiteProblem.NO_DISKS_TO_CHECK), false);
    }
    if (quorum.isEmpty() || !at.confirmed()) {
      gaps.addAll(quorum.toList());
      return evidence(Rule.Q, List.of());
    }
    addDisksInUseAtSource();
    return evidence(Rule.F, gaps.isEmpty() ? commands(_ -> true) : List.of());
  }

  private Evidence evidence(Rule rule, List<DrbdCommand> commands) {
    Rule weakest = abandoned.isEmpty() ? rule : Rule.F;
    return new Evidence(weakest, gaps.toList(), commands, List.copyOf(overridden));
  }

  /** A disk without a known DRBD resource proves nothing. */
  private void requireKnownResources() {
    for (GroupVolume volume : at.replication().volumes()) {
      if (volume.resource().isEmpty()) {
        gaps.add(ProofGap.unresolved(volume));
      }
    }
  }

  private void addVetoes(String resource, TargetReplicas replicas) {
    for (NodeReport report : replicas.reporting()) {
      report
          .state()
          .peers()
          .forEach(peer -> requireNoOtherWriter(resource, replicas, report, peer));
      if (replicas.isBehind(report)) {
        gaps.add(
            gap(
                resource,
                report.issue(NodeProblem.OUTDATED),
                replicas.mayAnotherBecomeUsable(report)));
      }
    }
    if (replicas.usable().isEmpty()) {
      replicas.problems().stream()
          .filter(Problem::isVeto)
          .forEach(
              problem -> gaps.add(gap(resource, problem.issue(), replicas.isTransient(problem))));
    }
  }

  private void requireNoOtherWriter(
      String resource, TargetReplicas replicas, NodeReport report, Peer peer) {
    boolean mayStillStop = at.sourceReachable() && at.inspection().isEmpty();
    if (peer.connection().is(CONNECTED)
        && peer.role().is(PRIMARY)
        && !replicas.isAtTarget(peer.name())
        && !mayStillStop) {
      gaps.add(gap(resource, report.issue(peer, LinkProblem.PEER_IS_WRITING), true));
    }
    if (peer.connection().is(STAND_ALONE)
        && wasPrimary(resource, peer.name())
        && !replicas.isSurpassed(report)
        && !replicas.followsAnother(report, peer.name())) {
      gaps.add(gap(resource, report.issue(peer, LinkProblem.SPLIT_BRAIN_SUSPECTED), false));
    }
  }

  /** Adds the problems of individual target nodes, unless these nodes may be skipped. */
  private void requireUsableTargetReplicas(String resource, TargetReplicas replicas) {
    if (replicas.areUnknown()) {
      List<ReplicaIssue> failed = failedDisks(resource);
      if (failed.isEmpty()) {
        gaps.add(
            gap(
                resource,
                new ReplicaIssue.AtSite(at.target(), SiteProblem.REPLICA_NOT_REPORTED),
                true));
      }
      failed.forEach(issue -> gaps.add(gap(resource, issue, true)));
    }
    for (NodeReport report : replicas.reporting()) {
      if (!at.hasReportedSinceClose(report)) {
        gaps.add(gap(resource, report.issue(NodeProblem.NO_REPORT_SINCE_FENCING), true));
      }
    }
    for (Problem problem : replicas.problems()) {
      if (replicas.maySkipOthers() && hasNodeForAllDisks(resource, replicas)) {
        overridden.add(ReplicaMessages.of(problem.issue()));
      } else {
        gaps.add(gap(resource, problem.issue(), replicas.isTransient(problem)));
      }
    }
  }

  /**
   * Skipping other nodes for each disk could leave a VM's disks on nodes that cannot reach each
   * other.
   */
  private boolean hasNodeForAllDisks(String resource, TargetReplicas replicas) {
    List<TargetReplicas> disks =
        at.replication().usedWith(resource).stream()
            .flatMap(disk -> Stream.ofNullable(resources.get(disk)))
            .filter(disk -> !disk.usable().isEmpty())
            .toList();
    return replicas.usable().stream()
        .anyMatch(host -> disks.stream().noneMatch(disk -> disk.isUnusableOn(host.node())));
  }

  private List<ReplicaIssue> failedDisks(String resource) {
    Replication all = at.replication();
    return all.numbersOf(resource).stream()
        .map(n -> new Replicas(all, resource, n, at.now(), Freshness.PROOF))
        .flatMap(replicas -> replicas.failedDisks(at.target()).stream())
        .map(Replicas.Fault::issue)
        .toList();
  }

  /**
   * Rule R: the API server of the source shows that the VMs have stopped. Where DRBD at the target
   * is still connected to the source, rule P has to hold, too, except for {@link AcceptedMarks}.
   */
  private void requireSourceStopped() {
    if (at.from().isPresent()) {
      gaps.addAll(PlannedProof.leftAt(at.source(), at.inspection()));
    }
    resources.forEach(this::requireSourceStopped);
  }

  private void requireSourceStopped(String resource, TargetReplicas replicas) {
    replicas.lostPeers().overridden().map(ReplicaMessages::of).forEach(overridden::add);
    if (at.from().isPresent()) {
      replicas.lostPeers().mayStillWrite().forEach(node -> gaps.add(gap(resource, node, true)));
    }
    if (replicas.areConnectedToSource()) {
      Replication remaining = new RemainingReplication(at.replication(), replicas).of(resource);
      List<ProofGap> planned =
          at.from()
              .map(
                  from -> PlannedProof.volumes(remaining, at.source(), at.target(), from, at.now()))
              .orElseGet(() -> PlannedProof.lasting(remaining, at.source(), at.target(), at.now()));
      List<ProofGap> accepted = AcceptedMarks.among(planned, remaining, at);
      accepted.forEach(
          gap -> overridden.add(ReplicaMessages.of(AcceptedMarks.accepted(gap.issue()))));
      planned.stream().filter(gap -> !accepted.contains(gap)).forEach(gaps::add);
    }
  }

  /**
   * Rule Q: a replica with a quorum proves that no other node can write. With {@code force: true}
   * one such replica is enough. Without it, each replica needs a quorum, so that a VM can run on
   * any of them.
   */
  private void requireQuorum(String resource, TargetReplicas replicas, ProofGaps quorum) {
    List<NodeReport> asked = replicas.usable().isEmpty() ? replicas.reporting() : replicas.usable();
    ProofGaps all = new ProofGaps();
    boolean proven = false;
    for (NodeReport report : asked) {
      List<ProofGap> own =
          Stream.concat(
                  QuorumEvidence.gaps(report, replicas.disks(report).toList()).stream(),
                  replicas.sharesItsQuorum(report).stream())
              .map(gap -> gap(resource, gap.issue(), gap.isTransient()))
              .toList();
      proven |= own.isEmpty();
      all.addAll(own);
    }
    if (!proven || !at.confirmed()) {
      quorum.addAll(all.toList());
    }
    if (proven) {
      QuorumEvidence.atSource(at.replication(), resource, at.source())
          .forEach(issue -> quorum.add(gap(resource, issue, false)));
    }
  }

  /**
   * Rule F accepts the user's confirmation that the source is off, unless a node of the source
   * reports now that a disk is in use.
   */
  private void addDisksInUseAtSource() {
    for (String resource : resources.keySet()) {
      for (NodeReport report : at.replication().reportsOf(resource, at.source())) {
        if (report.isInUse() && report.isCurrentAt(at.now(), Freshness.PROOF)) {
          gaps.add(gap(resource, report.issue(NodeProblem.IN_USE), true));
        }
      }
    }
  }

  private List<DrbdCommand> commands(Predicate<TargetReplicas> which) {
    List<DrbdCommand> commands = new ArrayList<>();
    PromotionPlacement placement = new PromotionPlacement(at, resources, hosts);
    resources.forEach((resource, replicas) -> {
      placement
          .bestFor(resource)
          .filter(best -> !replicas.acceptsWrites(best) && which.test(replicas))
          .map(best -> Promotions.instead(best, replicas))
          .ifPresent(best ->
              commands.add(
                  DrbdCommand.regainQuorum(best, replicas::isAtTarget, Promotions.obstacle(best))));
      replicas.olderOnesThatStart().forEach(r -> commands.add(DrbdCommand.outdate(r)));
      replicas.stillPromoted().forEach(r -> commands.add(DrbdCommand.demote(r)));
    });
    return commands;
  }

  /**
   * Uses the node's last report, however old. A node whose role is unknown may have been Primary.
   */
  private boolean wasPrimary(String resource, String node) {
    return at.replication().reportsOf(resource, at.source()).stream()
        .anyMatch(r -> r.node().equals(node) && !r.state().role().is(SECONDARY));
  }

  private ProofGap gap(String resource, ReplicaIssue issue, boolean mayPass) {
    return new ProofGap(
        at.replication().vmsOf(resource), at.replication().ofDisks(resource, issue), mayPass);
  }
}
