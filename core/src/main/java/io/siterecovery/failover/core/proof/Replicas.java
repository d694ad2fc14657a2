package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.DiskState.DISKLESS;
import static io.siterecovery.events.drbd.DiskState.DUNKNOWN;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.messages.ReplicaMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.SiteProblem;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.MarkedLink;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads what the replicas of one volume report, and finds out why a site does not have all of its
 * data.
 *
 * <p>The health check runs this while the group is running, and verification runs it after Close,
 * so users see a fault before it fails a failover. A diskless replica (a tie-breaker, or a client
 * that a VM uses) has no data, so its disk, connections and agent are not checked.
 */
public final class Replicas {

  /**
   * @param known false if the fact was not reported, or not recently
   * @param isTransient false if the fault stays until a user acts
   */
  public record Fault(boolean known, boolean isTransient, ReplicaIssue issue) {

    /** The message for users. */
    public String message() {
      return ReplicaMessages.of(issue);
    }
  }

  private final Replication replication;

  /** Reports of all nodes about the resource. */
  private final List<NodeReport> reports = new ArrayList<>();

  private final Map<ClusterId, List<NodeReport>> bySite = new HashMap<>();
  private final Map<ClusterId, List<NodeReport>> withDisk = new HashMap<>();
  private final Map<ClusterId, List<NodeReport>> reportingWithDisk = new HashMap<>();
  private final int number;
  private final Instant now;
  private final Freshness freshness;

  public Replicas(
      Replication replication, String resource, int number, Instant now, Freshness freshness) {
    this.replication = replication;
    for (NodeReport report : replication.reportsOf(resource)) {
      reports.add(report);
      bySite.computeIfAbsent(report.cluster(), _ -> new ArrayList<>()).add(report);
    }
    this.number = number;
    this.now = now;
    this.freshness = freshness;
  }

  private List<NodeReport> at(ClusterId site) {
    return bySite.getOrDefault(site, List.of());
  }

  /** Reports of the site's nodes that have a disk of the volume. */
  List<NodeReport> withDisk(ClusterId site) {
    return withDisk.computeIfAbsent(
        site, _ -> at(site).stream().filter(r -> r.disk(number).isPresent()).toList());
  }

  /**
   * The disk state that the site currently reports for its own replica. A diskless node is used
   * only if no node with a disk is reporting.
   */
  public Optional<String> diskAt(ClusterId site) {
    return reporter(site).flatMap(r -> r.volume(number)).map(v -> v.disk().raw());
  }

  /** The replica of the other site, as reported by the node that {@link #diskAt} uses. */
  public Optional<PeerVolume> reportedBy(ClusterId site) {
    Optional<NodeReport> reporter = reporter(site);
    if (reporter.isEmpty()) {
      return Optional.empty();
    }
    List<Peer> peers = dataPeers(reporter.get());
    peers.addAll(reporter.get().state().peers());
    Optional<PeerVolume> atOwnSite = Optional.empty();
    for (Peer peer : peers) {
      Optional<PeerVolume> volume = volumeAt(peer);
      if (volume.isPresent() && reportOf(peer.name(), at(site)).isEmpty()) {
        return volume;
      }
      atOwnSite = atOwnSite.isPresent() ? atOwnSite : volume;
    }
    return atOwnSite;
  }

  private Optional<NodeReport> reporter(ClusterId site) {
    List<NodeReport> reporting = reportingWithDisk(site);
    return reporting.isEmpty()
        ? at(site).stream().filter(this::isReporting).findFirst()
        : Optional.of(reporting.getFirst());
  }

  /** Nodes with a disk of the volume whose reports are not current. */
  public List<Fault> unreachableNodes(ClusterId site) {
    if (at(site).isEmpty()) {
      return List.of(notReported(new ReplicaIssue.AtSite(site, SiteProblem.DISK_NOT_REPORTED)));
    }
    return withDisk(site).stream().filter(r -> !isReporting(r)).map(this::unreachable).toList();
  }

  private Fault unreachable(NodeReport report) {
    ReplicaIssue issue = report.whyNotCurrent(now, freshness);
    boolean moduleLoaded =
        !(report.heartbeat() instanceof Heartbeat.Received h) || h.moduleLoaded();
    return moduleLoaded ? notReported(issue) : permanent(issue);
  }

  /** A site without a replica of its own loses the data together with the other site. */
  public List<Fault> missingDisks(ClusterId site) {
    if (!withDisk(site).isEmpty() || at(site).isEmpty()) {
      return List.of();
    }
    List<Fault> failed = failedDisks(site);
    return failed.isEmpty()
        ? List.of(permanent(new ReplicaIssue.AtSite(site, SiteProblem.NO_REPLICA)))
        : failed;
  }

