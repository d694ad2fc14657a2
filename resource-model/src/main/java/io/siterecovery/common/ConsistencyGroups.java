package io.siterecovery.common;

/** linstor-csi's way of making several PVCs the volumes of one DRBD resource. */
public final class ConsistencyGroups {

  /** PVCs of a namespace that are created with the same value share a resource. */
  public static final String LABEL = "linstor.csi.linbit.com/consistency-group";

  private ConsistencyGroups() {}
}
