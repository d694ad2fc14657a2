package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.siterecovery.model.TestFailoverSpec.Verification;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The desired state of a group. */
@Rule(
    value = "has(self.virtualMachines) || has(self.selector)",
    message = "spec.virtualMachines or spec.selector is required")
public record ProtectionGroupSpec(
    @Schema(
            value =
                "VMs that are protected and fail over together. They must be in "
                    + "the same namespace. Optional if selector is set. Maximum: "
                    + Names.MEMBERS
                    + ".",
            minItems = 1,
            maxItems = Names.MEMBERS,
            key = "name")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Nullable List<Member> virtualMachines,
    @Schema(
            value =
                "Desired power state of all VMs in the group. A VM that is "
                    + "stopped manually is restarted, unless vmPower is Owner. At the "
                    + "standby site, VMs always stay stopped.",
            words = {"running", "stopped"},
            byDefault = "\"running\"")
        @Nullable String desiredState,
    @Schema("Replication settings for the group's volumes.")
        @Nullable ReplicationPolicy replicationPolicy,
    @Schema(
            value =
                "Suspends enforcing desiredState and syncing resources to the "
                    + "standby site. VMs at the standby site are still kept stopped.",
            byDefault = "false")
        @Nullable Boolean paused,
    @Schema(
            value =
                "Failover priority when several groups fail over to a cluster at "
                    + "the same time, from 1 (highest) to 5 (lowest).",
            min = 1,
            max = 5,
            byDefault = "3")
        @Nullable Integer priority,
    @Schema(
            value =
                "What to do when a synced resource is changed at the standby "
                    + "site. Mend: revert the change. Report: only report it in the "
                    + "Synced condition.",
            words = {"Mend", "Report"},
            byDefault = "\"Mend\"")
        @Nullable String driftPolicy,
    @Schema(
            value =
                "Who controls the power state of the VMs. Group (default): "
                    + "desiredState applies to all VMs. Owner: a VM that its owner "
                    + "stops stays stopped; it remains protected and fails over "
                    + "without being started.",
            words = {"Group", "Owner"})
        @Nullable String vmPower,
    @Schema(
            "Schedule for automatic test failovers. If unset, tests run only "
                + "when you create a TestFailover.")
        @Nullable TestSchedule testSchedule,
    @Schema(
            value =
                "How VMs are stopped in a planned failover. Guest (default): "
                    + "each guest shuts down normally. Quiesce: the guest agent "
                    + "freezes the file systems and the VM is powered off, without "
                    + "stopping its applications first. A VM whose guest agent does "
                    + "not respond shuts down normally.",
            words = {"Guest", "Quiesce"})
        @Nullable String shutdown,
    @Schema(
            "Adds the VMs with these labels to virtualMachines. Removing a label does not remove a VM from the group.")
        @Nullable VmSelector selector,
    @Schema(
            value =
                "Other resources to sync to the standby site. Namespace: the VMs' namespace and its user-defined networks. "
                    + "Services: those that select a VM of the group. Routes: the Ingresses, Routes and HTTPRoutes of those Services. "
                    + "NetworkPolicies: the NetworkPolicies and MultiNetworkPolicies that select a VM of the group.",
            words = {"Namespace", "Services", "Routes", "NetworkPolicies"},
            maxItems = 4,
            distinct = true)
        @Nullable List<String> include,
    @Schema(
            "Requests the same IP addresses at the other site: for VMs on kube-ovn or on a primary user-defined network "
                + "of OVN-Kubernetes, and for included Services that have an address from MetalLB.")
        @Nullable Boolean keepAddresses,
    @Schema(
            value =
                "DNS names that follow the active site. Each must be in a domain that the platform has granted to the deployment.",
            maxItems = 16,
            key = "name")
        @Nullable List<DnsName> dns,
    @Schema(
            value =
                "Recovery point objective. A critical finding is raised when the standby site has not been known to be in sync for this many seconds.",
            min = 1,
            max = 604_800)
        @Nullable Integer rpoSeconds,
    @Schema(
            "Schedule for snapshots of the VMs' disks, which pgctl restore can go back to. It requires LINSTOR and a VolumeSnapshotClass.")
        @Nullable SnapshotSchedule snapshots) {

  static final String CRON_FORMAT =
      "cron must have five fields: minute, hour, day of the month, month and day of the week. Each may contain only numbers, names and the characters * , - and /, so write * instead of ?. For example: ";

  public ProtectionGroupSpec {
    virtualMachines = Objects.requireNonNullElse(virtualMachines, List.of());
  }

  public ProtectionGroupSpec(
      List<Member> virtualMachines,
      @Nullable String desiredState,
      @Nullable ReplicationPolicy replicationPolicy,
      @Nullable Boolean paused,
      @Nullable Integer priority,
      @Nullable String driftPolicy) {
    this(
        virtualMachines,
        desiredState,
        replicationPolicy,
        paused,
        priority,
        driftPolicy,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  /** Empty until the selector has added a VM. */
  @Override
  public List<Member> virtualMachines() {
    return Objects.requireNonNull(virtualMachines);
  }

  /** Whether a planned failover need not wait for the guests to shut down. */
  public boolean quiesces() {
    return "Quiesce".equals(shutdown);
  }

  public ProtectionGroupSpec withDesiredState(@Nullable String state) {
    return with(virtualMachines(), state);
  }

  public ProtectionGroupSpec withVirtualMachines(List<Member> members) {
    return with(members, desiredState);
  }

  private ProtectionGroupSpec with(List<Member> members, @Nullable String state) {
    return ProtectionGroupSpecBuilder.builder(this)
        .virtualMachines(members)
        .desiredState(state)
        .build();
  }

  /** A VM of the group. */
  public record Member(
      @Schema(
              value = "Name of the VM.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String name,
      @Schema(
              value = "Namespace of the VM. Defaults to the namespace of the " + "ProtectionGroup.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH)
          @Nullable String namespace,
      @Schema(
              value =
                  "Boot group of the VM. Boot groups start in order from 1 to 5 "
                      + "and stop in reverse order.",
              min = 1,
              max = 5,
              byDefault = "3")
          @Nullable Integer bootGroup,
      @Schema(
              value = "VMs in this group that must be ready before this VM starts.",
              pattern = Names.SUBDOMAIN,
              maxLength = Names.SUBDOMAIN_LENGTH,
              maxItems = 32,
              distinct = true)
          @Nullable List<String> dependsOn,
      @Schema(
              value =
                  "When this VM counts as ready, so that dependent VMs can start. "
                      + "Ready (default): its readiness probe succeeds. GuestAgent: its "
                      + "guest agent is connected.",
              words = {"Ready", "GuestAgent"})
          @Nullable String readiness,
      @Schema(
              value =
                  "Seconds that this VM may take to start during a failover. "
                      + "Defaults to VM_START_TIMEOUT. VMs that start together share the "
                      + "longest of their timeouts.",
              min = 1,
              max = 86_400)
          @Nullable Integer startTimeoutSeconds,
      @Schema(
              "Lets a stopped group shut this VM down when you add it. By default, a running VM stays unprotected until you stop it or start the group.")
          @Nullable Boolean stopOnJoin) {

    public Member(
        String name,
        @Nullable String namespace,
        @Nullable Integer bootGroup,
        @Nullable List<String> dependsOn) {
      this(name, namespace, bootGroup, dependsOn, null, null, null);
    }

    /** The same member in the given namespace. */
    public Member in(String other) {
      return ProtectionGroupSpecMemberBuilder.builder(this).namespace(other).build();
    }
  }

  /** When TestFailovers of the group are made, and how many are kept. */
  @Rule(value = KeptNetworks.NEEDS_KEEP, message = KeptNetworks.NEEDS_KEEP_MESSAGE)
  public record TestSchedule(
      @Schema(
              value =
                  "Schedule in cron format: minute, hour, day of the month, month "
                      + "and day of the week. For example, 0 3 1 * * runs at 03:00 on "
                      + "the first day of each month.",
              maxLength = 120)
          @Rule(
              value = "self.matches('^[-0-9A-Za-z*/,]+( +[-0-9A-Za-z*/,]+){4}$')",
              message = CRON_FORMAT + "0 3 1 * *")
          String cron,
      @Schema(
              value = "Time zone of the schedule, for example Europe/Berlin.",
              pattern = "^[A-Za-z][-+A-Za-z0-9_/]*$",
              maxLength = 64,
              byDefault = "\"UTC\"")
          @Nullable String timeZone,
      @Schema(
              value =
                  "How long after the scheduled time the test may still start, for "
                      + "example 2h. A test waits while a failover or another test is "
                      + "running in the deployment.",
              minLength = 2,
              maxLength = 15,
              byDefault = "\"2h\"")
          @Rule(
              value = Names.TIME_RULE,
              message = "window must be a duration such as 2h, 90m or 1h30m")
          @Nullable String window,
      @Schema(
              value = "Number of finished scheduled TestFailovers to keep.",
              min = 1,
              max = 30,
              byDefault = "3")
          @Nullable Integer keep,
      @Schema(
              value = "Namespace for the test VMs. See spec.testNamespace of " + "TestFailover.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH,
              byDefault = "\"dr-test-isolated\"")
          @Nullable String testNamespace,
      @Schema("Checks to run on the test VMs. See spec.verification of " + "TestFailover.")
          @Nullable Verification verification,
      @Schema(
              "Lets the test VMs keep their interfaces and addresses. See spec.keepNetworks of TestFailover.")
          @Nullable Boolean keepNetworks,
      @Schema(
              value = "Addresses for the probes. See spec.probeAddresses of TestFailover.",
              pattern = KeptNetworks.ADDRESS,
              maxLength = KeptNetworks.ADDRESS_LENGTH,
              maxItems = KeptNetworks.MAX_PROBE_ADDRESSES)
          @Nullable List<String> probeAddresses) {}

  /** When VirtualMachineSnapshots of the group's VMs are taken, and how many are kept. */
  public record SnapshotSchedule(
      @Schema(
              value =
                  "Schedule in cron format: minute, hour, day of the month, month and day of the week. For example, 0 3 * * * runs at 03:00 each day. A VM without a scheduled snapshot gets its first one at once.",
              maxLength = 120)
          @Rule(
              value = "self.matches('^[-0-9A-Za-z*/,]+( +[-0-9A-Za-z*/,]+){4}$')",
              message = CRON_FORMAT + "0 3 * * *")
          String cron,
      @Schema(
              value = "Time zone of the schedule, for example Europe/Berlin.",
              pattern = "^[A-Za-z][-+A-Za-z0-9_/]*$",
              maxLength = 64,
              byDefault = "\"UTC\"")
          @Nullable String timeZone,
      @Schema(
              value =
                  "How long after the scheduled time a snapshot may still start, for example 2h. A deployment takes one at a time, and waits for failovers, tests and resyncs.",
              minLength = 2,
              maxLength = 15,
              byDefault = "\"2h\"")
          @Rule(
              value = Names.TIME_RULE,
              message = "window must be a duration such as 2h, 90m or 1h30m")
          @Nullable String window,
      @Schema(
              value = "Number of successful scheduled snapshots to keep for each VM.",
              min = 1,
              max = 60,
              byDefault = "7")
          @Nullable Integer keep) {}

  public record ReplicationPolicy(
      @Schema(
              value =
                  "The replication that you expect. It does not configure DRBD, but a difference is reported. "
                      + "synchronous: a write is acknowledged once "
                      + "both sites have it. asynchronous: a write is acknowledged once "
                      + "the active site has it.",
              words = {"synchronous", "asynchronous"},
              byDefault = "\"synchronous\"")
          @Nullable String type,
      @Schema(
              value = "Cluster that the volumes are replicated to. Informational only.",
              minLength = 1,
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String remoteCluster) {}
}
