package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.refusal.ManualAction;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.refusal.ReplicaIssue.LinkProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.NodeProblem;
import io.siterecovery.failover.core.refusal.ReplicaIssue.SiteProblem;
import java.util.List;

/** Messages about DRBD replicas. */
public final class ReplicaMessages {

  /**
   * DRBD's tools are in a pod, and not on the nodes. The runbook has the command that opens a shell
   * there.
   */
  private static String withWhere(String commands) {
    String tool = commands.contains("drbdsetup ") ? "drbdsetup" : "drbdadm";
    return "%s (where to run %s: %s)".formatted(commands, tool, Commands.explain(tool));
  }

  public static String of(ReplicaIssue issue) {
    return switch (issue) {
      case ReplicaIssue.AtSite i -> template(i.problem()).formatted(i.site());
      case ReplicaIssue.OnNode i -> template(i.problem()).formatted(i.node());
      case ReplicaIssue.OnLink i -> template(i.problem()).formatted(i.node(), i.peer());
      case ReplicaIssue.OfDisks i ->
          "%s: %s (DRBD %s)".formatted(i.disks(), of(i.issue()), i.resource());
      case ReplicaIssue.UnresolvedDisk i -> i.disk() + ": " + i.error();
      case ReplicaIssue.DifferentVolumes i ->
          "PVC %s of VM %s is bound to volume %s at one site and to %s at the other"
              .formatted(i.pvc(), i.vm(), i.volume(), i.otherVolume());
      case ReplicaIssue.MissingVm i -> VmMessages.missing(i.site(), List.of("VM " + i.vm()));
      case ReplicaIssue.MissingPvc i -> VmMessages.missing(i.site(), List.of("PVC " + i.pvc()));
      case ReplicaIssue.MissingPolicy i -> "the VMs would start unprotected: " + i.problem();
      case ReplicaIssue.VmsStillRunning i ->
          "VMs are still running on %s: %s".formatted(i.site(), VmMessages.of(i.vms()));
      case ReplicaIssue.StillExists i -> i.kind() + " " + i.name() + " still exists";
      case ReplicaIssue.WrongDiskState i -> "the disk on %s is %s".formatted(i.node(), i.state());
      case ReplicaIssue.WrongRole i -> i.node() + " is " + i.role();
      case ReplicaIssue.WrongPeerRole i ->
          "%s reports that %s is %s".formatted(i.node(), i.peer(), i.role());
      case ReplicaIssue.NotConnected i ->
          "the connection from %s to %s is %s".formatted(i.node(), i.peer(), i.state());
      case ReplicaIssue.NotReplicating i ->
          "replication from %s to %s is %s".formatted(i.node(), i.peer(), i.state());
      case ReplicaIssue.NoLinkToSite i -> i.node() + " has no connection to " + i.site();
      case ReplicaIssue.NeedsRepair i ->
          "%s (to clear this, run %s)"
              .formatted(
                  template(LinkProblem.OUT_OF_SYNC).formatted(i.node(), i.peer()), i.command());
      case ReplicaIssue.AllOutdated i ->
          "all replicas are Outdated but equal (to clear this, stop the group and run %s)"
              .formatted(i.command());
      case ReplicaIssue.VolumeFailed i ->
          "the disk of volume %d on %s has failed%s"
              .formatted(
                  i.volume(),
                  i.node(),
                  i.peerHasData() ? "" : " and no connected peer has the data");
      case ReplicaIssue.IoSuspended i ->
          "I/O on %s is suspended (%s)%s"
              .formatted(
                  i.node(),
                  String.join(",", i.reasons()),
                  i.resumable()
                      .map(r ->
                          "; if no snapshot is in progress, run this on the node: "
                              + withWhere(new DrbdTool(r).resumeIo()))
                      .orElse(""));
      case ReplicaIssue.QuorumNotMajority i ->
          "quorum is %s on %s, so DRBD cannot tell whether the other site is still writing"
              .formatted(i.setting(), i.node());
      case ReplicaIssue.KafkaOffsetsUnavailable _ ->
          "cannot read the end offsets of the node agents' topics from Kafka";
    };
  }

  static List<String> of(List<ReplicaIssue> issues) {
    return issues.stream().map(ReplicaMessages::of).distinct().toList();
  }

  /** For a backing or metadata PVC of the DRBD Operator. */
  public static String terminating(String pvc, String site) {
    return "PVC %s on %s is being deleted, and takes a replica with it at the next drain or reboot. To keep the data, run: %s"
        .formatted(pvc, site, Commands.explain("\"PVC below DRBD\""));
  }

  /** Commands, each with its node, as a list in a sentence. */
  public static String commands(List<String> commands) {
    return withWhere(String.join("; ", commands));
  }

  public static String manualAction(ManualAction action) {
    return "manual action required (%s); run %s"
        .formatted(action.why(), commands(action.commands()));
  }

