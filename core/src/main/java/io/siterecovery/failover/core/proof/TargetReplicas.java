package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.proof.ReplicaProblems.Problem;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Divides the replicas of one DRBD resource at the target of an emergency failover into usable
 * ones, from which a VM may start, and those with problems.
 *
 * <h2>The problem</h2>
 *
 * <p>The target can have several replicas of a disk, and a disaster rarely hits them at the same
 * moment. One may have lost its network minutes before the source failed, and another may have no
 * running agent. One good replica is enough to recover the VM, so a broken node should not keep it
 * down. But the choice is final: once the VM has written to an older replica, the newer one has
 * diverged from it, and a repair discards writes that had survived the disaster.
 *
 * <h2>Why the obvious way fails</h2>
 *
 * <p>The obvious way is to take any replica that DRBD calls UpToDate. But a replica that was cut
 * off does not know what it has missed. DRBD reports it as Consistent or, without a quorum option,
 * even as UpToDate. And the best replica may be reported as merely Consistent, because it has just
 * lost its Primary. The disk state alone therefore does not rank them.
 *
 * <p>Choosing among the replicas that report right now fails too, because the agent of the newest
 * one may just be restarting. Waiting for all of them fails when a node is dead.
 *
 * <h2>The invariant</h2>
 *
 * <p><b>A replica is usable only if its report is current, it has no problem of its own, and no
 * other reporting replica at the target with an intact disk is known to have newer data.</b> A node
 * that is not usable is skipped only if the failover is confirmed, as with {@code force: true},
 * another replica is usable, and no node is being awaited for its newer data ({@link
 * #maySkipOthers}). Whether the source can still write is a separate question, which {@link
 * EmergencyProof} answers.
 *
 * <p>The constructor applies this in order:
 *
 * <ol>
 *   <li>A replica without a current report gets a problem. Its last report is still used to tell
 *       how old its data is.
 *   <li>{@link ReplicaProblems} checks each reporting replica in turn. Those that pass are usable
 *       so far.
 *   <li>A usable replica that {@link DataAge} shows to be older than another is set aside, and so
 *       is an isolated one while another has the source. If DRBD would still let a VM start from
 *       it, it has to be outdated first ({@link #olderOnesThatStart}).
 *   <li>{@link SilentNodes} says which of the replicas without a current report are awaited,
 *       because they may have newer data.
 *   <li>While no replica is usable but one may soon be, the problems of all nodes count as
 *       transient, so that a dead node does not end the wait.
 * </ol>
 *
 * <p>The comparison can be inconclusive. If nothing shows which of two disconnected replicas is
 * newer, both stay usable, and the VM may start from the older one. The reported data loss allows
 * for that, and names the other node ({@link SiteLink#mayBeNewer}).
 *
 * <h2>Example</h2>
 *
 * <p>The source's node s1 replicates to n2 and n3. At 10:00, n2 loses its network, and s1 goes on
 * writing to n3. At 10:05 the source loses its power, and n2 comes back without a connection to n3.
 * Both disks look intact. DataAge finds that n2 is older, so only n3 is usable. If n3's agent has
 * been down for a minute while its Node stays Ready, the failover waits for that agent, even with
 * {@code force: true}, and does not give up five minutes of writes.
 */
final class TargetReplicas {

  private final Situation situation;
  private final String resource;
  private final Set<Integer> numbers;
  private final List<NodeReport> reporting;
  private final List<NodeReport> usable = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();
  private final DataAge age;
  private final LostPeers lostPeers;
  private final SilentNodes silent;

  /** Replicas that may have the newest data, on nodes whose agent alone has failed. */
  private final List<NodeReport> awaited;

  /** Replicas that lack writes which another host of the target has, or may lack them. */
  private final List<NodeReport> older = new ArrayList<>();

  /** Nodes with a permanent problem. They are skipped, because another may soon be usable. */
  private final Set<String> hostsWithPermanentProblems = new TreeSet<>();

  TargetReplicas(Situation situation, String resource) {
    this.situation = situation;
    this.resource = resource;
    this.numbers = situation.replication().numbersOf(resource);
    List<NodeReport> replicas =
        situation.replication().reportsOf(resource, situation.target()).stream()
            .filter(report -> disks(report).findAny().isPresent())
            .toList();
    this.reporting =
        replicas.stream().filter(r -> r.isCurrentAt(situation.now(), Freshness.PROOF)).toList();
    this.age = DataAge.of(situation, resource);
    this.lostPeers = new LostPeers(situation, resource, reporting);
    this.silent = new SilentNodes(situation, resource, reporting, age);
    List<NodeReport> notReporting = replicas.stream().filter(r -> !reporting.contains(r)).toList();

    notReporting.forEach(this::noteSilence);
    reporting.forEach(this::assess);
    setOlderOnesAside();
    setIsolatedOnesAside();
    this.awaited =
        notReporting.stream()
            .filter(report -> disks(report).allMatch(TargetReplicas::mayBeLatest))
            .filter(report -> silent.isAwaited(report, usable))
            .toList();
    awaited.forEach(this::await);
    waitForUncertainReplicas();
  }

  boolean areUnknown() {
    return reporting.isEmpty() && problems.isEmpty();
  }

  /** The current reports of all replicas, usable or not. */
  List<NodeReport> reporting() {
    return reporting;
  }

  LostPeers lostPeers() {
    return lostPeers;
  }

  List<NodeReport> usable() {
    return usable;
  }

  boolean isUnusableOn(String node) {
    return reporting.stream()
        .anyMatch(report -> report.node().equals(node) && !usable.contains(report));
  }

  List<Problem> problems() {
    return problems;
  }

  Set<String> hostsWithPermanentProblems() {
    return hostsWithPermanentProblems;
  }

  /** With {@code force: true}, the other nodes are skipped as soon as one replica is usable. */
  boolean maySkipOthers() {
    return hasEnoughUsable()
        && awaited.isEmpty()
        && (usable.stream().anyMatch(this::acceptsWrites) || !silent.delayForcedPromotion(usable));
  }

  /** Whether problems of other nodes can only delay the start, and not prevent it. */
  boolean hasEnoughUsable() {
    return situation.confirmed() && !usable.isEmpty();
  }

  private void await(NodeReport report) {
    problems.removeIf(problem -> problem.node().equals(report.node()));
    problems.add(
        new Problem(
            report.node(), report.issue(NodeProblem.NEWEST_DATA_NOT_REPORTED), true, false));
  }

  /**
   * Whether the problem may be transient: it clears automatically, or another replica becomes
   * usable and is enough.
   */
  boolean isTransient(Problem problem) {
    return problem.isTransient()
        || mayOneBecomeUsable(_ -> true)
        || (hasEnoughUsable() && !maySkipOthers());
  }

  /** Whether another node has only transient problems, such as a late report. */
  boolean mayAnotherBecomeUsable(NodeReport report) {
    return mayOneBecomeUsable(
        node -> !node.equals(report.node()) && !hostsWithPermanentProblems.contains(node));
  }

  /** One host is enough only with {@code force: true}. */
  private boolean mayOneBecomeUsable(Predicate<String> hosts) {
    return situation.confirmed()
        && problems.stream()
            .filter(problem -> hosts.test(problem.node()))
            .collect(Collectors.groupingBy(Problem::node))
            .values()
            .stream()
            .anyMatch(of -> of.stream().allMatch(Problem::isTransient));
  }

  /**
   * The node's disks of the group's volumes, including those that have failed while others still
   * work; empty for a node that has none of the data.
   */
  Stream<Volume> disks(NodeReport report) {
    List<Volume> all =
        report.state().volumes().stream().filter(v -> numbers.contains(v.volume())).toList();
    return all.stream().allMatch(v -> v.disk().is(DISKLESS)) ? Stream.empty() : all.stream();
  }

  /**
   * A VM must not start from a replica that lost its network before the others did. DRBD does not
   * know there that writes are missing.
   */
  private void setOlderOnesAside() {
    for (NodeReport report : List.copyOf(usable)) {
      reporting.stream()
          .filter(other -> !other.node().equals(report.node()))
          .filter(other -> disks(other).allMatch(TargetReplicas::mayBeLatest))
          .filter(other -> age.isOlder(report, other))
          .findFirst()
          .map(newer ->
              new ReplicaIssue.OnLink(report.node(), newer.node(), LinkProblem.PEER_HAS_NEWER_DATA))
          .ifPresent(issue -> setAside(report, issue));
    }
  }

  /**
   * A replica that is still connected to a reachable source can be verified against it. One that
   * has lost every peer cannot.
   */
  private void setIsolatedOnesAside() {
    if (!situation.confirmed() || !situation.sourceReachable()) {
      return;
    }
    List<String> verifiable =
        usable.stream().filter(this::isConnectedToSource).map(NodeReport::node).toList();
    for (NodeReport report : List.copyOf(usable)) {
      List<Peer> peers = report.state().peers();
      peers.stream()
          .filter(peer -> verifiable.contains(peer.name()))
          .filter(_ -> peers.stream().noneMatch(peer -> peer.connection().is(CONNECTED)))
          .findFirst()
          .map(peer ->
              new ReplicaIssue.NotConnected(report.node(), peer.name(), peer.connection().text()))
          .ifPresent(issue -> setAside(report, issue));
    }
  }

  private void setAside(NodeReport report, ReplicaIssue issue) {
    usable.remove(report);
    older.add(report);
    problems.add(new Problem(report.node(), issue, false, true));
  }

  private static boolean mayBeLatest(Volume disk) {
    return disk.disk().is(UP_TO_DATE) || disk.disk().is(CONSISTENT) || disk.disk().is(DISKLESS);
  }

  /** Older replicas from which DRBD would let a VM start. */
  List<NodeReport> olderOnesThatStart() {
    return older.stream().filter(this::acceptsWrites).toList();
  }

  /**
   * Whether a usable replica has strictly newer data than this one. A problem here then does not
   * affect the data that a VM would start with.
   */
  boolean isSurpassed(NodeReport report) {
    return usable.stream().anyMatch(other -> age.isOlder(report, other));
  }

  /**
   * Whether the replica is connected to a usable one that is not StandAlone toward this peer. Both
   * then have the data of the last Primary.
   */
  boolean followsAnother(NodeReport report, String peer) {
    return usable.stream()
        .filter(other -> LostPeers.isConnected(report, other.node()))
        .anyMatch(other -> !isStandAlone(other, peer));
  }

  private static boolean isStandAlone(NodeReport report, String node) {
    return report.state().peers().stream()
        .anyMatch(p -> p.name().equals(node) && p.connection().is(STAND_ALONE));
  }

  /**
   * Whether a disk is Outdated, so newer data exists, and no target node is known to have that
   * data. DRBD marked the disk because another replica was still connected to the Primary; a usable
   * one qualifies if it lost the source no earlier.
   */
  boolean isBehind(NodeReport report) {
    return disks(report)
            .filter(disk -> disk.disk().is(OUTDATED))
            .anyMatch(
                disk -> !ReplicaProblems.hasCompletePeer(report.state(), disk, this::isAtTarget))
        && usable.stream().noneMatch(other -> age.isAsRecent(other, report));
  }

  /**
   * While one replica may soon be usable, permanent problems of other nodes must not end the wait.
   */
  private void waitForUncertainReplicas() {
    List<String> reportingHosts = reporting.stream().map(NodeReport::node).toList();
    if (usable.isEmpty() && mayOneBecomeUsable(reportingHosts::contains)) {
      problems.stream()
          .filter(problem -> !problem.isTransient())
          .map(Problem::node)
          .forEach(hostsWithPermanentProblems::add);
      problems.replaceAll(
          problem -> new Problem(problem.node(), problem.issue(), true, problem.isVeto()));
    }
  }

  private void noteSilence(NodeReport report) {
    ReplicaIssue issue = report.whyNotCurrent(situation.now(), Freshness.PROOF);
    problems.add(new Problem(report.node(), issue, silent.isTransient(report), false));
  }

  private void assess(NodeReport report) {
    List<Problem> own =
        new ReplicaProblems(situation, resource)
            .of(report, mayBeForced(report) ? List.of() : disks(report).toList());
    if (own.isEmpty()) {
      usable.add(report);
    }
    problems.addAll(own);
  }

  /**
   * Replicas between the two halves of a forced promotion. If a VM opened the disk now, the node
   * could not be demoted, and would stay Primary after that VM has stopped.
   */
  List<NodeReport> stillPromoted() {
    return reporting.stream()
        .filter(report -> situation.from().isPresent() && report.state().role().is(PRIMARY))
        .filter(report ->
            report.state().volumes().stream().noneMatch(v -> Boolean.TRUE.equals(v.open())))
        .toList();
  }

  /** Whether DRBD accepts writes on this node without a command from a user. */
  boolean acceptsWrites(NodeReport report) {
    return report.state().role().is(PRIMARY)
        || (Boolean.TRUE.equals(report.state().mayPromote())
            && disks(report).noneMatch(disk -> disk.disk().is(CONSISTENT)));
  }

  /**
   * Whether a user's confirmation is enough to use a disk that is Consistent.
   *
   * <p>DRBD reports Consistent if it does not know whether the data is the latest: for a moment
   * after the last Primary has vanished, and permanently without a quorum. A user who has made sure
   * that the source is off knows that it is, and has to tell DRBD by a command on the node.
   */
  boolean mayBeForced(NodeReport report) {
    return situation.confirmed()
        && (!situation.sourceReachable() || lostPeers.areMissing() || isConnectedToSource(report))
        && disks(report)
            .allMatch(v ->
                v.disk().is(UP_TO_DATE)
                    || (v.disk().is(CONSISTENT)
                        && (situation.waited() || Boolean.FALSE.equals(v.quorum()))));
  }

  boolean isAtTarget(String node) {
    return situation.replication().reportsOf(resource, situation.target()).stream()
        .anyMatch(r -> r.node().equals(node));
  }

  /**
   * Whether no usable replica is certain to have the latest data. A user then has to confirm it to
   * DRBD on the node.
   */
  boolean needConfirmation() {
    return !usable.isEmpty() && usable.stream().allMatch(this::isUncertain);
  }

  private boolean isUncertain(NodeReport report) {
    return disks(report)
        .filter(disk -> !disk.disk().is(DISKLESS))
        .anyMatch(disk -> !disk.disk().is(UP_TO_DATE) || Boolean.FALSE.equals(disk.quorum()));
  }

  /**
   * A quorum excludes only nodes that are not connected. A connected source node may open the disk
   * for a VM at any time, and its API server, which could prevent that, is unreachable.
   */
  Optional<ProofGap> sharesItsQuorum(NodeReport here) {
    return situation.replication().reportsOf(resource, situation.source()).stream()
        .map(NodeReport::node)
        .filter(node -> LostPeers.isConnected(here, node))
        .findFirst()
        .map(node -> new ReplicaIssue.OnLink(here.node(), node, LinkProblem.PEER_MAY_START_VMS))
        .map(ProofGap::transientForGroup);
  }

  boolean areConnectedToSource() {
    return reporting.stream().anyMatch(this::isConnectedToSource);
  }

  boolean isConnectedToSource(NodeReport here) {
    return situation.replication().reportsOf(resource, situation.source()).stream()
        .filter(s -> disks(s).findAny().isPresent())
        .anyMatch(s -> LostPeers.isConnected(here, s.node()));
  }
}
