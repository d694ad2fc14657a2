package io.siterecovery.failover.core.ownership;

import java.util.Optional;

/** The site that may run a group's VMs, if any. */
public sealed interface Holder {

    /** The VMs may run on this cluster only. */
    record At(ClusterId cluster) implements Holder {}

    /** The group is between two sites: no VM of the group is started at any site. */
    record Moving(ClusterId from, ClusterId to) implements Holder {}

    /**
     * The group was not yet seen running at one site: Site Recovery neither starts nor stops its
     * VMs.
     */
    record Unclaimed() implements Holder {}

    /** The cluster that holds the group, or held it until the move began. */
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
