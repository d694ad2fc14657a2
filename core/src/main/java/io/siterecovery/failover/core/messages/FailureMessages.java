package io.siterecovery.failover.core.messages;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.FailureCause;
import io.siterecovery.failover.core.refusal.PendingVms;
import io.siterecovery.failover.core.refusal.Reason;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Messages for failovers that failed: what happened, where the group is now, and what to do. */
public final class FailureMessages {

  private static final String FIND_VMS =
      "check whether they were deleted or have left the group: pgctl status";

  static Message of(FailureCause cause) {
    return switch (cause) {
      case FailureCause.Cancelled _ -> Message.of(Reason.CANCELLED, "cancelled");
      case FailureCause.HoldExpired c ->
          Message.of(
              Reason.HOLD_EXPIRED,
              "the hold was not cleared within OPERATOR_TIMEOUT (%s s)",
              c.timeout().toSeconds());
      case FailureCause.Preempted c ->
          Message.of(Reason.PREEMPTED, "an emergency failover took over %s", c.group());
      case FailureCause.OwnershipDeleted c ->
          Message.of(
                  Reason.OWNERSHIP_GONE,
                  "the failover was aborted because the GroupOwnership of %s was deleted",
                  c.group())
              .next(
                  "it is recreated automatically, with the active site that the fences"
                      + " show. Set desiredState: running to restart VMs that the failover stopped. Check the"
                      + " Owned condition: %s",
                  Commands.describeGroup(c.group()));
      case FailureCause.LockLost c ->
          Message.of(
                  Reason.LOCK_LOST,
                  "the failover was aborted because it lost the lock on %s, which %s",
                  c.group(),
                  location(c.owner()))
              .next("check Failover %s, which now holds the lock", c.failover());
      case FailureCause.ActiveSiteChanged c ->
          Message.of(
                  Reason.HOLDER_CHANGED,
                  "%s no longer owns %s, which %s",
                  c.source(),
                  c.group(),
                  location(c.owner()))
              .next("check the group's status, then %s", Message.RETRY);
      case FailureCause.AlreadyRan c ->
          Message.of(
                  Reason.HOLDER_CHANGED,
                  "this Failover has already locked and released %s, and cannot run twice",
                  c.group())
              .next(Message.RETRY);
      case FailureCause.LockTimedOut c ->
          Message.of(
                  Reason.TIMED_OUT,
                  "could not acquire the failover lock for %s within %d s",
                  c.group(),
                  c.timeout().toSeconds())
              .next(Message.RETRY);
      case FailureCause.SourceNotFenced c ->
          Message.of(
              Reason.SOURCE_NOT_FENCED,
              "could not fence %s on %s within %d s",
              c.group(),
              c.source(),
              c.timeout().toSeconds());
      case FailureCause.FenceNotEnforced c ->
          Message.of(Reason.SOURCE_NOT_FENCED, "%s", OutageMessages.fenceNotEnforced(c.source()));
      case FailureCause.SourceDidNotStop c ->
          Message.of(
              Reason.SOURCE_DID_NOT_STOP,
              "VMs did not stop on %s: %s%s",
              c.source(),
              VmMessages.of(c.vms()),
              VmMessages.hint(c.io()));
      case FailureCause.SourceLost c ->
          Message.of(
              Reason.SOURCE_LOST,
              "%s went down before %s was transferred to %s, and a planned failover requires both sites",
              c.source(),
              c.group(),
              c.target());
      case FailureCause.DataNotVerified c ->
          Message.of(
                  Reason.DATA_NOT_PROVEN,
                  "cannot verify that %s has all the data of %s",
                  c.target(),
                  c.group())
              .details(c.issues().isEmpty() ? c.commands() : ReplicaMessages.of(c.issues()));

      case FailureCause.NoMembers c ->
          Message.of(Reason.NO_MEMBERS, "%s has no members left that could fail over", c.group())
              .next(FIND_VMS);
      case FailureCause.NothingRecovered c ->
          Message.of(
                  Reason.TARGET_DID_NOT_START,
                  "%s is the active site, but no VM can start there",
                  c.target())
              .next("fix these causes, and fail over to %s again", c.target())
              .details(c.reasons());
      case FailureCause.TargetDidNotStart c when c.vms().reachable() && c.vms().vms().isEmpty() ->
          Message.of(
                  Reason.TARGET_DID_NOT_START,
                  "%s is the active site, but the group has no VMs there",
                  c.target())
              .next(FIND_VMS);
      case FailureCause.TargetDidNotStart c ->
          Message.of(
                  Reason.TARGET_DID_NOT_START,
                  "%s is the active site, but not all VMs are running there: %s%s%s",
                  c.target(),
                  VmMessages.of(c.vms()),
                  c.taints().map(FailureMessages::blockedBy).orElse(""),
                  VmMessages.hint(c.obstacles()))
              .next("to retry, %s to %s", Message.RETRY, c.target());
      case FailureCause.OtherDisk c ->
          Message.of(
                  Reason.OTHER_DISK,
                  "VMs on %s are running from a different volume than the one that was verified: %s",
                  c.target(),
                  String.join("; ", ReplicaMessages.of(c.issues())))
              .next(
                  "stop them before they write more data, then check which volume they should use");
      case FailureCause.RolledBack c -> {
        Message original = Message.of(c.cause());
        yield withOutcome(
            original,
            "rolled back to %s, %s"
                .formatted(c.source(), afterRollback(c.notRunning(), c.notStarted())),
            nextAfterRollback(original.reason(), c.group(), c.source()));
      }
      case FailureCause.RolledBackWithoutVms c ->
          withOutcome(
              Message.of(c.cause()),
              "rolled back to %s, but the group has no VMs there".formatted(c.source()),
              FIND_VMS);
      case FailureCause.NotRolledBack c ->
          withOutcome(
              Message.of(c.cause()),
              c.source() + " is unreachable, so the group has no active site",
              betweenSites(c.group(), c.source(), c.target(), c.deployment()));
      case FailureCause.SiteDown c -> withNext(c.cause(), afterSiteLoss(c));
      case FailureCause.NodesDown c ->
          withNext(
              c.cause(),
              "make sure that %s %s powered off, then run: %s"
                  .formatted(
                      String.join(" and ", c.nodes()),
                      c.nodes().size() == 1 ? "is" : "are",
                      Commands.recoverNodes(c.nodes())));
      case FailureCause.StillNotRecovered c -> {
        Message original = Message.of(c.cause());
        yield withOutcome(
            original,
            "still not recovered: " + String.join(", ", new TreeSet<>(c.vms())),
            original.next());
      }
    };
  }

