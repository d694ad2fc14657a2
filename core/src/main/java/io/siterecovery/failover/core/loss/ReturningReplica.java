package io.siterecovery.failover.core.loss;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.failover.core.proof.LostPeers;
import io.siterecovery.failover.core.proof.SiteLink;
import io.siterecovery.failover.core.repair.MarkedLink;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one replica of the source turns out to have written alone, after its group has failed over.
 *
 * <p>A replica that writes alone starts a new data generation. DRBD then refuses to reconnect it,
 * and its bitmap counts the blocks. One that reconnects automatically had no such writes, but
 * afterwards it looks like one whose writes were discarded. So that counts only if it was watched.
 */
sealed interface ReturningReplica {

  /** A longer gap between two observations could hide a split brain and its repair. */
  Duration MAX_GAP = LossMeasurement.WATCH_INTERVAL.multipliedBy(5).dividedBy(2);

  /**
   * Not connected to the data that the target runs on.
   *
   * @param exact whether every write that it acknowledged was replicated or began a generation
   * @param suspect whether it has shown signs of writes of its own
   */
  record Away(Instant observedAt, boolean exact, boolean suspect) implements ReturningReplica {}

  /** It has marked at most this much as its own writes. */
  record Wrote(long bytes) implements ReturningReplica {}

  /** It has no writes of its own, except for those in flight unless this is exact. */
  record Clean(boolean exact) implements ReturningReplica {}

  record Missed() implements ReturningReplica {}

  /**
   * @param before empty for the first observation
   * @param link the replica's resource, with at least one current report from the target
   * @param movedAt a time after the transfer of ownership
   */
  static ReturningReplica next(
      Optional<ReturningReplica> before, NodeReport replica, SiteLink link, Instant movedAt) {
    if (before.isPresent() && !(before.get() instanceof Away)) {
      return before.get();
    }
    Optional<Away> watched =
        before
            .map(Away.class::cast)
            .filter(away -> !away.observedAt().plus(MAX_GAP).isBefore(link.now()));
    List<NodeReport> targets = link.targets().stream().filter(NodeReport::hasDisk).toList();
    List<Peer> own = peers(replica, targets);
    List<Peer> theirs =
        targets.stream()
            .filter(target -> isCurrent(target, link))
            .flatMap(target -> peers(target, List.of(replica)).stream())
            .toList();
    if (hasRejoined(replica, targets, link)) {
      return watched
          .filter(away -> !away.suspect() && !showsWrites(replica, own))
          .<ReturningReplica>map(away -> new Clean(away.exact()))
          .orElseGet(Missed::new);
    }
    List<Peer> both = Stream.concat(own.stream(), theirs.stream()).toList();
    boolean apart = theirs.stream().noneMatch(peer -> peer.connection().is(CONNECTED));
    if (apart
        && both.stream()
            .map(Peer::lastInSyncAt)
            .anyMatch(at -> at != null && at.isAfter(movedAt))) {
      return new Missed();
    }
    boolean exact =
        before.map(away -> ((Away) away).exact()).orElseGet(() -> rolesAreKnown(link))
            && isExact(link);
    boolean wrote = generations(own).anyMatch(Generation::hasOwnWrites);
    if (apart && hasFinalFigures(replica, own, link)) {
      long marked = own.stream().mapToLong(Links::outOfSync).max().orElse(0);
      return wrote ? new Wrote(marked) : new Clean(exact);
    }
    return new Away(
        link.now(),
        exact,
        wrote
            || both.stream().anyMatch(peer -> peer.connection().is(STAND_ALONE))
            || before.filter(away -> ((Away) away).suspect()).isPresent());
  }

  /**
   * Only a replica that has the target's writes would refuse the connection. One that was off
   * during the failover accepts it, and takes the source's data. Without a Primary that has a disk,
   * any replica may be the one with the writes.
   */
  private static boolean hasRejoined(NodeReport replica, List<NodeReport> targets, SiteLink link) {
    List<NodeReport> active =
        targets.stream().filter(target -> target.isInUse() && isCurrent(target, link)).toList();
    return (active.isEmpty() ? targets : active)
        .stream()
            .allMatch(
                target -> isCurrent(target, link) && LostPeers.isConnected(target, replica.node()));
  }

  private static boolean showsWrites(NodeReport replica, List<Peer> own) {
    return generations(own).anyMatch(Generation::hasOwnWrites)
        || own.stream().anyMatch(MarkedLink::hidesWrites)
        || Stream.ofNullable(replica.state().lastAction())
            .anyMatch(last -> last.action().is(DrbdAction.DISCARD_DIVERGED_DATA));
  }

  /** A diskless Primary can leave two disks different without a new generation. */
  private static boolean isExact(SiteLink link) {
    return link.isSynchronous()
        && link.sources().stream().noneMatch(r -> !r.hasDisk() && r.isInUse());
  }

  /** A diskless node that reports again no longer shows whether it was Primary. */
  private static boolean rolesAreKnown(SiteLink link) {
    return link.sources().stream().anyMatch(r -> r.hasDisk() && r.isInUse())
        || link.sources().stream().noneMatch(r -> !r.hasDisk() && isCurrent(r, link));
  }

  /** Nothing writes to the replica any more, and its agent has read the figures since. */
  private static boolean hasFinalFigures(NodeReport replica, List<Peer> own, SiteLink link) {
    return link.isIdle(replica)
        && replica.state().peers().stream()
            .noneMatch(p -> p.connection().is(CONNECTED) && !p.role().is(SECONDARY))
        && !own.isEmpty()
        && own.stream()
            .allMatch(peer ->
                !peer.connection().is(CONNECTED)
                    && !peer.volumes().isEmpty()
                    && peer.volumes().stream()
                        .allMatch(v -> v.generation() != null && v.outOfSyncBytes() != null));
  }

  private static Stream<Generation> generations(List<Peer> peers) {
    return peers.stream()
        .flatMap(peer -> peer.volumes().stream())
        .map(PeerVolume::generation)
        .filter(Objects::nonNull);
  }

  private static List<Peer> peers(NodeReport from, List<NodeReport> to) {
    return from.state().peers().stream()
        .filter(peer -> to.stream().anyMatch(r -> r.node().equals(peer.name())))
        .toList();
  }

  private static boolean isCurrent(NodeReport report, SiteLink link) {
    return report.isCurrentAt(link.now(), link.freshness());
  }
}
