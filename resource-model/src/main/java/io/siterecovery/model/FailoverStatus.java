package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a failover. In {@code dr-<d>} it is the operation's durable state, stored before
 * the effects of each state are carried out. On a request it is a mirror.
 */
public record FailoverStatus(
        @Schema("The generation of the object that was looked at.")
                @Nullable Long observedGeneration,
        @Schema(
                        value = "How far the move has come.",
                        words = {
                            "Pending",
                            "StoppingOnSource",
                            "StartingOnTarget",
                            "Completed",
                            "Failed"
                        },
                        byDefault = "\"Pending\"")
                @Nullable String phase,
        @Schema(
                        value = "Whether the order waits, runs, or has ended.",
                        words = {"Pending", "InProgress", "Completed", "Failed"},
                        byDefault = "\"Pending\"")
                @Nullable String status,
        @Schema(
                        value = "How it ended; absent before. Programs wait for this field.",
                        words = {"Completed", "Failed"})
                @Nullable String state,
        @Schema(
                        value = "What is being done now; absent at the end.",
                        words = {
                            "CheckingSafety",
                            "Closing",
                            "StoppingVMs",
                            "Proving",
                            "AwaitingOperator",
                            "Granting",
                            "RemovingTaints",
                            "StartingVMs",
                            "RollingBack"
                        })
                @Nullable String step,
        @Schema(value = "The present state, the remedy, and the observations.", maxLength = 32768)
                @Nullable String message,
        @Schema("When the work began.") @Nullable Instant startedAt,
        @Schema("When it ended.") @Nullable Instant finishedAt,
        @Schema(value = "Seconds spent in each step.", maxItems = 32)
                @Nullable Map<String, Double> durations,
        @Schema(value = "The cluster the VMs leave.", maxLength = Names.SUBDOMAIN_LENGTH)
                @Nullable String sourceCluster,
        @Schema(
                        value = "The cluster the VMs go to, by its name.",
                        maxLength = Names.SUBDOMAIN_LENGTH)
                @Nullable String targetCluster,
        @Schema(
                        value = "The VMs of the group, each with its state.",
                        maxItems = Names.MEMBERS,
                        key = "name")
                @Nullable List<MemberProgress> virtualMachines,
        @Schema("What the move cost in data.") @Nullable DataLoss dataLoss,
        @Schema("The state from which the control plane continues after a restart.")
                @Nullable Operation operation,
        @Schema(value = "The conditions that were reached or refused.", maxItems = 32, key = "type")
                @Nullable List<Condition> conditions,
        @Schema(
                        value =
                                "The result in a few words: Moved, the reason of the failure, or"
                                        + " the finding of a dry run. Absent until the end.",
                        maxLength = 128)
                @Nullable String result,
        @Schema(
                        value =
                                "The user who ordered it, as the API server of the cluster names"
                                        + " that user. Absent if no API server guarantees it.",
                        maxLength = 1024)
                @Nullable String orderedBy) {

    public FailoverStatus(
            @Nullable Long observedGeneration,
            @Nullable String phase,
            @Nullable String status,
            @Nullable String state,
            @Nullable String step,
            @Nullable String message,
            @Nullable Instant startedAt,
            @Nullable Instant finishedAt,
            @Nullable Map<String, Double> durations,
            @Nullable String sourceCluster,
            @Nullable String targetCluster,
            @Nullable List<MemberProgress> virtualMachines,
            @Nullable DataLoss dataLoss,
            @Nullable Operation operation,
            @Nullable List<Condition> conditions,
            @Nullable String result) {
        this(
                observedGeneration,
                phase,
                status,
                state,
                step,
                message,
                startedAt,
                finishedAt,
                durations,
                sourceCluster,
                targetCluster,
                virtualMachines,
                dataLoss,
                operation,
                conditions,
                result,
                null);
    }

    public FailoverStatus(
            @Nullable Long observedGeneration,
            @Nullable String phase,
            @Nullable String status,
            @Nullable String state,
            @Nullable String step,
            @Nullable String message,
            @Nullable Instant startedAt,
            @Nullable Instant finishedAt,
            @Nullable Map<String, Double> durations,
            @Nullable String sourceCluster,
            @Nullable String targetCluster,
            @Nullable List<MemberProgress> virtualMachines,
            @Nullable DataLoss dataLoss,
            @Nullable Operation operation,
            @Nullable List<Condition> conditions) {
        this(
                observedGeneration,
                phase,
                status,
                state,
                step,
                message,
                startedAt,
                finishedAt,
                durations,
                sourceCluster,
                targetCluster,
                virtualMachines,
                dataLoss,
                operation,
                conditions,
                null,
                null);
    }

    public record MemberProgress(
            @Schema(value = "The VM's name.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
            @Schema(value = "Where it was seen.", maxLength = Names.SUBDOMAIN_LENGTH)
                    String cluster,
            @Schema(value = "What was seen of it.", maxLength = 63) String state,
            @Schema("Seconds from the order to stop or start until it was seen done.")
                    @Nullable Double seconds,
            @Schema(
                            value = "The reason why the VM is left behind, and the remedy.",
                            maxLength = 2048)
                    @Nullable String reason,
            @Schema("What the failover would do with the VM. Only a dry run has it.")
                    @Nullable Forecast forecast) {

        public MemberProgress(
                String name,
                String cluster,
                String state,
                @Nullable Double seconds,
                @Nullable String reason) {
            this(name, cluster, state, seconds, reason, null);
        }

        public MemberProgress(String name, String cluster, String state, @Nullable Double seconds) {
            this(name, cluster, state, seconds, null);
        }
    }

    /** The result of a dry run for one VM. */
    public record Forecast(
            @Schema(
                            value =
                                    "Ready: it fails over. NeedsConfirmation: it fails over only with force: true. Blocked: force does not help. AtTarget: nothing is left to do.",
                            words = {
                                Forecast.READY,
                                Forecast.NEEDS_CONFIRMATION,
                                Forecast.BLOCKED,
                                Forecast.AT_TARGET
                            })
                    String outcome,
            @Schema(value = "The site that it would leave.", maxLength = Names.SUBDOMAIN_LENGTH)
                    String from,
            @Schema(
                            "True if it is not started, because its owner switched it off or it has finished.")
                    @Nullable Boolean staysOff,
            @Schema(value = "What to know before confirming.", maxLength = 1024)
                    @Nullable String warning) {

        public static final String READY = "Ready";
        public static final String NEEDS_CONFIRMATION = "NeedsConfirmation";
        public static final String BLOCKED = "Blocked";
        public static final String AT_TARGET = "AtTarget";
    }

    public record DataLoss(
            @Schema(
                            value = "Whether writes may be missing on the target.",
                            words = {"NoLoss", "Lossy", "Unknown"})
                    String verdict,
            @Schema(value = "At most so many bytes.", min = 0) @Nullable Long bytes,
            @Schema("The last moment when all was in sync.") @Nullable Instant since,
            @Schema(value = "The volumes concerned.", maxItems = 4096)
                    @Nullable List<String> volumes) {}

    /** State for the control plane only, with which any instance can continue the operation. */
    public record Operation(
            @Schema("The group as <namespace>/<name>.") @Nullable String group,
            @Schema("When the present step began.") @Nullable Instant stepSince,
            @Schema("When the present step gives up.") @Nullable Instant deadline,
            @Schema(value = "The ownership epoch that closing the group made.", min = 0)
                    @Nullable Long closedEpoch,
            @Schema(
                            value =
                                    "Per site id: only agents' records at or beyond this offset of"
                                            + " the site's topic prove anything.",
                            min = 0,
                            maxItems = 16)
                    @Nullable Map<String, Long> proofFrom,
            @Schema(
                            value = "Commands that a person has to type, one line per node.",
                            maxItems = 4096)
                    @Nullable List<String> commands,
            @Schema(
                            value =
                                    "The rule of the proof: P planned, R the source answers, Q "
                                            + "DRBD's quorum, F a person's confirmation.",
                            words = {"P", "R", "Q", "F"})
                    @Nullable String rule,
            @Schema("What is being done about DRBD's taints on the target's nodes.")
                    @Nullable Taints taints,
            @Schema(
                            value = "VMs whose turn to start had not come when the deadline began.",
                            maxItems = Names.MEMBERS)
                    @Nullable List<String> waiting,
            @Schema("Reason of what ended or undid the operation.") @Nullable String refusalReason,
            @Schema(value = "Message of what ended or undid the operation.", maxLength = 32768)
                    @Nullable String refusalMessage,
            @Schema(value = "VMs that do not come along.", maxItems = Names.MEMBERS, key = "name")
                    @Nullable List<LeftBehind> leftBehind,
            @Schema(value = "What to do about it.", maxLength = 32768) @Nullable String refusalNext,
            @Schema(value = "The observations behind the verdict, one fact each.", maxItems = 16)
                    @Nullable List<String> refusalSeen,
            @Schema(
                            value =
                                    "What was wrong with hosts of the target that the order's force"
                                            + " passed over.",
                            maxItems = 256)
                    @Nullable List<String> passedOver,
            @Schema(
                            value = "VMs that were left behind before and follow the others now.",
                            maxItems = Names.MEMBERS)
                    @Nullable List<String> recalled) {

        public Operation(
                @Nullable String group,
                @Nullable Instant stepSince,
                @Nullable Instant deadline,
                @Nullable Long closedEpoch,
                @Nullable Map<String, Long> proofFrom,
                @Nullable List<String> commands,
                @Nullable String rule,
                @Nullable Taints taints,
                @Nullable List<String> waiting,
                @Nullable String refusalReason,
                @Nullable String refusalMessage) {
            this(
                    group,
                    stepSince,
                    deadline,
                    closedEpoch,
                    proofFrom,
                    commands,
                    rule,
                    taints,
                    waiting,
                    refusalReason,
                    refusalMessage,
                    null,
                    null,
                    null,
                    null,
                    null);
        }
    }

    public record LeftBehind(
            @Schema(value = "The VM's name.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
            @Schema(value = "The reason and the remedy.", maxLength = 2048) String reason) {}

    /** DRBD taints that are being removed, recorded before the first removal. */
    public record Taints(
            @Schema("When it is given up.") @Nullable Instant until,
            @Schema(value = "Taints that are removed, as <key> on <node>.", maxItems = 4096)
                    @Nullable List<String> removed,
            @Schema(value = "Groups that have VMs there and were ignored.", maxItems = 4096)
                    @Nullable List<String> despite,
            @Schema(value = "What is waited for first.", maxLength = 32768)
                    @Nullable String waitsFor) {}
}
