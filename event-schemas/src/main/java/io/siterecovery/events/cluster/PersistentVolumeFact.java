package io.siterecovery.events.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A PersistentVolume.
 *
 * @param driver the CSI driver, or {@link #DRBD_OPERATOR}
 * @param volumeHandle the CSI handle, {@code <resource>[/<volume number>]} for LINSTOR; with {@link
 *     #DRBD_OPERATOR} the DRBD resource
 * @param digest hash of the volume's definition without cluster-specific fields; absent in records
 *     of older versions
 */
public record PersistentVolumeFact(
    ObjectMeta meta,
    @Nullable String driver,
    @Nullable String volumeHandle,
    @Nullable String claimNamespace,
    @Nullable String claimName,
    String phase,
    @Nullable String digest)
    implements ClusterFact {

  /** Stands for the driver of a volume whose DRBD resource is named by a DRBDVolume. */
  public static final String DRBD_OPERATOR = "drbdvolumes.drbd.io";

  public boolean replicatedByOperator() {
    return DRBD_OPERATOR.equals(driver);
  }
}
