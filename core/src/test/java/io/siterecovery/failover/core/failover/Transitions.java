package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;

import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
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
import io.siterecovery.failover.core.failover.Observation.Fence;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Preflight.Observed;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.FailoverSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transitions of a failover. They are found by calling Preflight and FailoverPolicy for each
 * state with each of the {@link PossibleObservations}.
 */
final class Transitions {

  private static final Instant LATER = NOW.plusSeconds(60);
  private static final Instant PAST = NOW.minusSeconds(1);
  private static final List<Optional<Diagnosis>> UNDIAGNOSED = List.of(Optional.empty());
  private static final List<Optional<Diagnosis>> DIAGNOSES =
      List.of(
          Optional.empty(),
          diagnosis(SiteHealth.API_ONLY_DOWN, true),
          diagnosis(SiteHealth.SITE_DOWN, false),
          diagnosis(SiteHealth.SITE_DOWN, true));

  private static final List<Boolean> EITHER = List.of(false, true);

  /** The reasons of each transition, by the states before and after. */
  private final Map<List<Class<?>>, Set<String>> ways = new ConcurrentHashMap<>();

  static Transitions explored() {
    Transitions transitions = new Transitions();
    transitions.explore();
    return transitions;
  }

  private void explore() {
    orders();
    for (AcceptedFailover accepted :
        List.of(
            accepted(),
            ordered(TARGET, Kind.PLANNED),
            ordered(SOURCE, Kind.EMERGENCY),
            ordered(SOURCE, Kind.CONFIRMED_EMERGENCY),
            accepted().recalling(Set.of("vm")))) {
      for (Instant deadline : List.of(PAST, LATER)) {
        states(accepted, deadline).parallelStream().forEach(this::observations);
      }
    }
  }

  private static List<Active> states(AcceptedFailover accepted, Instant deadline) {
    return List.of(
        new Closing(accepted, deadline),
        new StoppingVms(accepted, deadline),
        new Proving(accepted, CLOSED_AT, deadline),
        new AwaitingOperator(accepted, CLOSED_AT, List.of("x"), deadline),
        new Granting(accepted, CLOSED_AT, Rule.P, deadline),
        new RemovingTaints(accepted, TaintRemovalRecord.until(deadline)),
        new StartingVms(accepted, deadline),
        new RollingBack(accepted, new Refusal("no active site", ""), deadline));
  }

  private void orders() {
    for (String type : List.of("planned", "emergency")) {
      for (boolean force : EITHER) {
        for (boolean dryRun : EITHER) {
          for (boolean cancel : EITHER) {
            for (Instant requestedAt : List.of(NOW, NOW.minusSeconds(3600))) {
              observed(request(type, force, dryRun, cancel, requestedAt));
            }
          }
        }
      }
    }
  }

  private void observed(FailoverRequest request) {
    for (Instant deadline : List.of(PAST, LATER)) {
      Pending pending = new Pending(deadline);
      for (Optional<ClusterId> target : List.of(Optional.of(TARGET), Optional.<ClusterId>empty())) {
        for (boolean known : EITHER) {
          evaluate(pending, request, target, known, new Subject.Unknown());
          evaluate(pending, request, target, known, new Subject.Ambiguous(List.of(GROUP)));
        }
        for (Ownership ownership : PossibleObservations.OWNERSHIPS) {
          PossibleObservations.groups(ownership)
              .forEach(s -> evaluate(pending, request, target, true, s));
          if (request.isEmergency()) {
            PossibleObservations.emergencies(ownership)
                .forEach(s -> evaluate(pending, request, target, true, s));
          }
        }
      }
    }
  }

  private void evaluate(
      Pending pending,
      FailoverRequest request,
      Optional<ClusterId> target,
      boolean worldKnown,
      Subject subject) {
    for (Optional<Diagnosis> source : request.isEmergency() ? DIAGNOSES : UNDIAGNOSED) {
      Map<ClusterId, Optional<Diagnosis>> clusters =
          Map.of(SOURCE, source, TARGET, Optional.empty());
      FailoverState open =
          evaluate(pending, request, target, worldKnown, subject, clusters, Taints.NONE);
      if (!(open instanceof Pending || open instanceof Failed)) {
        for (Taints taints : PossibleObservations.TAINTS) {
          evaluate(pending, request, target, worldKnown, subject, clusters, taints);
        }
        crowded(pending, request, target, subject, clusters);
      }
    }
  }

  private FailoverState evaluate(
      Pending pending,
      FailoverRequest request,
      Optional<ClusterId> target,
      boolean worldKnown,
      Subject subject,
      Map<ClusterId, Optional<Diagnosis>> clusters,
      Taints taints) {
    Observed observed =
        new Observed(NOW, worldKnown, subject, target, clusters, taints, FailoverTimeouts.DEFAULT);
    FailoverState next = Preflight.evaluate(pending, request, observed);
    way(pending, next);
    return next;
  }

