package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import org.jspecify.annotations.Nullable;

/** The state of one disk on its cluster, as the DRBD Operator reports it. */
public record DrbdVolumeStatus(
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema(
            value =
                "Current phase. Prepared: DRBD is down and can be brought up at "
                    + "once. Synced: the same, from an operator that copies sourcePVC. "
                    + "Ready: the frontend PVC has all data and a VM can use it.",
            words = {"Pending", "Creating", "Prepared", "Syncing", "Synced", "Ready", "Failed"})
        @Nullable String phase,
    @Schema(value = "Why the volume is waiting or has failed.", maxLength = 4096)
        @Nullable String message,
    @Schema(value = "Name of the DRBD resource, as shown by drbdsetup.", maxLength = 253)
        @Nullable String drbdResource,
    @Schema(
            value =
                "PVC through which the VM writes to DRBD. It has the same name "
                    + "on both clusters.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String frontendPVC,
    @Schema(
            value =
                "PVC that stores the data underneath DRBD. It can be used as a "
                    + "regular disk once replication is removed.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String backingPVC,
    @Schema(value = "Node that hosts the replica.", maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String nodeName,
    @Schema(value = "DRBD role of the replica.", maxLength = 63) @Nullable String role,
    @Schema(value = "DRBD disk state.", maxLength = 63) @Nullable String diskState,
    @Schema(value = "DRBD connection state.", maxLength = 63) @Nullable String connection,
    @Schema(value = "Bytes that remain to be synced.", min = 0) @Nullable Long outOfSyncBytes,
    @Schema(value = "Address where this replica listens, as <host>:<port>.", maxLength = 260)
        @Nullable String endpoint) {

  /** The status before the first report of the operator. */
  public static final DrbdVolumeStatus NONE = DrbdVolumeStatusBuilder.builder().build();
}
