package io.siterecovery.simulator.mutant;

import static io.siterecovery.simulator.mutant.RecordCopy.with;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.Decision;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.status.AutomaticResponse.Observed;
import io.siterecovery.failover.core.status.AutomaticResponse.Result;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.mutant.AlteredDecisions.Step;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Bugs in the rules for emergency failovers. */
final class EmergencyMutants {

  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "pods-are-not-exempt",
            "the HA controller may evict the pods of protected VMs, and their guests may boot again",
            Unexempt::new),
        mutant(
            "any-quorum-counts",
            "a replica's quorum state is trusted although quorum is not configured",
            s -> quorate(s, s.mayPromote())),
        mutant(
            "old-disk-is-good",
            "an emergency failover accepts any disk at the target",
            AlteredObservations::allDataThere),
        mutant(
            "connected-primary-is-gone",
            "a connected Primary does not block an emergency failover",
            EmergencyMutants::alone),
        Mutant.deciding(
            "no-stop-in-an-emergency",
            "an emergency failover treats a reachable source as stopped",
            Stopped::new),
        Mutant.deciding(
            "silence-is-a-confirmation",
            "an emergency failover without force counts as confirmation that the source is off",
            EmergencyMutants::confirmed),
        Mutant.stepping(
            "override-not-on-record",
            "a transfer that relies on a user's confirmation is not recorded as such",
            EmergencyMutants::unrecorded),
        Mutant.deciding(
            "no-brake",
            "an instance that can reach neither site treats both as down",
            BothSitesDown::new));
  }

  private static Mutant mutant(String name, String what, UnaryOperator<DrbdResourceState> alter) {
    return Mutant.deciding(
        name,
        what,
        original -> new AlteredEmergencies(original, r -> AlteredObservations.states(r, alter)));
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

  /** Treats a reachable source as stopped. */
  private static final class Stopped extends AlteredDecisions {

    Stopped(Decisions original) {
      super(original);
    }

    @Override
    public Decision step(Active state, Observation observed, String deployment) {
      if (!state.accepted().isEmergency()
          || !observed.source().reachable()
          || observed.ownership().isEmpty()) {
        return super.step(state, observed, deployment);
      }
      FencingToken token =
          observed.ownership().get().ownership().fencingToken(deployment, state.accepted().group());
      return super.step(
          state,
          AlteredObservations.nothingLeft(
              AlteredObservations.stopped(observed, Optional.of(token))),
          deployment);
    }
  }

  /** Treats every emergency failover as forced. */
  private static Decisions confirmed(Decisions original) {
    return AlteredDecisions.stepping(
        AlteredDecisions.withRequest(
            original,
            request ->
                with(
                    request,
                    FailoverRequest::spec,
                    with(request.spec(), FailoverSpec::force, true))),
        (step, state, observed) -> {
          if (state.accepted().kind() != Kind.EMERGENCY) {
            return step.decide(state, observed);
          }
          Active confirmed = (Active) as(state, Kind.EMERGENCY, Kind.CONFIRMED_EMERGENCY);
          Decision decision = step.decide(confirmed, observed);
          return new Decision(
              as(decision.next(), Kind.CONFIRMED_EMERGENCY, Kind.EMERGENCY), decision.effects());
        });
  }

  private static FailoverState as(FailoverState state, Kind from, Kind to) {
    return switch (state) {
      case Closing s -> new Closing(as(s.accepted(), from, to), s.deadline());
      case StoppingVms s -> new StoppingVms(as(s.accepted(), from, to), s.deadline());
      case Proving s -> new Proving(as(s.accepted(), from, to), s.proofFrom(), s.deadline());
      case AwaitingOperator s ->
          new AwaitingOperator(
              as(s.accepted(), from, to), s.proofFrom(), s.commands(), s.deadline());
      case Granting s ->
          new Granting(as(s.accepted(), from, to), s.proofFrom(), s.by(), s.deadline());
      case RemovingTaints s -> new RemovingTaints(as(s.accepted(), from, to), s.work());
      case StartingVms s ->
          new StartingVms(as(s.accepted(), from, to), s.work(), s.waiting(), s.deadline());
      case RollingBack s ->
          new RollingBack(as(s.accepted(), from, to), s.why(), s.waiting(), s.deadline());
      case Completed s -> new Completed(as(s.accepted(), from, to));
      case Pending _, DryRunPassed _, Failed _ -> state;
    };
  }

  private static AcceptedFailover as(AcceptedFailover p, Kind from, Kind to) {
    return p.kind() == from ? with(p, AcceptedFailover::kind, to) : p;
  }

  /** Records a transfer under rule F as one under rule Q. */
  private static Decision unrecorded(Step original, Active state, Observation observed) {
    Decision decision = original.decide((Active) by(state, Rule.Q, Rule.F), observed);
    return new Decision(by(decision.next(), Rule.F, Rule.Q), decision.effects());
  }

  private static FailoverState by(FailoverState state, Rule from, Rule to) {
    return state instanceof Granting g && g.by() == from ? with(g, Granting::by, to) : state;
  }

  /** Treats both sites as down if neither is reachable. */
  private static final class BothSitesDown extends AlteredDecisions {

    BothSitesDown(Decisions original) {
      super(original);
    }

    @Override
    public Result respond(Observed observed) {
      return silent(observed.source()) && silent(observed.target())
          ? new Result.StartFailover(
              "auto-" + observed.group().ownershipName() + "-" + observed.ownership().epoch(),
              observed.other(),
              "silence")
          : super.respond(observed);
    }

    private static boolean silent(Optional<Diagnosis> diagnosis) {
      return diagnosis.filter(d -> d.health() == SiteHealth.UNKNOWN).isPresent();
    }
  }

  /** Either safeguard alone prevents the second writer, so this bug removes both. */
  private static final class Unexempt implements Bugs {

    @Override
    public boolean ignoresDualPrimaries() {
      return true;
    }

    @Override
    public Ports ports(Ports ports) {
      return AlteredApi.atSites(
          ports,
          sound ->
              new AlteredApi(sound) {
                @Override
                public Future<GenericKubernetesResource> mergePatch(
                    ResourceKind kind, String namespace, String name, ObjectNode patch) {
                  return kind.equals(ResourceKind.POD)
                      ? Promise.<GenericKubernetesResource>promise().future()
                      : super.mergePatch(kind, namespace, name, patch);
                }
              });
    }
  }

  private EmergencyMutants() {}
}
