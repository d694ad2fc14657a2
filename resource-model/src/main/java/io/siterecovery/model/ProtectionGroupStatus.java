package io.siterecovery.model;

import io.siterecovery.model.ProtectionZoneStatus.RiskStatus;
import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The observed state of a group on one cluster. */
public record ProtectionGroupStatus(
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema(
            value =
                "Active if the group passed validation. If Failed, the "
                    + "ValidationFailed condition lists the errors.",
            words = {"Active", "Failed"})
        @Nullable String state,
    @Schema(value = "Number of VMs that passed validation.", min = 0) @Nullable Integer vmCount,
    @Schema(
            value =
                "The replication that DRBD runs between the sites: asynchronous if that of any disk is. Unset until a node agent has reported it.",
            words = {"synchronous", "asynchronous"})
        @Nullable String replication,
    @Schema(
            value =
                "Power state of the VMs on this cluster. mixed: some VMs are "
                    + "running, starting or stopping. unknown: the cluster has not "
                    + "reported all VMs.",
            words = {"running", "stopped", "mixed", "unknown"},
            byDefault = "\"unknown\"")
        @Nullable String currentState,
    @Schema(
            value =
                "Replication health. Healthy: every volume is up to date and "
                    + "connected at both sites. Degraded: a problem was reported. "
                    + "Unknown: recent reports are missing.",
            words = {"Healthy", "Degraded", "Unknown"})
        @Nullable String replicationHealth,
    @Schema(
            value = "Whether the standby site has all data.",
            words = {"InSync", "Syncing", "OutOfSync", "Unknown"})
        @Nullable String syncState,
    @Schema(value = "Problems that do not prevent a failover.", maxItems = 256)
        @Nullable List<String> warnings,
    @Schema(
            value = "The active cluster, which owns the group and may run its VMs.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String activeCluster,
    @Schema(value = "Ownership epoch. It increases with every change of ownership.", min = 0)
        @Nullable Long ownershipEpoch,
    @Schema(value = "Status of each VM in the group.", maxItems = Names.MEMBERS, key = "name")
        @Nullable List<MemberStatus> virtualMachines,
    @Schema("Data that would be lost if the active site failed now.")
        @Nullable DataAtRisk dataAtRisk,
    @Schema(value = "Conditions of the group.", maxItems = 32, key = "type")
        @Nullable List<Condition> conditions,
    @Schema("The most recent conclusive test failover.") @Nullable LastTest lastTest,
    @Schema(
            value =
                "History of dataAtRisk over the last day, oldest first. Each "
                    + "entry applies until the next one.",
            maxItems = MOST_RISKS)
        @Nullable List<RiskStatus> pastDataAtRisk,
    @Schema(
            value = "VMs that the group lists or selects, and cannot protect.",
            maxItems = UnprotectedVm.MAX_ENTRIES,
            key = "name")
        @Nullable List<UnprotectedVm> unprotected,
    @Schema(
            "The group's place in the plan that a site recovery follows. It is stored at the sites for pgctl force-start.")
        @Nullable PlanStage planStage,
    @Schema(
            value =
                "Findings about the group, the most severe first. The ProtectionZone lists those of the whole deployment.",
            maxItems = Finding.MAX_FINDINGS)
        @Nullable List<Finding> findings,
    @Schema(
            "Time when the control plane last confirmed this status, by the clock of the active site. It is set, and renewed every 20 seconds, only while a VM is down and a node of the active site is not ready.")
        @Nullable Instant reportedAt,
    @Schema("Time of the newest successful scheduled snapshot of any VM in the group.")
        @Nullable Instant lastSnapshot,
    @Schema(
            value =
                "On the copy of a group that is defined on the quorum cluster: the number and digest of the last spec that it got from there.",
            maxLength = 128)
        @Nullable String specRevision) {

  /** Maximum number of entries in a VM's {@code snapshots}. */
  public static final int MAX_SNAPSHOTS = 14;

  /** Maximum number of entries in {@code pastDataAtRisk}. */
  public static final int MOST_RISKS = 50;

  public ProtectionGroupStatus withFindings(List<Finding> found) {
    return ProtectionGroupStatusBuilder.builder(this).findings(found).build();
  }

  public record DoubleRun(
      @Schema("Time when it was observed.") Instant at,
      @Schema("True once the VM has been stopped or restarted.") boolean restarted) {}

  public record PlanStage(
      @Schema(value = "Name of the RecoveryPlan.", maxLength = Names.SUBDOMAIN_LENGTH) String plan,
      @Schema(value = "Name of the stage.", maxLength = Names.LABEL_LENGTH) String stage,
      @Schema(value = "Position of the stage in the start order, from 1.", min = 1) int position) {}

  /** The last TestFailover. This remains after its object was deleted. */
  public record LastTest(
      @Schema(value = "Cluster, namespace and name of the TestFailover.", maxLength = 400)
          String name,
      @Schema(
              value = "Result of the test.",
              words = {"Succeeded", "Failed"})
          String result,
      @Schema("Time when the test finished.") Instant finishedAt,
      @Schema("Time of the last successful test.") @Nullable Instant provenAt,
      @Schema(value = "Status message of the test.", maxLength = 4096) @Nullable String message,
      @Schema("Seconds until all test VMs were running, from the last test " + "that measured it.")
          @Nullable Long recoverySeconds) {}

  public record MemberStatus(
      @Schema(value = "Name of the VM.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(value = "Observed state of the VM.", maxLength = 63) String state,
      @Schema(
              value = "Why the VM is not in its desired state, or which replica its node lacks.",
              maxLength = 1024)
          @Nullable String reason,
      @Schema(value = "Replication status of each volume of the VM.", maxItems = 64, key = "pvc")
          @Nullable List<VolumeStatus> volumes,
      @Schema(
              "Set after a split brain: data that the VM wrote and the active "
                  + "site does not have.")
          @Nullable DivergedData divergence,
      @Schema(
              "Size of the VM's last launcher pod, which the capacity check expects at the other site.")
          @Nullable Launcher launcher,
      @Schema(
              "Whether the VM does its work at the active site. Stopped means on purpose. It is the same on every cluster.")
          @Nullable Availability availability,
      @Schema("The last time that the VM ran at both sites at once.")
          @Nullable DoubleRun ranAtBothSites,
      @Schema(
              value =
                  "Standby site at which the VM could write. Set until the replicas agree again.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String ranElsewhereOn,
      @Schema(
              value =
                  "Times of the VM's latest successful scheduled snapshots, newest first. pgctl restore --list shows all snapshots.",
              maxItems = MAX_SNAPSHOTS)
          @Nullable List<Instant> snapshots) {}

  public record Launcher(
      @Schema(value = "Requested memory in bytes.", min = 0) long memoryBytes,
      @Schema(value = "Requested CPU in millicores.", min = 0) long cpuMillis,
      @Schema(value = "Memory limit in bytes.", min = 0) @Nullable Long memoryLimitBytes,
      @Schema(value = "CPU limit in millicores.", min = 0) @Nullable Long cpuLimitMillis,
      @Schema(
              value =
                  "Hash of the size in the VM's spec at that time. After a resize, the pod's size is estimated instead.",
              maxLength = 16)
          String vmSize) {}

  /** The data that the repair of a split brain, or of replicas that differ, discards. */
  public record DivergedData(
      @Schema(value = "Cluster that has the diverged data.", maxLength = Names.SUBDOMAIN_LENGTH)
          String cluster,
      @Schema(
              value = "Size of the diverged blocks in bytes. Unset if DRBD did not " + "report it.",
              min = 0)
          @Nullable Long bytes,
      @Schema("The diverged data was written after this time. Unset if unknown.")
          @Nullable Instant since,
      @Schema(
              "The diverged data was written before this time. Unset while the "
                  + "VM can still write, and if there is no split brain.")
          @Nullable Instant until,
      @Schema(
              value = "Nodes that have the diverged data.",
              maxItems = 256,
              maxLength = Names.SUBDOMAIN_LENGTH)
          List<String> nodes,
      @Schema(
              value =
                  "To approve discarding the diverged data, list these IDs in "
                      + "spec.reprotect.discard of a Failover. They change with every "
                      + "further write.",
              maxItems = 256,
              maxLength = 32)
          List<String> ids) {}

  public record VolumeStatus(
      @Schema(value = "Name of the PVC.", maxLength = Names.SUBDOMAIN_LENGTH) String pvc,
      @Schema(value = "DRBD resource that backs the PVC.", maxLength = 253)
          @Nullable String drbdResource,
      @Schema(value = "Volume number within the DRBD resource.", min = 0, max = 65535)
          @Nullable Integer volume,
      @Schema(value = "DRBD disk state at this site.", maxLength = 63) @Nullable String localDisk,
      @Schema(value = "DRBD disk state at the other site.", maxLength = 63)
          @Nullable String peerDisk,
      @Schema(value = "DRBD replication state.", maxLength = 63) @Nullable String replication,
      @Schema(value = "Bytes that are out of sync, rounded up to a power of two.", min = 0)
          @Nullable Long outOfSyncBytes,
      @Schema("Time when the volume entered this state.") @Nullable Instant since,
      @Schema(
              value =
                  "The data at the standby site, relative to the active site. Asynchronous: it lacks only the writes in flight.",
              words = {"InSync", "Asynchronous", "Behind", "Diverged", "Unknown"})
          @Nullable String standby,
      @Schema(
              "Time when the standby site was last known to have all writes. Unset while it has them.")
          @Nullable Instant lastInSync) {

    public VolumeStatus withStandby(String state, @Nullable Instant inSyncAt) {
      return ProtectionGroupStatusVolumeStatusBuilder.builder(this)
          .standby(state)
          .lastInSync(inSyncAt)
          .build();
    }
  }

  public record DataAtRisk(
      @Schema(
              value =
                  "Upper bound of the data at risk, in bytes. If unknown is true, "
                      + "only the amount measured so far.",
              min = 0)
          long bytes,
      @Schema("Time when all volumes were last known to be in sync.") @Nullable Instant since,
      @Schema(
              "True if no upper bound is known. In that case, 0 bytes does not "
                  + "mean that no data is at risk.")
          @Nullable Boolean unknown,
      @Schema("The last report of the active site. Set only while it is unreachable.")
          FailoverStatus.@Nullable LastContact lastContact) {

    public DataAtRisk(long bytes, @Nullable Instant since, @Nullable Boolean unknown) {
      this(bytes, since, unknown, null);
    }
  }
}
