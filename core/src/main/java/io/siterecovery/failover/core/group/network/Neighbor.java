package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.network.NetworkNames;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A workload outside a group that runs in its namespace at the standby site, where the group's
 * copies may select it.
 *
 * @param name with its kind, for messages
 * @param wantsPolicies whether it is a VM whose own group includes NetworkPolicies
 */
record Neighbor(String name, JsonNode labels, boolean wantsPolicies, boolean hasSecondaryNetwork) {
  static List<Neighbor> of(
      SiteObjects target, Set<String> members, Predicate<String> wantsPolicies) {
    return target.of(ResourceKind.POD).stream()
        .filter(pod -> isWorkload(pod) && !members.contains(KeptAddresses.vmOf(pod)))
        .map(pod -> of(pod, target, wantsPolicies))
        .toList();
  }

  private static Neighbor of(JsonNode pod, SiteObjects target, Predicate<String> wantsPolicies) {
    String vm = KeptAddresses.vmOf(pod);
    return new Neighbor(
        vm.isEmpty() ? "pod " + ObjectSummary.name(pod) : "VM " + vm,
        target
            .of(ResourceKind.VIRTUAL_MACHINE)
            .get(vm)
            .map(PodSelection::labelsOf)
            .orElseGet(() -> pod.at("/metadata/labels")),
        !vm.isEmpty() && wantsPolicies.test(vm),
        !ObjectSummary.annotation(pod, NetworkNames.MULTUS).isEmpty());
  }

  /**
   * The pods of Jobs stay for days after they have ended. Those that hold a hotplugged or
   * replicated disk need no network.
   */
  private static boolean isWorkload(JsonNode pod) {
    return ObjectSummary.owner(pod, "Job").isEmpty()
        && ObjectSummary.owner(pod, "Pod").isEmpty()
        && !pod.at("/metadata/labels").has("drbd.io/resource");
  }

  /** Whether a policy or Service applies to the workload. */
  boolean isSelectedBy(ResourceKind kind, JsonNode object) {
    return (hasSecondaryNetwork || !kind.equals(ResourceKind.MULTI_NETWORK_POLICY))
        && new PodSelection(SiteObjects.NONE, List.of(labels)).applies(kind, object);
  }
}
