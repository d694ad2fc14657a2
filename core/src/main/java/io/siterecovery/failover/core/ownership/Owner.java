package io.siterecovery.failover.core.ownership;

import java.util.Optional;

/** The site that owns a group and may run its VMs, if any. */
public sealed interface Owner {

  /** The VMs may run on this cluster only. */
  record At(ClusterId cluster) implements Owner {}

  /** The group is failing over: none of its VMs is started at either site. */
  record Moving(ClusterId from, ClusterId to) implements Owner {}

  /**
   * The group has not yet been observed running at exactly one site. Site Recovery neither starts
   * nor stops its VMs.
   */
  record Unclaimed() implements Owner {}

  /** The cluster that owns the group, or owned it until the failover began. */
  default Optional<ClusterId> home() {
    return switch (this) {
      case At(var cluster) -> Optional.of(cluster);
      case Moving(var from, _) -> Optional.of(from);
      case Unclaimed() -> Optional.empty();
    };
  }

  default boolean isAt(ClusterId cluster) {
    return this instanceof At(ClusterId at) && at.equals(cluster);
  }
}
