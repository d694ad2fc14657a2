package io.siterecovery.simulator.mutant;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.diagnosis.AutomaticResponse;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.Effect;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import java.util.List;
import java.util.Map;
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
    public FailoverState judge(Pending pending, FailoverOrder order, Preflight.Seen seen) {
        return sound.judge(pending, order, seen);
    }

    @Override
    public Decision step(Active state, Observation seen, String deployment) {
        return sound.step(state, seen, deployment);
    }

    @Override
    public List<Effect> releaseLock(
            Ownership ownership,
            OwnershipSeen current,
            String uid,
            boolean sourceAnswers,
            boolean desiredStateShown) {
        return sound.releaseLock(ownership, current, uid, sourceAnswers, desiredStateShown);
    }

    @Override
    public List<Effect> giveBack(OwnershipSeen current, Side source, Side target) {
        return sound.giveBack(current, source, target);
    }

    @Override
    public GroupDecision group(GroupObservation seen) {
        return sound.group(seen);
    }

    @Override
    public Map<String, Set<String>> release(
            GroupObservation seen, ClusterId cluster, Set<String> unreleased) {
        return sound.release(seen, cluster, unreleased);
    }

    @Override
    public AutomaticResponse.Answer respond(AutomaticResponse.Seen seen) {
        return sound.respond(seen);
    }

    /** Failovers decide from an altered observation. */
    static Decisions seeing(Decisions sound, UnaryOperator<Observation> alter) {
        return stepping(sound, (step, state, seen) -> step.decide(state, alter.apply(seen)));
    }

    /** Some steps of a failover are decided otherwise. */
    static Decisions stepping(Decisions sound, Steps alter) {
        return new AlteredDecisions(sound) {
            @Override
            public Decision step(Active state, Observation seen, String deployment) {
                return alter.decide((s, o) -> super.step(s, o, deployment), state, seen);
            }
        };
    }

    interface Steps {
        /**
         * @param sound the product's decision
         */
        Decision decide(Step sound, Active state, Observation seen);
    }

    interface Step {
        Decision decide(Active state, Observation seen);
    }

    /** Preflight judges an altered order. */
    static Decisions ordering(Decisions sound, UnaryOperator<FailoverOrder> alter) {
        return new AlteredDecisions(sound) {
            @Override
            public FailoverState judge(Pending pending, FailoverOrder order, Preflight.Seen seen) {
                return super.judge(pending, alter.apply(order), seen);
            }
        };
    }

    /** Preflight judges from an altered observation. */
    static Decisions preflight(
            Decisions sound, BiFunction<FailoverOrder, Preflight.Seen, Preflight.Seen> alter) {
        return new AlteredDecisions(sound) {
            @Override
            public FailoverState judge(Pending pending, FailoverOrder order, Preflight.Seen seen) {
                return super.judge(pending, order, alter.apply(order, seen));
            }
        };
    }

    /** Groups decide from an altered observation. */
    static Decisions seeingGroups(Decisions sound, UnaryOperator<GroupObservation> alter) {
        return new AlteredDecisions(sound) {
            @Override
            public GroupDecision group(GroupObservation seen) {
                return super.group(alter.apply(seen));
            }
        };
    }

    /** Other effects are carried out than were decided for a group. */
    static Decisions doing(Decisions sound, GroupActions alter) {
        return new AlteredDecisions(sound) {
            @Override
            public GroupDecision group(GroupObservation seen) {
                GroupDecision decision = super.group(seen);
                return new GroupDecision(
                        alter.instead(seen, decision.actions()), decision.report());
            }
        };
    }

    interface GroupActions {
        List<GroupEffect> instead(GroupObservation seen, List<GroupEffect> actions);
    }

    static Decision decision(FailoverState next, Effect... effects) {
        return new Decision(next, List.of(effects));
    }
}
