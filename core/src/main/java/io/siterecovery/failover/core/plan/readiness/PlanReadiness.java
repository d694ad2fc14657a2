package io.siterecovery.failover.core.plan.readiness;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.resolve.PlanResolver;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.Finding;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryPlanStatus.Forecast;
import io.siterecovery.model.RecoveryPlanStatus.History;
import io.siterecovery.model.RecoveryPlanStatusBuilder;
import io.siterecovery.model.RecoveryRunSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports in advance whether a run of a plan would be refused, and whether it would be fast enough.
 */
public final class PlanReadiness {

  private static final String READY = ConditionType.READY.type();

  private record Verdict(String status, String reason, String message) {}

  /**
   * @param completed runs of the plan that completed, and were not dry runs. Those that the status
   *     already includes may be left out
   */
  public static RecoveryPlanStatus of(
      RecoveryPlanSpec plan,
      long generation,
      RecoveryPlanStatus before,
      Inventory inventory,
      List<Run> completed,
      HookChecks hooks,
      Instant now) {
    PlanResolver.Resolution found = PlanResolver.inspect(plan, inventory, hooks);
    List<String> lost = found.lost(before, generation, inventory);
    PlanResolver.Resolution resolved = found.without(lost);
    boolean valid = resolved.problems().isEmpty();
    Verdict ready =
        valid
            ? ofGroups(Set.copyOf(resolved.groups()), inventory)
            : new Verdict("False", "Invalid", resolved.message());
    // A typo in the plan must not erase its measurements.
    History history =
        valid
            ? StepHistory.updated(before.history(), completed, names(plan, resolved.plan()))
                .orElse(null)
            : before.history();
    RecoveryPlanSpec emergency = emergencyRun(plan, resolved.plan(), inventory);
    List<RecoveryPlanStatus.Samples> samples = history == null ? List.of() : history.steps();
    RtoForecast measured = new RtoForecast(emergency, samples);
    Optional<Forecast> forecast = measured.forecast().filter(_ -> valid);

    List<Condition> conditions =
        new ArrayList<>(List.of(condition(READY, ready, before, generation, now)));
    if (plan.rtoSeconds() != null) {
      Verdict objective =
          valid
              ? objective(plan.rtoSeconds(), forecast, measured.stepsWithTooFewSamples())
              : new Verdict("Unknown", "Invalid", "the plan is invalid. See the Ready condition");
      conditions.add(
          condition(RecoveryPlanStatus.MEETS_OBJECTIVE, objective, before, generation, now));
    }
    Instant tested =
        Stream.concat(
                Stream.ofNullable(before.lastTestedAt()),
                completed.stream()
                    .filter(run -> run.type().equals(RecoveryRunSpec.TEST))
                    .map(StepHistory::finishedAt))
            .max(Comparator.naturalOrder())
            .orElse(null);
    return RecoveryPlanStatusBuilder.builder()
        .observedGeneration(generation)
        .groupCount(valid ? resolved.groupCount() : null)
        .conditions(conditions)
        .forecast(forecast.orElse(null))
        .lastTestedAt(tested)
        .history(history)
        .estimateSeconds(
            valid ? RtoForecast.withoutApprovals(emergency, samples).orElse(null) : null)
        .groups(
            Stream.concat(lost.stream(), resolved.groups().stream())
                .sorted()
                .limit(RecoveryPlanSpec.MAX_GROUPS)
                .toList())
        .build();
  }

  /** A plan is as ready as its worst group. This never prevents a run. */
  private static Verdict ofGroups(Set<String> members, Inventory inventory) {
    List<String> problems =
        inventory.groups().stream()
            .filter(group -> members.contains(group.id().toString()))
            .flatMap(group -> group.blocker().stream())
            .map(Finding::message)
            .sorted()
            .toList();
    return problems.isEmpty()
        ? new Verdict("True", "Valid", "the plan is valid, and all its groups exist")
        : new Verdict("False", "GroupsNotReady", Lists.first(problems, "; "));
  }

  private static Set<String> names(RecoveryPlanSpec plan, RecoveryPlanSpec resolved) {
    return Stream.of(
            plan.steps().map(RecoveryPlanSpec.Step::name),
            groups(resolved),
            Stream.of(Steps.REACHABLE))
        .flatMap(names -> names)
        .collect(Collectors.toSet());
  }

  private static Stream<String> groups(RecoveryPlanSpec resolved) {
    return resolved.stages().stream()
        .flatMap(stage -> stage.namedGroups().stream())
        .map(Steps::nameOf);
  }

  /**
   * The plan of an emergency run to the DR site, or to the primary if the service has failed over.
   */
  private static RecoveryPlanSpec emergencyRun(
      RecoveryPlanSpec plan, RecoveryPlanSpec resolved, Inventory inventory) {
    ClusterId dr = inventory.siteOf().apply("dr").orElseThrow();
    Set<String> members = groups(resolved).collect(Collectors.toSet());
    boolean failedOver =
        inventory.groups().stream()
            .filter(group -> members.contains(group.id().toString()))
            .allMatch(group -> group.sites().contains(dr));
    ClusterId target = failedOver ? inventory.otherThan(dr) : dr;
    return PlanResolver.resolve(
            plan,
            inventory,
            PlanResolver.appliesTo(plan, RecoveryRunSpec.EMERGENCY, target, inventory))
        .plan();
  }

  private static Verdict objective(
      int rtoSeconds, Optional<Forecast> forecast, List<String> unmeasured) {
    if (!unmeasured.isEmpty() || forecast.isEmpty()) {
      return new Verdict(
          "Unknown",
          "TooFewSamples",
          "these steps have fewer than %d measurements from one type of run: %s. Test or run the plan"
              .formatted(RtoForecast.MIN_SAMPLES, Lists.first(unmeasured, ", ")));
    }
    long p95 = forecast.get().p95Seconds();
    String figures =
        "the forecast is %d s (p95), and the objective is %d s".formatted(p95, rtoSeconds);
    return p95 <= rtoSeconds
        ? new Verdict("True", "WithinObjective", figures)
        : new Verdict(
            "False",
            "OverObjective",
            figures + ". Shorten the steps in status.forecast.criticalPath, or merge stages");
  }

  private static Condition condition(
      String type, Verdict verdict, RecoveryPlanStatus before, long generation, Instant now) {
    Instant since =
        Objects.requireNonNullElse(before.conditions(), List.<Condition>of()).stream()
            .filter(was -> was.type().equals(type) && was.status().equals(verdict.status()))
            .findFirst()
            .map(Condition::lastTransitionTime)
            .orElse(now);
    return new Condition(
        type, verdict.status(), verdict.reason(), verdict.message(), since, generation);
  }

  private PlanReadiness() {}
}
