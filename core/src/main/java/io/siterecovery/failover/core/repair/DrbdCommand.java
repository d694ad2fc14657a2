package io.siterecovery.failover.core.repair;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.failover.core.messages.DrbdTool;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A change to DRBD on one node, in both of its forms: the action that the node agent runs, and the
 * command line for an administrator.
 *
 * <p>LINSTOR adds a tie-breaker to most resources. A resource therefore has several connections,
 * and a command must not depend on the state of the others.
 *
 * @param replica the report on which the decision was based
 * @param action empty if agents have no action for it
 * @param text the node and the command line, for example {@code on n1: drbdadm secondary r}
 */
public record DrbdCommand(
    NodeReport replica,
    Optional<DrbdAction> action,
    Optional<PeerRef> peer,
    Expected expected,
    String text) {

  /**
   * Declares the data on this node current. DRBD then accepts writes without a quorum.
   *
   * @param obstacle why the node agent's guard would refuse, as a clause
   */
  public static DrbdCommand regainQuorum(
      NodeReport replica, Predicate<String> isAtTarget, Optional<String> obstacle) {
    List<PeerRef> lost =
        replica.state().peers().stream()
            .filter(p -> !isAtTarget.test(p.name()) && !p.connection().is(CONNECTED))
            .map(PeerRef::of)
            .toList();
    return new DrbdCommand(
        replica,
        Optional.of(DrbdAction.REGAIN_QUORUM),
        Optional.empty(),
        new Expected(lost, false, null, null),
        obstacle
            .map(why -> inspection(replica, "promoted while " + why))
            .orElseGet(() -> forcePromotion(replica)));
  }

  public static String forcePromotion(NodeReport replica) {
    return text(replica, tool(replica).forcePromote());
  }

  /** Stands in for a command that the agent's guard refuses in this state. */
  private static String inspection(NodeReport replica, String what) {
    return "on %s, which must not be %s: %s"
        .formatted(replica.node(), what, tool(replica).status());
  }

  /**
   * Keeps a VM from starting on the older data of this node, which DRBD would allow. {@code drbdadm
   * outdate} does not work on a running resource, so an administrator takes it down instead.
   */
  public static DrbdCommand outdate(NodeReport replica) {
    return new DrbdCommand(
        replica,
        Optional.of(DrbdAction.OUTDATE),
        Optional.empty(),
        Expected.NOTHING,
        "on %s, which may have older data: %s".formatted(replica.node(), tool(replica).down()));
  }

  public static DrbdCommand demote(NodeReport replica) {
    return local(replica, DrbdAction.DEMOTE, tool(replica).demote());
  }

  /** Fails the suspended requests, none of which was acknowledged, so that the VM can stop. */
  static DrbdCommand release(NodeReport replica) {
    return local(replica, DrbdAction.RELEASE_FROZEN_SOURCE, tool(replica).forceDemote());
  }

  static DrbdCommand reconnect(NodeReport replica, Peer peer) {
    return toward(
        replica, peer, DrbdAction.RECONNECT, Expected.NOTHING, tool(replica).reconnect(peer));
  }

  static DrbdCommand verify(NodeReport replica, Peer peer, long startBytes) {
    return toward(
        replica,
        peer,
        DrbdAction.VERIFY,
        Expected.verified(startBytes),
        tool(replica).verify(peer, startBytes));
  }

  /** Overwrites the peer's blocks that either end has marked out of sync. */
  static DrbdCommand resync(NodeReport replica, Peer peer, Expected expected) {
    if (!replica.state().volumes().stream().allMatch(v -> v.disk().is(DiskState.UP_TO_DATE))) {
      return new DrbdCommand(
          replica,
          Optional.of(DrbdAction.RESYNC),
          Optional.of(PeerRef.of(peer)),
          expected,
          inspection(replica, "copied from while its disk is not UpToDate"));
    }
    return toward(replica, peer, DrbdAction.RESYNC, expected, tool(replica).resync(peer));
  }

  /** Each end may have writes that the other lacks, so an administrator picks one of them. */
  static DrbdCommand resyncManually(NodeReport replica, Peer peer) {
    return new DrbdCommand(
        replica,
        Optional.empty(),
        Optional.empty(),
        Expected.NOTHING,
        "on %s, only to keep its data: %s".formatted(replica.node(), tool(replica).resync(peer)));
  }

  /** Ends {@code StandAlone} toward one peer. */
  static DrbdCommand connect(NodeReport replica, Peer peer) {
    return toward(replica, peer, DrbdAction.CONNECT, Expected.NOTHING, tool(replica).connect(peer));
  }

  /** Replaces this node's changes with the peer's data, if both still have these generations. */
  static DrbdCommand discard(
      NodeReport replica, Peer peer, List<Generation> own, List<Generation> peers) {
    return toward(
        replica,
        peer,
        DrbdAction.DISCARD_DIVERGED_DATA,
        Expected.diverged(own, peers),
        tool(replica).discard(replica.state().peers()));
  }

  static DrbdCommand discardManually(NodeReport replica) {
    return new DrbdCommand(
        replica,
        Optional.empty(),
        Optional.empty(),
        Expected.NOTHING,
        text(replica, tool(replica).discard(replica.state().peers())));
  }

  /** Clears the flag of a manual discard toward the peers that have not connected. */
  static String endDiscard(NodeReport replica) {
    return text(replica, tool(replica).endDiscard(replica.state().peers()));
  }

  public boolean dropsLink() {
    return action.equals(Optional.of(DrbdAction.RECONNECT));
  }

  public boolean agentCanRun() {
    return action.filter(replica.actions()::canRun).isPresent();
  }

  /** Why the node agent cannot run this command, or has not run it. */
  public String whyManual() {
    if (replica.actions() == AgentActions.MANUAL) {
      return AgentActions.MANUAL.obstacle();
    }
    if (action.isEmpty()) {
      return replica.node() + ": node agents have no safe action for this state";
    }
    String why =
        agentCanRun()
            ? failure().orElse("the node agent has not completed the action")
            : replica.actions().obstacle();
    return replica.node() + ": " + why;
  }

  /** Whether the agent's last attempt at this action was refused or has failed. */
  public boolean hasFailed() {
    return failure().isPresent();
  }

  private Optional<String> failure() {
    return Optional.ofNullable(replica.state().lastAction())
        .filter(last -> last.action().known().equals(action))
        .filter(last ->
            last.outcome().is(ActionOutcome.REFUSED) || last.outcome().is(ActionOutcome.FAILED))
        .map(last -> "the node agent could not run the action: " + last.message());
  }

  @Override
  public String toString() {
    return text;
  }

  private static DrbdCommand local(NodeReport replica, DrbdAction action, String command) {
    return new DrbdCommand(
        replica, Optional.of(action), Optional.empty(), Expected.NOTHING, text(replica, command));
  }

  private static DrbdCommand toward(
      NodeReport replica, Peer peer, DrbdAction action, Expected expected, String command) {
    return new DrbdCommand(
        replica,
        Optional.of(action),
        Optional.of(PeerRef.of(peer)),
        expected,
        text(replica, command));
  }

  private static DrbdTool tool(NodeReport replica) {
    return new DrbdTool(replica.state().resource());
  }

  private static String text(NodeReport replica, String command) {
    return "on " + replica.node() + ": " + command;
  }
}
