package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.refusal.FailureCause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The transitions of a failover, found by calling Preflight and FailoverPolicy with random inputs.
 *
 * <p>There are too many combinations of inputs to try them all. {@link StateDiagramTest} checks
 * that the sample is wide and large enough instead. The seed is fixed, so the result is repeatable.
 */
final class Transitions {

  private static final long SEED = 1;
  private static final int REQUESTS = 25_000;
  private static final int STEPS = 200_000;
  private static final String DEPLOYMENT = "prod";

  /** Reflection is slow, and the first inputs show whether a field varies. */
  private static final int INPUTS_TO_INSPECT = 1_000;

  /** One edge of the diagram, with one of its labels. The label is empty if all goes well. */
  record Transition(Class<?> from, Class<?> to, String label) {}

  private final Map<Transition, Integer> counts = new HashMap<>();
  private final InputCoverage coverage = new InputCoverage();

  static Transitions explored() {
    Transitions transitions = new Transitions();
    Choices choices = new Choices(SEED);
    transitions.explorePreflight(new PossibleRequests(choices));
    transitions.explorePolicy(new PossibleStates(choices), new PossibleObservations(choices));
    return transitions;
  }

  Set<Transition> all() {
    return counts.keySet();
  }

  Set<Transition> foundLessOftenThan(int times) {
    return counts.entrySet().stream()
        .filter(count -> count.getValue() < times)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  InputCoverage coverage() {
    return coverage;
  }

  private void explorePreflight(PossibleRequests possible) {
    for (int i = 0; i < REQUESTS; i++) {
      Pending pending = possible.pending();
      FailoverRequest request = possible.request();
      Preflight.Observed observed = possible.observed();
      if (i < INPUTS_TO_INSPECT) {
        coverage.add(List.of(pending, request, observed));
      }
      FailoverState evaluated = Preflight.evaluate(pending, request, observed);
      count(pending, OutageRefusals.explain(pending, evaluated, request, observed, DEPLOYMENT));
    }
  }

  private void explorePolicy(PossibleStates states, PossibleObservations observations) {
    for (int i = 0; i < STEPS; i++) {
      Active state = states.active();
      Observation observed = observations.observation();
      if (i < INPUTS_TO_INSPECT) {
        coverage.add(List.of(state, observed));
      }
      count(state, FailoverPolicy.decide(state, observed, DEPLOYMENT).next());
    }
  }

  private void count(FailoverState from, FailoverState to) {
    if (from.getClass() != to.getClass()) {
      counts.merge(new Transition(from.getClass(), to.getClass(), label(to)), 1, Integer::sum);
    }
  }

  /** A rollback ends with the reason for which it began, so its outcome is the label. */
  private static String label(FailoverState to) {
    return switch (to) {
      case Failed failed when failed.rolledBack() -> "rolled back";
      case Failed failed when failed.why().cause() instanceof FailureCause.NotRolledBack ->
          "not rolled back";
      case Failed failed -> failed.why().reason();
      case RollingBack rollingBack -> rollingBack.why().reason();
      case Pending _, Active _, Completed _, DryRunPassed _ -> "";
    };
  }
}
