package io.siterecovery.failover.core.plan.site;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The groups and plans of a run with {@code allGroups.followPlans}: what {@code pgctl failover
 * --all} would list. That is every group that does not run at the target yet, which includes those
 * that an earlier failover has left between the sites or has not recovered completely. Pure.
 *
 * @param groups in the order of their priority
 * @param delegated a sentence about each group that an open run is recovering. A second run of its
 *     plan would be refused, and the group would then overtake the stages of the first
 * @param unprotected the groups that have no active site to fail over from
 */
public record SiteSelection(
    List<RecoveryRunSpec.Group> groups, List<String> delegated, List<String> unprotected) {

  /**
   * @param plans all plans of the deployment, by name
   * @param otherRuns those that have started and not ended
   */
  public record Observed(
      Map<String, RecoveryPlanSpec> plans,
      Function<GroupId, GroupState> groups,
      List<Run> otherRuns) {}

  public static SiteSelection of(
      Run run, ClusterId target, Inventory inventory, Observed observed) {
    PlanAssignment plans = new PlanAssignment(observed.plans(), inventory);
    List<RecoveryRunSpec.Group> groups = new ArrayList<>();
    List<String> delegated = new ArrayList<>();
    List<String> unprotected = new ArrayList<>();
    for (Inventory.Group group :
        inventory.groups().stream()
            .sorted(
                Comparator.comparingInt(Inventory.Group::priority)
                    .thenComparing(one -> one.id().toString()))
            .toList()) {
      GroupId id = group.id();
      if (group.sites().isEmpty()) {
        unprotected.add(id.toString());
      } else if (!observed.groups().apply(id).runsAt(target)) {
        observed.otherRuns().stream()
            .filter(other ->
                recovers(other, id, target) && (!run.isEmergency() || needsNoSource(other)))
            // Decisions are made in the run of a plan.
            .min(Comparator.comparing(Run::isSiteRecovery))
            .ifPresentOrElse(
                other ->
                    delegated.add(
                        "RecoveryRun %s is already recovering %s".formatted(other.name(), id)),
                () ->
                    groups.add(
                        new RecoveryRunSpec.Group(
                            id.namespace(), id.name(), null, plans.planOf(id).orElse(null))));
      }
    }
    return new SiteSelection(groups, delegated, unprotected);
  }

  private static boolean recovers(Run other, GroupId group, ClusterId target) {
    return !other.isDryRun()
        && !other.isTest()
        && other.status().failure() == null
        && other.target().equals(target)
        && other.steps().stream()
            .anyMatch(step -> step.name().equals(group.toString()) && step.isOpen());
  }

  /** A planned site recovery commits at once, and its Failovers still need the source. */
  private static boolean needsNoSource(Run other) {
    return other.isEmergency() || (other.status().committedAt() != null && !other.isSiteRecovery());
  }

  /** Why no run can be made of this selection. */
  public Optional<String> refusal(ClusterId source) {
    if (groups.isEmpty()) {
      return Optional.of(
          delegated.isEmpty()
              ? "spec.allGroups.from: no protected VMs remain on %s. To see each group's active site, run: pgctl status"
                  .formatted(source)
              : Lists.first(delegated, "; ")
                  + ". Follow that run, and answer it if it is waiting, or cancel it");
    }
    long plans =
        groups.stream()
            .map(RecoveryRunSpec.Group::plan)
            .filter(Objects::nonNull)
            .distinct()
            .count();
    if (groups.size() <= RecoveryPlanSpec.MAX_GROUPS && plans <= RecoveryPlanSpec.MAX_STEPS) {
      return Optional.empty();
    }
    return Optional.of(
        "spec.allGroups: %s has %d groups in %d plans, and the limits of a run are %d and %d. Use pgctl failover --all, which creates several runs, or list the groups in spec.groups of several runs"
            .formatted(
                source,
                groups.size(),
                plans,
                RecoveryPlanSpec.MAX_GROUPS,
                RecoveryPlanSpec.MAX_STEPS));
  }
}
