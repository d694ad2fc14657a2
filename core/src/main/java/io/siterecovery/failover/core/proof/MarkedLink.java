package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.OUTDATED;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.ReplicationState.ESTABLISHED;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One end of a link between two complete disks that has out-of-sync blocks, but no resync. */
record MarkedLink(NodeReport replica, Peer peer) {

    static Optional<MarkedLink> of(NodeReport replica, Peer peer) {
        boolean marked =
                peer.connection().is(CONNECTED)
                        && SiteLink.outOfSync(peer) > 0
                        && replica.state().volumes().stream().allMatch(v -> isComplete(v.disk()))
                        && peer.volumes().stream()
                                .allMatch(
                                        v ->
                                                v.replication().is(ESTABLISHED)
                                                        && (isComplete(v.peerDisk())
                                                                || isLeftOut(replica, v)));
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
     * The next step toward equal disks.
     *
     * @param reports of the resource
     * @return empty if the step is the other end's
     */
    Optional<DrbdCommand> repair(List<NodeReport> reports) {
        // A verify of an Outdated disk never ends.
        if (peer.volumes().stream().anyMatch(link -> isLeftOut(replica, link))) {
            return Optional.of(DrbdCommand.resync(replica, peer));
        }
        Optional<MarkedLink> other = otherEnd(reports);
        if (needsVerify(peer)) {
            return Optional.of(DrbdCommand.verify(replica, peer));
        }
        if (other.filter(end -> needsVerify(end.peer())).isPresent()) {
            return Optional.empty();
        }
        if (peer.role().is(PRIMARY)) {
            return other.map(end -> DrbdCommand.resync(end.replica(), end.peer()));
        }
        boolean peerIsNewer = other.filter(end -> says(end.peer(), PeerVolume::newer)).isPresent();
        if (replica.state().role().is(PRIMARY) || (says(peer, PeerVolume::newer) && !peerIsNewer)) {
            return Optional.of(DrbdCommand.resync(replica, peer));
        }
        if (says(peer, PeerVolume::newer)) {
            return Optional.of(DrbdCommand.resyncManually(replica, peer));
        }
        // Such marks are usually left from a resync of both disks from a third node. If they are
        // not, the node agent notices that the reconnect has cleared them.
        return peerIsNewer || !replica.state().role().is(SECONDARY) || !peer.role().is(SECONDARY)
                ? Optional.empty()
                : Optional.of(DrbdCommand.reconnect(replica, peer));
    }

    private Optional<MarkedLink> otherEnd(List<NodeReport> reports) {
        return reports.stream()
                .filter(report -> report.node().equals(peer.name()))
                .flatMap(
                        report ->
                                report.state().peers().stream()
                                        .filter(back -> back.name().equals(replica.node()))
                                        .map(back -> new MarkedLink(report, back)))
                .findFirst();
    }

    static boolean needsVerify(Peer peer) {
        return says(peer, PeerVolume::verifyNeeded);
    }

    /** Whether the peer may lack writes that DRBD will not copy to it by itself. */
    static boolean hidesWrites(Peer peer) {
        return needsVerify(peer) || says(peer, PeerVolume::newer);
    }

    private static boolean says(Peer peer, Function<PeerVolume, @Nullable Boolean> flag) {
        return peer.volumes().stream().anyMatch(v -> Boolean.TRUE.equals(flag.apply(v)));
    }
}
