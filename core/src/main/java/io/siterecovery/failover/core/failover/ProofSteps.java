package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Effect.InspectSource;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.proof.DrbdCommands;
import io.siterecovery.failover.core.proof.Evidence;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the steps from the proof to Grant: the target must have all data, and no VM may write at
 * the source. What DRBD and the clusters do not prove, users can confirm or mend by commands.
 */
final class ProofSteps {

    private final FailoverPlan plan;
    private final Observation seen;
    private final String deployment;
    private final FailureRefusals refusals;
    private final Rollback rollback;
    private final AfterGrant afterGrant;

    ProofSteps(
            FailoverPlan plan,
            Observation seen,
            String deployment,
            FailureRefusals refusals,
            Rollback rollback,
            AfterGrant afterGrant) {
        this.plan = plan;
        this.seen = seen;
        this.deployment = deployment;
        this.refusals = refusals;
        this.rollback = rollback;
        this.afterGrant = afterGrant;
    }

    /**
     * @param proofFrom ends of the agents' topics after Close; only later reports count
     */
    Decision begin(Map<String, Long> proofFrom) {
        Instant deadline = seen.now().plus(plan.limits().data());
        Proving next = new Proving(plan, proofFrom, Limits.earlier(deadline, plan.deadline()));
        return Decision.of(next, inspectionEffects());
    }

    Decision prove(Proving s, Ownership ownership) {
        boolean over = seen.isPast(s.deadline());
        Proofs proofs = proofs(s.proofFrom(), ownership, over);
        Evidence evidence = proofs.together();
        if (evidence.holds()) {
            return Decision.of(granting(s.proofFrom(), evidence, s.deadline()));
        }
        ProofsByVm tally = proofs.each();
        if (tally.anyMayPass() && !over) {
            return inspectSource(s);
        }
        // VMs that are ready wait for node agents, which take seconds, but not for an
        // administrator.
        Instant deadline = seen.now().plus(operatorTimeout());
        if (tally.commands().isEmpty()
                || (tally.anyProven() && !pending(tally, deadline).awaitsAgents())) {
            return grantProvenOrUndo(tally, s.proofFrom(), evidence);
        }
        return Decision.of(awaitingOperator(tally, s.proofFrom(), deadline));
    }

    /** The VMs of a planned failover are down meanwhile, and can start again at the source. */
    private Duration operatorTimeout() {
        Limits limits = plan.limits();
        return plan.isEmergency() || limits.operator().compareTo(limits.failover()) < 0
                ? limits.operator()
                : limits.failover();
    }

    private PendingCommands pending(ProofsByVm tally, Instant deadline) {
        return PendingCommands.since(
                deadline.minus(operatorTimeout()), plan, tally.commands(), seen.now());
    }

    /** The commands that this step waits for now. */
    PendingCommands pending(AwaitingOperator s, Ownership ownership) {
        return pending(proofs(s.proofFrom(), ownership, true).each(), s.deadline());
    }

    private AwaitingOperator awaitingOperator(
            ProofsByVm tally, Map<String, Long> from, Instant deadline) {
        return new AwaitingOperator(
                plan.mayPart() ? plan.leavingAlso(tally.lacking(plan.target())) : plan,
                from,
                pending(tally, deadline).printed(),
                deadline);
    }

    /**
     * Grants the group for the proven VMs and leaves the others behind, so that a gap of one VM
     * does not keep others from starting. If no VM is proven, the failover is undone.
     */
    private Decision grantProvenOrUndo(
            ProofsByVm tally, Map<String, Long> from, Evidence evidence) {
        return tally.anyProven()
                ? Decision.of(
                        new Granting(
                                plan.leavingAlso(tally.unproven(plan.target())),
                                from,
                                tally.rule(),
                                tally.passedOver(),
                                seen.now().plus(plan.limits().data())))
                : rollback.begin(
                        refusals.notProven(
                                evidence.missing().isEmpty()
                                        ? DrbdCommands.texts(evidence.commands())
                                        : evidence.missing()));
    }

    private Granting granting(Map<String, Long> from, Evidence evidence, Instant deadline) {
        return new Granting(plan, from, evidence.rule(), evidence.passedOver(), deadline);
    }

    private Decision inspectSource(Active s) {
        boolean known = seen.inspection().map(i -> i.leftovers().isEmpty()).orElse(false);
        return known ? Decision.of(s) : Decision.of(s, inspectionEffects());
    }

