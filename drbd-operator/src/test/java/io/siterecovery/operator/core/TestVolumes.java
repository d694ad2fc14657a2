package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeSpecBuilder;
import io.siterecovery.model.DrbdVolumeStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** DRBDVolumes as the control plane writes them. */
public final class TestVolumes {

  public static final long SIZE = 1L << 30;
  public static final DrbdVolumeSpec.Peer PEER =
      new DrbdVolumeSpec.Peer("dr", "10.0.0.2:7003", "dr-1", "db-drbd-peer");

  public static Volume of(DrbdVolumeSpec spec) {
    return new Volume(
        new ObjectMetaBuilder()
            .withNamespace("shop")
            .withName("db")
            .withUid("uid-1")
            .withGeneration(1L)
            .withLabels(Map.of(ApiGroups.PROTECTED_VM, "db"))
            .build(),
        spec,
        DrbdVolumeStatus.NONE);
  }

  public static Placement placement(Volume volume) {
    return new Placement(
        volume.resource(),
        "shop",
        "db",
        volume.uid(),
        "node-1",
        7000,
        "db",
        "pv-data",
        "pv-metadata",
        "holder-1",
        "");
  }

  /** Where the VM runs, before it uses the frontend PVC. */
  public static DrbdVolumeSpec source(String mode, boolean cutover) {
    return DrbdVolumeSpecBuilder.builder()
        .sourcePVC("db")
        .sizeBytes(SIZE)
        .volumeMode(mode)
        .protocol("C")
        .role("Primary")
        .peer(PEER)
        .cutover(cutover)
        .nodeId(0)
        .build();
  }

  /** Where the VM runs, once it uses the frontend PVC. */
  static DrbdVolumeSpec adopted(String mode, boolean cutover, DrbdVolumeSpec.Peer peer) {
    return DrbdVolumeSpecBuilder.builder()
        .sizeBytes(SIZE)
        .volumeMode(mode)
        .protocol("C")
        .role("Primary")
        .peer(peer)
        .cutover(cutover)
        .backingPVC("db")
        .nodeId(0)
        .build();
  }

  static DrbdVolumeSpec target(String mode, DrbdVolumeSpec.@Nullable Peer peer) {
    return DrbdVolumeSpecBuilder.builder()
        .sizeBytes(SIZE)
        .volumeMode(mode)
        .storageClassName("slow")
        .protocol("C")
        .role("Secondary")
        .peer(peer)
        .cutover(peer != null)
        .nodeId(1)
        .build();
  }

  static Volume with(Volume volume, DrbdVolumeSpec spec) {
    return new Volume(next(volume).build(), spec, volume.status());
  }

  static Volume with(Volume volume, DrbdVolumeStatus status) {
    return new Volume(volume.meta(), volume.spec(), status);
  }

  static Volume deleted(Volume volume) {
    ObjectMeta meta = next(volume).withDeletionTimestamp("2026-01-01T00:00:00Z").build();
    return new Volume(meta, volume.spec(), volume.status());
  }

  private static ObjectMetaBuilder next(Volume volume) {
    return volume.meta().edit().withGeneration(volume.generation() + 1);
  }

  private TestVolumes() {}
}
