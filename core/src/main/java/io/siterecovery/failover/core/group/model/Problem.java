package io.siterecovery.failover.core.group.model;

/** Something that is wrong with one part of a group, and that routine work can cause. */
public record Problem(Kind kind, Subject subject) {

  public enum Kind {
    /** A VM is not a ready endpoint of its Service. */
    NO_ENDPOINT,
    /** KubeVirt has locked a VM. */
    LOCKED,
    /** No node agent confirms that a VM runs. */
    UNCONFIRMED,
    /** No fault of a disk is known, but reports about it are missing. */
    UNREPORTED,
    /** A current report shows a fault of a disk. */
    DEGRADED
  }

  /** What a problem or a task is about. */
  public sealed interface Subject {}

  public record Vm(String name) implements Subject {}

  /** All volumes of a DRBD resource, which is what LINSTOR pauses and an agent reports. */
  public record Disk(String resource) implements Subject {}

  public record Node(String name) implements Subject {}
}
