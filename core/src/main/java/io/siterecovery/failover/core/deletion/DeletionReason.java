package io.siterecovery.failover.core.deletion;

/**
 * All reasons for which the control plane deletes an object. An object missing at the standby site
 * is never one of them. docs/reference/deletions.md describes each.
 */
public enum DeletionReason {
  MEMBER_REMOVED("it was a copy for a VM that is no longer in its group"),
  COPY_REPLACED("it was a copy that cannot be updated in place, and is being recreated"),
  DISK_REPLACED("it was a copy for a disk that the VM no longer uses"),
  COPY_UNUSED("it was a copy that no group includes any more"),
  GROUP_COPY_ORPHANED("it was a copy of a ProtectionGroup that was deleted or released"),
  GROUP_RELEASED("its group was deleted, and all VMs are released"),
  LOCK_RELEASED("its Failover has finished"),
  ALIAS_DELETED("the same object was deleted under its other API group"),
  FAILOVER_RETRIED("it changed nothing, and a new Failover reuses its name"),
  PROTECTION_REMOVED("its ProtectionRequest was deleted or rolled back"),
  MIRROR_ORPHANED("it mirrored a DRBDVolume that no longer exists"),
  HISTORY_LIMIT("it has finished and exceeds the history limit"),
  SNAPSHOT_EXPIRED("its schedule has newer snapshots"),
  SNAPSHOT_ABANDONED("it had not finished, and kept a failover from stopping its VM"),
  GUEST_FROZEN("its guest is frozen, and its group sets shutdown: Quiesce"),
  TEST_ENDED("its test failover is being cleaned up");

  private final String explanation;

  DeletionReason(String explanation) {
    this.explanation = explanation;
  }

  /** Completes the message of the Event. */
  public String explanation() {
    return explanation;
  }
}
