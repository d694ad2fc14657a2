package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import org.jspecify.annotations.Nullable;

/** A request to carry out a plan once. All fields except {@code cancel} are immutable. */
@Rule(value = "has(self.plan) != has(self.allGroups)", message = "set either plan or allGroups")
@Rule(
        value = "!self.force || self.type == 'emergency'",
        message = "force applies only to emergencies: remove it, or set type: emergency")
@Rule(
        value =
                "has(self.plan) == has(oldSelf.plan) && has(self.reason) == has(oldSelf.reason)"
                        + " && (!has(self.plan) || self.plan == oldSelf.plan)"
                        + " && (!has(self.reason) || self.reason == oldSelf.reason)"
                        + " && (!has(self.allGroups) || !has(oldSelf.allGroups)"
                        + " || self.allGroups == oldSelf.allGroups)"
                        + " && self.type == oldSelf.type"
                        + " && self.targetCluster == oldSelf.targetCluster"
                        + " && self.force == oldSelf.force && self.dryRun == oldSelf.dryRun",
        message = "only cancel can be changed: create a new RecoveryRun")
@Rule(
        value = "self.cancel || !oldSelf.cancel",
        message = "cancel cannot be unset: create a new RecoveryRun")
public record RecoveryRunSpec(
        @Schema(
                        value = "Name of the RecoveryPlan in this namespace.",
                        pattern = Names.SUBDOMAIN,
                        maxLength = Names.SUBDOMAIN_LENGTH)
                @Nullable String plan,
        @Schema(
                        "Instead of a plan, recovers every group that has VMs at a site, with "
                                + "one stage for each priority.")
                @Nullable AllGroups allGroups,
        @Schema(
                        value =
                                "Type of run. planned: stops and verifies all groups before it "
                                        + "transfers any, and rolls all of them back if one fails until "
                                        + "then. emergency: starts emergency failovers, stage by stage.",
                        words = {PLANNED, EMERGENCY},
                        maxLength = 16,
                        byDefault = "\"planned\"")
                @Nullable String type,
        @Schema(
                        value = "Cluster to fail over to: a cluster name or alias, primary or dr.",
                        minLength = 1,
                        maxLength = Names.SUBDOMAIN_LENGTH)
                String targetCluster,
        @Schema(
                        value =
                                "Sets force on the Failovers of an emergency run, which confirms "
                                        + "that the unreachable site can no longer write. It lapses if "
                                        + "that site becomes reachable again.",
                        byDefault = "false")
                @Nullable Boolean force,
        @Schema(value = "Reason for the run, recorded for auditing.", maxLength = 512)
                @Nullable String reason,
        @Schema(
                        value = "Checks the plan and every group, and changes nothing.",
                        byDefault = "false")
                @Nullable Boolean dryRun,
        @Schema(
                        value =
                                "Set to true to cancel the run; deleting it does the same. Before "
                                        + "status.committedAt, all groups are rolled back. Afterwards, "
                                        + "the groups that the run has stopped start at the target, and "
                                        + "all other steps are skipped.",
                        byDefault = "false")
                @Nullable Boolean cancel) {

    public static final String PLANNED = "planned";
    public static final String EMERGENCY = "emergency";

    public record AllGroups(
            @Schema(
                            value = "Cluster to evacuate: a cluster name or alias, primary or dr.",
                            minLength = 1,
                            maxLength = Names.SUBDOMAIN_LENGTH)
                    String from) {}
}