  /**
   * Disks that DRBD has detached after an I/O error. A VM on such a node uses the disks of other
   * nodes.
   */
  public List<Fault> failedDisks(ClusterId site) {
    return at(site).stream()
        .filter(this::isReporting)
        .filter(report -> report.hasFailedDisk(number))
        .map(report -> permanent(report.issue(NodeProblem.DISK_FAILED)))
        .toList();
  }

  /** Disks of the site that are not UpToDate. */
  public List<Fault> incompleteDisks(ClusterId site) {
    List<Fault> faults = new ArrayList<>();
    for (NodeReport report : reportingWithDisk(site)) {
      report.disk(number).flatMap(disk -> incomplete(report.node(), disk)).ifPresent(faults::add);
    }
    return faults;
  }

  /**
   * DRBD 9.3.3 can outdate its last good replica if a VM opens the disk as a resync begins. A
   * forced promotion is safe only if no replica that could have newer data is missing.
   */
  public Optional<Fault> allOutdated(ClusterId activeSite) {
    return reportingWithDisk(activeSite).stream()
        .filter(this::isOutdatedLikeAllPeers)
        .findFirst()
        .map(DrbdCommand::forcePromotion)
        .map(command -> permanent(new ReplicaIssue.AllOutdated(command)));
  }

  private boolean isOutdatedLikeAllPeers(NodeReport report) {
    Predicate<Peer> isEqual =
        peer ->
            link(report, peer).isEmpty() && volumeAt(peer).orElseThrow().peerDisk().is(OUTDATED);
    return report.disk(number).orElseThrow().disk().is(OUTDATED)
        && dataPeers(report).stream().allMatch(isEqual);
  }

  private static Optional<Fault> incomplete(String node, Volume disk) {
    return disk.disk().is(UP_TO_DATE)
        ? Optional.empty()
        : Optional.of(fault(new ReplicaIssue.WrongDiskState(node, disk.disk().text())));
  }

  /**
   * Roles and pending requests that node agents did not report. The control plane needs both to see
   * that a VM has stopped writing.
   */
  public List<Fault> unreported(ClusterId site) {
    List<Fault> faults = new ArrayList<>();
    reportingWithDisk(site)
        .forEach(r -> {
          if (!r.state().role().is(PRIMARY) && !r.state().role().is(SECONDARY)) {
            faults.add(notReported(r.issue(NodeProblem.ROLE_NOT_REPORTED)));
          }
          if (r.disk(number).map(Volume::upperPending).isEmpty()) {
            faults.add(notReported(r.issue(NodeProblem.PENDING_IO_NOT_REPORTED)));
          }
        });
    return faults;
  }

  /** Nodes where a VM cannot be stopped, because its I/O is suspended. */
  public List<Fault> suspendedPrimaries(ClusterId site) {
    return at(site).stream()
        .filter(this::isReporting)
        .filter(r -> r.state().role().is(PRIMARY))
        .flatMap(r -> suspended(r).stream())
        .toList();
  }

  private static Optional<Fault> suspended(NodeReport report) {
    List<String> why = report.state().suspended();
    return why.isEmpty() || why.equals(List.of("no"))
        ? Optional.empty()
        : Optional.of(fault(new ReplicaIssue.IoSuspended(report.node(), why, Optional.empty())));
  }

  /** Why DRBD would not let a VM write on the nodes of the site. */
  public List<Fault> writeObstacles(ClusterId site) {
    List<Fault> faults = new ArrayList<>();
    for (NodeReport report : reportingWithDisk(site)) {
      DrbdResourceState state = report.state();
      suspended(report).ifPresent(faults::add);
      if (Boolean.TRUE.equals(state.forceIoFailures())) {
        faults.add(permanent(report.issue(NodeProblem.IO_FAILURES_FORCED)));
      }
      if (report.disk(number).map(Volume::quorum).filter(q -> !q).isPresent()) {
        faults.add(fault(report.issue(NodeProblem.NO_QUORUM)));
      }
    }
    return faults;
  }

  /**
   * Faults of the connections from the site's nodes to other nodes that have the data.
   *
   * @param to selects the peers to check, by name
   */
  public List<Fault> connections(ClusterId site, Predicate<String> to) {
    List<Fault> faults = new ArrayList<>();
    for (NodeReport report : reportingWithDisk(site)) {
      for (Peer peer : dataPeers(report)) {
        if (to.test(peer.name())) {
          link(report, peer).ifPresent(faults::add);
        }
      }
    }
    return faults;
  }

  /**
   * Replicas of the site that have no replica of the other site as a peer, and peers whose own
   * agent has not reported the disk.
   */
  public List<Fault> missingConnections(ClusterId site, ClusterId other) {
    List<NodeReport> others = withDisk(other);
    List<Fault> faults = new ArrayList<>();
    for (NodeReport report : reportingWithDisk(site)) {
      List<Peer> peers = dataPeers(report);
      if (!others.isEmpty() && peers.stream().allMatch(p -> reportOf(p.name(), others).isEmpty())) {
        faults.add(permanent(new ReplicaIssue.NoLinkToSite(report.node(), other)));
      }
      for (Peer peer : peers) {
        if (!at(other).isEmpty() && reportOf(peer.name(), reports).isEmpty()) {
          faults.add(
              notReported(new ReplicaIssue.OnNode(peer.name(), NodeProblem.REPLICA_NOT_REPORTED)));
        }
      }
    }
    return faults;
  }