  /** The deployment has reached its limit of concurrent failovers. */
  private void crowded(
      Pending pending,
      FailoverRequest request,
      Optional<ClusterId> target,
      Subject subject,
      Map<ClusterId, Optional<Diagnosis>> clusters) {
    Observed observed =
        new Observed(
            NOW,
            true,
            subject,
            target,
            clusters,
            Taints.NONE,
            FailoverTimeouts.DEFAULT,
            Optional.of("5 are under way"),
            Optional.empty(),
            false);
    way(pending, Preflight.evaluate(pending, request, observed));
  }

  private void observations(Active state) {
    for (Ownership ownership : PossibleObservations.OWNERSHIPS) {
      for (Map<ClusterId, Side> sides : PossibleObservations.sides()) {
        for (Fence fence : Fence.values()) {
          for (boolean asked : EITHER) {
            for (boolean shown : EITHER) {
              for (boolean cancelled : EITHER) {
                for (boolean frozen : EITHER) {
                  for (Replication replication : PossibleObservations.REPLICATIONS) {
                    observe(
                        state,
                        ownership,
                        sides,
                        fence,
                        asked,
                        shown,
                        cancelled,
                        frozen,
                        replication);
                  }
                }
              }
            }
          }
        }
      }
    }
    observe(
        state,
        null,
        Map.of(SOURCE, PossibleObservations.SILENT, TARGET, PossibleObservations.SILENT),
        Fence.UNTRIED,
        false,
        false,
        false,
        false,
        PossibleObservations.REPLICATIONS.getFirst());
  }

  private void observe(
      Active state,
      @Nullable Ownership ownership,
      Map<ClusterId, Side> sides,
      Fence fence,
      boolean asked,
      boolean shown,
      boolean cancelled,
      boolean frozen,
      Replication replication) {
    boolean atTheTarget =
        state instanceof Granting
            || state instanceof RemovingTaints
            || state instanceof StartingVms;
    for (Taints taints :
        atTheTarget
            ? List.of(PossibleObservations.TAINTS.getFirst(), PossibleObservations.TAINTS.getLast())
            : List.of(Taints.NONE)) {
      Observation observed =
          new Observation(
              NOW,
              "us",
              Optional.ofNullable(ownership).map(o -> new ObservedOwnership("o", "1", o)),
              sides.getOrDefault(SOURCE, PossibleObservations.SILENT),
              sides.getOrDefault(TARGET, PossibleObservations.SILENT),
              replication,
              fence,
              asked ? Optional.of(CLOSED_AT) : Optional.empty(),
              asked
                  ? Optional.of(new SourceInspection(List.of(), List.of(), List.of()))
                  : Optional.empty(),
              shown,
              cancelled,
              taints,
              frozen ? Optional.of("a higher claim") : Optional.empty(),
              Observation.Hold.NONE,
              List.of());
      way(state, FailoverPolicy.decide(state, observed, "prod").next());
    }
  }

  /** Reasons of the transitions between two states; empty if there is no transition. */
  Optional<Set<String>> reasons(Class<?> from, Class<?> to) {
    return Optional.ofNullable(ways.get(List.of(from, to)));
  }

  Stream<String> reasons() {
    return ways.values().stream().flatMap(Set::stream);
  }

  private void way(FailoverState from, FailoverState to) {
    if (from.getClass() == to.getClass()) {
      return;
    }
    Set<String> whys =
        ways.computeIfAbsent(
            List.of(from.getClass(), to.getClass()), _ -> new ConcurrentSkipListSet<>());
    switch (to) {
      case Failed(_, boolean undone) when undone -> whys.add("rolled back");
      case Failed(var why, _) -> whys.add(why.reason());
      case RollingBack r -> whys.add(r.why().reason());
      case Pending _, Active _, Completed _, DryRunPassed _ -> {}
    }
  }

  private static FailoverRequest request(
      String type, boolean force, boolean dryRun, boolean cancel, Instant requestedAt) {
    return new FailoverRequest(
        accepted().uid(),
        accepted().name(),
        accepted().origin(),
        accepted().originName(),
        requestedAt,
        new FailoverSpec(GROUP.name(), null, TARGET.name(), type, force, null, dryRun, cancel));
  }

  private static Optional<Diagnosis> diagnosis(SiteHealth health, boolean confirmed) {
    return Optional.of(new Diagnosis(SOURCE, health, confirmed, NOW, NOW, List.of()));
  }

  private static AcceptedFailover ordered(ClusterId source, Kind kind) {
    AcceptedFailover accepted = accepted();
    return new AcceptedFailover(
        accepted.uid(),
        accepted.name(),
        accepted.origin(),
        accepted.originName(),
        accepted.group(),
        source,
        TARGET,
        kind,
        kind == Kind.CONFIRMED_EMERGENCY,
        accepted.startedAt(),
        accepted.limits());
  }
}
