package io.siterecovery.failover.core.plan.resolve;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.GroupRef;
import io.siterecovery.model.RecoveryPlanSpec.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What the sites say about the namespaces of a plan, and the objects that its hooks name.
 *
 * @param objections why the CronJob or Secret of a hook cannot be used, by site and step
 * @param groupOf the group of a VM
 * @param namespaces why a namespace cannot be used, by its name
 */
public record HookChecks(
    Map<At, String> objections,
    Function<SiteObjectName, Optional<GroupId>> groupOf,
    Map<String, String> namespaces) {

  public record At(ClusterId site, String step) {}

  /** The namespaces in which a plan looks for groups or VMs, by field. */
  public static Map<String, List<String>> namespacesOf(RecoveryPlanSpec plan) {
    Map<String, List<String>> named = new LinkedHashMap<>();
    for (int i = 0; i < plan.stages().size(); i++) {
      RecoveryPlanSpec.Selector selector = plan.stages().get(i).selector();
      if (selector != null) {
        named.put("spec.stages[%d].selector.namespaces".formatted(i), selector.namespaces());
      }
    }
    if (plan.suspend() != null) {
      named.put("spec.suspend.namespaces", plan.suspend().namespaces());
    }
    return named;
  }

  /** Nothing is found in a wrong namespace, which would go unnoticed until a recovery. */
  public List<String> namespaceProblems(RecoveryPlanSpec plan) {
    List<String> problems = new ArrayList<>();
    namespacesOf(plan)
        .forEach((field, names) -> {
          for (String name : names) {
            if (namespaces.containsKey(name)) {
              problems.add(
                  "%s: namespace %s %s. Correct the name, or remove it"
                      .formatted(field, name, namespaces.get(name)));
            }
          }
        });
    return problems;
  }

  public boolean havePassed() {
    return objections.isEmpty() && namespaces.isEmpty();
  }

  /** The problems of the hooks that any run of a plan may start, each with its field and fix. */
  public List<String> problems(
      RecoveryPlanSpec plan, RecoveryPlanSpec resolved, Inventory inventory) {
    return inventory.sites().stream()
        .flatMap(target ->
            problems(
                plan, resolved, target, inventory, step -> inventory.allowsTarget(step, target))
                .stream())
        .distinct()
        .toList();
  }

  public List<String> problems(
      RecoveryPlanSpec plan,
      RecoveryPlanSpec resolved,
      ClusterId target,
      Inventory inventory,
      Predicate<Step> applies) {
    return Hook.of(plan).stream()
        .filter(hook -> applies.test(hook.step()))
        .flatMap(hook ->
            objection(hook.step(), hook.atSource() ? inventory.otherThan(target) : target, resolved)
                .map(why -> hook.field() + ": " + why)
                .stream())
        .toList();
  }

  /** A probe needs no consent, so it may only reach the plan's own VMs. */
  public Optional<String> objection(Step hook, ClusterId site, RecoveryPlanSpec resolved) {
    if (hook.probe() == null) {
      return Optional.ofNullable(objections.get(new At(site, hook.name())));
    }
    SiteObjectName vm = Hook.object(hook);
    boolean isMember =
        groupOf
            .apply(vm)
            .map(group -> new GroupRef(group.namespace(), group.name()))
            .filter(group ->
                resolved.stages().stream().anyMatch(stage -> stage.namedGroups().contains(group)))
            .isPresent();
    return isMember
        ? Optional.empty()
        : Optional.of(
            "%s is not a VM of the plan's groups. Add its group, or correct the name"
                .formatted(vm));
  }
}
