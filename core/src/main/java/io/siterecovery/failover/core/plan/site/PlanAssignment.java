package io.siterecovery.failover.core.plan.site;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.resolve.PlanResolver;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryPlanStatus.SiteRecovery;
import io.siterecovery.model.RecoveryRunSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which plan each group follows when a site is recovered. A group in several plans follows the one
 * with the most groups, which preserves the most of the start order; among equals, the first by
 * name. Clients read the result from the plans' status, so none of them repeats the rule. Pure.
 */
public final class PlanAssignment {

  private final Map<String, RecoveryPlanSpec> plans;
  private final Inventory inventory;
  private final Map<String, PlanResolver.Resolution> resolved = new TreeMap<>();
  private final Map<String, String> planOfGroup = new HashMap<>();

  /**
   * @param plans all plans of the deployment by name, including invalid ones
   */
  public PlanAssignment(Map<String, RecoveryPlanSpec> plans, Inventory inventory) {
    this.plans = Map.copyOf(plans);
    this.inventory = inventory;
    plans.forEach(
        (name, plan) -> resolved.put(name, PlanResolver.resolve(plan, inventory, _ -> true)));
    resolved.values().removeIf(plan -> plan.groupCount() > RecoveryPlanSpec.MAX_GROUPS);
    Set<String> existing =
        inventory.groups().stream().map(group -> group.id().toString()).collect(Collectors.toSet());
    resolved.entrySet().stream()
        .sorted(Comparator.comparingInt(plan -> -plan.getValue().groupCount()))
        .forEachOrdered(plan ->
            plan.getValue().plan().stages().stream()
                .flatMap(stage -> stage.namedGroups().stream())
                .map(Steps::nameOf)
                .filter(existing::contains)
                .forEach(group -> planOfGroup.putIfAbsent(group, plan.getKey())));
  }

  Optional<String> planOf(GroupId group) {
    return Optional.ofNullable(planOfGroup.get(group.toString()));
  }

  /** What a preview shows of a plan. It has no stages if no group follows it. */
  public SiteRecovery describe(String name) {
    PlanResolver.Resolution resolution = resolved.get(name);
    RecoveryPlanSpec plan = plans.get(name);
    if (resolution == null || plan == null) {
      return new SiteRecovery(List.of(), List.of());
    }
    List<SiteRecovery.Stage> stages = new ArrayList<>();
    for (Stage stage : resolution.plan().stages()) {
      List<String> groups =
          stage.namedGroups().stream()
              .map(Steps::nameOf)
              .filter(group -> name.equals(planOfGroup.get(group)))
              .toList();
      if (!groups.isEmpty()) {
        stages.add(new SiteRecovery.Stage(stage.name(), groups));
      }
    }
    return new SiteRecovery(stages, approvals(plan));
  }

  private List<SiteRecovery.Approval> approvals(RecoveryPlanSpec plan) {
    List<SiteRecovery.Approval> approvals = new ArrayList<>();
    for (RecoveryPlanSpec.Step step : plan.steps().limit(RecoveryPlanSpec.MAX_STEPS).toList()) {
      for (String type : List.of(RecoveryRunSpec.PLANNED, RecoveryRunSpec.EMERGENCY)) {
        for (ClusterId target : inventory.sites()) {
          if (step.approval() != null
              && PlanResolver.appliesTo(plan, type, target, inventory).test(step)) {
            approvals.add(
                new SiteRecovery.Approval(
                    step.name(), type, target.name(), step.approval().users()));
          }
        }
      }
    }
    return approvals;
  }
}
