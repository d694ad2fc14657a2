package io.siterecovery.common;

import org.jspecify.annotations.Nullable;

/** What the control plane, pgctl and the DRBD Operator have to agree on beyond their resources. */
public final class OperatorModel {

  /** The names of our operator's DRBD resources begin with this. */
  public static final String RESOURCE_PREFIX = "drbdvol-";

  /**
   * The message of a ProtectionRequest begins with this only while nothing is wrong. Its phase
   * stays {@code Protected} through later faults.
   */
  public static final String REPLICATED = "all writes are replicated";

  /** Prints the procedure that gives a VM new replicas of the disks that it has now. */
  public static final String PROTECT_AGAIN = "pgctl explain \"protect a VM again\"";

  /** Whether LINSTOR and drbdadm know nothing of a DRBD resource, because our operator made it. */
  public static boolean owns(@Nullable String resource) {
    return resource != null && resource.startsWith(RESOURCE_PREFIX);
  }

  /** The PVC with a replica's DRBD metadata. The operator's contract fixes its name. */
  public static String metadataClaim(String resource) {
    return resource + "-metadata";
  }

  private OperatorModel() {}
}
