package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A failover was accepted, and then failed or was cancelled. */
public sealed interface FailureCause extends Cause {

  record Cancelled() implements FailureCause {}

  record HoldExpired(Duration timeout) implements FailureCause {}

  /** A held failover gave way to an emergency failover. */
  record Preempted(GroupId group) implements FailureCause {}

  record OwnershipDeleted(GroupId group) implements FailureCause {}

  record LockLost(GroupId group, Owner owner, String failover) implements FailureCause {}

  record ActiveSiteChanged(GroupId group, ClusterId source, Owner owner) implements FailureCause {}

  /** This Failover has already taken and released the group's lock. */
  record AlreadyRan(GroupId group) implements FailureCause {}

  record LockTimedOut(GroupId group, Duration timeout) implements FailureCause {}

  record SourceNotFenced(GroupId group, ClusterId source, Duration timeout)
      implements FailureCause {}

  record FenceNotEnforced(ClusterId source) implements FailureCause {}

  record SourceDidNotStop(ClusterId source, PendingVms vms, Optional<SuspendedIo> io)
      implements FailureCause {}

  record SourceLost(GroupId group, ClusterId source, ClusterId target) implements FailureCause {}

  /**
   * @param issues empty if only the commands are outstanding
   */
  record DataNotVerified(
      GroupId group, ClusterId target, List<ReplicaIssue> issues, List<String> commands)
      implements FailureCause {}

  record TargetDidNotStart(
      ClusterId target, PendingVms vms, Optional<BlockingTaints> taints, StartObstacles obstacles)
      implements FailureCause {}

  /** Every VM has left the group while it was failing over, or has not joined it. */
  record NoMembers(GroupId group) implements FailureCause {}

  /** The group lists VMs, but none of them may start at the site that now owns it. */
  record NothingRecovered(ClusterId target, List<String> reasons) implements FailureCause {}

  record OtherDisk(ClusterId target, List<ReplicaIssue> issues) implements FailureCause {}

  /**
   * The source owns the group again.
   *
   * @param notRunning VMs that have not restarted; empty if the group is to stay stopped
   * @param notStarted VMs that are kept off or missing, or that are not members now
   */
  record RolledBack(
      Cause cause,
      GroupId group,
      ClusterId source,
      Optional<PendingVms> notRunning,
      List<String> notStarted)
      implements FailureCause {}

  /** The source owns the group again, but has none of its VMs. */
  record RolledBackWithoutVms(Cause cause, GroupId group, ClusterId source)
      implements FailureCause {}

  /** The source is unreachable, so no site owns the group. */
  record NotRolledBack(
      Cause cause, GroupId group, ClusterId source, ClusterId target, String deployment)
      implements FailureCause {}

  /** VMs that an earlier failover did not recover were not recovered this time either. */
  record StillNotRecovered(Cause cause, Set<String> vms) implements FailureCause {}

  /**
   * The failover has left the group at a site that is unreachable.
   *
   * @param isLost the site is confirmed to be down, and not only its API server
   * @param other the group's other site, if that is reachable
   */
  record SiteDown(
      Cause cause, GroupId group, ClusterId site, boolean isLost, Optional<ClusterId> other)
      implements FailureCause {}

  /** The failover has left VMs on dead nodes of the active site. */
  record NodesDown(Cause cause, Set<String> nodes) implements FailureCause {}

  /**
   * @param waitsFor why the taints were not removed; may be empty
   */
  record BlockingTaints(String taints, String waitsFor) {}
}
