package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.definition.Overwrite;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.network.NetworkPolicy;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which policies of one kind a group copies. Policies add up, so a default-deny that is
 * copied without the policies that allow traffic would cut off the other workloads of the
 * namespace.
 *
 * <p>Safety: no write is the first to restrict the traffic of another workload, unless that is a VM
 * whose own group includes policies. Any other VM that a copy selects gets all of its policies,
 * which are called companions here. A copy is held back and never narrowed, because a narrowed
 * selector would not cover a member whose labels change at the other site.
 */
final class PolicyCopies {
  private final ResourceKind kind;
  private final SiteObjects target;
  private final ClusterId to;
  private final List<Neighbor> neighbors;
  private final List<JsonNode> own;
  private final List<JsonNode> companions;

  /**
   * @param own the policies that select a member
   */
  PolicyCopies(
      ResourceKind kind,
      List<JsonNode> own,
      SiteObjects source,
      SiteObjects target,
      ClusterId to,
      List<Neighbor> neighbors) {
    this.kind = kind;
    this.own = own;
    this.target = target;
    this.to = to;
    this.neighbors = neighbors;
    this.companions = own.isEmpty() ? List.of() : companions(kind, own, source);
  }

  /**
   * VMs count wherever they run now, because they may fail over when nothing can be copied any
   * more. A copy is no companion: its original may have been deleted on purpose.
   */
  private static List<JsonNode> companions(
      ResourceKind kind, List<JsonNode> own, SiteObjects source) {
    List<JsonNode> pods = new ArrayList<>();
    source.of(ResourceKind.VIRTUAL_MACHINE).stream().map(PodSelection::labelsOf).forEach(pods::add);
    Stream.of("job", "http", "probe").map(PodSelection::labelsOfHook).forEach(pods::add);
    List<JsonNode> rest = new ArrayList<>(source.of(kind).objects().values());
    rest.removeIf(policy ->
        own.contains(policy)
            || ObjectSummary.isCopy(policy)
            || IncludedResources.isDeleting(policy));
    List<JsonNode> all = new ArrayList<>();
    for (List<JsonNode> added = own; !added.isEmpty() && !rest.isEmpty(); ) {
      List<NetworkPolicy> policies = added.stream().map(NetworkPolicy::new).toList();
      List<JsonNode> selected =
          take(pods, pod -> policies.stream().anyMatch(policy -> policy.selects(pod)));
      added = take(rest, policy -> selected.stream().anyMatch(new NetworkPolicy(policy)::selects));
      all.addAll(added);
    }
    return all;
  }

  private static List<JsonNode> take(List<JsonNode> from, Predicate<JsonNode> which) {
    List<JsonNode> taken = new ArrayList<>();
    from.removeIf(one -> which.test(one) && taken.add(one));
    return taken;
  }

  Stream<JsonNode> all() {
    return Stream.concat(companions.stream(), own.stream());
  }

  /** The policies that may be compared and written now. */
  Stream<JsonNode> toSync() {
    return Stream.concat(companions.stream().filter(this::isDue), own.stream())
        .filter(policy -> obstacle(policy).isEmpty());
  }

  /** A companion's VM may run at the other site, where an edit of its policy is no drift. */
  private boolean isDue(JsonNode companion) {
    return copyOf(companion)
        .map(copy ->
            (differ(companion, copy) || Provenance.of(copy, companion) == Provenance.UNSEALED)
                && new Overwrite(kind, companion, copy).isUneditedCopy())
        .orElse(true);
  }

  boolean selectsMember(JsonNode policy) {
    return own.contains(policy);
  }

  /** Whether the policy has a copy that follows it, but has other rules. */
  boolean isOutdated(JsonNode policy) {
    return copyOf(policy)
        .filter(copy -> differ(policy, copy) && new Overwrite(kind, policy, copy).isSyncedCopy())
        .isPresent();
  }

  /** Why the policy must not be written to the other site now. */
  Optional<String> obstacle(JsonNode policy) {
    if (copyOf(policy).isPresent() && !isOutdated(policy)) {
      return Optional.empty();
    }
    return Stream.of(ResourceKind.POD, ResourceKind.VIRTUAL_MACHINE)
        .flatMap(needed -> target.of(needed).problem(needed, to).stream())
        .findFirst()
        .or(() ->
            neighbors.stream()
                .filter(neighbor -> wouldRestrict(policy, neighbor))
                .flatMap(neighbor -> harm(policy, neighbor).stream())
                .findFirst());
  }

  private Optional<String> harm(JsonNode policy, Neighbor neighbor) {
    if (!neighbor.wantsPolicies()) {
      return Optional.of(
          "it would cut off %s on %s. Give that workload a policy with the same policyTypes there, or include NetworkPolicies in its group"
              .formatted(neighbor.name(), to));
    }
    return companions.stream()
        .filter(companion ->
            own.contains(policy)
                && copyOf(companion).isEmpty()
                && neighbor.isSelectedBy(kind, companion))
        .findFirst()
        .map(companion ->
            "%s on %s needs %s first"
                .formatted(neighbor.name(), to, ObjectSummary.name(companion)));
  }

  /** An edit can also restrict a workload by removing the rule that allowed its traffic. */
  private boolean wouldRestrict(JsonNode policy, Neighbor neighbor) {
    Map<String, JsonNode> before = target.of(kind).objects();
    Map<String, JsonNode> after = new HashMap<>(before);
    after.put(ObjectSummary.name(policy), policy);
    return Stream.of(NetworkPolicy.INGRESS, NetworkPolicy.EGRESS)
        .anyMatch(direction ->
            isOpen(neighbor, direction, before.values())
                && !isOpen(neighbor, direction, after.values()));
  }

  /** Whether the policies allow all traffic of a workload in one direction. */
  private boolean isOpen(Neighbor neighbor, String direction, Collection<JsonNode> policies) {
    List<NetworkPolicy> isolating =
        policies.stream()
            .filter(policy -> neighbor.isSelectedBy(kind, policy))
            .map(NetworkPolicy::new)
            .filter(policy -> policy.isolates(neighbor.labels(), direction))
            .toList();
    // A rule without peers and ports matches everything.
    return isolating.isEmpty()
        || isolating.stream()
            .flatMap(policy -> policy.rules(direction).valueStream())
            .anyMatch(rule -> rule.valueStream().allMatch(JsonNode::isEmpty));
  }

  private Optional<JsonNode> copyOf(JsonNode policy) {
    return target.of(kind).get(ObjectSummary.name(policy));
  }

  private static boolean differ(JsonNode policy, JsonNode copy) {
    return !policy.path("spec").equals(copy.path("spec"));
  }
}
