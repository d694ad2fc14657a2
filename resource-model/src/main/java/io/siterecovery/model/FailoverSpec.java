package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to fail over a group. Only {@code cancel} and {@code hold} can be changed. */
@Rule(
    value = "self.protectionGroup == oldSelf.protectionGroup",
    message = "protectionGroup is immutable: create a new Failover")
@Rule(
    value =
        "has(self.protectionGroupNamespace) == has(oldSelf.protectionGroupNamespace)"
            + " && (!has(self.protectionGroupNamespace)"
            + " || self.protectionGroupNamespace == oldSelf.protectionGroupNamespace)",
    message = "protectionGroupNamespace is immutable: create a new Failover")
@Rule(
    value = "self.targetCluster == oldSelf.targetCluster",
    message = "targetCluster is immutable: create a new Failover")
@Rule(
    value = "self.failoverType == oldSelf.failoverType",
    message = "failoverType is immutable: create a new Failover")
@Rule(value = "self.force == oldSelf.force", message = "force is immutable: create a new Failover")
@Rule(
    value =
        "has(self.reason) == has(oldSelf.reason)"
            + " && (!has(self.reason) || self.reason == oldSelf.reason)",
    message = "reason is immutable: create a new Failover")
@Rule(
    value = "self.dryRun == oldSelf.dryRun",
    message = "dryRun is immutable: create a new Failover")
@Rule(
    value =
        "(has(self.partial) ? self.partial : 'Refuse')"
            + " == (has(oldSelf.partial) ? oldSelf.partial : 'Refuse')",
    message = "partial is immutable: create a new Failover")
@Rule(
    value = "self.cancel || !oldSelf.cancel",
    message = "cancel cannot be unset: create a new Failover")
@Rule(
    value = "has(self.fromSnapshot) == has(oldSelf.fromSnapshot)",
    message = "fromSnapshot is immutable: create a new Failover")
@Rule(
    value =
        "!has(self.fromSnapshot)"
            + " || (self.failoverType == 'emergency' && self.force && !has(self.reprotect))",
    message = "fromSnapshot requires failoverType: emergency and force: true, and no reprotect")
public record FailoverSpec(
    @Schema(
            value = "Name of the ProtectionGroup to fail over.",
            pattern = Names.SUBDOMAIN,
            maxLength = Names.SUBDOMAIN_LENGTH)
        String protectionGroup,
    @Schema(
            value =
                "Namespace of the ProtectionGroup. Required only if the name is "
                    + "ambiguous. On a workload cluster, it must be the namespace of "
                    + "the Failover.",
            pattern = Names.LABEL,
            maxLength = Names.LABEL_LENGTH)
        @Nullable String protectionGroupNamespace,
    @Schema(
            value =
                "Cluster to fail over to: a cluster name or alias, or one of "
                    + "primary, dr, primary-cluster and dr-cluster.",
            minLength = 1,
            maxLength = Names.SUBDOMAIN_LENGTH)
        String targetCluster,
    @Schema(
            value =
                "Type of failover. planned: requires both sites to be reachable "
                    + "and the target to have all data. emergency: works even if the "
                    + "source is down; status.dataLoss reports any data loss.",
            words = {"planned", "emergency"},
            byDefault = "\"planned\"")
        @Nullable String failoverType,
    @Schema(
            value =
                "Confirms that the unreachable site, or each of its unreachable "
                    + "hosts, runs none of the group's VMs and can no longer write. "
                    + "Power it off or disconnect its storage network first. An "
                    + "emergency failover requires this confirmation when DRBD cannot "
                    + "verify it. Also allows removing DRBD taints from nodes that run "
                    + "VMs of other groups in this deployment, and ignoring "
                    + "unreachable target hosts if another host has all data. The "
                    + "SafetyOverridden condition records the overridden checks.",
            byDefault = "false")
        @Nullable Boolean force,
    @Schema(value = "Reason for the failover, recorded for auditing.", maxLength = 1024)
        @Nullable String reason,
    @Schema(
            value =
                "Reports what would happen, or why the failover would be "
                    + "rejected, without changing anything. status.result then starts "
                    + "with DryRun.",
            byDefault = "false")
        @Nullable Boolean dryRun,
    @Schema(
            value =
                "Set to true to cancel the failover and roll back to the source. "
                    + "Can be set after creation, and takes effect only until "
                    + "ownership is transferred to the target (the Granted condition).",
            byDefault = "false")
        @Nullable Boolean cancel,
    @Schema(
            value =
                "What a planned failover does if some VMs cannot fail over. "
                    + "Refuse: fail over all VMs or none. Allow: fail over the others, "
                    + "and keep the remaining VMs stopped at both sites until another "
                    + "failover recovers them. An emergency failover always behaves as "
                    + "Allow.",
            words = {"Refuse", "Allow"},
            byDefault = "\"Refuse\"")
        @Nullable String partial,
    @Schema(
            "Reconnects StandAlone DRBD replicas instead of failing over. "
                + "targetCluster must be the group's active site, whose data is "
                + "kept. Requires drbdActions: Agent. Must be set when the "
                + "Failover is created; force and failoverType are ignored.")
        @Rule(value = "self == oldSelf", message = "reprotect is immutable: create a new Failover")
        @Nullable Reprotect reprotect,
    @Schema(
            "Stops the VMs and verifies replication, then waits with the Held condition "
                + "until this field is cleared. The failover is rolled back after "
                + "OPERATOR_TIMEOUT, and gives way to an emergency failover of the group.")
        @Rule(
            value = "!self || oldSelf",
            message = "hold can only be cleared: create a new Failover")
        @Nullable Boolean hold,
    @Schema(
            "Starts one VM that has no usable replica at the target on disks that were restored "
                + "from its snapshot. pgctl restore creates those disks and sets this field.")
        @Rule(
            value = "self == oldSelf",
            message = "fromSnapshot is immutable: create a new Failover")
        @Nullable FromSnapshot fromSnapshot) {

  /** A VM that gives up the writes since a snapshot. */
  public record FromSnapshot(
      @Schema(
              value = "Name of the VM.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String virtualMachine,
      @Schema("Time when the snapshot was taken.") Instant time,
      @Schema(value = "The disks to replace. The old ones are kept.", minItems = 1, maxItems = 256)
          List<RestoredPvc> disks) {

    public boolean replaces(String vm, String pvc) {
      return virtualMachine.equals(vm) && disks.stream().anyMatch(disk -> disk.pvc().equals(pvc));
    }
  }

  /** A PVC, and the one that holds an earlier state of its data. */
  public record RestoredPvc(
      @Schema(
              value = "Name of the VM's PVC.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String pvc,
      @Schema(
              value = "Name of the PVC that pgctl restore has created from its snapshot.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String restored) {}

  /** Approval for repairing replication. */
  public record Reprotect(
      @Schema(
              value =
                  "Approves discarding diverged data: all values of status.virtualMachines[].divergence.ids in the ProtectionGroup.",
              maxItems = 2048,
              maxLength = 32)
          @Nullable List<String> discard) {}
}