  private Optional<Fault> link(NodeReport report, Peer peer) {
    if (!peer.connection().is(CONNECTED)) {
      ReplicaIssue issue =
          new ReplicaIssue.NotConnected(report.node(), peer.name(), peer.connection().text());
      return Optional.of(peer.connection().is(STAND_ALONE) ? permanent(issue) : fault(issue));
    }
    Optional<PeerVolume> at = volumeAt(peer);
    if (at.isEmpty()) {
      return Optional.of(notReported(report.issue(peer, LinkProblem.REPLICATION_NOT_REPORTED)));
    }
    if (!isReplicating(at.get())) {
      return Optional.of(
          fault(
              new ReplicaIssue.NotReplicating(
                  report.node(), peer.name(), at.get().replication().text())));
    }
    Long outOfSync = at.get().outOfSyncBytes();
    if (outOfSync == null) {
      return Optional.of(notReported(report.issue(peer, LinkProblem.OUT_OF_SYNC_NOT_REPORTED)));
    }
    return outOfSync == 0 ? Optional.empty() : Optional.of(fault(outOfSync(report, peer)));
  }

  private ReplicaIssue outOfSync(NodeReport report, Peer peer) {
    Optional<MarkedLink> marked = MarkedLink.of(report, peer);
    if (marked.flatMap(link -> link.difference(reports)).isPresent()) {
      return report.issue(peer, LinkProblem.OUT_OF_SYNC_UNTIL_APPROVED);
    }
    Optional<DrbdCommand> repair = marked.flatMap(link -> link.repair(reports));
    if (repair.isEmpty()) {
      return report.issue(
          peer,
          MarkedLink.needsVerify(peer)
              ? LinkProblem.OUT_OF_SYNC_UNTIL_VERIFIED
              : LinkProblem.OUT_OF_SYNC);
    }
    return repair.get().agentCanRun() && !repair.get().hasFailed()
        ? report.issue(peer, LinkProblem.OUT_OF_SYNC_UNTIL_AGENT_REPAIRS)
        : new ReplicaIssue.NeedsRepair(report.node(), peer.name(), repair.get().text());
  }

  /** Whether all writes go to both replicas. A verification does not change that: it only reads. */
  private static boolean isReplicating(PeerVolume at) {
    return at.replication().is(ESTABLISHED) || Links.isVerified(at);
  }

  /** Peers that exist and have a disk of the volume, as far as is known. */
  List<Peer> dataPeers(NodeReport report) {
    List<Peer> peers = new ArrayList<>();
    for (Peer peer : report.state().peers()) {
      if (!replication.removed().contains(peer.name()) && carriesData(peer)) {
        peers.add(peer);
      }
    }
    return peers;
  }

  private boolean carriesData(Peer peer) {
    Optional<PeerVolume> at = volumeAt(peer);
    // After a forced promotion DRBD marks every unreachable peer Outdated, even one without a
    // disk. So the disk state of a peer counts only while it is connected.
    if (at.filter(v -> Boolean.TRUE.equals(v.client()) || v.peerDisk().is(DISKLESS)).isPresent()) {
      return false;
    }
    return (peer.connection().is(CONNECTED)
            && at.filter(v -> !v.peerDisk().is(DUNKNOWN)).isPresent())
        || reportOf(peer.name(), reports).map(r -> r.disk(number).isPresent()).orElse(true);
  }

  Optional<PeerVolume> volumeAt(Peer peer) {
    for (PeerVolume volume : peer.volumes()) {
      if (volume.volume() == number) {
        return Optional.of(volume);
      }
    }
    return Optional.empty();
  }

  private static Optional<NodeReport> reportOf(String node, List<NodeReport> among) {
    for (NodeReport report : among) {
      if (report.node().equals(node)) {
        return Optional.of(report);
      }
    }
    return Optional.empty();
  }

  private List<NodeReport> reportingWithDisk(ClusterId site) {
    return reportingWithDisk.computeIfAbsent(
        site, _ -> withDisk(site).stream().filter(this::isReporting).toList());
  }

  boolean isReporting(NodeReport report) {
    return report.isCurrentAt(now, freshness);
  }

  private static Fault fault(ReplicaIssue issue) {
    return new Fault(true, true, issue);
  }

  private static Fault permanent(ReplicaIssue issue) {
    return new Fault(true, false, issue);
  }

  private static Fault notReported(ReplicaIssue issue) {
    return new Fault(false, true, issue);
  }
}
