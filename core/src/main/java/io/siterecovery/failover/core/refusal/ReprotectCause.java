package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import java.util.List;

/** Replication cannot be restored. */
public sealed interface ReprotectCause extends Cause {

  record NotActiveSite(GroupId group, ClusterId site) implements ReprotectCause {}

  /**
   * @param isOutdated whether the request has an approval, but for other data
   */
  record ApprovalNeeded(GroupId group, List<DivergedReplica> replicas, boolean isOutdated)
      implements ReprotectCause {}

  record AgentsCannotReconnect(GroupId group, String why) implements ReprotectCause {}

  record NotConnected(
      GroupId group, Obstacle obstacle, List<String> agentErrors, List<ReplicaIssue> issues)
      implements ReprotectCause {}

  /** What keeps the replicas apart, as far as the reports show it. */
  enum Obstacle {
    SILENT_AGENT,
    AGENT_ERROR,
    /** DRBD does not try to connect, so the state says nothing about the network. */
    STAND_ALONE,
    /** Both ends try to connect. */
    NETWORK
  }

  /**
   * @param id identifies the data that a user approves for discarding
   */
  record DivergedReplica(String disks, String node, String id) {}
}
