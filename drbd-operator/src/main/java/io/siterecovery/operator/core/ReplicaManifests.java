package io.siterecovery.operator.core;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The PVCs and the frontend PV of a replica. */
public final class ReplicaManifests {

  public static final String FRONTEND_CLASS = "drbd-frontend";

  /** The holder pod's volume with the shared secret. */
  public static final String SECRET_VOLUME = "peer";

  /** The label of holder pods whose disks belong to one VM, and so on one node. */
  public static final String VM = "drbd.io/vm";

  static final String HOSTNAME = "kubernetes.io/hostname";

  /** Room for a file system's own structures. XFS needs 300 MiB to begin with. */
  private static final long FILESYSTEM_BYTES = 512L << 20;

  /** CDI reserves the same share of a Filesystem PVC. */
  private static final double FILESYSTEM_OVERHEAD = 0.06;

  /** It has no label of the operator, because it outlives the DRBDVolume. */
  static PersistentVolumeClaim backing(Volume volume, String name) {
    ObjectMeta meta = meta(volume, name);
    meta.setLabels(volume.meta().getLabels());
    return storage(volume, meta, volume.spec().storageClassName(), volume.spec().sizeBytes(), 0);
  }

  static PersistentVolumeClaim metadata(
      Volume volume, PersistentVolumeClaim backing, MetadataSettings settings) {
    String given =
        settings.storageClass().isEmpty()
            ? volume.spec().storageClassName()
            : settings.storageClass();
    return storage(
        volume,
        meta(volume, volume.metadataClaim()),
        given == null ? backing.getSpec().getStorageClassName() : given,
        volume.metadataBytes(),
        settings.minBytes());
  }

  static PersistentVolumeClaim frontend(Volume volume) {
    return claim(
        meta(volume, volume.frontendClaim()), FRONTEND_CLASS, "Block", volume.spec().sizeBytes());
  }

  /**
   * @param hostname the node's label, because a PV's affinity cannot select a node's name
   */
  static PersistentVolume frontend(Volume volume, Placement placement, String hostname) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName(placement.frontendVolume())
        .withLabels(Map.of(Placement.RESOURCE, placement.resource()))
        .withAnnotations(placement.annotations())
        .endMetadata()
        .withNewSpec()
        .withStorageClassName(FRONTEND_CLASS)
        .withVolumeMode("Block")
        .withAccessModes("ReadWriteOnce")
        .withPersistentVolumeReclaimPolicy("Retain")
        .withCapacity(bytes(volume.spec().sizeBytes()))
        .withNewLocal()
        .withPath("/dev/drbd" + placement.port())
        .endLocal()
        .withNewNodeAffinity()
        .withNewRequired()
        .addNewNodeSelectorTerm()
        .addNewMatchExpression()
        .withKey(HOSTNAME)
        .withOperator("In")
        .withValues(hostname)
        .endMatchExpression()
        .endNodeSelectorTerm()
        .endRequired()
        .endNodeAffinity()
        .withNewClaimRef()
        .withNamespace(volume.namespace())
        .withName(volume.frontendClaim())
        .endClaimRef()
        .endSpec()
        .build();
  }

  private static PersistentVolumeClaim storage(
      Volume volume, ObjectMeta meta, @Nullable String storageClass, long size, long minBytes) {
    if (!volume.isFilesystem()) {
      return claim(meta, storageClass, "Block", Math.max(size, minBytes));
    }
    long mebibytes = ((long) (size * (1 + FILESYSTEM_OVERHEAD)) + FILESYSTEM_BYTES) >> 20;
    return claim(meta, storageClass, "Filesystem", Math.max(mebibytes << 20, minBytes));
  }

  private static PersistentVolumeClaim claim(
      ObjectMeta meta, @Nullable String storageClass, String mode, long size) {
    return new PersistentVolumeClaimBuilder()
        .withMetadata(meta)
        .withNewSpec()
        .withStorageClassName(storageClass)
        .withVolumeMode(mode)
        .withAccessModes("ReadWriteOnce")
        .withNewResources()
        .withRequests(bytes(size))
        .endResources()
        .endSpec()
        .build();
  }

  private static Map<String, Quantity> bytes(long size) {
    return Map.of("storage", new Quantity(Long.toString(size)));
  }

  static ObjectMeta meta(Volume volume, String name) {
    return new ObjectMetaBuilder()
        .withNamespace(volume.namespace())
        .withName(name)
        .withLabels(new HashMap<>(Map.of(Placement.RESOURCE, volume.resource())))
        .withAnnotations(new HashMap<>(Map.of(Placement.VOLUME_UID, volume.uid())))
        .build();
  }

  private ReplicaManifests() {}
}
