package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.TaintRemovalPlan;
import java.util.List;

/**
 * An action outside this process. Every effect must be safe to repeat, because effects are
 * repeated.
 */
public sealed interface Effect {

    /**
     * Write the GroupOwnership if it still is the version that was seen: if two instances write,
     * one of them fails.
     */
    record WriteOwnership(OwnershipSeen seen, Ownership next) implements Effect {}

    /** Start a VM at the source in a dry run: the fence must refuse it. */
    record TryFence(ClusterId cluster) implements Effect {}

    /** Read where the agents' topics end now: earlier records prove nothing. */
    record ReadTopicEnds() implements Effect {}

    /**
     * Write the group's {@code desiredState} on this cluster, for users and for the product's other
     * tools.
     */
    record SetDesiredState(ClusterId cluster, boolean running) implements Effect {}

    /**
     * Remove taints from nodes, if the site's API server says right before that no VMs are affected
     * except those that {@code stored} records.
     */
    record RemoveTaints(ClusterId cluster, List<NodeTaint> taints, TaintRemovalPlan stored)
            implements Effect {}

    /** Have node agents run DRBD commands that the user has confirmed. */
    record RequestDrbdActions(List<DrbdCommand> commands) implements Effect {}

    /** Ask the source's API server directly what still runs there. */
    record InspectSource(ClusterId cluster) implements Effect {}
}
