package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse.Answer;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse.Seen;
import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.diagnosis.Verdict;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverPlan.Kind;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.Rehearsed;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.ownership.Claim;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Bugs in the rules of emergencies. */
final class EmergencyMutants {

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "any-quorum-counts",
                        "what a replica says of its quorum counts although no quorum is configured",
                        s -> quorate(s, s.mayPromote())),
                mutant(
                        "old-disk-is-good",
                        "an emergency accepts any disk of the target",
                        AlteredObservations::allDataThere),
                mutant(
                        "connected-primary-is-gone",
                        "a connected Primary does not prevent an emergency",
                        EmergencyMutants::alone),
                Mutant.deciding(
                        "no-stop-in-an-emergency",
                        "in an emergency a source that answers counts as stopped",
                        Stopped::new),
                Mutant.deciding(
                        "silence-is-a-confirmation",
                        "an emergency without force counts as a confirmation that the source runs"
                                + " nothing",
                        EmergencyMutants::confirmed),
                Mutant.stepping(
                        "override-not-on-record",
                        "a grant on a human's word is not recorded as such",
                        EmergencyMutants::unrecorded),
                Mutant.deciding(
                        "no-brake",
                        "an instance that hears neither site takes both for lost",
                        Rash::new));
    }

    private static Mutant mutant(String name, String what, UnaryOperator<DrbdResourceState> alter) {
        return Mutant.deciding(
                name,
                what,
                sound -> new AlteredEmergencies(sound, r -> AlteredObservations.states(r, alter)));
    }

    private static DrbdResourceState quorate(DrbdResourceState s, @Nullable Boolean mayPromote) {
        return with(
                with(
                        with(s, DrbdResourceState::mayPromote, mayPromote),
                        DrbdResourceState::options,
                        new Options("majority", null)),
                DrbdResourceState::quorumWithoutPeer,
                false);
    }

    private static DrbdResourceState alone(DrbdResourceState s) {
        return AlteredObservations.peers(
                quorate(s, true),
                p ->
                        with(
                                with(p, Peer::connection, Word.of(ConnectionState.CONNECTING)),
                                Peer::role,
                                Word.of(Role.UNKNOWN)));
    }

    /** Sees a source that answers as stopped. */
    private static final class Stopped extends AlteredDecisions {

        Stopped(Decisions sound) {
            super(sound);
        }

        @Override
        public Decision step(Active state, Observation seen, String deployment) {
            if (!state.plan().isEmergency()
                    || !seen.source().reachable()
                    || seen.ownership().isEmpty()) {
                return super.step(state, seen, deployment);
            }
            Claim claim =
                    seen.ownership().get().ownership().claim(deployment, state.plan().group());
            return super.step(
                    state,
                    AlteredObservations.nothingLeft(
                            AlteredObservations.stopped(seen, Optional.of(claim))),
                    deployment);
        }
    }

    /** Every emergency counts as ordered with force. */
    private static Decisions confirmed(Decisions sound) {
        return AlteredDecisions.stepping(
                AlteredDecisions.ordering(
                        sound,
                        order ->
                                with(
                                        order,
                                        FailoverOrder::spec,
                                        with(order.spec(), FailoverSpec::force, true))),
                (step, state, seen) -> {
                    if (state.plan().kind() != Kind.EMERGENCY) {
                        return step.decide(state, seen);
                    }
                    Active confirmed = (Active) as(state, Kind.EMERGENCY, Kind.CONFIRMED_EMERGENCY);
                    Decision decision = step.decide(confirmed, seen);
                    return new Decision(
                            as(decision.next(), Kind.CONFIRMED_EMERGENCY, Kind.EMERGENCY),
                            decision.effects());
                });
    }

    private static FailoverState as(FailoverState state, Kind from, Kind to) {
        return switch (state) {
            case Closing s -> new Closing(as(s.plan(), from, to), s.deadline());
            case StoppingVms s -> new StoppingVms(as(s.plan(), from, to), s.deadline());
            case Proving s -> new Proving(as(s.plan(), from, to), s.proofFrom(), s.deadline());
            case AwaitingOperator s ->
                    new AwaitingOperator(
                            as(s.plan(), from, to), s.proofFrom(), s.commands(), s.deadline());
            case Granting s ->
                    new Granting(as(s.plan(), from, to), s.proofFrom(), s.by(), s.deadline());
            case RemovingTaints s -> new RemovingTaints(as(s.plan(), from, to), s.work());
            case StartingVms s ->
                    new StartingVms(as(s.plan(), from, to), s.work(), s.waiting(), s.deadline());
            case RollingBack s ->
                    new RollingBack(as(s.plan(), from, to), s.why(), s.waiting(), s.deadline());
            case Completed s -> new Completed(as(s.plan(), from, to));
            case Pending _, Rehearsed _, Failed _ -> state;
        };
    }

    private static FailoverPlan as(FailoverPlan p, Kind from, Kind to) {
        return p.kind() == from ? with(p, FailoverPlan::kind, to) : p;
    }

    /** A grant by rule F is stored as one by rule Q. */
    private static Decision unrecorded(Step sound, Active state, Observation seen) {
        Decision decision = sound.decide((Active) by(state, Rule.Q, Rule.F), seen);
        return new Decision(by(decision.next(), Rule.F, Rule.Q), decision.effects());
    }

    private static FailoverState by(FailoverState state, Rule from, Rule to) {
        return state instanceof Granting g && g.by() == from ? with(g, Granting::by, to) : state;
    }

    /** Takes both sites for lost if neither is heard. */
    private static final class Rash extends AlteredDecisions {

        Rash(Decisions sound) {
            super(sound);
        }

        @Override
        public Answer respond(Seen seen) {
            return silent(seen.source()) && silent(seen.target())
                    ? new Answer.Order(
                            "auto-" + seen.group().ownershipName() + "-" + seen.ownership().epoch(),
                            seen.other(),
                            "silence")
                    : super.respond(seen);
        }

        private static boolean silent(Optional<Diagnosis> diagnosis) {
            return diagnosis.filter(d -> d.verdict() == Verdict.UNKNOWN).isPresent();
        }
    }

    private EmergencyMutants() {}
}
