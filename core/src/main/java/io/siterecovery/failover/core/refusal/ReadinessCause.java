package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The group or one of its sites is not ready for a failover. */
public sealed interface ReadinessCause extends Cause {

  record NoActiveSite(GroupId group, Optional<String> failure) implements ReadinessCause {}

  record BetweenSites(GroupId group, ClusterId source, ClusterId target)
      implements ReadinessCause {}

  /** The GroupOwnership is older than the fencing tokens on the VMs. */
  record Frozen(GroupId group, String evidence) implements ReadinessCause {}

  record GroupFailed(GroupId group, String failure) implements ReadinessCause {}

  record AlreadyThere(GroupId group, ClusterId target) implements ReadinessCause {}

  /** The target is the site that is down: the user has probably swapped source and target. */
  record ActiveSiteDown(GroupId group, ClusterId site, Optional<ClusterId> other)
      implements ReadinessCause {}

  record TargetUnreachable(ClusterId target) implements ReadinessCause {}

  record TargetUnreadable(ClusterId target, String error) implements ReadinessCause {}

  /** One of the two sites of a planned failover is unreachable. */
  record SiteUnreachable(GroupId group, ClusterId site, ClusterId target, List<String> replication)
      implements ReadinessCause {}

  /**
   * @param first the cause to deal with first
   */
  record CannotStart(
      GroupId group, ClusterId target, Obstacle.Cause first, String remedy, List<String> obstacles)
      implements ReadinessCause {

    public static CannotStart of(GroupId group, ClusterId target, List<Obstacle> obstacles) {
      return new CannotStart(
          group,
          target,
          Obstacle.firstCause(obstacles),
          Obstacle.remedy(obstacles),
          Obstacle.describe(obstacles, Obstacle::vm));
    }
  }

  /**
   * @param unknownVms members that exist at neither site
   * @param missing what VMs need and the target does not have
   * @param syncErrors why other resources are not synced
   */
  record ResourcesMissing(
      GroupId group,
      ClusterId target,
      List<String> unknownVms,
      List<String> missing,
      List<String> syncErrors)
      implements ReadinessCause {}

  record Resyncing(GroupId group, String remaining, List<String> replication)
      implements ReadinessCause {}

  /**
   * @param degraded false if the state of the replication is unknown
   */
  record ReplicationNotHealthy(GroupId group, boolean degraded, List<String> replication)
      implements ReadinessCause {}

  /** Routine work disturbs these disks, and ends without a user's help. */
  record Busy(GroupId group, List<String> disks) implements ReadinessCause {}

  record SnapshotRunning(GroupId group, ClusterId source, List<String> operations)
      implements ReadinessCause {}

  /**
   * @param vmsByNode unreachable nodes of the source, each with the VMs that ran on it
   * @param alive those that show a sign of life
   */
  record NodesLost(
      GroupId group,
      ClusterId source,
      ClusterId target,
      Map<String, Set<String>> vmsByNode,
      List<String> alive)
      implements ReadinessCause {}

  record LeftoverPrimary(GroupId group, ManualAction demotion) implements ReadinessCause {}

  record VolumeAttached(GroupId group, ClusterId source, List<String> attachments)
      implements ReadinessCause {}

  /**
   * @param canForce all conflicting groups belong to this deployment
   */
  record UnsafeTaints(
      ClusterId target,
      String taints,
      String conflictingGroups,
      List<String> conflicts,
      boolean canForce)
      implements ReadinessCause {}

  record TaintsNotChecked(ClusterId target, String taints) implements ReadinessCause {}

  /** Only these VMs are affected, so the others could fail over with {@code partial: Allow}. */
  record OnlySomeVms(Cause cause, Set<String> vms) implements ReadinessCause {}
}