  private static String template(SiteProblem problem) {
    return switch (problem) {
      case UNREACHABLE -> "%s is unreachable";
      case NOT_INSPECTED -> "%s has not been checked for running VMs yet";
      case NOT_FENCED -> "some VMs on %s are not fenced yet";
      case DISK_NOT_REPORTED -> "no node of %s has reported this disk";
      case REPLICA_NOT_REPORTED -> "no node of %s has reported a replica";
      case NO_REPLICA -> "no node of %s has a replica";
      case QUORUM_NOT_REPORTED ->
          "no node of %s has reported its quorum, which may have been forced";
      case NO_DISKS_TO_CHECK ->
          "the VMs have no disks, so DRBD cannot tell whether they are running on %s";
    };
  }

  private static String template(NodeProblem problem) {
    return switch (problem) {
      case NEWEST_DATA_NOT_REPORTED ->
          "%s is Ready and may have the newest data, but its node agent is not reporting. Start the agent, or power the node off to recover without it";
      case AGENT_NOT_REPORTING -> "the node agent on %s is not reporting";
      case AGENT_RELOADING -> "the node agent on %s is reloading the DRBD state";
      case MODULE_NOT_LOADED -> "the DRBD kernel module is not loaded on %s";
      case NO_REPORT_SINCE_FENCING -> "%s has not reported since the source was fenced";
      case REPLICA_NOT_REPORTED -> "%s has a replica but has not reported it";
      case DISCONNECTED_AND_NEVER_REPORTED -> "%s is disconnected and never reported the disk";
      case OUT_OF_SERVICE -> "%s has the taint node.kubernetes.io/out-of-service";
      case OUT_OF_SERVICE_BUT_ALIVE ->
          "%s has the taint node.kubernetes.io/out-of-service, but may still be running and using the disk";
      case ROLE_NOT_REPORTED -> "the role of %s was not reported";
      case PENDING_IO_NOT_REPORTED -> "pending requests on %s were not reported";
      case DISK_FAILED -> "the disk on %s has failed";
      case OUTDATED -> "the disk on %s is Outdated, so newer data exists elsewhere";
      case INCONSISTENT -> "the disk on %s is Inconsistent and no connected peer has the data";
      case NOT_UP_TO_DATE -> "%s has no UpToDate disk";
      case HAS_NEWER_DATA_THAN_SNAPSHOT ->
          "%s has or reaches a complete replica, which is newer than any snapshot";
      case IO_FAILURES_FORCED -> "I/O failures are forced on %s";
      case NO_QUORUM -> "the disk on %s has no quorum";
      case QUORUM_SETTING_UNKNOWN -> "the quorum setting on %s is unknown";
      case QUORUM_FORCED -> "quorum on %s was forced, so it does not rule out other writers";
      case QUORUM_MAYBE_FORCED -> "cannot tell whether quorum on %s was forced";
      case DISKLESS_MAY_KEEP_QUORUM ->
          "a VM on the diskless node %s can keep writing after its site has lost quorum";
      case NOT_PROMOTABLE -> "DRBD does not allow %s to be promoted";
      case IN_USE -> "the disk is still in use on %s";
      case DEVICE_OPEN -> "the device is open on %s";
      case IO_PENDING -> "requests are pending on %s";
    };
  }

  /** The first argument is the reporting node, the second its peer. */
  private static String template(LinkProblem problem) {
    return switch (problem) {
      case REPLICATION_NOT_REPORTED -> "replication from %s to %s was not reported";
      case OUT_OF_SYNC_NOT_REPORTED ->
          "the amount of out-of-sync data from %s to %s was not reported";
      case OUT_OF_SYNC -> "data is out of sync from %s to %s";
      case OUT_OF_SYNC_UNTIL_AGENT_REPAIRS ->
          "data is out of sync from %s to %s (the node agent repairs this)";
      case OUT_OF_SYNC_UNTIL_VERIFIED ->
          "data may be out of sync from %s to %s until an online verify has ended";
      case OUT_OF_SYNC_UNTIL_APPROVED ->
          "data differs between %s and %s (to choose a copy, see the Reprotecting condition)";
      case DATA_IN_FLIGHT -> "data is in flight from %s to %s";
      case WRITES_NOT_ACKNOWLEDGED -> "writes from %s to %s are not acknowledged";
      case PEER_IS_WRITING -> "%s is connected to %s, which is Primary and still writing";
      case PEER_MAY_START_VMS -> "%s is connected to %s, which could start VMs at any time";
      case PEER_HAS_NEWER_DATA -> "%s has older data than %s and is not connected to it";
      case SPLIT_BRAIN_SUSPECTED ->
          "%s is StandAlone toward %s, which was Primary: split brain suspected";
    };
  }

  private ReplicaMessages() {}
}
