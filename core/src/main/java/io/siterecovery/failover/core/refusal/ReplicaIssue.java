package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.List;
import java.util.Optional;

/** One finding that keeps replication from being verified. DRBD states are in DRBD's spelling. */
public sealed interface ReplicaIssue {

  enum SiteProblem {
    UNREACHABLE,
    NOT_INSPECTED,
    NOT_FENCED,
    DISK_NOT_REPORTED,
    REPLICA_NOT_REPORTED,
    NO_REPLICA,
    QUORUM_NOT_REPORTED,
    NO_DISKS_TO_CHECK
  }

  enum NodeProblem {
    AGENT_NOT_REPORTING,
    NEWEST_DATA_NOT_REPORTED,
    AGENT_RELOADING,
    MODULE_NOT_LOADED,
    NO_REPORT_SINCE_FENCING,
    REPLICA_NOT_REPORTED,
    DISCONNECTED_AND_NEVER_REPORTED,
    OUT_OF_SERVICE,
    OUT_OF_SERVICE_BUT_ALIVE,
    ROLE_NOT_REPORTED,
    PENDING_IO_NOT_REPORTED,
    DISK_FAILED,
    OUTDATED,
    INCONSISTENT,
    NOT_UP_TO_DATE,
    HAS_NEWER_DATA_THAN_SNAPSHOT,
    IO_FAILURES_FORCED,
    NO_QUORUM,
    QUORUM_SETTING_UNKNOWN,
    QUORUM_FORCED,
    QUORUM_MAYBE_FORCED,
    DISKLESS_MAY_KEEP_QUORUM,
    NOT_PROMOTABLE,
    IN_USE,
    DEVICE_OPEN,
    IO_PENDING
  }

  enum LinkProblem {
    REPLICATION_NOT_REPORTED,
    OUT_OF_SYNC_NOT_REPORTED,
    OUT_OF_SYNC,
    OUT_OF_SYNC_UNTIL_AGENT_REPAIRS,
    OUT_OF_SYNC_UNTIL_VERIFIED,
    OUT_OF_SYNC_UNTIL_APPROVED,
    DATA_IN_FLIGHT,
    WRITES_NOT_ACKNOWLEDGED,
    PEER_IS_WRITING,
    PEER_MAY_START_VMS,
    PEER_HAS_NEWER_DATA,
    SPLIT_BRAIN_SUSPECTED
  }

  record AtSite(ClusterId site, SiteProblem problem) implements ReplicaIssue {}

  record OnNode(String node, NodeProblem problem) implements ReplicaIssue {}

  record OnLink(String node, String peer, LinkProblem problem) implements ReplicaIssue {}

  /** Attributes an issue to the disks in a DRBD resource. */
  record OfDisks(String disks, String resource, ReplicaIssue issue) implements ReplicaIssue {}

  /**
   * @param error where the chain from the VM to its DRBD resource is broken
   */
  record UnresolvedDisk(String disk, String error) implements ReplicaIssue {}

  record DifferentVolumes(String vm, String pvc, String volume, String otherVolume)
      implements ReplicaIssue {}

  record MissingPvc(ClusterId site, String pvc) implements ReplicaIssue {}

  record MissingVm(ClusterId site, String vm) implements ReplicaIssue {}

  /**
   * @param problem the policy that the target lacks, or why that is not known
   */
  record MissingPolicy(String problem) implements ReplicaIssue {}

  record VmsStillRunning(ClusterId site, PendingVms vms) implements ReplicaIssue {}

  record StillExists(String kind, String name) implements ReplicaIssue {}

  record WrongDiskState(String node, String state) implements ReplicaIssue {}

  record WrongRole(String node, String role) implements ReplicaIssue {}

  record WrongPeerRole(String node, String peer, String role) implements ReplicaIssue {}

  record NotConnected(String node, String peer, String state) implements ReplicaIssue {}

  record NotReplicating(String node, String peer, String state) implements ReplicaIssue {}

  record NoLinkToSite(String node, ClusterId site) implements ReplicaIssue {}

  /** Blocks stay marked out of sync until an administrator runs the command. */
  record NeedsRepair(String node, String peer, String command) implements ReplicaIssue {}

  /** All replicas are connected and have the same data, but DRBD lets no VM use it. */
  record AllOutdated(String command) implements ReplicaIssue {}

  record VolumeFailed(String node, int volume, boolean peerHasData) implements ReplicaIssue {}

  /**
   * @param resumable the DRBD resource, if an administrator may resume its I/O
   */
  record IoSuspended(String node, List<String> reasons, Optional<String> resumable)
      implements ReplicaIssue {}

  record QuorumNotMajority(String node, String setting) implements ReplicaIssue {}

  record KafkaOffsetsUnavailable() implements ReplicaIssue {}
}
