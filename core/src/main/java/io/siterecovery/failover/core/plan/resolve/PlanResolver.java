package io.siterecovery.failover.core.plan.resolve;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Lists;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.GroupRef;
import io.siterecovery.model.RecoveryPlanSpec.Selector;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryPlanSpec.Step;
import io.siterecovery.model.RecoveryPlanSpec.When;
import io.siterecovery.model.RecoveryPlanSpecBuilder;
import io.siterecovery.model.RecoveryPlanSpecStageBuilder;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates a plan, and replaces its selectors with the groups that they select. */
public final class PlanResolver {

  /**
   * @param plan without the groups and steps that have a problem, so that an emergency can run it
   * @param problems each names a field and its fix; the plan is valid only if there are none
   */
  public record Resolution(RecoveryPlanSpec plan, List<String> problems) {

    public int groupCount() {
      return plan.stages().stream().mapToInt(stage -> stage.namedGroups().size()).sum();
    }

    public List<String> groups() {
      return plan.stages().stream()
          .flatMap(stage -> stage.namedGroups().stream())
          .map(Steps::nameOf)
          .toList();
    }

    /** The groups that the same plan had, and that a site may have taken with it. */
    public List<String> lost(RecoveryPlanStatus before, long generation, Inventory inventory) {
      if (inventory.bothSites()
          || before.groups() == null
          || !Long.valueOf(generation).equals(before.observedGeneration())) {
        return List.of();
      }
      Set<String> found = Set.copyOf(groups());
      return before.groups().stream().filter(group -> !found.contains(group)).toList();
    }

    public Resolution without(List<String> lost) {
      if (lost.isEmpty()) {
        return this;
      }
      String problem =
          "spec.stages: the plan included %s before a site became unreachable. Label or recreate these groups at the other site, or fail them over separately"
              .formatted(Lists.first(lost, ", "));
      return new Resolution(plan, Stream.concat(Stream.of(problem), problems.stream()).toList());
    }

    public String message() {
      return Lists.first(problems, "; ");
    }
  }

  private final Inventory inventory;
  private final Set<GroupId> existing;
  private final List<String> problems = new ArrayList<>();
  private final Set<GroupId> placed = new HashSet<>();
  private int keptSteps;

  /** The field that first names each group or step. */
  private final Map<String, String> namedAt = new HashMap<>();

  private PlanResolver(Inventory inventory) {
    this.inventory = inventory;
    this.existing =
        inventory.groups().stream().map(Inventory.Group::id).collect(Collectors.toSet());
  }

  /**
   * @param applies the steps to keep; all steps are validated
   */
  public static Resolution resolve(
      RecoveryPlanSpec plan, Inventory inventory, Predicate<Step> applies) {
    return new PlanResolver(inventory).resolve(plan, applies);
  }

  /**
   * Also finds what only some runs would be refused for, and what keeps scheduled tests from
   * starting.
   */
  public static Resolution inspect(RecoveryPlanSpec plan, Inventory inventory, HookChecks hooks) {
    Resolution resolved = resolve(plan, inventory, _ -> true);
    List<String> problems = new ArrayList<>(resolved.problems());
    problems.addAll(hooks.namespaceProblems(plan));
    problems.addAll(hooks.problems(plan, resolved.plan(), inventory));
    try {
      Optional.ofNullable(plan.testSchedule()).ifPresent(ScheduledTestPolicy::times);
    } catch (IllegalArgumentException e) {
      problems.add("spec.testSchedule." + e.getMessage());
    }
    return new Resolution(resolved.plan(), problems);
  }

  /** The plan of a run with {@code allGroups}: one stage for each priority. */
  public static Resolution allGroups(ClusterId from, Inventory inventory) {
    Map<Integer, List<GroupRef>> byPriority = new TreeMap<>();
    inventory.groups().stream()
        .filter(group -> group.sites().contains(from))
        .sorted(Comparator.comparing(group -> group.id().toString()))
        .forEach(group ->
            byPriority
                .computeIfAbsent(group.priority(), _ -> new ArrayList<>())
                .add(ref(group.id())));
    List<Stage> stages = new ArrayList<>();
    byPriority.forEach((priority, groups) ->
        stages.add(
            RecoveryPlanSpecStageBuilder.builder()
                .name("priority-" + priority)
                .groups(groups)
                .build()));
    Resolution all =
        new Resolution(RecoveryPlanSpecBuilder.builder().stages(stages).build(), List.of());
    if (stages.isEmpty()) {
      return new Resolution(
          all.plan(),
          List.of(
              "spec.allGroups.from: no group has VMs on %s. To see each group's active site, run: pgctl status"
                  .formatted(from)));
    }
    return all.groupCount() <= RecoveryPlanSpec.MAX_GROUPS
        ? all
        : new Resolution(
            all.plan(),
            List.of(
                "spec.allGroups: %s has %d groups, and the limit of a run is %d. Split them into plans"
                    .formatted(from, all.groupCount(), RecoveryPlanSpec.MAX_GROUPS)));
  }

  /** The plan of a run with {@code groups}. A group that does not exist fails only its own step. */
  public static Resolution independent(List<RecoveryRunSpec.Group> groups) {
    List<GroupRef> named =
        groups.stream()
            .map(group -> new GroupRef(group.namespace(), group.name()))
            .distinct()
            .toList();
    return new Resolution(
        RecoveryPlanSpecBuilder.builder()
            .stages(
                List.of(RecoveryPlanSpecStageBuilder.builder().name("all").groups(named).build()))
            .build(),
        List.of());
  }

