package io.siterecovery.operator.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.DrbdVolumeStatusBuilder;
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
  static boolean reportsRemoved(Volume volume) {
    return REMOVED.equals(volume.status().message())
        && Objects.equals(volume.status().observedGeneration(), volume.generation());
  }

  /** The status of a volume without a node. It keeps what an earlier placement reported. */
  public static DrbdVolumeStatus unplaced(Volume volume, String phase, String message) {
    DrbdVolumeStatus before = volume.status();
    return DrbdVolumeStatusBuilder.builder(before)
        .observedGeneration(volume.generation())
        .phase(phase)
        .message(shortened(message))
        .role(null)
        .diskState(null)
        .connection(null)
        .outOfSyncBytes(null)
        .build();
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
        remark.isEmpty() ? problem(replica) : remark,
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

  private String problem(Replica replica) {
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
    return DrbdVolumeStatusBuilder.builder()
        .observedGeneration(volume.generation())
        .phase(phase)
        .message(message.isEmpty() ? null : shortened(message))
        .drbdResource(placement.resource())
        .frontendPVC(volume.frontendClaim())
        .backingPVC(placement.backingClaim())
        .nodeName(placement.node())
        .role(replica.map(r -> r.state().role().raw()).orElse(null))
        .diskState(replica.flatMap(Replica::device).map(d -> d.disk().raw()).orElse(null))
        .connection(peer.map(p -> p.connection().raw()).orElse(null))
        .outOfSyncBytes(
            peer.flatMap(p -> p.volumes().stream().findFirst())
                .map(DrbdResourceState.PeerVolume::outOfSyncBytes)
                .orElse(null))
        .endpoint(prepared || volume.wasPrepared() ? endpoint : null)
        .build();
  }

  private static DrbdVolumeStatus withoutProgress(DrbdVolumeStatus status) {
    Long left = status.outOfSyncBytes();
    return DrbdVolumeStatusBuilder.builder(status)
        .outOfSyncBytes(left == null ? null : Long.valueOf(Long.signum(left)))
        .build();
  }

  private static String shortened(String message) {
    return message.length() <= MAX_MESSAGE ? message : message.substring(0, MAX_MESSAGE);
  }
}
