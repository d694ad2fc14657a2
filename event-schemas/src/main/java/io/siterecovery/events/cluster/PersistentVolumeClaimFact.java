package io.siterecovery.events.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A PersistentVolumeClaim.
 *
 * @param digest hash of the PVC's definition without cluster-specific fields; absent in records of
 *     older versions
 * @param stateOf name of the VM whose TPM and firmware state the PVC stores
 * @param sharedFiles true if multiple nodes can mount it as a file system ({@code ReadWriteMany}
 *     without {@code volumeMode: Block}); otherwise absent
 * @param consistencyGroup the value of linstor-csi's label for that
 */
public record PersistentVolumeClaimFact(
    ObjectMeta meta,
    @Nullable String storageClass,
    @Nullable String volumeName,
    String phase,
    @Nullable String digest,
    @Nullable String stateOf,
    @Nullable Boolean sharedFiles,
    @Nullable String consistencyGroup)
    implements ClusterFact {

  public PersistentVolumeClaimFact(
      ObjectMeta meta,
      @Nullable String storageClass,
      @Nullable String volumeName,
      String phase,
      @Nullable String digest,
      @Nullable String stateOf) {
    this(meta, storageClass, volumeName, phase, digest, stateOf, null, null);
  }
}
