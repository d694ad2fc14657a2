package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;

/** A request to replicate the disks of one VM with the DRBD Operator. */
@Rule(
    value = "self == oldSelf",
    message =
        "spec is immutable: delete this ProtectionRequest, which returns "
            + "the VM to unreplicated disks, and create a new one")
public record ProtectionRequestSpec(
    @Schema(
            value = "Name of the VirtualMachine.",
            pattern = Names.SUBDOMAIN,
            minLength = 1,
            maxLength = Names.SUBDOMAIN_LENGTH)
        String vmName,
    @Schema(
            value = "Namespace of the VirtualMachine.",
            pattern = Names.LABEL,
            minLength = 1,
            maxLength = Names.LABEL_LENGTH)
        String vmNamespace,
    @Schema(
            value = "Cluster where the VM runs, as named in the " + "DRBDReplicationPolicy.",
            minLength = 1,
            maxLength = Names.SUBDOMAIN_LENGTH)
        String sourceCluster) {}
