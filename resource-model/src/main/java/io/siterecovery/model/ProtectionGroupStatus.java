package io.siterecovery.model;

import io.siterecovery.model.ProtectionZoneStatus.RiskStatus;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The observed state of a group on one cluster. */
public record ProtectionGroupStatus(
        @Schema("The generation of the object that was looked at.")
                @Nullable Long observedGeneration,
        @Schema(
                        value =
                                "Active when the group passed validation. Failed when not:"
                                        + " condition ValidationFailed lists what to correct.",
                        words = {"Active", "Failed"})
                @Nullable String state,
        @Schema(value = "VMs that passed validation.", min = 0) @Nullable Integer vmCount,
        @Schema(
                        value = "How the volumes are replicated.",
                        words = {"synchronous", "asynchronous"})
                @Nullable String replication,
        @Schema(
                        value =
                                "The power state of the VMs on this cluster; mixed: some of them"
                                        + " run; unknown: the cluster has not reported it.",
                        words = {"running", "stopped", "mixed", "unknown"},
                        byDefault = "\"unknown\"")
                @Nullable String currentState,
        @Schema(
                        value =
                                "Healthy: every volume is complete on both sites and connected."
                                        + " Unknown: not all of that was seen lately.",
                        words = {"Healthy", "Degraded", "Unknown"})
                @Nullable String replicationHealth,
        @Schema(
                        value = "Whether the other site has all the data.",
                        words = {"InSync", "Syncing", "OutOfSync", "Unknown"})
                @Nullable String syncState,
        @Schema(value = "Problems that do not prevent a failover.", maxItems = 256)
                @Nullable List<String> warnings,
        @Schema(value = "The cluster that may run the group.", maxLength = Names.SUBDOMAIN_LENGTH)
                @Nullable String activeCluster,
        @Schema(value = "Changes of the group's holder so far.", min = 0)
                @Nullable Long ownershipEpoch,
        @Schema(
                        value = "The VMs of the group, each with its state.",
                        maxItems = Names.MEMBERS,
                        key = "name")
                @Nullable List<MemberStatus> virtualMachines,
        @Schema("What a loss of the active site would cost now.") @Nullable DataAtRisk dataAtRisk,
        @Schema(value = "The group's conditions.", maxItems = 32, key = "type")
                @Nullable List<Condition> conditions,
        @Schema("The last test failover with a result.") @Nullable LastTest lastTest,
        @Schema(
                        value =
                                "History of the data at risk in the last day, the oldest entry "
                                        + "first. Each entry holds until the next one.",
                        maxItems = MOST_RISKS)
                @Nullable List<RiskStatus> pastDataAtRisk) {

    /** Changes of the data at risk that a group remembers. */
    public static final int MOST_RISKS = 50;

    public ProtectionGroupStatus(
            @Nullable Long observedGeneration,
            @Nullable String state,
            @Nullable Integer vmCount,
            @Nullable String replication,
            @Nullable String currentState,
            @Nullable String replicationHealth,
            @Nullable String syncState,
            @Nullable List<String> warnings,
            @Nullable String activeCluster,
            @Nullable Long ownershipEpoch,
            @Nullable List<MemberStatus> virtualMachines,
            @Nullable DataAtRisk dataAtRisk,
            @Nullable List<Condition> conditions,
            @Nullable LastTest lastTest) {
        this(
                observedGeneration,
                state,
                vmCount,
                replication,
                currentState,
                replicationHealth,
                syncState,
                warnings,
                activeCluster,
                ownershipEpoch,
                virtualMachines,
                dataAtRisk,
                conditions,
                lastTest,
                null);
    }

    public ProtectionGroupStatus(
            @Nullable Long observedGeneration,
            @Nullable String state,
            @Nullable Integer vmCount,
            @Nullable String replication,
            @Nullable String currentState,
            @Nullable String replicationHealth,
            @Nullable String syncState,
            @Nullable List<String> warnings,
            @Nullable String activeCluster,
            @Nullable Long ownershipEpoch,
            @Nullable List<MemberStatus> virtualMachines,
            @Nullable DataAtRisk dataAtRisk,
            @Nullable List<Condition> conditions) {
        this(
                observedGeneration,
                state,
                vmCount,
                replication,
                currentState,
                replicationHealth,
                syncState,
                warnings,
                activeCluster,
                ownershipEpoch,
                virtualMachines,
                dataAtRisk,
                conditions,
                null);
    }

    /** The last TestFailover. This remains after its object was deleted. */
    public record LastTest(
            @Schema(value = "The TestFailover: cluster, namespace and name.", maxLength = 400)
                    String name,
            @Schema(
                            value = "How it ended.",
                            words = {"Succeeded", "Failed"})
                    String result,
            @Schema("When it ended.") Instant finishedAt,
            @Schema("When a test last showed that copies of all VMs work.")
                    @Nullable Instant provenAt,
            @Schema(value = "Its message.", maxLength = 4096) @Nullable String message,
            @Schema("Seconds until all copies ran; of the last test that showed it.")
                    @Nullable Long recoverySeconds) {}

    public record MemberStatus(
            @Schema(value = "The VM's name.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
            @Schema(value = "What was seen of the VM.", maxLength = 63) String state,
            @Schema(value = "The reason, if the state is not the desired one.", maxLength = 1024)
                    @Nullable String reason,
            @Schema(value = "Its volumes, one by one.", maxItems = 64, key = "pvc")
                    @Nullable List<VolumeStatus> volumes,
            @Schema(
                            "Set after a split brain: what the VM wrote that the active site does not have.")
                    @Nullable DivergedData divergence) {

        public MemberStatus(
                String name,
                String state,
                @Nullable String reason,
                @Nullable List<VolumeStatus> volumes) {
            this(name, state, reason, volumes, null);
        }
    }

    /** The writes that the repair of a split brain discards. */
    public record DivergedData(
            @Schema(
                            value = "The cluster that has these writes.",
                            maxLength = Names.SUBDOMAIN_LENGTH)
                    String cluster,
            @Schema(
                            value = "Size of the changed blocks. Absent if DRBD did not report it.",
                            min = 0)
                    @Nullable Long bytes,
            @Schema("The writes were made after this time. Absent if unknown.")
                    @Nullable Instant since,
            @Schema("The writes were made before this time. Absent while the VM can still write.")
                    @Nullable Instant until,
            @Schema(
                            value = "The nodes that have these writes.",
                            maxItems = 256,
                            maxLength = Names.SUBDOMAIN_LENGTH)
                    List<String> nodes,
            @Schema(
                            value =
                                    "To approve discarding the writes, list these ids in spec.reprotect.discard of a Failover. They change with each further write.",
                            maxItems = 256,
                            maxLength = 32)
                    List<String> ids) {}

    public record VolumeStatus(
            @Schema(value = "The PersistentVolumeClaim's name.", maxLength = Names.SUBDOMAIN_LENGTH)
                    String pvc,
            @Schema(value = "The DRBD resource that holds it.", maxLength = 253)
                    @Nullable String drbdResource,
            @Schema(value = "The volume's number in that resource.", min = 0, max = 65535)
                    @Nullable Integer volume,
            @Schema(value = "Disk state on this site, in DRBD's words.", maxLength = 63)
                    @Nullable String localDisk,
            @Schema(value = "Disk state on the other site, in DRBD's words.", maxLength = 63)
                    @Nullable String peerDisk,
            @Schema(value = "Replication state, in DRBD's words.", maxLength = 63)
                    @Nullable String replication,
            @Schema(value = "Bytes the other site lacks, rounded up to a power of two.", min = 0)
                    @Nullable Long outOfSyncBytes,
            @Schema("When this state began.") @Nullable Instant since) {}

    public record DataAtRisk(
            @Schema(
                            value =
                                    "An upper bound in bytes. If unknown is true, only what was measured so far.",
                            min = 0)
                    long bytes,
            @Schema("The last time at which all volumes are known to have been in sync.")
                    @Nullable Instant since,
            @Schema("True if no upper bound is known; 0 bytes then does not mean no loss.")
                    @Nullable Boolean unknown) {

        public DataAtRisk(long bytes, @Nullable Instant since) {
            this(bytes, since, null);
        }
    }
}
