package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.EmergencyCause;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import java.util.List;
import java.util.stream.Stream;

/** Messages for emergency failovers that are refused. */
final class EmergencyMessages {

  /** The runbook has a command for each disk state, even if newer data is permanently lost. */
  private static final String REPAIR =
      "repair the disks listed below (see " + Commands.explain("disk") + "), then " + Message.RETRY;

  static Message of(EmergencyCause cause) {
    return switch (cause) {
      case EmergencyCause.ApiOnlyDown c ->
          Message.of(
                  Reason.API_ONLY_DOWN,
                  "only the API server of %s is down: the VMs of %s are still writing there, or a running"
                      + " node could restart them; nothing was changed",
                  c.source(),
                  c.group())
              .next(
                  "restore the API server; an emergency failover would only interrupt the VMs. If they must"
                      + " fail over first, power off their nodes, then %s",
                  Message.RETRY)
              .details(List.of(c.sourceStatus()));
      case EmergencyCause.OutageNotConfirmed c ->
          Message.of(
                  Reason.NOT_SILENT_FOR_SURE,
                  "%s is not confirmed to be down, so %s cannot fail over yet",
                  c.source(),
                  c.group())
              .next(
                  "%s once the site status is SiteDown. To check, %s",
                  Message.RETRY, Commands.runOnQuorumCluster(Commands.LIST_ZONES))
              .details(List.of(c.sourceStatus()));
      case EmergencyCause.SourceUnreadable c ->
          Message.of(
                  Reason.NOT_SILENT_FOR_SURE,
                  "%s is reachable, but the control plane cannot read all of its resources, so it cannot"
                      + " stop %s there",
                  c.source(),
                  c.group())
              .next(
                  "check that its API server is healthy and that the control plane's service account has the"
                      + " permissions in rbac-workload.yaml. If you cannot fix that, shut down the API server so"
                      + " that no VM can start, %s, then %s with force: true",
                  confirmStopped(c.group(), c.source()), Message.RETRY)
              .details(List.of(c.error()));
      case EmergencyCause.NeverSafe c ->
          Message.of(
                  Reason.NEVER_SAFE,
                  "%s cannot start safely on %s with its disks in their current state, even with force",
                  c.group(),
                  c.target())
              .next(REPAIR)
              .details(details(c.sourceStatus(), c.issues()));
      case EmergencyCause.TargetNotVerified c ->
          Message.of(
                  Reason.DATA_NOT_PROVEN,
                  "%s cannot start on %s because its disks there cannot be verified as complete",
                  c.group(),
                  c.target())
              .next(
                  "%s%s",
                  REPAIR,
                  c.canForce()
                      ? ". Alternatively, skip the listed nodes of %s with force: true. To do so, %s"
                          .formatted(c.target(), Commands.runForcedEmergency(c.group(), c.target()))
                      : "")
              .details(details(c.sourceStatus(), c.issues()));
      case EmergencyCause.SourceMayBeRunning c ->
          Message.of(
                  Reason.CONFIRMATION_NEEDED,
                  "%s is unreachable, and %s may still be running there",
                  c.source(),
                  c.group())
              .next(
                  "%s, then run %s. To recover only this group, %s with force: true. To do so, %s",
                  confirmStopped(c.group(), c.source()),
                  Commands.recoverSite(c.source()),
                  Message.RETRY,
                  Commands.runForcedEmergency(c.group(), c.target()))
              .details(details(c.sourceStatus(), c.issues()));
      case EmergencyCause.PromotionNotConfirmed c ->
          Message.of(
                  Reason.CONFIRMATION_NEEDED,
                  "DRBD on %s has no quorum for disks of %s, and a forced promotion requires your confirmation",
                  c.target(),
                  c.group())
              .next(
                  "to continue with the data on %s, run %s",
                  c.target(), Commands.forceFailover(c.group()))
              .details(List.of(c.sourceStatus()));
      case EmergencyCause.DisksNotLost c ->
          Message.of(
                  Reason.SNAPSHOT_REFUSED,
                  "no VM of %s starts from a snapshot while its own disks may be usable or in use",
                  c.group())
              .next("run pgctl status, and follow its advice")
              .details(details(c.sourceStatus(), c.issues()));
      case EmergencyCause.RecoverableWithoutSnapshot c ->
          Message.of(
                  Reason.SNAPSHOT_REFUSED,
                  "VMs of %s can be recovered from their replicas, which are newer than any snapshot",
                  c.group())
              .next(
                  "recover those first. To do so, %s",
                  Commands.runForcedEmergency(c.group(), c.target()));
      case EmergencyCause.NotStranded c ->
          Message.of(
                  Reason.SNAPSHOT_REFUSED,
                  "%s has no VM %s that waits to be recovered from another site",
                  c.group(),
                  c.vm())
              .next(
                  "to restore a VM at its active site, run %s",
                  Commands.listSnapshots(c.group(), c.vm()));
      case EmergencyCause.NotRestored c ->
          Message.of(Reason.SNAPSHOT_REFUSED, "on %s, %s", c.target(), c.problem())
              .next("let pgctl restore create the disks and the Failover");
    };
  }

  private static String confirmStopped(GroupId group, ClusterId source) {
    return "make sure that no VM of %s is running on %s (power off its nodes, or disconnect its storage network)"
        .formatted(group, source);
  }

  private static List<String> details(String sourceStatus, List<ReplicaIssue> issues) {
    return Stream.concat(Stream.of(sourceStatus), ReplicaMessages.of(issues).stream()).toList();
  }

  private EmergencyMessages() {}
}
