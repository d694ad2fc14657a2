package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import java.util.List;
import java.util.Set;

/** An action outside this process. Effects are retried, so each must be idempotent. */
public sealed interface Effect {

  /**
   * Write the GroupOwnership if its resourceVersion is unchanged, so that only one of two
   * concurrent writers succeeds.
   */
  record WriteOwnership(ObservedOwnership observed, Ownership next) implements Effect {}

  /** Dry-run a VM start at the source, which the fence must reject. */
  record TryFence(ClusterId cluster) implements Effect {}

  /** Read the end offsets of the agents' topics. Earlier records prove nothing. */
  record ReadTopicEnds() implements Effect {}

  /**
   * Write the group's {@code desiredState} on this cluster, for users and for the product's other
   * tools.
   */
  record SetDesiredState(ClusterId cluster, boolean running) implements Effect {}

  /**
   * Remove taints from nodes, after checking with the site's API server that only the groups
   * recorded in {@code stored} are affected.
   */
  record RemoveTaints(ClusterId cluster, List<NodeTaint> taints, TaintRemovalRecord stored)
      implements Effect {}

  /** Tell a node's agent that these DRBD resources need not keep its start-up taint. */
  record ReleaseDisks(ClusterId cluster, String node, Set<String> resources) implements Effect {}

  /** Have node agents run DRBD commands that the user has confirmed. */
  record RequestDrbdActions(List<DrbdCommand> commands) implements Effect {}

  /** Query the source's API server directly for what is still running there. */
  record InspectSource(ClusterId cluster) implements Effect {}
}
