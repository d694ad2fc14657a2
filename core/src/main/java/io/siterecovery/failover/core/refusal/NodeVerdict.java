package io.siterecovery.failover.core.refusal;

/**
 * Whether a node is alive, dead or neither for certain, and why. {@code NodeVerdicts} decides it.
 *
 * <p>No verdict shows that a node is off, because a dead node may only be cut off from everything.
 * Only a user can confirm that, with {@code force: true} or the out-of-service taint.
 */
public enum NodeVerdict {
  /** Alive: its agent sends heartbeats. */
  REPORTING,
  /** Alive: its agent is silent, but a disk is connected to it, and its Node is Ready. */
  AGENT_DOWN,
  /** Alive: a disk is connected to it, and nothing else shows that it works. */
  ONLY_DRBD,
  /** Unknown: its agent has only just missed its heartbeats. */
  LATE,
  /**
   * Unknown: its agent is silent, and DRBD has lost a link that worked until then. Kubernetes takes
   * up to 50 seconds to agree.
   */
  SUSPECTED,
  /** Unknown: its Node is Ready and its agent is silent. Its links were down before. */
  SILENT,
  /** Unknown: it shows no sign of life, but its Node cannot be read. */
  UNREAD,
  /** Dead: it shows no sign of life, and its Node is not Ready or was deleted. */
  DEAD,
  /** Dead, and confirmed to be off by Kubernetes' out-of-service taint. */
  OUT_OF_SERVICE;

  public boolean isAlive() {
    return this == REPORTING || this == AGENT_DOWN || this == ONLY_DRBD;
  }

  public boolean isDead() {
    return this == DEAD || this == OUT_OF_SERVICE;
  }

  /** Whether it is dead or suspected to be, so that a VMI on it does not show a running VM. */
  public boolean isDown() {
    return isDead() || this == SUSPECTED;
  }

  /** Whether its agent, DRBD or Kubernetes still shows it as running, or has a moment ago. */
  public boolean showsLife() {
    return isAlive() || this == LATE || this == SUSPECTED || this == SILENT;
  }

  /** Whether waiting a few seconds may bring its agent back. */
  public boolean isLate() {
    return this == LATE;
  }
}
