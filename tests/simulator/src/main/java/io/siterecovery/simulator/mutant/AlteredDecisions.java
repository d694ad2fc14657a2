package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.power.BootRelease;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.plan.Run;
import io.siterecovery.failover.core.plan.RunDecision;
import io.siterecovery.failover.core.plan.RunObservation;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** The decisions of the product. A mutant overrides the one that it changes. */
public class AlteredDecisions implements Decisions {

    private final Decisions sound;

    public AlteredDecisions(Decisions sound) {
        this.sound = sound;
    }

    @Override
    public FailoverState preflight(
            Pending pending, FailoverRequest order, Preflight.Observed observed) {
        return sound.preflight(pending, order, observed);
    }

    @Override
    public RunDecision run(Run run, RunObservation observed) {
        return sound.run(run, observed);
    }

    @Override
    public Decision step(Active state, Observation observed, String deployment) {
        return sound.step(state, observed, deployment);
    }

    @Override
    public List<Effect> releaseLock(
            Ownership ownership,
            ObservedOwnership current,
            String uid,
            boolean sourceAnswers,
            boolean desiredStateShown) {
        return sound.releaseLock(ownership, current, uid, sourceAnswers, desiredStateShown);
    }

    @Override
    public List<Effect> rollBack(ObservedOwnership current, Side source, Side target) {
        return sound.rollBack(current, source, target);
    }

    @Override
    public GroupDecision group(GroupObservation observed) {
        return sound.group(observed);
    }

    @Override
    public BootRelease release(
            GroupObservation observed, ClusterId cluster, Set<String> vms, boolean isNewGuard) {
        return sound.release(observed, cluster, vms, isNewGuard);
    }

    @Override
    public AutomaticResponse.Result respond(AutomaticResponse.Observed observed) {
        return sound.respond(observed);
    }

    /** Failovers decide from an altered observation. */
    static Decisions withObservation(Decisions sound, UnaryOperator<Observation> alter) {
        return stepping(
                sound, (step, state, observed) -> step.decide(state, alter.apply(observed)));
    }

    /** Alters the decisions of some failover steps. */
    static Decisions stepping(Decisions sound, Steps alter) {
        return new AlteredDecisions(sound) {
            @Override
            public Decision step(Active state, Observation observed, String deployment) {
                return alter.decide((s, o) -> super.step(s, o, deployment), state, observed);
            }
        };
    }

    interface Steps {
        /**
         * @param sound the product's decision
         */
        Decision decide(Step sound, Active state, Observation observed);
    }

    interface Step {
        Decision decide(Active state, Observation observed);
    }

    /** Preflight evaluates an altered request. */
    static Decisions withRequest(Decisions sound, UnaryOperator<FailoverRequest> alter) {
        return new AlteredDecisions(sound) {
            @Override
            public FailoverState preflight(
                    Pending pending, FailoverRequest order, Preflight.Observed observed) {
                return super.preflight(pending, alter.apply(order), observed);
            }
        };
    }

    /** Preflight evaluates an altered observation. */
    static Decisions preflight(
            Decisions sound,
            BiFunction<FailoverRequest, Preflight.Observed, Preflight.Observed> alter) {
        return new AlteredDecisions(sound) {
            @Override
            public FailoverState preflight(
                    Pending pending, FailoverRequest order, Preflight.Observed observed) {
                return super.preflight(pending, order, alter.apply(order, observed));
            }
        };
    }

    /** Groups decide from an altered observation. */
    static Decisions withGroupObservation(Decisions sound, UnaryOperator<GroupObservation> alter) {
        return new AlteredDecisions(sound) {
            @Override
            public GroupDecision group(GroupObservation observed) {
                return super.group(alter.apply(observed));
            }
        };
    }

    /** Alters the effects that were decided for a group. */
    static Decisions doing(Decisions sound, GroupActions alter) {
        return new AlteredDecisions(sound) {
            @Override
            public GroupDecision group(GroupObservation observed) {
                GroupDecision decision = super.group(observed);
                return new GroupDecision(
                        alter.instead(observed, decision.actions()), decision.report());
            }
        };
    }

    interface GroupActions {
        List<GroupEffect> instead(GroupObservation observed, List<GroupEffect> actions);
    }

    static Decision decision(FailoverState next, Effect... effects) {
        return new Decision(next, List.of(effects));
    }
}
