package io.siterecovery.model;

import io.siterecovery.model.TestFailoverSpec.Verification;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The desired state of a group. */
public record ProtectionGroupSpec(
        @Schema(
                        value =
                                "The VMs that are protected and moved together; all in one"
                                        + " namespace, at most "
                                        + Names.MEMBERS
                                        + ".",
                        minItems = 1,
                        maxItems = Names.MEMBERS,
                        key = "name")
                List<Member> virtualMachines,
        @Schema(
                        value =
                                "The power state of the VMs. It applies to all of them: a VM "
                                        + "that is stopped by hand is started again, unless "
                                        + "vmPower is Owner. On the site that does not hold the "
                                        + "group, VMs always stay stopped.",
                        words = {"running", "stopped"},
                        byDefault = "\"running\"")
                @Nullable String desiredState,
        @Schema("How the volumes are replicated.") @Nullable ReplicationPolicy replicationPolicy,
        @Schema(
                        value =
                                "Do not start or stop VMs for desiredState, and copy no definitions."
                                        + " On the site that does not hold the group VMs are stopped"
                                        + " all the same.",
                        byDefault = "false")
                @Nullable Boolean paused,
        @Schema(
                        value =
                                "When many groups fail over to a cluster at once, those with a low"
                                        + " number are served first. 1 is the most important.",
                        min = 1,
                        max = 5,
                        byDefault = "3")
                @Nullable Integer priority,
        @Schema(
                        value =
                                "What to do when a copied definition at the other site was changed"
                                        + " there: Mend it, or only Report it in condition Synced.",
                        words = {"Mend", "Report"},
                        byDefault = "\"Mend\"")
                @Nullable String driftPolicy,
        @Schema(
                        value =
                                "The owner of the VMs' power state. Group, also if it is absent:"
                                        + " desiredState holds for all of them. Owner: a VM that"
                                        + " its owner stops stays off, is protected, and moves "
                                        + "without being started.",
                        words = {"Group", "Owner"})
                @Nullable String vmPower,
        @Schema(
                        "When the control plane tests a failover of the group at the other site;"
                                + " absent: only TestFailovers that users create.")
                @Nullable TestSchedule testSchedule,
        @Schema(
                        value =
                                "The way to stop VMs in a planned failover. Guest, also if it is"
                                        + " absent: each guest shuts down. Quiesce: its guest "
                                        + "agent freezes the file systems, and the VM is powered"
                                        + " off. Its applications are not told to stop. A VM "
                                        + "whose agent does not answer shuts down.",
                        words = {"Guest", "Quiesce"})
                @Nullable String shutdown) {

    public ProtectionGroupSpec(
            List<Member> virtualMachines,
            @Nullable String desiredState,
            @Nullable ReplicationPolicy replicationPolicy,
            @Nullable Boolean paused,
            @Nullable Integer priority,
            @Nullable String driftPolicy,
            @Nullable String vmPower,
            @Nullable TestSchedule testSchedule) {
        this(
                virtualMachines,
                desiredState,
                replicationPolicy,
                paused,
                priority,
                driftPolicy,
                vmPower,
                testSchedule,
                null);
    }

    public ProtectionGroupSpec(
            List<Member> virtualMachines,
            @Nullable String desiredState,
            @Nullable ReplicationPolicy replicationPolicy,
            @Nullable Boolean paused,
            @Nullable Integer priority,
            @Nullable String driftPolicy,
            @Nullable String vmPower) {
        this(
                virtualMachines,
                desiredState,
                replicationPolicy,
                paused,
                priority,
                driftPolicy,
                vmPower,
                null);
    }

    public ProtectionGroupSpec(
            List<Member> virtualMachines,
            @Nullable String desiredState,
            @Nullable ReplicationPolicy replicationPolicy,
            @Nullable Boolean paused,
            @Nullable Integer priority,
            @Nullable String driftPolicy) {
        this(virtualMachines, desiredState, replicationPolicy, paused, priority, driftPolicy, null);
    }

    /** Whether a planned failover need not wait for the guests to shut down. */
    public boolean quiesces() {
        return "Quiesce".equals(shutdown);
    }

    public ProtectionGroupSpec withDesiredState(@Nullable String state) {
        return with(virtualMachines, state);
    }

    public ProtectionGroupSpec withVirtualMachines(List<Member> members) {
        return with(members, desiredState);
    }

    private ProtectionGroupSpec with(List<Member> members, @Nullable String state) {
        return new ProtectionGroupSpec(
                members,
                state,
                replicationPolicy,
                paused,
                priority,
                driftPolicy,
                vmPower,
                testSchedule,
                shutdown);
    }

    /** A VM of the group. */
    public record Member(
            @Schema(
                            value = "The VM's name.",
                            pattern = Names.SUBDOMAIN,
                            maxLength = Names.SUBDOMAIN_LENGTH)
                    String name,
            @Schema(
                            value = "The VM's namespace; absent: the group's own.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH)
                    @Nullable String namespace,
            @Schema(
                            value =
                                    "Groups start in the order 1 to 5 and stop in the order 5 to"
                                            + " 1.",
                            min = 1,
                            max = 5,
                            byDefault = "3")
                    @Nullable Integer bootGroup,
            @Schema(
                            value = "VMs of this group that must be ready before this one starts.",
                            pattern = Names.SUBDOMAIN,
                            maxLength = Names.SUBDOMAIN_LENGTH,
                            maxItems = 32,
                            distinct = true)
                    @Nullable List<String> dependsOn,
            @Schema(
                            value =
                                    "The condition for the start of VMs that depend on this one."
                                            + " Ready, also if it is absent: its own probes "
                                            + "succeed. GuestAgent: the agent in its guest "
                                            + "answers.",
                            words = {"Ready", "GuestAgent"})
                    @Nullable String readiness,
            @Schema(
                            value =
                                    "Seconds that this VM may take to start in a failover; absent:"
                                            + " VM_START_TIMEOUT. VMs whose turn it is at the same"
                                            + " time have as long as the slowest of them.",
                            min = 1,
                            max = 86_400)
                    @Nullable Integer startTimeoutSeconds) {

        public Member(
                String name,
                @Nullable String namespace,
                @Nullable Integer bootGroup,
                @Nullable List<String> dependsOn) {
            this(name, namespace, bootGroup, dependsOn, null, null);
        }

        /** The same member in the given namespace. */
        public Member in(String other) {
            return new Member(name, other, bootGroup, dependsOn, readiness, startTimeoutSeconds);
        }
    }

    /** When TestFailovers of the group are made, and how many are kept. */
    public record TestSchedule(
            @Schema(
                            value =
                                    "Minute, hour, day of the month, month and day of the week, as"
                                            + " cron reads them: 0 3 1 * * is three o'clock on the"
                                            + " first of each month.",
                            maxLength = 120)
                    @Rule(
                            value = "self.matches('^[-0-9A-Za-z*/,]+( +[-0-9A-Za-z*/,]+){4}$')",
                            message =
                                    "cron must have five fields: minute, hour, day of the month,"
                                            + " month and day of the week; for example 0 3 1 * *")
                    String cron,
            @Schema(
                            value = "The time zone of the expression, for example Europe/Berlin.",
                            pattern = "^[A-Za-z][-+A-Za-z0-9_/]*$",
                            maxLength = 64,
                            byDefault = "\"UTC\"")
                    @Nullable String timeZone,
            @Schema(
                            value =
                                    "How long after that time the test may begin, for example 2h. It"
                                            + " begins when no failover and no other test of the"
                                            + " deployment runs.",
                            minLength = 2,
                            maxLength = 15,
                            byDefault = "\"2h\"")
                    @Rule(
                            value = Names.TIME_RULE,
                            message = "window must be a time such as 2h, 90m or 1h30m")
                    @Nullable String window,
            @Schema(
                            value = "How many of its TestFailovers are kept, with their reports.",
                            min = 1,
                            max = 30,
                            byDefault = "3")
                    @Nullable Integer keep,
            @Schema(
                            value = "As in a TestFailover.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH,
                            byDefault = "\"dr-test-isolated\"")
                    @Nullable String testNamespace,
            @Schema("As in a TestFailover.") @Nullable Verification verification) {}

    public record ReplicationPolicy(
            @Schema(
                            value =
                                    "synchronous: a write is acknowledged when both sites have it."
                                            + " asynchronous: when the active one has it.",
                            words = {"synchronous", "asynchronous"},
                            byDefault = "\"synchronous\"")
                    @Nullable String type,
            @Schema(
                            value = "The cluster that the replicas live on.",
                            minLength = 1,
                            maxLength = Names.SUBDOMAIN_LENGTH)
                    @Nullable String remoteCluster) {}
}
