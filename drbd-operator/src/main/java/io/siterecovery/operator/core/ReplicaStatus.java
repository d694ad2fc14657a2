package io.siterecovery.operator.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.model.DrbdVolumeStatus;
import java.util.Objects;
import java.util.Optional;

/**
 * Words the status of a DRBDVolume that has a node.
 *
 * @param endpoint where this replica listens
 */
public record ReplicaStatus(Volume volume, Placement placement, String endpoint) {

    private static final String REMOVED = "DRBD is removed from the node";
    private static final int MAX_MESSAGE = 2048;

    /** Whether the node has confirmed that it no longer uses the disks of a deleted volume. */
    static boolean saysRemoved(Volume volume) {
        return REMOVED.equals(volume.status().message())
                && Objects.equals(volume.status().observedGeneration(), volume.generation());
    }

    /** The status of a volume without a node. It keeps what an earlier placement reported. */
    public static DrbdVolumeStatus unplaced(Volume volume, String phase, String message) {
        DrbdVolumeStatus before = volume.status();
        return new DrbdVolumeStatus(
                volume.generation(),
                phase,
                shortened(message),
                before.drbdResource(),
                before.frontendPVC(),
                before.backingPVC(),
                before.nodeName(),
                null,
                null,
                null,
                null,
                before.endpoint());
    }

    /** Whether two reports differ in more than the progress of a sync. */
    public static boolean differInState(DrbdVolumeStatus a, DrbdVolumeStatus b) {
        return !withoutProgress(a).equals(withoutProgress(b));
    }

    DrbdVolumeStatus prepared() {
        return of("Prepared", "", Optional.empty(), true);
    }

    DrbdVolumeStatus removed() {
        return of("Pending", REMOVED, Optional.empty(), false);
    }

    /** A replica that a VM can use stays Ready, whatever else is being waited for. */
    DrbdVolumeStatus waiting(Optional<Replica> replica, String message) {
        return orElse("Creating", replica, message);
    }

    DrbdVolumeStatus failed(Optional<Replica> replica, String message) {
        return orElse("Failed", replica, message);
    }

    /** The status of a replica that needs no further command. */
    DrbdVolumeStatus up(Replica replica, String remark) {
        return of(
                isUsable(replica) ? "Ready" : "Syncing",
                remark.isEmpty() ? trouble(replica) : remark,
                Optional.of(replica),
                true);
    }

    private DrbdVolumeStatus orElse(String phase, Optional<Replica> replica, String message) {
        boolean usable = replica.filter(ReplicaStatus::isUsable).isPresent();
        return of(usable ? "Ready" : phase, message, replica, false);
    }

    private static boolean isUsable(Replica replica) {
        return replica.has(DiskState.UP_TO_DATE) || (replica.isAttached() && replica.isInUse());
    }

    private String trouble(Replica replica) {
        if (replica.peer().isEmpty() || volume.spec().peer() == null) {
            return "";
        }
        var connection = replica.peer().get().connection();
        String peer = volume.spec().peer().endpoint();
        if (connection.is(ConnectionState.STAND_ALONE)) {
            return ("DRBD does not connect to %s, after a split brain, a refused handshake or a"
                            + " disconnect command; the kernel log of %s says which")
                    .formatted(peer, placement.node());
        }
        return connection.is(ConnectionState.CONNECTED) ? "" : "no connection to " + peer;
    }

    private DrbdVolumeStatus of(
            String phase, String message, Optional<Replica> replica, boolean prepared) {
        Optional<DrbdResourceState.Peer> peer = replica.flatMap(Replica::peer);
        return new DrbdVolumeStatus(
                volume.generation(),
                phase,
                message.isEmpty() ? null : shortened(message),
                placement.resource(),
                volume.frontendClaim(),
                placement.backingClaim(),
                placement.node(),
                replica.map(r -> r.state().role().raw()).orElse(null),
                replica.flatMap(Replica::device).map(d -> d.disk().raw()).orElse(null),
                peer.map(p -> p.connection().raw()).orElse(null),
                peer.flatMap(p -> p.volumes().stream().findFirst())
                        .map(DrbdResourceState.PeerVolume::outOfSyncBytes)
                        .orElse(null),
                prepared || volume.wasPrepared() ? endpoint : null);
    }

    private static DrbdVolumeStatus withoutProgress(DrbdVolumeStatus status) {
        Long left = status.outOfSyncBytes();
        return new DrbdVolumeStatus(
                status.observedGeneration(),
                status.phase(),
                status.message(),
                status.drbdResource(),
                status.frontendPVC(),
                status.backingPVC(),
                status.nodeName(),
                status.role(),
                status.diskState(),
                status.connection(),
                left == null ? null : Long.valueOf(Long.signum(left)),
                status.endpoint());
    }

    private static String shortened(String message) {
        return message.length() <= MAX_MESSAGE ? message : message.substring(0, MAX_MESSAGE);
    }
}
