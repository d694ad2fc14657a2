package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest.Expected;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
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
     * After a split brain the node may still be Connecting, and DRBD refuses {@code connect} until
     * it is disconnected. A disk in use is not disconnected, because {@code secondary} fails first.
     */
    private static final String DISCARD =
            "drbdadm secondary %1$s && drbdadm disconnect %1$s && drbdadm connect --discard-my-data %1$s";

    /** Declares the data on this node current. DRBD then accepts writes without a quorum. */
    static DrbdCommand regainQuorum(NodeReport replica, Predicate<String> isAtTarget) {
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
                text(replica, "drbdadm primary --force %1$s && drbdadm secondary %1$s", ""));
    }

    /** Without a quorum option, DRBD would let a VM start from the older data on this node. */
    static DrbdCommand disable(NodeReport replica) {
        return new DrbdCommand(
                replica,
                Optional.empty(),
                Optional.empty(),
                Expected.NOTHING,
                "on %s, which has older data: drbdadm down %s"
                        .formatted(replica.node(), replica.state().resource()));
    }

    static DrbdCommand demote(NodeReport replica) {
        return local(replica, DrbdAction.DEMOTE, "drbdadm secondary %1$s");
    }

    /** Fails the suspended requests, none of which was acknowledged, so that the VM can stop. */
    static DrbdCommand release(NodeReport replica) {
        return local(replica, DrbdAction.RELEASE_FROZEN_SOURCE, "drbdadm secondary --force %1$s");
    }

    static DrbdCommand reconnect(NodeReport replica, Peer peer) {
        return toward(
                replica,
                peer,
                DrbdAction.RECONNECT,
                Expected.NOTHING,
                "drbdadm disconnect %1$s:%2$s && drbdadm connect %1$s:%2$s");
    }

    /** Ends {@code StandAlone} toward one peer. */
    static DrbdCommand connect(NodeReport replica, Peer peer) {
        return toward(
                replica, peer, DrbdAction.CONNECT, Expected.NOTHING, "drbdadm connect %1$s:%2$s");
    }

    /** Replaces this node's changes with the peer's data, if both still have these generations. */
    static DrbdCommand discard(NodeReport replica, Peer peer, Generation own, Generation peers) {
        return toward(
                replica,
                peer,
                DrbdAction.DISCARD_DIVERGED_DATA,
                new Expected(List.of(), false, own, peers),
                DISCARD);
    }

    static DrbdCommand discardManually(NodeReport replica) {
        return new DrbdCommand(
                replica,
                Optional.empty(),
                Optional.empty(),
                Expected.NOTHING,
                text(replica, DISCARD, ""));
    }

    public boolean agentCanRun() {
        return action.isPresent() && replica.actions() == AgentActions.ENABLED;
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
                .filter(
                        last ->
                                last.outcome().is(ActionOutcome.REFUSED)
                                        || last.outcome().is(ActionOutcome.FAILED))
                .map(last -> "the node agent could not run the action: " + last.message());
    }

    @Override
    public String toString() {
        return text;
    }

    private static DrbdCommand local(NodeReport replica, DrbdAction action, String command) {
        return new DrbdCommand(
                replica,
                Optional.of(action),
                Optional.empty(),
                Expected.NOTHING,
                text(replica, command, ""));
    }

    private static DrbdCommand toward(
            NodeReport replica, Peer peer, DrbdAction action, Expected expected, String command) {
        return new DrbdCommand(
                replica,
                Optional.of(action),
                Optional.of(PeerRef.of(peer)),
                expected,
                text(replica, command, peer.name()));
    }

    private static String text(NodeReport replica, String command, String peer) {
        return "on " + replica.node() + ": " + command.formatted(replica.state().resource(), peer);
    }
}
