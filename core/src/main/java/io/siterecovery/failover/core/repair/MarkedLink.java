package io.siterecovery.failover.core.repair;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One end of a link between two complete disks that has out-of-sync blocks, but no resync. */
public record MarkedLink(NodeReport replica, Peer peer) {

  public static Optional<MarkedLink> of(NodeReport replica, Peer peer) {
    boolean marked =
        peer.connection().is(CONNECTED)
            && Links.outOfSync(peer) > 0
            && replica.state().volumes().stream().allMatch(v -> isComplete(v.disk()))
            && peer.volumes().stream()
                .allMatch(v ->
                    v.replication().is(ESTABLISHED)
                        && (isComplete(v.peerDisk()) || isLeftOut(replica, v)));
    return marked ? Optional.of(new MarkedLink(replica, peer)) : Optional.empty();
  }

  /**
   * After a reconnect, DRBD 9.3.3 can keep a peer's former state. The Primary then only marks its
   * writes, although the peer calls itself UpToDate.
   */
  private static boolean isLeftOut(NodeReport replica, PeerVolume link) {
    return replica.state().role().is(PRIMARY) && link.peerDisk().is(OUTDATED);
  }

  /** Both disks become Consistent when they lose their Primary and the quorum. */
  private static boolean isComplete(Word<DiskState> disk) {
    return disk.is(UP_TO_DATE) || disk.is(CONSISTENT);
  }

  /**
   * The next step toward equal disks. A resync destroys the peer's copy of each marked block, so it
   * is automatic only if the marks are known to be writes that the peer has missed.
   *
   * @param reports of the resource
   * @return empty if the step is the other end's, or needs the approval of a {@link #difference}
   */
  public Optional<DrbdCommand> repair(List<NodeReport> reports) {
    // A verify of an Outdated disk never ends.
    if (leavesPeerOut()) {
      return isUnexplained() ? Optional.empty() : Optional.of(resync());
    }
    Optional<MarkedLink> other = otherEnd(reports);
    if (needsVerify(peer)) {
      // The other end would take a resumed verify for a complete one.
      boolean resumes = other.filter(end -> end.isIdle() && !needsVerify(end.peer())).isPresent();
      return Optional.of(DrbdCommand.verify(replica, peer, resumes ? peer.resumableAt() : 0));
    }
    if (other.filter(end -> needsVerify(end.peer())).isPresent()) {
      return Optional.empty();
    }
    if (replica.state().role().is(PRIMARY) || peer.role().is(PRIMARY)) {
      return primaryEnd(other).filter(MarkedLink::hasOnlyMissedWrites).map(MarkedLink::resync);
    }
    if (hasOnlyMissedWrites() && other.filter(MarkedLink::isNewer).isEmpty()) {
      return Optional.of(resync());
    }
    if (!isNewer() && other.filter(MarkedLink::hasOnlyMissedWrites).isPresent()) {
      return Optional.empty();
    }
    if (isKnownToDiffer() || other.filter(MarkedLink::isKnownToDiffer).isPresent()) {
      return Optional.of(DrbdCommand.resyncManually(replica, peer));
    }
    // Such marks are usually left from a resync of both disks from a third node. If they are
    // not, the node agent notices that the reconnect has cleared them.
    return replica.state().role().is(SECONDARY) && peer.role().is(SECONDARY)
        ? Optional.of(DrbdCommand.reconnect(replica, peer))
        : Optional.empty();
  }

  /** Present if the link is a Primary's, and only a user can decide that its data is correct. */
  public Optional<BlockDifference> difference(List<NodeReport> reports) {
    Optional<MarkedLink> other = otherEnd(reports);
    // The two ends report the end of a verify or resync at different times.
    if (other.filter(end -> !end.isIdle()).isPresent()) {
      return Optional.empty();
    }
    long bytes =
        Math.max(Links.outOfSync(peer), other.map(end -> Links.outOfSync(end.peer())).orElse(0L));
    return primaryEnd(other)
        .filter(end -> end.peer().role().is(SECONDARY))
        .filter(end -> end.repair(reports).isEmpty() && repair(reports).isEmpty())
        .filter(end -> end.leavesPeerOut() || other.filter(o -> needsVerify(o.peer())).isEmpty())
        .map(end ->
            new BlockDifference(
                end.replica(),
                end.peer(),
                end.otherEnd(reports).map(back -> back.replica().cluster()),
                bytes));
  }

  private Optional<MarkedLink> primaryEnd(Optional<MarkedLink> other) {
    return replica.state().role().is(PRIMARY)
        ? Optional.of(this)
        : other.filter(end -> end.replica().state().role().is(PRIMARY));
  }

  private DrbdCommand resync() {
    return DrbdCommand.resync(replica, peer, Expected.NOTHING);
  }

  private boolean leavesPeerOut() {
    return peer.volumes().stream().anyMatch(link -> isLeftOut(replica, link));
  }

  private boolean isIdle() {
    return peer.volumes().stream().allMatch(link -> link.replication().is(ESTABLISHED));
  }

  private boolean hasOnlyMissedWrites() {
    return isNewer() && !isUnexplained();
  }

  private boolean isKnownToDiffer() {
    return isNewer() || isUnexplained();
  }

  private boolean isNewer() {
    return reports(peer, PeerVolume::newer);
  }

  private boolean isUnexplained() {
    return reports(peer, PeerVolume::unexplained);
  }

  private Optional<MarkedLink> otherEnd(List<NodeReport> reports) {
    return reports.stream()
        .filter(report -> report.node().equals(peer.name()))
        .flatMap(report ->
            report.state().peers().stream()
                .filter(back -> back.name().equals(replica.node()))
                .map(back -> new MarkedLink(report, back)))
        .findFirst();
  }

  public static boolean needsVerify(Peer peer) {
    return reports(peer, PeerVolume::verifyNeeded);
  }

  /** Whether the peer may lack writes that DRBD will not copy to it by itself. */
  public static boolean hidesWrites(Peer peer) {
    return needsVerify(peer) || reports(peer, PeerVolume::newer);
  }

  private static boolean reports(Peer peer, Function<PeerVolume, @Nullable Boolean> flag) {
    return peer.volumes().stream().anyMatch(v -> Boolean.TRUE.equals(flag.apply(v)));
  }
}
