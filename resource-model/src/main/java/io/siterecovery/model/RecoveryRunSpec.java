package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to carry out a plan once. Only {@code cancel}, {@code release} and {@code unattended}
 * can change.
 */
@Rule(
    value = "has(self.allGroups) != (has(self.plan) || has(self.groups))",
    message = "set exactly one of plan, allGroups and groups, or both plan and groups")
@Rule(
    value = "has(self.groups) ? self.type != 'test' : !has(self.partial)",
    message = "partial requires groups, and a test requires plan or allGroups")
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
            + " && has(self.testNamespace) == has(oldSelf.testNamespace)"
            + " && (!has(self.testNamespace) || self.testNamespace == oldSelf.testNamespace)"
            + " && has(self.groups) == has(oldSelf.groups) && (!has(self.groups) || self.groups == oldSelf.groups)"
            + " && has(self.partial) == has(oldSelf.partial) && (!has(self.partial) || self.partial == oldSelf.partial)"
            + " && self.type == oldSelf.type"
            + " && self.targetCluster == oldSelf.targetCluster"
            + " && self.force == oldSelf.force && self.dryRun == oldSelf.dryRun",
    message = "only cancel, release and unattended can be changed: create a new RecoveryRun")
@Rule(
    value = "self.cancel || !oldSelf.cancel",
    message = "cancel cannot be unset: create a new RecoveryRun")
@Rule(
    value = "!has(self.testNamespace) || self.type == 'test'",
    message = "testNamespace applies only to tests: remove it, or set type: test")
@Rule(
    value = "!has(self.keep) || self.type == 'test'",
    message = "keep applies only to tests: remove it, or set type: test")
@Rule(
    value = "!has(self.keepNetworks) || self.type == 'test'",
    message = "keepNetworks applies only to tests: remove it, or set type: test")
@Rule(
    value = "has(self.keepNetworks) == has(oldSelf.keepNetworks)",
    message = "keepNetworks is immutable: create a new RecoveryRun")
@Rule(
    value =
        "!has(self.keepNetworks) || !has(oldSelf.keepNetworks) || self.keepNetworks == oldSelf.keepNetworks",
    message = "keepNetworks is immutable: create a new RecoveryRun")
@Rule(value = KeptNetworks.NEEDS_KEEP, message = KeptNetworks.NEEDS_KEEP_MESSAGE)
public record RecoveryRunSpec(
    @Schema(
            value = "Name of the RecoveryPlan in this namespace.",
            pattern = Names.SUBDOMAIN,
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String plan,
    @Schema(
            "Instead of a plan, recovers every group that has VMs at a site, with "
                + "one stage for each priority, or by their plans if followPlans is set.")
        @Nullable AllGroups allGroups,
    @Schema(
            value =
                "Type of run. planned: stops and verifies all groups before it "
                    + "transfers any, and rolls all of them back if one fails until "
                    + "then. emergency: starts emergency failovers, stage by stage. test: starts copies of all groups in one isolated namespace, and removes them.",
            words = {PLANNED, EMERGENCY, TEST},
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
    @Schema(value = "Checks the plan and every group, and changes nothing.", byDefault = "false")
        @Nullable Boolean dryRun,
    @Schema(
            value =
                "Set to true to cancel the run; deleting it does the same. Before "
                    + "status.committedAt, all groups are rolled back. Afterwards, "
                    + "the groups that the run has stopped start at the target, and "
                    + "all other steps are skipped.",
            byDefault = "false")
        @Nullable Boolean cancel,
    @Schema("Set to true to restart the VMs in status.suspended, once the run has finished.")
        @Nullable Boolean release,
    @Schema(
            value =
                "Namespace for the copies of a test. Defaults to dr-test-isolated. See spec.testNamespace of TestFailover.",
            pattern = Names.LABEL,
            maxLength = Names.LABEL_LENGTH)
        @Nullable String testNamespace,
    @Schema(
            value =
                "Groups to recover. Without plan, each group follows the plan in its own entry, and the others fail over at once and independently. With plan, the run includes only these of the plan's groups.",
            minItems = 1,
            maxItems = RecoveryPlanSpec.MAX_GROUPS)
        @Nullable List<Group> groups,
    @Schema("With groups: recovers the VMs that can start, even if others of their group cannot.")
        @Nullable Boolean partial,
    @Schema(
            "Set to true so that the run never waits for a person. It skips approvals, goes on where a failure would pause it, and records both. Runs that it has already created for plans are not affected.")
        @Nullable Boolean unattended,
    @Schema(
            "Keeps the copies of a test that has run to its end for 24 hours, or until one of its TestFailovers is deleted.")
        @Nullable Boolean keep,
    @Schema(
            "Lets the copies of a test keep their interfaces and addresses. See spec.keepNetworks of TestFailover.")
        @Nullable Boolean keepNetworks,
    @Schema(
            value =
                "Addresses for the plan's probes in a test. See spec.probeAddresses of TestFailover.",
            pattern = KeptNetworks.ADDRESS,
            maxLength = KeptNetworks.ADDRESS_LENGTH,
            maxItems = KeptNetworks.MAX_PROBE_ADDRESSES)
        @Nullable List<String> probeAddresses) {

  public static final String PLANNED = "planned";
  public static final String EMERGENCY = "emergency";
  public static final String TEST = "test";

  private static final int MAX_STEP_NAME = 256;

  /** The name of the step in which a run with {@code groups} records the run of one plan. */
  public static String stepOfPlan(String plan) {
    String name = "Plan " + plan;
    return name.substring(0, Math.min(name.length(), MAX_STEP_NAME));
  }

  public record AllGroups(
      @Schema(
              value = "Cluster to evacuate: a cluster name or alias, primary or dr.",
              minLength = 1,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String from,
      @Schema(
              "Recovers the site as pgctl failover --all does: each group follows its RecoveryPlan, and the others fail over at once and independently. The run records its choice in status.plan.groups. Not for tests.")
          @Nullable Boolean followPlans) {}

  public record Group(
      @Schema(
              value = "Namespace of the group's VMs.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH)
          String namespace,
      @Schema(
              value = "Name of the ProtectionGroup.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.OWN_NAME_LENGTH)
          String name,
      @Schema("Sets force on this group's Failover. It lapses like spec.force.")
          @Nullable Boolean force,
      @Schema(
              value =
                  "RecoveryPlan that recovers this group, in a run of its own. If that run is refused or lacks the group, the group fails over without it. Ignored if spec.plan is set.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String plan) {

    public Group(String namespace, String name, @Nullable Boolean force) {
      this(namespace, name, force, null);
    }
  }
}