  /** The next step for a group that has no active site and no running failover. */
  public static String betweenSites(
      GroupId group, ClusterId source, ClusterId target, String deployment) {
    return awaitRollback(
        source, Commands.runEmergency(group, target) + " --deployment " + deployment);
  }

  static String awaitRollback(ClusterId source, String runEmergency) {
    return "the group is rolled back automatically once %1$s is reachable. If %1$s is permanently lost, %2$s"
        .formatted(source, runEmergency);
  }

  private static Message withNext(Cause cause, String next) {
    Message original = Message.of(cause);
    return new Message(original.reason(), original.summary(), next, original.details());
  }

  private static String afterSiteLoss(FailureCause.SiteDown c) {
    if (c.other().isEmpty()) {
      return "neither site is reachable. Restore one of them, then run: pgctl status";
    }
    String recover =
        "to recover the group on %s, %s"
            .formatted(c.other().get(), Commands.runEmergency(c.group(), c.other().get()));
    return c.isLost()
        ? "%s is down; %s".formatted(c.site(), recover)
        : "the VMs start automatically once the API server of %1$s is reachable. If %1$s is down, %2$s"
            .formatted(c.site(), recover);
  }

  private static Message withOutcome(Message original, String outcome, String next) {
    return new Message(
        original.reason(), original.summary() + "; " + outcome, next, original.details());
  }

  private static String afterRollback(Optional<PendingVms> notRunning, List<String> notStarted) {
    if (notRunning.isEmpty()) {
      return "where the group stays stopped as before";
    }
    PendingVms pending = notRunning.get();
    if (!pending.reachable()) {
      return "where the VMs start once it is reachable";
    }
    String allRun =
        notStarted.isEmpty()
            ? "where all VMs are running"
            : "where the rollback did not start %s; any other VM is running"
                .formatted(UserText.names(notStarted, vm -> vm));
    return pending.vms().isEmpty()
        ? allRun
        : "where these VMs are not running yet: " + VmMessages.of(pending);
  }

  /** Goes by the reason, because a rollback reads its cause back from the status as text. */
  private static String nextAfterRollback(String reason, GroupId group, ClusterId source) {
    Map<Reason, String> steps =
        Map.of(
            Reason.CANCELLED,
            "if you still want to fail over",
            Reason.DATA_NOT_PROVEN,
            "check replication with %s; once it is healthy"
                .formatted(Commands.describeGroup(group)),
            Reason.SOURCE_DID_NOT_STOP,
            "on %s, find the cause with %s; once it is fixed"
                .formatted(source, Commands.describeVmis(group.namespace())),
            Reason.HOST_LOST,
            "once the nodes of %s are healthy".formatted(source),
            Reason.SOURCE_LOST,
            "once %s is reachable and stable".formatted(source),
            Reason.SOURCE_NOT_FENCED,
            "check whether the API server of %s is slow or denies the control plane's requests; once that is fixed"
                .formatted(source));
    return Reason.parse(reason).map(steps::get).map(step -> step + ", " + Message.RETRY).orElse("");
  }

  private static String blockedBy(FailureCause.BlockingTaints blocking) {
    return "; blocked by taint "
        + blocking.taints()
        + (blocking.waitsFor().isEmpty() ? "" : " (" + blocking.waitsFor() + ")");
  }

  private static String location(Owner owner) {
    return switch (owner) {
      case Owner.At(var cluster) -> "is active on " + cluster;
      case Owner.Moving(var from, var to) -> "is failing over from " + from + " to " + to;
      case Owner.Unclaimed() -> "has no active site";
    };
  }

  private FailureMessages() {}
}
