package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import org.jspecify.annotations.Nullable;

/** The desired state of one DRBD Operator disk on one cluster. Site Recovery writes it. */
public record DrbdVolumeSpec(
        @Schema(
                        value =
                                "PVC to copy the initial data from. Set only on the cluster "
                                        + "where the VM runs.",
                        maxLength = Names.SUBDOMAIN_LENGTH)
                @Nullable String sourcePVC,
        @Schema(value = "Size of the disk in bytes. Must be the same on both clusters.", min = 1)
                long sizeBytes,
        @Schema(
                        value = "Volume mode of the disk, as in a PersistentVolumeClaim.",
                        words = {"Block", "Filesystem"},
                        byDefault = "\"Block\"")
                @Nullable String volumeMode,
        @Schema(
                        value = "Storage class of the backing PVC on this cluster.",
                        maxLength = Names.SUBDOMAIN_LENGTH)
                @Nullable String storageClassName,
        @Schema(
                        value = "DRBD replication protocol: C (synchronous) or A (asynchronous).",
                        words = {"C", "A"},
                        byDefault = "\"C\"")
                @Nullable String protocol,
        @Schema(
                        value =
                                "Primary on the cluster where the VM runs or will run; Secondary "
                                        + "on the cluster that receives its writes.",
                        words = {"Primary", "Secondary"})
                String role,
        @Schema("The peer cluster.") @Nullable Peer peer,
        @Schema(
                        value =
                                "Set to true once the VM is stopped, to copy its last writes and "
                                        + "make the frontend PVC available. While false, no VM may use the "
                                        + "frontend PVC.",
                        byDefault = "false")
                @Nullable Boolean cutover) {

    /** Where the other replica is. */
    public record Peer(
            @Schema(value = "Name of the peer cluster.", maxLength = Names.SUBDOMAIN_LENGTH)
                    String cluster,
            @Schema(
                            value = "DRBD replication address of the peer, as <host>:<port>.",
                            maxLength = 260)
                    String endpoint) {}

    /** Whether the operator should open the frontend PVC. */
    public boolean isCutOver() {
        return Boolean.TRUE.equals(cutover);
    }
}
