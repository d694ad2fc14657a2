package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress and report of a test failover. Each object is recorded here before it is created, so
 * that it can always be cleaned up.
 */
public record TestFailoverStatus(
    @Schema(
            value = "Current phase of the test, or its result.",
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
            value = "Result of the test. It remains set during cleanup.",
            words = {"Succeeded", "Failed"})
        @Nullable String result,
    @Schema(
            value = "Human-readable status, including the next step if action is " + "required.",
            maxLength = 4096)
        @Nullable String message,
    @Schema("Time when the test started.") @Nullable Instant startedAt,
    @Schema("Time when the result was determined.") @Nullable Instant finishedAt,
    @Schema("Time when cleanup finished.") @Nullable Instant removedAt,
    @Schema(value = "Cluster where the test VMs run.", maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String cluster,
    @Schema("The pause in production writes caused by taking the snapshots.")
        @Nullable WritePause writePause,
    @Schema(value = "Name of the snapshot in LINSTOR.", maxLength = 63) @Nullable String snapshot,
    @Schema(value = "Disks of the group and their test copies.", maxItems = 4096)
        @Nullable List<Disk> disks,
    @Schema(value = "Status of each test VM.", maxItems = Names.MEMBERS, key = "name")
        @Nullable List<Machine> virtualMachines,
    @Schema(value = "The ProtectionGroup, as <namespace>/<name>.", maxLength = 317)
        @Nullable String group,
    @Schema("Test report.") @Nullable Report report,
    @Schema(
            value =
                "User who requested the test, as authenticated by the API "
                    + "server. Unset if the name could not be verified.",
            maxLength = 1024)
        @Nullable String orderedBy,
    @Schema(
            value =
                "The disks whose replicas were disconnected when they were copied, with the time of their data. Unset if all were connected.",
            maxLength = 1024)
        @Nullable String oldData,
    @Schema("With spec.keepNetworks, the networks that were created for the test.")
        @Nullable KeptNetworks networks,
    @Schema(
            value =
                "With spec.at, the times of the snapshots that the test uses, and the VMs that it leaves out.",
            maxLength = 1024)
        @Nullable String earlierData) {

  /** The status before the first observation. */
  public static final TestFailoverStatus NONE = TestFailoverStatusBuilder.builder().build();

  /** Returns a copy with a new phase and message. */
  public TestFailoverStatus in(String next, String words) {
    return progress(next, result, words, finishedAt, removedAt);
  }

  /** Returns a copy with the final result. */
  public TestFailoverStatus ended(String how, String next, String words, Instant now) {
    return progress(next, how, words, now, removedAt);
  }

  /** Returns a copy that records the end of cleanup. */
  public TestFailoverStatus removed(Instant now) {
    return progress(result, result, message, finishedAt, now);
  }

  public TestFailoverStatus with(WritePause pause) {
    return content(pause, virtualMachines, group, report, orderedBy);
  }

  public TestFailoverStatus with(List<Machine> machines) {
    return content(writePause, machines, group, report, orderedBy);
  }

  /** Returns a copy that names the tested group. */
  public TestFailoverStatus of(String tested) {
    return content(writePause, virtualMachines, tested, report, orderedBy);
  }

  public TestFailoverStatus with(Report shown) {
    return content(writePause, virtualMachines, group, shown, orderedBy);
  }

  /** Returns a copy with the requester; null if unknown. */
  public TestFailoverStatus orderedBy(@Nullable String user) {
    return content(writePause, virtualMachines, group, report, user);
  }

  private TestFailoverStatus progress(
      @Nullable String newPhase,
      @Nullable String newResult,
      @Nullable String newMessage,
      @Nullable Instant newFinishedAt,
      @Nullable Instant newRemovedAt) {
    return TestFailoverStatusBuilder.builder(this)
        .phase(newPhase)
        .result(newResult)
        .message(newMessage)
        .finishedAt(newFinishedAt)
        .removedAt(newRemovedAt)
        .build();
  }

  private TestFailoverStatus content(
      @Nullable WritePause newPause,
      @Nullable List<Machine> newMachines,
      @Nullable String newGroup,
      @Nullable Report newReport,
      @Nullable String newOrderedBy) {
    return TestFailoverStatusBuilder.builder(this)
        .writePause(newPause)
        .virtualMachines(newMachines)
        .group(newGroup)
        .report(newReport)
        .orderedBy(newOrderedBy)
        .build();
  }

  /** The results of a test. */
  public record Report(
      @Schema(
              "True if the test ended without showing whether the group can be "
                  + "recovered: it could not start, was interrupted by a failover, "
                  + "or was deleted.")
          @Nullable Boolean inconclusive,
      @Schema("Seconds from starting the first test VM until all were running.")
          @Nullable Long recoverySeconds,
      @Schema("Median duration of the group's earlier failovers, in seconds.")
          @Nullable Long estimateSeconds,
      @Schema(value = "Result of each probe.", maxItems = 16, key = "name")
          @Nullable List<ProbeResult> probes,
      @Schema("Result of the network isolation check that ran before the VMs " + "started.")
          @Nullable Isolation isolation) {}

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
      @Schema(value = "Name of the probe.", maxLength = 40) String name,
      @Schema(
              value = "State of the probe.",
              words = {"Running", "Succeeded", "Failed"})
          String state,
      @Schema(value = "Output of the probe, or why it failed.", maxLength = 1024)
          @Nullable String message) {}

  /**
   * The time in which production's writes were suspended. LINSTOR suspends writes on all replicas
   * while it takes a snapshot.
   */
  public record WritePause(
      @Schema(value = "Control plane instance that requested the snapshots.", maxLength = 253)
          String by,
      @Schema("Time when the snapshots were requested.") Instant since,
      @Schema("Time when the node agents confirmed that writes had resumed on " + "all disks.")
          @Nullable Instant until,
      @Schema("Longest write pause of any disk in milliseconds, as reported by " + "the nodes.")
          @Nullable Long milliseconds) {}

  /** A disk of the group and its copy. */
  public record Disk(
      @Schema(
              value = "Name of the PVC, in both the production and test namespaces.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          String claim,
      @Schema(value = "LINSTOR resource of the production disk.", maxLength = 253) String resource,
      @Schema("Volume number within the resource.") int volume,
      @Schema(value = "Node whose replica is copied.", maxLength = 253) String node,
      @Schema(value = "LINSTOR resource of the test copy.", maxLength = 253) String copy,
      @Schema(
              value =
                  "With spec.at, the existing snapshot that is copied. The resource may then be one that the production disk has replaced.",
              maxLength = 253)
          @Nullable String snapshot) {

    public Disk(String claim, String resource, int volume, String node, String copy) {
      this(claim, resource, volume, node, copy, null);
    }
  }

  /** A VM and its copy. */
  public record Machine(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(
              value = "State of the test VM.",
              words = {"Waiting", "Starting", "Running", "Verified", "Failed"})
          String state,
      @Schema("Time when the test VM was created.") @Nullable Instant since,
      @Schema("Seconds that the test VM took to start.") @Nullable Long seconds,
      @Schema("Whether the production VM's guest agent was connected when the " + "test started.")
          @Nullable Boolean agent,
      @Schema(value = "Details about the test VM's state.", maxLength = 1024)
          @Nullable String message,
      @Schema("With spec.at, the time of the snapshot that the test VM starts from.")
          @Nullable Instant snapshotTime,
      @Schema(
              value = "With spec.at, the command that restores the production VM to that snapshot.",
              maxLength = 4096)
          @Nullable String restoreCommand,
      @Schema(
              value =
                  "If the test VM has failed, the last warnings about it, its VMI, its pod and its PVCs, oldest first.",
              maxItems = Machine.MAX_WARNINGS,
              maxLength = Machine.MAX_WARNING_LENGTH)
          @Nullable List<String> warnings) {

    public static final int MAX_WARNINGS = 5;
    public static final int MAX_WARNING_LENGTH = 500;
  }
}