    /**
     * If the source does not answer in an emergency, the control plane does not ask it for
     * remaining VMs.
     */
    private Effect[] inspectionEffects() {
        return plan.isEmergency() && !seen.source().reachable()
                ? new Effect[0]
                : new Effect[] {new InspectSource(plan.source())};
    }

    Decision awaitOperator(AwaitingOperator s, Ownership ownership) {
        Proofs proofs = proofs(s.proofFrom(), ownership, true);
        Evidence evidence = proofs.together();
        if (evidence.holds()) {
            Instant deadline = seen.now().plus(plan.limits().data());
            return Decision.of(granting(s.proofFrom(), evidence, deadline));
        }
        ProofsByVm tally = proofs.each();
        if (seen.isPast(s.deadline())) {
            return grantProvenOrUndo(tally, s.proofFrom(), evidence);
        }
        PendingCommands pending = pending(tally, s.deadline());
        boolean same = pending.printed().equals(s.commands());
        boolean agentsGaveUp = s.commands().isEmpty() && !same;
        if (agentsGaveUp && tally.anyProven() && !tally.anyMayPass()) {
            return grantProvenOrUndo(tally, s.proofFrom(), evidence);
        }
        // While a user types the commands, VMs may join the group, and hosts may fail or return. If
        // no command is needed any more, the proof is repeated. It is also repeated if a VM lacks
        // something that may come by itself: otherwise that VM would be left behind.
        // No user was asked for anything, so a lasting gap must not wait for a user's timeout.
        boolean stranded = s.commands().isEmpty() && pending.overdue() && !tally.anyMayPass();
        if (tally.commands().isEmpty()
                ? tally.anyProven() || !plan.isEmergency() || stranded
                : !same && tally.anyMayPass()) {
            Instant deadline = seen.now().plus(plan.limits().data());
            return Decision.of(new Proving(plan, s.proofFrom(), deadline));
        }
        if (!tally.commands().isEmpty() && !same) {
            return Decision.of(awaitingOperator(tally, s.proofFrom(), s.deadline()));
        }
        List<Effect> effects = new ArrayList<>(inspectSource(s).effects());
        effects.addAll(pending.effects());
        return new Decision(s, effects);
    }

    Decision grant(Granting s, OwnershipSeen current) {
        if (isGranted(current.ownership())) {
            return Decision.of(
                    seen.taints().isEmpty()
                            ? afterGrant.starting(Optional.empty())
                            : afterGrant.removing());
        }
        if (seen.cancelled()) {
            return rollback.begin(FailureRefusals.CANCELLED);
        }
        if (plan.hasLost(seen.source())) {
            return rollback.begin(refusals.sourceLost());
        }
        // The proof is repeated, because this state may have been stored long ago by an instance
        // that was interrupted.
        Proofs proofs = proofs(s.proofFrom(), current.ownership(), false);
        Evidence evidence = proofs.together();
        if (!evidence.holds()) {
            return seen.isPast(s.deadline())
                    ? grantProvenOrUndo(proofs.each(), s.proofFrom(), evidence)
                    : inspectSource(s);
        }
        // Before Grant, the status must record everything that is accepted only because a user
        // confirmed it.
        Granting recorded = s.recording(evidence);
        if (!recorded.equals(s)) {
            return Decision.of(recorded);
        }
        return Decision.of(s, new WriteOwnership(current, granted(current.ownership())));
    }

    /**
     * Whether Grant was written, but its step was not stored, for example in a crash: see {@link
     * EarlyWrites}.
     */
    boolean isGrantedEarly(Ownership ownership) {
        return EarlyWrites.mayHave(plan) && isGranted(ownership);
    }

    private Ownership granted(Ownership closed) {
        return plan.isRecall()
                ? closed.recalled(followers())
                : closed.grant(plan.target(), LeftBehind.names(plan.leftBehind()));
    }

    private boolean isGranted(Ownership ownership) {
        return ownership.holder().isAt(plan.target())
                && followers().stream().noneMatch(ownership.leftBehind()::contains);
    }

    /** Recalled VMs that are not left behind again. */
    private Set<String> followers() {
        Set<String> followers = new HashSet<>(plan.recalled());
        followers.removeAll(LeftBehind.names(plan.leftBehind()));
        return followers;
    }

    /**
     * @param waited {@code DRBD_WAIT_TIME} is over: a Consistent disk will not become UpToDate by
     *     itself
     */
    private Proofs proofs(Map<String, Long> from, Ownership ownership, boolean waited) {
        Claim claim = ownership.claim(deployment, plan.group());
        return new Proofs(plan, seen, claim, from, waited);
    }
}
