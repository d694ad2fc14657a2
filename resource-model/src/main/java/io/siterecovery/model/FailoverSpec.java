package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The order to move a group. Everything but {@code cancel} is immutable. */
@Rule(
        value = "self.protectionGroup == oldSelf.protectionGroup",
        message = "protectionGroup is immutable: make another Failover")
@Rule(
        value =
                "has(self.protectionGroupNamespace) == has(oldSelf.protectionGroupNamespace)"
                        + " && (!has(self.protectionGroupNamespace)"
                        + " || self.protectionGroupNamespace == oldSelf.protectionGroupNamespace)",
        message = "protectionGroupNamespace is immutable: make another Failover")
@Rule(
        value = "self.targetCluster == oldSelf.targetCluster",
        message = "targetCluster is immutable: make another Failover")
@Rule(
        value = "self.failoverType == oldSelf.failoverType",
        message = "failoverType is immutable: make another Failover")
@Rule(value = "self.force == oldSelf.force", message = "force is immutable: make another Failover")
@Rule(
        value =
                "has(self.reason) == has(oldSelf.reason)"
                        + " && (!has(self.reason) || self.reason == oldSelf.reason)",
        message = "reason is immutable: make another Failover")
@Rule(
        value = "self.dryRun == oldSelf.dryRun",
        message = "dryRun is immutable: make another Failover")
@Rule(
        value =
                "(has(self.partial) ? self.partial : 'Refuse')"
                        + " == (has(oldSelf.partial) ? oldSelf.partial : 'Refuse')",
        message = "partial is immutable: make another Failover")
@Rule(
        value = "self.cancel || !oldSelf.cancel",
        message = "cancel cannot be taken back: make another Failover")
public record FailoverSpec(
        @Schema(
                        value = "Name of the ProtectionGroup to move.",
                        pattern = Names.SUBDOMAIN,
                        maxLength = Names.SUBDOMAIN_LENGTH)
                String protectionGroup,
        @Schema(
                        value =
                                "Namespace of the ProtectionGroup; needed only where its name alone"
                                        + " is ambiguous. On a workload cluster it can only be"
                                        + " the Failover's own.",
                        pattern = Names.LABEL,
                        maxLength = Names.LABEL_LENGTH)
                @Nullable String protectionGroupNamespace,
        @Schema(
                        value =
                                "The cluster on which the VMs run afterwards: the name or an "
                                        + "alias of a cluster, or primary, dr, primary-cluster, "
                                        + "dr-cluster.",
                        minLength = 1,
                        maxLength = Names.SUBDOMAIN_LENGTH)
                String targetCluster,
        @Schema(
                        value =
                                "planned: both sites answer, and the target has all data."
                                        + " emergency: the source may be lost; status.dataLoss says what the move costs.",
                        words = {"planned", "emergency"},
                        byDefault = "\"planned\"")
                @Nullable String failoverType,
        @Schema(
                        value =
                                "Confirms that the lost site, or each silent host of it, is off: it runs nothing of the group and cannot write any more. Power the site or the host off first, or cut its storage network. An emergency needs this confirmation where DRBD proves nothing. With it, DRBD's taints are also removed from nodes where other groups of this deployment have VMs, and silent hosts of the target are ignored if another host has all data. Condition SafetyOverridden records what was ignored.",
                        byDefault = "false")
                @Nullable Boolean force,
        @Schema(value = "The reason, for the audit trail.", maxLength = 1024)
                @Nullable String reason,
        @Schema(
                        value =
                                "Only report what would happen, or why it would be refused. Nothing is changed; status.result begins with DryRun.",
                        byDefault = "false")
                @Nullable Boolean dryRun,
        @Schema(
                        value =
                                "Give the group back to the source. Possible until the target is"
                                        + " granted the group (condition Granted). May be set"
                                        + " later.",
                        byDefault = "false")
                @Nullable Boolean cancel,
        @Schema(
                        value =
                                "Whether a planned failover may leave VMs behind that cannot "
                                        + "move: Refuse moves all of them or none. Allow moves "
                                        + "the others, and those are held stopped on both sites "
                                        + "until another order moves them. An emergency always "
                                        + "does so.",
                        words = {"Refuse", "Allow"},
                        byDefault = "\"Refuse\"")
                @Nullable String partial,
        @Schema(
                        "Reconnects DRBD replicas that are StandAlone, instead of failing the group over. targetCluster must be the group's active site, whose data is kept. Requires drbdActions: Agent. Takes effect only if it is set when the Failover is created; force and failoverType are ignored.")
                @Rule(
                        value = "self == oldSelf",
                        message = "reprotect is immutable: create a new Failover")
                @Nullable Reprotect reprotect) {

    /** The approval for a repair of the replication. */
    public record Reprotect(
            @Schema(
                            value =
                                    "Approves discarding diverged data at the standby site: all values of status.virtualMachines[].divergence.ids in the ProtectionGroup.",
                            maxItems = 2048,
                            maxLength = 32)
                    @Nullable List<String> discard) {}

    public FailoverSpec(
            String protectionGroup,
            @Nullable String protectionGroupNamespace,
            String targetCluster,
            @Nullable String failoverType,
            @Nullable Boolean force,
            @Nullable String reason,
            @Nullable Boolean dryRun,
            @Nullable Boolean cancel,
            @Nullable String partial) {
        this(
                protectionGroup,
                protectionGroupNamespace,
                targetCluster,
                failoverType,
                force,
                reason,
                dryRun,
                cancel,
                partial,
                null);
    }

    public FailoverSpec(
            String protectionGroup,
            @Nullable String protectionGroupNamespace,
            String targetCluster,
            @Nullable String failoverType,
            @Nullable Boolean force,
            @Nullable String reason,
            @Nullable Boolean dryRun,
            @Nullable Boolean cancel) {
        this(
                protectionGroup,
                protectionGroupNamespace,
                targetCluster,
                failoverType,
                force,
                reason,
                dryRun,
                cancel,
                null);
    }
}
