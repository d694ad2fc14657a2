package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import java.util.List;

/**
 * An emergency failover is not known to be safe. {@code sourceStatus} is the result of the source's
 * health checks.
 */
public sealed interface EmergencyCause extends Cause {

  record ApiOnlyDown(GroupId group, ClusterId source, String sourceStatus)
      implements EmergencyCause {}

  record OutageNotConfirmed(GroupId group, ClusterId source, String sourceStatus)
      implements EmergencyCause {}

  /**
   * The source is reachable, but its objects cannot be read. A user's confirmation is not enough:
   * the cluster may start VMs on other nodes, and nothing would stop them. VMs also keep running
   * without their API server, so both the API server and the nodes have to be off.
   */
  record SourceUnreadable(GroupId group, ClusterId source, String error)
      implements EmergencyCause {}

  /** Rule N: not even {@code force: true} allows the start. */
  record NeverSafe(GroupId group, ClusterId target, String sourceStatus, List<ReplicaIssue> issues)
      implements EmergencyCause {}

  /**
   * @param canForce {@code force: true} would skip the affected nodes of the target
   */
  record TargetNotVerified(
      GroupId group,
      ClusterId target,
      String sourceStatus,
      List<ReplicaIssue> issues,
      boolean canForce)
      implements EmergencyCause {}

  record SourceMayBeRunning(
      GroupId group,
      ClusterId source,
      ClusterId target,
      String sourceStatus,
      List<ReplicaIssue> issues)
      implements EmergencyCause {}

  /** Refused before the VMs are stopped, because they could not start at the target. */
  record PromotionNotConfirmed(GroupId group, ClusterId target, String sourceStatus)
      implements EmergencyCause {}

  /** The VM's own disks may be usable, or in use. */
  record DisksNotLost(GroupId group, String sourceStatus, List<ReplicaIssue> issues)
      implements EmergencyCause {}

  /** An ordinary failover can recover the VM, or others of its group. */
  record RecoverableWithoutSnapshot(GroupId group, ClusterId target) implements EmergencyCause {}

  /** The VM is no member, or its disks can be switched where it is. */
  record NotStranded(GroupId group, String vm) implements EmergencyCause {}

  record NotRestored(ClusterId target, String problem) implements EmergencyCause {}
}
