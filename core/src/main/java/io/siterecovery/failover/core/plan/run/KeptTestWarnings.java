package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.RunObservation;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.resolve.PlanResolver;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Warns that a run removes test VMs, which someone may still be inspecting. */
public final class KeptTestWarnings {

  /**
   * The warnings of a plan, which a client shows before it asks whether to run it.
   *
   * @param keptTests by group, as in {@link RunObservation.Contents}
   */
  public static List<String> of(
      RecoveryPlanSpec plan, Inventory inventory, Map<String, List<String>> keptTests) {
    if (keptTests.isEmpty()) {
      return List.of();
    }
    return PlanResolver.resolve(plan, inventory, _ -> true).plan().stages().stream()
        .flatMap(stage -> stage.namedGroups().stream())
        .map(Steps::nameOf)
        .flatMap(group -> warnings(group, keptTests.getOrDefault(group, List.of())))
        .limit(RecoveryRunStatus.MAX_WARNINGS)
        .toList();
  }

  /** Call it before any group is touched. A dry run gives the same warning in advance. */
  static void add(RunDraft draft, RunObservation observed, List<Step> groups) {
    if (draft.run.isTest()) {
      return;
    }
    for (Step step : groups) {
      GroupId group = GroupId.parse(step.name());
      warnings(step.name(), observed.contents().apply(group).keptTests())
          .filter(_ -> !observed.groups().apply(group).isAt(draft.run.target()))
          .forEach(draft::warn);
    }
  }

  private static Stream<String> warnings(String group, List<String> locations) {
    return locations.stream()
        .map(location -> "failing over %s removes its test VMs in %s".formatted(group, location));
  }

  private KeptTestWarnings() {}
}