  /**
   * Whether a run of this type and target includes a step. Hooks act on production, so a test
   * includes only probes, and the steps that ask for it.
   */
  public static Predicate<Step> appliesTo(
      RecoveryPlanSpec plan, String type, ClusterId target, Inventory inventory) {
    return step -> {
      List<String> types = step.when() == null ? null : step.when().types();
      boolean atSource =
          plan.stepsBeforeStop().contains(step) || plan.stepsAfterRollback().contains(step);
      return (!atSource || type.equals(RecoveryRunSpec.PLANNED))
          && (types == null
              ? !type.equals(RecoveryRunSpec.TEST) || step.probe() != null
              : types.contains(type))
          && inventory.allowsTarget(step, target);
    };
  }

  private Resolution resolve(RecoveryPlanSpec plan, Predicate<Step> applies) {
    List<Step> beforeStop = steps("spec.beforeStop", plan.stepsBeforeStop(), applies);
    List<Stage> stages = new ArrayList<>();
    for (Stage stage : plan.stages()) {
      String field = "spec.stages[%d]".formatted(stages.size());
      stages.add(
          RecoveryPlanSpecStageBuilder.builder()
              .name(stage.name())
              .groups(groups(field, stage))
              .before(steps(field + ".before", stage.stepsBefore(), applies))
              .after(steps(field + ".after", stage.stepsAfter(), applies))
              .onFailure(stage.onFailure())
              .build());
    }
    List<Step> verify = steps("spec.verify", plan.stepsToVerify(), applies);
    List<Step> afterRollback = steps("spec.afterRollback", plan.stepsAfterRollback(), applies);
    for (int i = 0; i < plan.stepsAfterRollback().size(); i++) {
      if (plan.stepsAfterRollback().get(i).approval() != null) {
        problems.add(
            "spec.afterRollback[%d].approval: a rollback cannot wait for an approval. Remove the step"
                .formatted(i));
      }
    }
    checkLimit("groups", placed.size(), RecoveryPlanSpec.MAX_GROUPS);
    checkLimit("steps", plan.steps().count(), RecoveryPlanSpec.MAX_STEPS);
    if (placed.isEmpty() && problems.isEmpty()) {
      problems.add("spec.stages: the plan has no groups. Add groups or a selector to a stage");
    }
    return new Resolution(
        RecoveryPlanSpecBuilder.builder()
            .stages(stages)
            .rtoSeconds(plan.rtoSeconds())
            .suspend(plan.suspend())
            .beforeStop(beforeStop)
            .verify(verify)
            .afterRollback(afterRollback)
            .build(),
        List.copyOf(problems));
  }

  private List<GroupRef> groups(String field, Stage stage) {
    List<GroupId> members = new ArrayList<>();
    for (GroupRef named : stage.namedGroups()) {
      String at = "%s.groups[%d]".formatted(field, members.size());
      GroupId group = new GroupId(named.namespace(), named.name());
      members.add(group);
      String earlier = namedAt.putIfAbsent(group.toString(), at);
      if (earlier != null) {
        problems.add(
            "%s: %s is already named in %s. Remove one of them".formatted(at, group, earlier));
      } else if (!existing.contains(group)) {
        problems.add(
            "%s: the deployment has no ProtectionGroup %s. Create it, or correct the name"
                .formatted(at, group));
      }
    }
    if (stage.selector() != null) {
      members.addAll(selected(field + ".selector", stage.selector()));
    }
    List<GroupRef> kept = new ArrayList<>();
    for (GroupId member : members) {
      if (existing.contains(member)
          && placed.add(member)
          && placed.size() <= RecoveryPlanSpec.MAX_GROUPS) {
        kept.add(ref(member));
      }
    }
    return List.copyOf(kept);
  }

  private List<GroupId> selected(String field, Selector selector) {
    Map<String, String> wanted = Objects.requireNonNullElse(selector.matchLabels(), Map.of());
    List<GroupId> selected =
        inventory.groups().stream()
            .filter(group -> selector.namespaces().contains(group.id().namespace()))
            .filter(group -> group.labels().entrySet().containsAll(wanted.entrySet()))
            .map(Inventory.Group::id)
            .sorted(Comparator.comparing(GroupId::toString))
            .toList();
    if (selected.isEmpty()) {
      problems.add(
          field + ": no ProtectionGroup matches. Label the groups, or correct the selector");
    }
    return selected;
  }

  private List<Step> steps(String field, List<Step> steps, Predicate<Step> applies) {
    List<Step> kept = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (check("%s[%d]".formatted(field, i), step)
          && applies.test(step)
          && ++keptSteps <= RecoveryPlanSpec.MAX_STEPS) {
        kept.add(step);
      }
    }
    return List.copyOf(kept);
  }

  /** Returns whether the step can run. */
  private boolean check(String field, Step step) {
    String earlier = namedAt.putIfAbsent(step.name(), field);
    if (earlier != null) {
      problems.add(
          "%s.name: %s is already the name of %s. Rename one of them"
              .formatted(field, step.name(), earlier));
    }
    boolean hasAction =
        Stream.of(step.approval(), step.job(), step.http(), step.probe())
            .anyMatch(Objects::nonNull);
    if (!hasAction) {
      problems.add(
          field
              + ": the step has no action that this release supports. Set approval, job, http or probe");
    }
    Optional.ofNullable(step.when()).map(When::targets).orElse(List.of()).stream()
        .filter(site -> inventory.siteOf().apply(site).isEmpty())
        .forEach(site -> problems.add(inventory.unknownSite(field + ".when.targets", site)));
    return earlier == null && hasAction;
  }

  private void checkLimit(String what, long count, int limit) {
    if (count > limit) {
      problems.add(
          "spec.stages: the plan has %d %s, and the limit is %d. Split it into several plans"
              .formatted(count, what, limit));
    }
  }

  private static GroupRef ref(GroupId group) {
    return new GroupRef(group.namespace(), group.name());
  }
}
