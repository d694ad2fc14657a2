package io.siterecovery.failover.core.replication;

/** Whether the agent of a node may be asked to run DRBD actions, and if not, why. */
public enum AgentActions {
  ENABLED(""),
  MANUAL("the deployment has spec.drbdActions: Manual"),
  DISABLED("DRBD actions are disabled in the node agent"),
  NO_ACCESS("the node agent cannot read the Kafka topic for DRBD actions"),
  UNSUPPORTED("the node agent is too old to run DRBD actions");

  private final String obstacle;

  AgentActions(String obstacle) {
    this.obstacle = obstacle;
  }

  public String obstacle() {
    return obstacle;
  }
}
