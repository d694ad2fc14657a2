package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress and the report of a test failover. Each object is noted here before it is created,
 * so that it can be removed again.
 */
public record TestFailoverStatus(
        @Schema(
                        value = "The present work, or the result.",
                        words = {
                            "CreatingSnapshots",
                            "CreatingVolumes",
                            "CreatingVMs",
                            "VerifyingData",
                            "Succeeded",
                            "Failed",
                            "CleaningUp"
                        })
                @Nullable String phase,
        @Schema(
                        value = "How the test ended, also while it is cleaned up.",
                        words = {"Succeeded", "Failed"})
                @Nullable String result,
        @Schema(value = "The observation, and the remedy.", maxLength = 4096)
                @Nullable String message,
        @Schema("When the test began.") @Nullable Instant startedAt,
        @Schema("When its result was known.") @Nullable Instant finishedAt,
        @Schema("When nothing was left of the copies.") @Nullable Instant removedAt,
        @Schema(value = "The cluster with the copies.", maxLength = Names.SUBDOMAIN_LENGTH)
                @Nullable String cluster,
        @Schema("The pause of production's writes that a snapshot needs.")
                @Nullable WritePause writePause,
        @Schema(value = "Name of the snapshot in LINSTOR.", maxLength = 63)
                @Nullable String snapshot,
        @Schema(value = "The disks and their copies.", maxItems = 4096) @Nullable List<Disk> disks,
        @Schema(
                        value = "The VMs and what was seen of their copies.",
                        maxItems = Names.MEMBERS,
                        key = "name")
                @Nullable List<Machine> virtualMachines,
        @Schema(value = "The group, as namespace/name.", maxLength = 317) @Nullable String group,
        @Schema("What the test has shown.") @Nullable Report report,
        @Schema(
                        value =
                                "The user who ordered the test. Absent if no API server vouches for"
                                        + " the name.",
                        maxLength = 1024)
                @Nullable String orderedBy) {

    /** The status before the first observation. */
    public static final TestFailoverStatus NONE =
            new TestFailoverStatus(
                    null, null, null, null, null, null, null, null, null, null, null, null, null,
                    null);

    public TestFailoverStatus(
            @Nullable String phase,
            @Nullable String result,
            @Nullable String message,
            @Nullable Instant startedAt,
            @Nullable Instant finishedAt,
            @Nullable Instant removedAt,
            @Nullable String cluster,
            @Nullable WritePause writePause,
            @Nullable String snapshot,
            @Nullable List<Disk> disks,
            @Nullable List<Machine> virtualMachines) {
        this(
                phase,
                result,
                message,
                startedAt,
                finishedAt,
                removedAt,
                cluster,
                writePause,
                snapshot,
                disks,
                virtualMachines,
                null,
                null);
    }

    public TestFailoverStatus(
            @Nullable String phase,
            @Nullable String result,
            @Nullable String message,
            @Nullable Instant startedAt,
            @Nullable Instant finishedAt,
            @Nullable Instant removedAt,
            @Nullable String cluster,
            @Nullable WritePause writePause,
            @Nullable String snapshot,
            @Nullable List<Disk> disks,
            @Nullable List<Machine> virtualMachines,
            @Nullable String group,
            @Nullable Report report) {
        this(
                phase,
                result,
                message,
                startedAt,
                finishedAt,
                removedAt,
                cluster,
                writePause,
                snapshot,
                disks,
                virtualMachines,
                group,
                report,
                null);
    }

    /** The same in another phase. */
    public TestFailoverStatus in(String next, String words) {
        return progress(next, result, words, finishedAt, removedAt);
    }

    /** The same with its result, which is known from now on. */
    public TestFailoverStatus ended(String how, String next, String words, Instant now) {
        return progress(next, how, words, now, removedAt);
    }

    /** The same after its copies were removed. */
    public TestFailoverStatus removed(Instant now) {
        return progress(result, result, message, finishedAt, now);
    }

    /** The same with another pause of writes. */
    public TestFailoverStatus with(WritePause pause) {
        return content(pause, virtualMachines, group, report, orderedBy);
    }

    /** The same with other words on its VMs. */
    public TestFailoverStatus with(List<Machine> machines) {
        return content(writePause, machines, group, report, orderedBy);
    }

    /** The same of a group. */
    public TestFailoverStatus of(String tested) {
        return content(writePause, virtualMachines, tested, report, orderedBy);
    }

    /** The same with what the test has shown. */
    public TestFailoverStatus with(Report shown) {
        return content(writePause, virtualMachines, group, shown, orderedBy);
    }

    /** The same with the user who ordered it; null: not known. */
    public TestFailoverStatus orderedBy(@Nullable String user) {
        return content(writePause, virtualMachines, group, report, user);
    }

    private TestFailoverStatus progress(
            @Nullable String newPhase,
            @Nullable String newResult,
            @Nullable String newMessage,
            @Nullable Instant newFinishedAt,
            @Nullable Instant newRemovedAt) {
        return new TestFailoverStatus(
                newPhase,
                newResult,
                newMessage,
                startedAt,
                newFinishedAt,
                newRemovedAt,
                cluster,
                writePause,
                snapshot,
                disks,
                virtualMachines,
                group,
                report,
                orderedBy);
    }

    private TestFailoverStatus content(
            @Nullable WritePause newPause,
            @Nullable List<Machine> newMachines,
            @Nullable String newGroup,
            @Nullable Report newReport,
            @Nullable String newOrderedBy) {
        return new TestFailoverStatus(
                phase,
                result,
                message,
                startedAt,
                finishedAt,
                removedAt,
                cluster,
                newPause,
                snapshot,
                disks,
                newMachines,
                newGroup,
                newReport,
                newOrderedBy);
    }

    /** The results of a test. */
    public record Report(
            @Schema(
                            "Whether the test ended without a result about the group: a failover"
                                    + " began, it could not begin itself, or it was deleted.")
                    @Nullable Boolean inconclusive,
            @Schema("Seconds from the start of the first copy until all of them ran.")
                    @Nullable Long recoverySeconds,
            @Schema("Seconds that a whole failover of the group usually took before.")
                    @Nullable Long estimateSeconds,
            @Schema(value = "The probes, one by one.", maxItems = 16, key = "name")
                    @Nullable List<ProbeResult> probes,
            @Schema("The check of network isolation that ran before the VMs started.")
                    @Nullable Isolation isolation) {

        public Report(
                @Nullable Boolean inconclusive,
                @Nullable Long recoverySeconds,
                @Nullable Long estimateSeconds,
                @Nullable List<ProbeResult> probes) {
            this(inconclusive, recoverySeconds, estimateSeconds, probes, null);
        }
    }

    /** Whether pods in the test's namespace can connect to addresses outside it. */
    public record Isolation(
            @Schema(
                            value = "The result of the check.",
                            words = {"Checking", "Isolated", "NotIsolated", "Unknown"})
                    String state,
            @Schema(value = "What is reachable, or why the check did not run.", maxLength = 1024)
                    @Nullable String message) {}

    /** The result of a probe. */
    public record ProbeResult(
            @Schema(value = "The probe.", maxLength = 40) String name,
            @Schema(
                            value = "Its state.",
                            words = {"Running", "Succeeded", "Failed"})
                    String state,
            @Schema(value = "Its message.", maxLength = 1024) @Nullable String message) {}

    /**
     * The time in which production's writes were suspended. LINSTOR suspends writes on all replicas
     * while it takes a snapshot.
     */
    public record WritePause(
            @Schema(value = "The orderer: an instance of the control plane.", maxLength = 253)
                    String by,
            @Schema("When it was ordered.") Instant since,
            @Schema("When the node agents confirmed that all disks take writes again.")
                    @Nullable Instant until,
            @Schema(
                            "Milliseconds without writes, as reported by the nodes; the longest pause of"
                                    + " all disks.")
                    @Nullable Long milliseconds) {}

    /** A disk of the group and its copy. */
    public record Disk(
            @Schema(value = "The claim, in both namespaces.", maxLength = Names.SUBDOMAIN_LENGTH)
                    String claim,
            @Schema(value = "Its resource in LINSTOR.", maxLength = 253) String resource,
            @Schema("Number of the volume in the resource.") int volume,
            @Schema(value = "The node whose replica is copied.", maxLength = 253) String node,
            @Schema(value = "The copy's resource in LINSTOR.", maxLength = 253) String copy) {}

    /** A VM and its copy. */
    public record Machine(
            @Schema(value = "The VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
            @Schema(
                            value = "The state of its copy.",
                            words = {"Waiting", "Starting", "Running", "Verified", "Failed"})
                    String state,
            @Schema("When its copy was made.") @Nullable Instant since,
            @Schema("Seconds until it ran.") @Nullable Long seconds,
            @Schema("Whether production's guest agent answered when the test began.")
                    @Nullable Boolean agent,
            @Schema(value = "What was seen of it.", maxLength = 1024) @Nullable String message) {}
}
