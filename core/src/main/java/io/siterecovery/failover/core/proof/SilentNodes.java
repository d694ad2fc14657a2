package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.util.List;

/**
 * Decides how long an emergency failover waits for the target's nodes that have no current report
 * about a DRBD resource. Such a node may be dead, and must not keep the VM down. Or only its agent
 * has failed, and its replica has writes that the others lack.
 *
 * <p>The more a mistake would cost, the longer a node is waited for:
 *
 * <ul>
 *   <li>{@link #isTransient}: the failover is not refused because of it yet.
 *   <li>{@link #delayForcedPromotion}: no other replica is forced to become Primary.
 *   <li>{@link #isAwaited}: no VM starts from another replica, even with {@code force: true}.
 * </ul>
 *
 * @param reporting the target's replicas that do have a current report
 */
record SilentNodes(Situation situation, String resource, List<NodeReport> reporting, DataAge age) {

  private static final Duration AGENT_RELOAD_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration AGENT_RESTART_TIME = Duration.ofSeconds(10);

  /** A node that has lost its power stays Ready for 50 s, with Kubernetes' defaults. */
  private static final Duration NODE_NOT_READY_DELAY = Duration.ofSeconds(60);

  /** What the last heartbeat says about a node's agent. */
  private enum Agent {
    /** No heartbeat has been read yet. */
    UNKNOWN,
    /** It runs, and is late or has just begun to read DRBD's state again. */
    CATCHING_UP,
    /** It runs, but may never manage to read DRBD's state. */
    STUCK,
    /** Its heartbeats have stopped. */
    SILENT,
    /** Its node had no DRBD, so it has nothing to report. */
    WITHOUT_DRBD
  }

  private Agent agentOf(NodeReport report) {
    if (!(report.heartbeat() instanceof Heartbeat.Received last)) {
      return Agent.UNKNOWN;
    }
    if (!last.moduleLoaded()) {
      return Agent.WITHOUT_DRBD;
    }
    if (!Freshness.REPORT.isAlive(last.appendedAt(), situation.now())) {
      return Agent.SILENT;
    }
    boolean hasJustBegun =
        last.reloadingSince()
            .filter(situation.now().minus(AGENT_RELOAD_TIMEOUT)::isBefore)
            .isPresent();
    return last.complete() || hasJustBegun ? Agent.CATCHING_UP : Agent.STUCK;
  }

  /** Whether the node may report again without anyone's help. */
  boolean isTransient(NodeReport report) {
    return switch (agentOf(report)) {
      case UNKNOWN, CATCHING_UP, STUCK -> true;
      // If all records of the site are late, that says nothing about a single node.
      case SILENT ->
          situation.replication().reports().stream()
              .filter(other -> other.cluster().equals(situation.target()))
              .noneMatch(other -> other.isCurrentAt(situation.now(), Freshness.REPORT));
      case WITHOUT_DRBD -> false;
    };
  }

  /**
   * A forced promotion cannot be undone, and an agent runs it at once. So it waits for a node that
   * has only just stopped reporting, as when its agent restarts, and that may have newer data.
   */
  boolean delayForcedPromotion(List<NodeReport> usable) {
    return situation.replication().reportsOf(resource, situation.target()).stream()
        .filter(report -> report.hasDisk() && !reporting.contains(report))
        .filter(report -> usable.stream().noneMatch(r -> LostPeers.isConnected(r, report.node())))
        .anyMatch(report ->
            isAboutToReport(report, usable)
                || (isNewest(report, usable) && isConnectedToSource(report)));
  }

  /**
   * Whether the replica may have newer data than the usable ones, and its node still shows life.
   * Data that is known to be newer is awaited almost at once. Otherwise the node first has to stay
   * Ready for longer than a dead one does.
   */
  boolean isAwaited(NodeReport report, List<NodeReport> usable) {
    boolean mayBeNewer =
        !usable.isEmpty()
            && usable.stream()
                .noneMatch(other ->
                    LostPeers.isConnected(other, report.node()) || age.isOlder(report, other));
    if (!mayBeNewer || !situation.verdict(report.node()).showsLife()) {
      return false;
    }
    return isNewest(report, usable)
        ? isAboutToReport(report, usable) || isSilentFor(report, AGENT_RESTART_TIME)
        : isSilentFor(report, NODE_NOT_READY_DELAY);
  }

  /**
   * An agent that is reloading may have crashed after it promoted its disk, and a second promotion
   * would let the two replicas diverge. One that is stuck is worth the wait only for newer data.
   */
  private boolean isAboutToReport(NodeReport report, List<NodeReport> usable) {
    return switch (agentOf(report)) {
      case CATCHING_UP -> true;
      case STUCK -> isNewest(report, usable);
      case UNKNOWN, SILENT, WITHOUT_DRBD -> false;
    };
  }

  private boolean isSilentFor(NodeReport report, Duration time) {
    return report.heartbeat() instanceof Heartbeat.Received last
        && last.appendedAt().plus(time).isBefore(situation.now());
  }

  /** The node is then up, and only its agent has failed. */
  private boolean isConnectedToSource(NodeReport report) {
    return situation.replication().reportsOf(resource, situation.source()).stream()
        .filter(source -> source.isCurrentAt(situation.now(), Freshness.PROOF))
        .anyMatch(source -> LostPeers.isConnected(source, report.node()));
  }

  private boolean isNewest(NodeReport report, List<NodeReport> usable) {
    return usable.stream().allMatch(other -> age.isOlder(other, report));
  }
}
