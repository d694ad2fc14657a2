package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.RunningVms;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds VMs that could not be scheduled at the standby site because their required pod affinity
 * matches no pod there. Pods are not watched, so the API servers are polled. Other namespaces are
 * not searched, because the result would reveal their labels.
 */
final class PodAffinityCheck {

  static final Duration CACHE_TTL = Duration.ofSeconds(60);

  /**
   * @param pods namespace and label selector of the affinity term
   */
  private record Rule(String vm, String pods) {

    String namespace() {
      return pods.split(" ", 2)[0];
    }

    String selector() {
      return pods.split(" ", 2)[1];
    }
  }

  private record CachedResult(
      Direction direction, List<Rule> rules, Instant until, List<String> waiting) {}

  private final Ports ports;
  private final Map<GroupId, CachedResult> results = new HashMap<>();

  PodAffinityCheck(Ports ports) {
    this.ports = ports;
  }

  /** One message per unschedulable VM, naming the missing pods. */
  List<String> waiting(GroupId group, GroupObservation observed, Direction direction) {
    List<Member> members =
        observed.site(direction.from()).map(GroupObservation.Site::members).orElse(List.of());
    List<Rule> rules =
        members.stream()
            .flatMap(member -> rules(member).stream())
            .filter(rule -> rule.namespace().equals(group.namespace()))
            .toList();
    if (rules.isEmpty()) {
      results.remove(group);
      return List.of();
    }
    CachedResult last = results.get(group);
    if (last != null
        && last.direction().equals(direction)
        && last.rules().equals(rules)
        && last.until().isAfter(observed.now())) {
      return last.waiting();
    }
    Set<String> names = members.stream().map(Member::name).collect(Collectors.toSet());
    List<String> waiting =
        rules.stream()
            .filter(rule -> await(isUnmet(rule, names, direction)))
            .map(rule ->
                "VM %s cannot be scheduled on %s until a pod matching %s runs in namespace %s (required podAffinity)"
                    .formatted(rule.vm(), direction.to(), rule.selector(), rule.namespace()))
            .toList();
    results.put(group, new CachedResult(direction, rules, observed.now().plus(CACHE_TTL), waiting));
    return waiting;
  }

  /** When the cached result expires; empty if no VM of the group has such a rule. */
  Optional<Instant> requeueAt(GroupId group) {
    return Optional.ofNullable(results.get(group)).map(CachedResult::until);
  }

  void forget(GroupId group) {
    results.remove(group);
  }

  /** A failed call does not count as an unmet rule. */
  private Future<Boolean> isUnmet(Rule rule, Set<String> members, Direction direction) {

    return has(direction.to(), rule, _ -> true)
        .compose(there ->
            there
                ? Future.succeededFuture(there)
                : has(direction.from(), rule, pod -> members.contains(RunningVms.vmOf(pod))))
        .map(met -> !met)
        .otherwise(false);
  }

  private Future<Boolean> has(ClusterId site, Rule rule, Predicate<JsonNode> which) {
    return ports
        .cluster(site.name())
        .find(
            ResourceKind.POD,
            rule.namespace(),
            rule.selector(),
            which.and(pod -> !RunningVms.isFinal(pod)))
        .map(found -> !found.isEmpty());
  }

  private static List<Rule> rules(Member member) {
    return member
        .vm()
        .map(VirtualMachineFact::definition)
        .map(VirtualMachineDefinition::host)
        .map(HostNeeds::beside)
        .orElse(List.of())
        .stream()
        .map(pods -> new Rule(member.name(), pods))
        .toList();
  }
}
