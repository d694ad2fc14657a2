package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a failover. In {@code dr-<d>} it is the operation's durable state, stored before
 * the effects of each state are carried out. On a request it is a mirror.
 */
public record FailoverStatus(
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema(
            value = "Current phase of the failover.",
            words = {"Pending", "StoppingOnSource", "StartingOnTarget", "Completed", "Failed"},
            byDefault = "\"Pending\"")
        @Nullable String phase,
    @Schema(
            value = "Overall progress: Pending, InProgress, Completed or Failed.",
            words = {"Pending", "InProgress", "Completed", "Failed"},
            byDefault = "\"Pending\"")
        @Nullable String status,
    @Schema(
            value =
                "Final state, unset until the failover finishes. Scripts should "
                    + "wait for this field.",
            words = {"Completed", "Failed"})
        @Nullable String state,
    @Schema(
            value =
                "Current step, unset once the failover finishes. Closing fences "
                    + "the source, Proving verifies replication, Granting transfers "
                    + "ownership, and AwaitingOperator means that manual action is "
                    + "required.",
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
    @Schema(
            value = "Human-readable status, including the next step and supporting " + "details.",
            maxLength = 32768)
        @Nullable String message,
    @Schema("Time when the failover started.") @Nullable Instant startedAt,
    @Schema("Time when the failover finished.") @Nullable Instant finishedAt,
    @Schema(value = "Duration of each step, in seconds.", maxItems = 32)
        @Nullable Map<String, Double> durations,
    @Schema(value = "Name of the source cluster.", maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String sourceCluster,
    @Schema(value = "Name of the target cluster.", maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String targetCluster,
    @Schema(
            value = "Progress of each VM in the group.",
            maxItems = Names.MEMBERS + UnprotectedVm.MAX_ENTRIES,
            key = "name")
        @Nullable List<MemberProgress> virtualMachines,
    @Schema("Data loss caused by the failover.") @Nullable DataLoss dataLoss,
    @Schema("Internal state that the control plane uses to resume after a " + "restart.")
        @Nullable Operation operation,
    @Schema(value = "Conditions of the failover.", maxItems = 32, key = "type")
        @Nullable List<Condition> conditions,
    @Schema(
            value =
                "Short result: Moved on success, otherwise the failure reason or "
                    + "the dry-run outcome. Unset until the failover finishes.",
            maxLength = 128)
        @Nullable String result,
    @Schema(
            value =
                "User who requested the failover, as authenticated by the "
                    + "cluster's API server. Unset if the name could not be verified.",
            maxLength = 1024)
        @Nullable String orderedBy,
    @Schema("Seconds for which spec.hold delayed the failover. They are part of durations.Proving.")
        @Nullable Double heldSeconds,
    @Schema(
            "Expected duration, without waits for users. Set only for a dry run of a group that has been measured.")
        @Nullable Estimate estimate,
    @Schema(
            value = "Why the failover was refused or has failed, or why a dry run would be.",
            maxLength = 32768)
        @Nullable String failure,
    @Schema("Set if the failover was refused because removing taints would affect other groups.")
        @Nullable TaintConflict taintConflict,
    @Schema(
            value = "Commands that the failover is waiting for.",
            maxItems = ManualCommand.MAX_LISTED)
        @Nullable List<ManualCommand> manualCommands,
    @Schema(
            value = "Client that set spec.force. Clients choose this name, so it is not verified.",
            maxLength = 1024)
        @Nullable String forcedThrough,
    @Schema(
            value =
                "Size of the diverged data that a repair was approved to discard, in bytes. Unset if it is unknown.",
            min = 0)
        @Nullable Long discardedBytes) {

  public record TaintConflict(
      @Schema(value = "Cluster with the tainted nodes.", maxLength = Names.SUBDOMAIN_LENGTH)
          String cluster,
      @Schema(
              value =
                  "Groups with VMs on those nodes. Those of other namespaces and deployments are only counted.",
              maxItems = 4096)
          List<String> groups,
      @Schema("True if force would override the check.") boolean canForce) {}

  public record MemberProgress(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(value = "Cluster where the VM was observed.", maxLength = Names.SUBDOMAIN_LENGTH)
          String cluster,
      @Schema(value = "Observed state of the VM.", maxLength = 63) String state,
      @Schema("Seconds that the VM took to stop or start.") @Nullable Double seconds,
      @Schema(value = "Why the VM was not recovered, and how to fix it.", maxLength = 2048)
          @Nullable String reason,
      @Schema("Predicted outcome for the VM. Set only for a dry run.")
          @Nullable Forecast forecast) {}

  /** The result of a dry run for one VM. */
  public record Forecast(
      @Schema(
              value =
                  "Ready: the VM can fail over. NeedsConfirmation: it can fail "
                      + "over only with force: true. Blocked: it cannot fail over, even "
                      + "with force. AtTarget: it is already at the target.",
              words = {
                Forecast.READY,
                Forecast.NEEDS_CONFIRMATION,
                Forecast.BLOCKED,
                Forecast.AT_TARGET
              })
          String outcome,
      @Schema(value = "Site that the VM would fail over from.", maxLength = Names.SUBDOMAIN_LENGTH)
          String from,
      @Schema(
              "True if the VM would not be started, because its owner stopped "
                  + "it or it has run to completion.")
          @Nullable Boolean staysOff,
      @Schema(value = "Warning to review before confirming the failover.", maxLength = 1024)
          @Nullable String warning,
      @Schema(
              value = "PVCs that the VM uses now, and would start without.",
              maxItems = 64,
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable List<String> disksLeftBehind) {

    public static final String READY = "Ready";
    public static final String NEEDS_CONFIRMATION = "NeedsConfirmation";
    public static final String BLOCKED = "Blocked";
    public static final String AT_TARGET = "AtTarget";
  }

  /** How long a failover of the group is expected to take. */
  public record Estimate(
      @Schema(value = "Median duration, in seconds.", min = 0) long p50Seconds,
      @Schema(value = "95th percentile of the duration, in seconds.", min = 0) long p95Seconds,
      @Schema(value = "Number of measurements.", min = 0) int samples,
      @Schema(
              value =
                  "What was measured. Failovers: the group's planned failovers. Test: only the start of the VMs in a test failover.",
              words = {Estimate.FAILOVERS, Estimate.TEST})
          String basis) {

    public static final String FAILOVERS = "Failovers";
    public static final String TEST = "Test";

    /** For example "6 s, 95th percentile 9 s (based on 3 failovers)". */
    public String described() {
      return described(DurationText::of);
    }

    /**
     * @param median words the median, which is given in seconds
     */
    public String described(LongFunction<String> median) {
      return basis.equals(TEST)
          ? median.apply(p50Seconds) + ", VM start only (based on a test failover)"
          : "%s, 95th percentile %s (based on %d %s)"
              .formatted(
                  median.apply(p50Seconds),
                  DurationText.of(p95Seconds),
                  samples,
                  samples == 1 ? "failover" : "failovers");
    }
  }

  /** {@link DataLossText} words it for users. */
  public record DataLoss(
      @Schema(
              value = "Whether writes may be missing at the target.",
              words = {"NoLoss", "Lossy", "Unknown"})
          String verdict,
      @Schema(value = "Upper bound of the data loss, in bytes.", min = 0) @Nullable Long bytes,
      @Schema("Time when all volumes were last in sync.") @Nullable Instant since,
      @Schema(value = "Affected volumes.", maxItems = 4096) @Nullable List<String> volumes,
      @Schema(
              value =
                  "Bytes that the source last counted as missing at the target. More may be missing.",
              min = 0)
          @Nullable Long countedBytes,
      @Schema("The last report of the source. Set only if the source was unreachable.")
          @Nullable LastContact lastContact,
      @Schema(
              value =
                  "Measurement of an Unknown loss when the source returns. Pending: its replicas have not all returned. Measured: the other fields are the result. InFlightOnly: only writes in flight were lost, and DRBD cannot count those. Missed: the replicas reconnected before they could be measured.",
              words = {
                DataLoss.PENDING,
                DataLoss.MEASURED,
                DataLoss.IN_FLIGHT_ONLY,
                DataLoss.MISSED
              })
          @Nullable String measurement,
      @Schema("Time when the measurement succeeded.") @Nullable Instant measuredAt,
      @Schema(
              value =
                  "The VMs whose disks may be from different times. With the verdict NoLoss, all disks are from one instant. Otherwise, a VM that is not listed has only one DRBD resource, or showed no difference.",
              maxItems = Names.MEMBERS,
              key = "name")
          @Nullable List<DiskMismatch> diskMismatches,
      @Schema(
              "Time of the snapshot from which spec.fromSnapshot starts a VM. Its later writes are lost, and nothing is measured.")
          @Nullable Instant snapshotTime,
      @Schema(
              value =
                  "Writes that a VM may lack for a reason of its own. The verdict covers only this failover, so these can accompany NoLoss.",
              maxItems = 2 * Names.MEMBERS)
          @Nullable List<LossCaveat> caveats) {

    public static final String PENDING = "Pending";
    public static final String MEASURED = "Measured";
    public static final String IN_FLIGHT_ONLY = "InFlightOnly";
    public static final String MISSED = "Missed";
  }

  /** A VM whose disks at the target may be in a state that has never existed at the source. */
  public record DiskMismatch(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(
              value =
                  "Different: one disk received writes, or was still replicating, after another had stopped. NotGuaranteed: the disks replicate asynchronously. Unknown: the node agents did not see the last writes of a disk.",
              words = {DiskMismatch.DIFFERENT, DiskMismatch.NOT_GUARANTEED, DiskMismatch.UNKNOWN})
          String reason,
      @Schema(
              value = "The disks with their times, and the VM's newest snapshot.",
              maxLength = DiskMismatch.MAX_MESSAGE)
          String message) {

    public static final String DIFFERENT = "Different";
    public static final String NOT_GUARANTEED = "NotGuaranteed";
    public static final String UNKNOWN = "Unknown";
    public static final int MAX_MESSAGE = 1024;
  }

  /** A reason why a VM may lack writes, which the amount of the loss does not show. */
  public record LossCaveat(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(
              value =
                  "EarlierCrash: a node crashed while it replicated the VM's disks asynchronously. ReplicaMayBeOlder: the target's replicas are not connected, and nothing shows that the VM starts from the newest.",
              words = {LossCaveat.EARLIER_CRASH, LossCaveat.REPLICA_MAY_BE_OLDER})
          String reason,
      @Schema(value = "The disks and nodes concerned.", maxLength = DiskMismatch.MAX_MESSAGE)
          String message) {

    public static final String EARLIER_CRASH = "EarlierCrash";
    public static final String REPLICA_MAY_BE_OLDER = "ReplicaMayBeOlder";
  }

  /** What a site last reported before it became unreachable. */
  public record LastContact(
      @Schema(value = "Name of the cluster.", maxLength = Names.SUBDOMAIN_LENGTH) String cluster,
      @Schema("Time of its last report.") Instant time,
      @Schema("True if the other site had every acknowledged write at that time.")
          boolean inSync) {}

  /** Internal state that lets any control plane instance resume the operation. */
  public record Operation(
      @Schema("The ProtectionGroup, as <namespace>/<name>.") @Nullable String group,
      @Schema("Time when the current step started.") @Nullable Instant stepSince,
      @Schema("Time when the current step times out.") @Nullable Instant deadline,
      @Schema(value = "Ownership epoch in which the source was fenced.", min = 0)
          @Nullable Long closedEpoch,
      @Schema(
              value =
                  "For each site ID, the first offset in the site's topic from "
                      + "which node agent reports count for verifying replication.",
              min = 0,
              maxItems = 16)
          @Nullable Map<String, Long> proofFrom,
      @Schema(
              value = "Commands that an administrator must run, one line per node.",
              maxItems = 4096)
          @Nullable List<String> commands,
      @Schema(
              value =
                  "Rule used to verify replication. P: planned failover. R: the "
                      + "source is reachable. Q: DRBD quorum. F: confirmed by the user or an out-of-service taint.",
              words = {"P", "R", "Q", "F"})
          @Nullable String rule,
      @Schema("Progress of removing DRBD taints from the target's nodes.") @Nullable Taints taints,
      @Schema(
              value =
                  "VMs that were still waiting on the boot order when the deadline " + "was set.",
              maxItems = Names.MEMBERS)
          @Nullable List<String> waiting,
      @Schema("Reason why the failover failed or was rolled back.") @Nullable String refusalReason,
      @Schema(
              value = "Message explaining why the failover failed or was rolled back.",
              maxLength = 32768)
          @Nullable String refusalMessage,
      @Schema(
              value = "VMs that this failover does not recover.",
              maxItems = Names.MEMBERS + UnprotectedVm.MAX_ENTRIES,
              key = "name")
          @Nullable List<LeftBehind> leftBehind,
      @Schema(value = "Suggested next step after the failure.", maxLength = 32768)
          @Nullable String refusalNext,
      @Schema(value = "Observations that led to the failure, one per entry.", maxItems = 16)
          @Nullable List<String> refusalSeen,
      @Schema(value = "Problems on target hosts that were overridden with force.", maxItems = 256)
          @Nullable List<String> passedOver,
      @Schema(
              value =
                  "VMs that an earlier failover did not recover and that this one " + "includes.",
              maxItems = Names.MEMBERS)
          @Nullable List<String> recalled) {}

  public record LeftBehind(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(value = "Why the VM is not recovered, and how to fix it.", maxLength = 2048)
          String reason) {}

  /** DRBD taints that are being removed, recorded before the first removal. */
  public record Taints(
      @Schema("Time when taint removal times out.") @Nullable Instant until,
      @Schema(value = "Taints being removed, as <key> on <node>.", maxItems = 4096)
          @Nullable List<String> removed,
      @Schema(
              value = "Other groups with VMs on the tainted nodes that were ignored.",
              maxItems = 4096)
          @Nullable List<String> despite,
      @Schema(value = "What taint removal is waiting for.", maxLength = 32768)
          @Nullable String waitsFor) {}
}
