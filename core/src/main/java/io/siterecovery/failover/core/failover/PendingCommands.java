package io.siterecovery.failover.core.failover;

import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.refusal.SuspendedIo;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.DrbdCommands;
import io.siterecovery.failover.core.repair.StuckReplicas;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The DRBD commands that a failover waits for, divided between node agents and administrators.
 *
 * <p>A failover requests only the actions that choose a replica, and only if it {@linkplain
 * AcceptedFailover#mayPromote may}: the forced promotion, and outdating an older one. The other
 * actions need no confirmation, and are requested for the group by {@code DrbdRepairs}.
 *
 * @param overdue the agents have timed out, so all commands are shown to administrators
 */
record PendingCommands(AcceptedFailover accepted, List<DrbdCommand> all, boolean overdue) {

  /** Time for a request, its result and one retry. */
  private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(30);

  static PendingCommands since(
      Instant start, AcceptedFailover accepted, List<DrbdCommand> all, Instant now) {
    return new PendingCommands(accepted, all, start.plus(AGENT_TIMEOUT).isBefore(now));
  }

  /**
   * DRBD refuses writes at a site that lost its quorum together with the other site, even if it has
   * been the active site all along.
   */
  static PendingCommands toStart(FailoverState.StartingVms step, Observation observed) {
    AcceptedFailover accepted = step.accepted();
    boolean promotes = accepted.isConfirmed() || (accepted.wasHeld() && observed.source().lost());
    List<DrbdCommand> all =
        observed.target().vms().stream()
            .filter(_ -> promotes && observed.target().reachable())
            .filter(vm -> vm.power() != Power.UP && vm.power() != Power.UNKNOWN)
            .flatMap(vm ->
                EmergencyProof.commandsAt(
                    accepted.target(),
                    observed.replication().of(Set.of(vm.name())),
                    vm.remains().hosts(),
                    observed.now())
                    .stream())
            // After the transfer, a VM may have written to the replica that was older.
            .filter(command -> !outdates(command))
            .toList();
    Instant start =
        step.deadline().minus(observed.target().startTimeout(accepted.limits().start()));
    return since(start, accepted, all, observed.now());
  }

  /** Present if VMs cannot stop at the source because DRBD has suspended their I/O. */
  static Optional<SuspendedIo> frozenSource(AcceptedFailover accepted, Observation observed) {
    List<DrbdCommand> frozen =
        new StuckReplicas(observed.replication(), observed.now())
            .frozenPrimaries(accepted.source());
    if (frozen.isEmpty()) {
      return Optional.empty();
    }
    List<DrbdCommand> manual =
        frozen.stream().filter(c -> !c.agentCanRun() || c.hasFailed()).toList();
    return Optional.of(
        new SuspendedIo(
            accepted.source(),
            accepted.isEmergency(),
            manual.isEmpty() ? Optional.empty() : Optional.of(DrbdCommands.manual(manual))));
  }

  /** Whether node agents are still expected to run some of the commands. */
  boolean awaitsAgents() {
    return !overdue && all.stream().anyMatch(this::isForAgent);
  }

  List<DrbdCommand> manual() {
    return all.stream().filter(command -> overdue || !isForAgent(command)).toList();
  }

  /** The commands in the status. Administrators are asked only when the agents have finished. */
  List<String> printed() {
    return awaitsAgents() ? List.of() : DrbdCommands.texts(all);
  }

  List<Effect> effects() {
    List<DrbdCommand> own = all.stream().filter(c -> choosesReplica(c) && isForAgent(c)).toList();
    return own.isEmpty() ? List.of() : List.of(new Effect.RequestDrbdActions(own));
  }

  /** Why administrators have to run {@link #manual}. */
  String whyManual() {
    return manual().stream().anyMatch(c -> c.agentCanRun() && !isConfirmed(c))
        ? "node agents force a promotion only for a Failover with force: true"
        : DrbdCommands.whyManual(manual());
  }

  private boolean isForAgent(DrbdCommand command) {
    return command.agentCanRun() && isConfirmed(command);
  }

  private boolean isConfirmed(DrbdCommand command) {
    return accepted.mayPromote() || !choosesReplica(command);
  }

  private static boolean choosesReplica(DrbdCommand command) {
    return isPromotion(command) || outdates(command);
  }

  private static boolean outdates(DrbdCommand command) {
    return command.action().equals(Optional.of(DrbdAction.OUTDATE));
  }

  static boolean isPromotion(DrbdCommand command) {
    return command.action().equals(Optional.of(DrbdAction.REGAIN_QUORUM));
  }
}
