package io.siterecovery.failover.core.failover;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;

import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Rehearsed;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.Divergence;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.proof.DrbdCommands;
import io.siterecovery.failover.core.proof.Freshness;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import io.siterecovery.failover.core.proof.SplitBrainRepair;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides a Failover with {@code spec.reprotect}: node agents connect the replicas that DRBD keeps
 * apart, and discard the diverged data that the user has approved.
 *
 * <p>It changes neither VMs nor ownership, so it takes no lock and cannot delay an emergency. It
 * stays Pending until the replicas are connected.
 */
public final class Reprotection {

    private final FailoverOrder order;
    private final GroupId group;
    private final GroupSeen at;
    private final ClusterId active;
    private final Instant now;
    private final SplitBrainRepair repair;

    private Reprotection(FailoverOrder order, Subject.Known known, ClusterId active, Instant now) {
        this.order = order;
        this.group = known.group();
        this.at = known.seen();
        this.active = active;
        this.now = now;
        this.repair = new SplitBrainRepair(at.replication(), active, now);
    }

    /**
     * @param plan from the target to the target
     */
    static FailoverState judge(
            Pending pending, FailoverOrder order, Subject.Known known, FailoverPlan plan) {
        return new Reprotection(order, known, plan.target(), plan.startedAt()).judge(pending, plan);
    }

    /** The actions to request while the Failover is Pending. */
    public static List<DrbdCommand> commands(FailoverOrder order, Preflight.Seen seen) {
        if (order.isDryRun()
                || !(seen.subject() instanceof Subject.Known known)
                || seen.target().isEmpty()
                || known.seen().frozen().isPresent()
                || known.seen().ownership().filter(o -> o.lock().isEmpty()).isEmpty()) {
            return List.of();
        }
        Reprotection step = new Reprotection(order, known, seen.target().get(), seen.now());
        return step.refusal().isEmpty() ? step.repair.next() : List.of();
    }

    private FailoverState judge(Pending pending, FailoverPlan plan) {
        boolean over = now.isAfter(pending.deadline());
        Optional<Refusal> refusal = refusal();
        // Reports from the two ends of a link that is being repaired disagree for a moment.
        if (refusal.isPresent() && (over || !hasBegun())) {
            return new Failed(refusal.get(), false);
        }
        if (order.isDryRun()) {
            return new Rehearsed(plan, List.of());
        }
        List<String> apart = disconnected();
        if (apart.isEmpty()) {
            return new Completed(plan);
        }
        Refusal notConnected =
                Refusal.of("NotConnected", "the replicas of %s are not connected", group)
                        .next(
                                "check the replication network and DRBD's kernel log (dmesg) on"
                                        + " these nodes, then run pgctl reprotect again")
                        .seen(Stream.concat(failures(), apart.stream()).toList());
        return over ? new Failed(notConnected, false) : pending;
    }

    private Optional<Refusal> refusal() {
        if (at.ownership().filter(o -> o.holder().isAt(active)).isEmpty()) {
            return Optional.of(
                    Refusal.of(
                                    "NotActiveSite",
                                    "%s is not the active site of %s, and reprotect keeps only the"
                                            + " data of the active site",
                                    active,
                                    group)
                            .next("set targetCluster to the group's status.activeCluster"));
        }
        List<Divergence> unapproved =
                repair.diverged().stream().filter(d -> !order.discards().contains(d.id())).toList();
        if (!unapproved.isEmpty()) {
            return Optional.of(
                    Refusal.of(
                                    "ApprovalNeeded",
                                    "replicas of %s have diverged data that this Failover does not"
                                            + " approve for discarding",
                                    group)
                            .next(
                                    "review and approve it: pgctl reprotect %s -n %s --discard",
                                    group.name(), group.namespace())
                            .seen(unapproved.stream().map(this::described).toList()));
        }
        List<DrbdCommand> manual =
                repair.commands().stream().filter(command -> !command.agentCanRun()).toList();
        return manual.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Refusal.of(
                                        "ManualActionRequired",
                                        "node agents cannot reconnect the replicas of %s: %s",
                                        group,
                                        DrbdCommands.whyManual(manual))
                                .next(
                                        "follow the condition Reprotecting in %s",
                                        NextStep.describe(group)));
    }

    private String described(Divergence divergence) {
        return "%s on %s (id %s)"
                .formatted(
                        at.replication().disksOf(divergence.loser().state().resource()),
                        divergence.loser().node(),
                        divergence.id());
    }

    /** Links between the group's nodes that are not up. A silent node with a disk counts too. */
    private List<String> disconnected() {
        List<NodeReport> all = at.replication().reports();
        return all.stream()
                .filter(NodeReport::hasDisk)
                .flatMap(
                        replica ->
                                replica.countsAt(now, Freshness.REPORT)
                                        ? disconnected(replica, all)
                                        : Stream.of(replica.node() + " is not reporting"))
                .distinct()
                .toList();
    }

    private Stream<String> disconnected(NodeReport replica, List<NodeReport> all) {
        String resource = replica.state().resource();
        return replica.state().peers().stream()
                .filter(peer -> !peer.connection().is(CONNECTED))
                .filter(
                        peer ->
                                all.stream()
                                        .filter(r -> r.state().resource().equals(resource))
                                        .filter(r -> r.countsAt(now, Freshness.REPORT))
                                        .anyMatch(r -> r.node().equals(peer.name())))
                .map(
                        peer ->
                                "%s: the connection from %s to %s is %s"
                                        .formatted(
                                                at.replication().disksOf(resource),
                                                replica.node(),
                                                peer.name(),
                                                peer.connection().text()));
    }

    private Stream<String> failures() {
        return repair.commands().stream()
                .filter(DrbdCommand::hasFailed)
                .map(DrbdCommand::whyManual);
    }

    /** The id of a request begins with the uid of its Failover. */
    private boolean hasBegun() {
        return at.replication().reports().stream()
                .flatMap(replica -> Stream.ofNullable(replica.state().lastAction()))
                .map(DrbdActionResult::id)
                .anyMatch(id -> id.startsWith(order.uid()));
    }
}
