package io.siterecovery.failover.core.protection;

import io.siterecovery.failover.core.protection.ProtectionObservation.Replica;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeSpec.Peer;
import io.siterecovery.model.DrbdVolumeSpecBuilder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The changes that the control plane makes to the spec of a DRBDVolume. */
public final class VolumeSpecs {

  /** The Secret with which the replicas of a disk authenticate each other, on both clusters. */
  public static String secretName(String volume) {
    return volume + "-drbd-peer";
  }

  public static DrbdVolumeSpec cutOver(DrbdVolumeSpec spec, boolean open) {
    return with(spec, spec.peer(), open);
  }

  /**
   * Records that the VM writes through DRBD, and whether it does so on this replica's cluster.
   * Without {@code sourcePVC}, the operator never declares the disk up to date by itself.
   */
  public static DrbdVolumeSpec adopted(Volume volume, Replica replica) {
    DrbdVolumeSpec spec = replica.spec().orElseThrow();
    return DrbdVolumeSpecBuilder.builder(spec)
        .sourcePVC(null)
        .role(volume.roleOf(replica))
        .backingPVC(replica.backing().orElse(spec.sourcePVC()))
        .nodeId(spec.drbdNodeId())
        .nodes(null)
        .build();
  }

  /**
   * Tells a replica where the other one listens. The spec stays as it is until that is known, as it
   * does with an operator that reports no endpoints.
   */
  public static DrbdVolumeSpec paired(Volume volume, Replica replica) {
    DrbdVolumeSpec spec = replica.spec().orElseThrow();
    return with(spec, peer(volume, replica).orElse(spec.peer()), true);
  }

  /** Whether {@link #paired} has nothing to change. */
  static boolean isPaired(Volume volume) {
    return volume
        .replicas()
        .allMatch(r -> r.spec().filter(spec -> !spec.equals(paired(volume, r))).isEmpty());
  }

  private static Optional<Peer> peer(Volume volume, Replica replica) {
    Replica other = volume.otherThan(replica);
    return Optional.ofNullable(other.status().endpoint())
        .filter(endpoint -> !endpoint.isEmpty())
        .map(endpoint ->
            new Peer(
                other.cluster(),
                endpoint,
                other.status().nodeName(),
                secretName(volume.disk().volume())));
  }

  private static DrbdVolumeSpec with(DrbdVolumeSpec spec, @Nullable Peer peer, boolean cutover) {
    return DrbdVolumeSpecBuilder.builder(spec).peer(peer).cutover(cutover).build();
  }

  private VolumeSpecs() {}
}
