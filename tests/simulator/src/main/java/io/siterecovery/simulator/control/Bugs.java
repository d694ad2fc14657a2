package io.siterecovery.simulator.control;

import io.siterecovery.agent.core.ActionGuard;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.watchers.core.WatchedKind;
import java.time.Duration;
import java.util.Optional;

/** A planted bug replaces decisions or connections of the product. */
public interface Bugs {

  /** The unmodified product. */
  Bugs NONE = new Bugs() {};

  default Decisions decisions(Decisions original) {
    return original;
  }

  default Ports ports(Ports original) {
    return original;
  }

  /** The connections with which boots are released while Kafka is down. */
  default Ports outagePorts(Ports original) {
    return original;
  }

  default TenantExecutor turns(TenantExecutor original) {
    return original;
  }

  default boolean watches(WatchedKind kind) {
    return true;
  }

  /** The check that the node agents' guard skips. */
  default Optional<ActionGuard.Check> skippedCheck() {
    return Optional.empty();
  }

  /** Whether the start guard ignores the boots of all nodes but the VM's own. */
  default boolean guardsOnlyTargetNode() {
    return false;
  }

  /** Whether the start guard lets a guest boot on a disk that is in use at the other site. */
  default boolean ignoresDualPrimaries() {
    return false;
  }

  /** Time after which a returning node is untainted without a release; empty for never. */
  default Optional<Duration> longestWait() {
    return Optional.empty();
  }
}
