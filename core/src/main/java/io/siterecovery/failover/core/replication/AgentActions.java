package io.siterecovery.failover.core.replication;

import io.siterecovery.events.drbd.DrbdAction;

/** Whether the agent of a node may be asked to run DRBD actions, and if not, why. */
public enum AgentActions {
  ENABLED(""),
  MANUAL("the deployment has spec.drbdActions: Manual"),
  DISABLED("DRBD actions are disabled in the node agent"),
  NO_ACCESS("the node agent cannot read the Kafka topic for DRBD actions"),
  OTHER_NETWORK(
      "DRBD uses another network namespace than the node agent, which therefore cannot reconnect replicas"),
  UNSUPPORTED("the node agent is too old to run DRBD actions");

  private final String obstacle;

  AgentActions(String obstacle) {
    this.obstacle = obstacle;
  }

  /** DRBD checks the network namespace only for commands that connect or disconnect. */
  public boolean canRun(DrbdAction action) {
    return switch (action) {
      case CONNECT, RECONNECT, DISCARD_DIVERGED_DATA -> this == ENABLED;
      case REGAIN_QUORUM, RELEASE_FROZEN_SOURCE, DEMOTE, VERIFY, RESYNC, OUTDATE ->
          this == ENABLED || this == OTHER_NETWORK;
    };
  }

  public String obstacle() {
    return obstacle;
  }
}
