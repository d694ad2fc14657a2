package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.function.UnaryOperator;

/** Emergencies decide from an altered state of the replication. */
final class AlteredEmergencies extends AlteredDecisions {

  private final UnaryOperator<Replication> alter;

  AlteredEmergencies(Decisions original, UnaryOperator<Replication> alter) {
    super(original);
    this.alter = alter;
  }

  /** Emergencies decide from altered reports of each node. */
  static AlteredEmergencies reports(Decisions original, UnaryOperator<NodeReport> alter) {
    return new AlteredEmergencies(original, r -> AlteredObservations.reports(r, alter));
  }

  @Override
  public FailoverState preflight(
      Pending pending, FailoverRequest request, Preflight.Observed observed) {
    return request.isEmergency()
        ? super.preflight(pending, request, about(observed, this::altered))
        : super.preflight(pending, request, observed);
  }

  /** Alters what is observed of the group, for the whole group and for each part of it. */
  static Preflight.Observed about(Preflight.Observed observed, UnaryOperator<ObservedGroup> alter) {
    return observed.subject() instanceof Subject.Known(var group, var at, var parts)
        ? about(
            observed, new Subject.Known(group, alter.apply(at), vms -> alter.apply(parts.of(vms))))
        : observed;
  }

  static Preflight.Observed about(Preflight.Observed observed, Subject subject) {
    return with(observed, Preflight.Observed::subject, subject);
  }

  @Override
  public Decision step(Active state, Observation observed, String deployment) {
    return super.step(
        state,
        state.accepted().isEmergency()
            ? AlteredObservations.replication(observed, alter)
            : observed,
        deployment);
  }

  private ObservedGroup altered(ObservedGroup at) {
    return with(at, ObservedGroup::replication, alter.apply(at.replication()));
  }
}
