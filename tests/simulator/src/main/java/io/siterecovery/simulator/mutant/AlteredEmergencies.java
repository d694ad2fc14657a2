package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.GroupSeen;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.util.function.UnaryOperator;

/** Emergencies decide from an altered state of the replication. */
final class AlteredEmergencies extends AlteredDecisions {

    private final UnaryOperator<Replication> alter;

    AlteredEmergencies(Decisions sound, UnaryOperator<Replication> alter) {
        super(sound);
        this.alter = alter;
    }

    /** Emergencies decide from altered reports of each node. */
    static AlteredEmergencies reports(Decisions sound, UnaryOperator<NodeReport> alter) {
        return new AlteredEmergencies(sound, r -> AlteredObservations.reports(r, alter));
    }

    @Override
    public FailoverState judge(Pending pending, FailoverOrder order, Preflight.Seen seen) {
        return order.isEmergency()
                ? super.judge(pending, order, about(seen, this::altered))
                : super.judge(pending, order, seen);
    }

    /** Alters what is observed of the group, for the whole group and for each part of it. */
    static Preflight.Seen about(Preflight.Seen seen, UnaryOperator<GroupSeen> alter) {
        return seen.subject() instanceof Subject.Known(var group, var at, var parts)
                ? about(
                        seen,
                        new Subject.Known(
                                group, alter.apply(at), vms -> alter.apply(parts.of(vms))))
                : seen;
    }

    static Preflight.Seen about(Preflight.Seen seen, Subject subject) {
        return with(seen, Preflight.Seen::subject, subject);
    }

    @Override
    public Decision step(Active state, Observation seen, String deployment) {
        return super.step(
                state,
                state.plan().isEmergency() ? AlteredObservations.replication(seen, alter) : seen,
                deployment);
    }

    private GroupSeen altered(GroupSeen at) {
        return with(at, GroupSeen::replication, alter.apply(at.replication()));
    }
}
