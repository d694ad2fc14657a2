package io.siterecovery.failover.core.repair;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.ReplicationState.WFBIT_MAP_S;
import static io.siterecovery.events.drbd.ReplicationState.WFBIT_MAP_T;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Finds states that DRBD does not leave automatically, with the command that ends each. */
public record StuckReplicas(Replication replication, Instant now) {

  /** Auto-promotion also passes through Primary without an open device, for milliseconds. */
  private static final Duration AUTO_PROMOTION = Duration.ofSeconds(3);

  /**
   * Nodes that were promoted explicitly. Such a node stays Primary after its VM has stopped, and no
   * other node can open the disk.
   */
  public List<DrbdCommand> leftoverPrimaries() {
    return closedPrimaries()
        .filter(replica -> !isLeftoverFrom(replica).isAfter(now))
        .map(DrbdCommand::demote)
        .toList();
  }

  /** When {@link #leftoverPrimaries} may grow without a new report. */
  public Optional<Instant> nextChange() {
    return closedPrimaries()
        .map(StuckReplicas::isLeftoverFrom)
        .filter(now::isBefore)
        .min(Instant::compareTo);
  }

  /**
   * Primaries at a site whose I/O is suspended for lack of quorum. Not even {@code kill -9} ends a
   * process that waits for such I/O.
   */
  public List<DrbdCommand> frozenPrimaries(ClusterId site) {
    return current()
        .filter(replica -> replica.cluster().equals(site) && isPrimary(replica))
        .filter(replica -> replica.state().suspended().contains("quorum"))
        .map(DrbdCommand::release)
        .toList();
  }

  /**
   * Repairs of links on which only one end has started a resync, or that keep blocks marked out of
   * sync. At most one for each resource, so that only one link is affected at a time. The first
   * kind has priority, because a verify of the same disk can hang behind it.
   */
  public List<DrbdCommand> staleLinks() {
    Map<String, DrbdCommand> byResource = new LinkedHashMap<>();
    Stream.concat(repairs(this::restartOfResync), repairs(this::repairOfMarks))
        .forEach(repair -> byResource.putIfAbsent(repair.replica().state().resource(), repair));
    return List.copyOf(byResource.values());
  }

  /** The links of a site's Primaries that are resynced only with a user's approval. */
  public List<BlockDifference> differences(ClusterId site) {
    Map<String, BlockDifference> byId = new LinkedHashMap<>();
    replication.reports().stream()
        .flatMap(replica ->
            replica.state().peers().stream().flatMap(peer -> MarkedLink.of(replica, peer).stream()))
        .filter(link -> isCurrent(link.replica()))
        .flatMap(link ->
            link.difference(replication.reportsOf(link.replica().state().resource())).stream())
        .filter(found -> found.primary().cluster().equals(site) && isCurrent(found.primary()))
        .forEach(found -> byId.putIfAbsent(found.id(), found));
    return List.copyOf(byId.values());
  }

  private Stream<DrbdCommand> repairs(BiFunction<NodeReport, Peer, Optional<DrbdCommand>> ofLink) {
    return current()
        .mapMulti((replica, found) -> {
          for (Peer peer : replica.state().peers()) {
            ofLink
                .apply(replica, peer)
                .filter(repair -> mayRunNow(repair, replica, peer))
                .ifPresent(found);
          }
        });
  }

  private Optional<DrbdCommand> restartOfResync(NodeReport replica, Peer peer) {
    return waitsAlone(replica, peer)
        ? Optional.of(DrbdCommand.reconnect(replica, peer))
        : Optional.empty();
  }

  private Optional<DrbdCommand> repairOfMarks(NodeReport replica, Peer peer) {
    return MarkedLink.of(replica, peer)
        .flatMap(link -> link.repair(replication.reportsOf(replica.state().resource())));
  }

  /** DRBD 9.3.3 can wait forever for the bitmap of a peer that sees no reason to send one. */
  private boolean waitsAlone(NodeReport replica, Peer peer) {
    return replica.state().role().is(SECONDARY)
        && peer.role().is(SECONDARY)
        && peer.volumes().stream().anyMatch(StuckReplicas::awaitsBitmap)
        && current()
            .filter(r -> r.state().resource().equals(replica.state().resource()))
            .filter(r -> r.node().equals(peer.name()))
            .flatMap(r -> r.state().peers().stream())
            .filter(back -> back.name().equals(replica.node()))
            .anyMatch(
                back -> back.volumes().stream().allMatch(v -> v.replication().is(ESTABLISHED)));
  }

  private static boolean awaitsBitmap(PeerVolume link) {
    return link.replication().is(WFBIT_MAP_S) || link.replication().is(WFBIT_MAP_T);
  }

  /**
   * The Primary must not depend on a link that is dropped. And a verify between two Secondaries
   * never ends if the Primary begins to resync one of them.
   */
  private boolean mayRunNow(DrbdCommand repair, NodeReport replica, Peer peer) {
    boolean verifiesSecondaries =
        repair.action().equals(Optional.of(DrbdAction.VERIFY))
            && !isPrimary(replica)
            && !peer.role().is(PRIMARY);
    return !(repair.dropsLink() || verifiesSecondaries) || primaryReachesBothEnds(replica, peer);
  }

  private boolean primaryReachesBothEnds(NodeReport replica, Peer peer) {
    List<NodeReport> replicas =
        current().filter(r -> r.state().resource().equals(replica.state().resource())).toList();
    return replica.state().peers().stream()
            .filter(p -> p.role().is(PRIMARY))
            .allMatch(p -> replicas.stream().anyMatch(r -> r.node().equals(p.name())))
        && replicas.stream()
            .filter(StuckReplicas::isPrimary)
            .allMatch(p -> writesTo(p, replica.node()) && writesTo(p, peer.name()));
  }

  private static boolean writesTo(NodeReport primary, String node) {
    return primary.state().peers().stream()
        .anyMatch(peer -> peer.name().equals(node) && isReplicating(peer));
  }

  private static boolean isReplicating(Peer peer) {
    return peer.connection().is(CONNECTED)
        && peer.volumes().stream()
            .allMatch(v -> v.replication().is(ESTABLISHED) || Links.isVerified(v));
  }

  private Stream<NodeReport> closedPrimaries() {
    return current()
        .filter(StuckReplicas::isPrimary)
        .filter(replica ->
            replica.state().volumes().stream().allMatch(v -> Boolean.FALSE.equals(v.open())));
  }

  private static Instant isLeftoverFrom(NodeReport replica) {
    return replica.reportedAt().plus(AUTO_PROMOTION);
  }

  private static boolean isPrimary(NodeReport replica) {
    return replica.state().role().is(PRIMARY);
  }

  /**
   * A part of a group keeps the reports of the whole group, so they are filtered here. A late
   * heartbeat must not drop a repair, because no event follows when the next one arrives. The agent
   * checks the current state before it acts.
   */
  private Stream<NodeReport> current() {
    return replication.reports().stream().filter(this::isCurrent);
  }

  private boolean isCurrent(NodeReport replica) {
    return replica.isCurrentAt(now, Freshness.REPORT)
        && !replication.vmsOf(replica.state().resource()).isEmpty();
  }
}
