package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Tenant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts the VMs of a deployment that would not fail over, for the reasons that {@code pgctl list
 * unprotected} shows.
 */
public record UnprotectedVms(TenantView view, GroupViews views, Tenant tenant) {
  public Map<String, Integer> byReason() {
    Map<String, Integer> counts = new HashMap<>();
    reasons().values().forEach(reason -> counts.merge(reason, 1, Integer::sum));
    return counts;
  }

  public Map<ObjectName, String> reasons() {
    Map<ObjectName, String> reasons = new HashMap<>();
    Map<ObjectName, String> reported = reported();
    Set<String> tests =
        view.list(FactKey.QUORUM, ResourceKind.TEST_FAILOVER, tenant.namespace()).values().stream()
            .map(test ->
                ((CustomResourceFact) test)
                    .spec()
                    .path("testNamespace")
                    .asText(CloneNames.DEFAULT_NAMESPACE))
            .collect(Collectors.toSet());
    for (ClusterId site : views.sites()) {
      for (String namespace : view.namespaces(site.name(), ResourceKind.VIRTUAL_MACHINE)) {
        if (!tests.contains(namespace)) {
          view.list(site.name(), ResourceKind.VIRTUAL_MACHINE, namespace)
              .forEach((name, fact) -> {
                ObjectName vm = new ObjectName(namespace, name);
                reason(vm, (VirtualMachineFact) fact, reported)
                    .ifPresent(reason ->
                        reasons.merge(
                            vm,
                            reason,
                            (one, other) -> one.equals(UnprotectedVm.EXEMPT) ? one : other));
              });
        }
      }
    }
    return reasons;
  }

  private Optional<String> reason(
      ObjectName vm, VirtualMachineFact fact, Map<ObjectName, String> reported) {
    Map<String, String> annotations = fact.meta().annotations();
    boolean isStandbyCopy = annotations.containsKey(ApiGroups.COPY_OF) && fact.halted();
    if (isStandbyCopy
        || (!reported.containsKey(vm) && views.memberOf(vm.namespace(), vm.name()).isPresent())) {
      return Optional.empty();
    }
    return Optional.of(
        annotations.containsKey(ApiGroups.UNPROTECTED_BECAUSE)
            ? UnprotectedVm.EXEMPT
            : reported.getOrDefault(vm, UnprotectedVm.NO_GROUP));
  }

  /**
   * The entries of {@code status.unprotected}. The status at an unreachable site is not updated, so
   * it does not count.
   */
  private Map<ObjectName, String> reported() {
    Map<ObjectName, String> reported = new HashMap<>();
    for (String cluster :
        Stream.concat(
                views.sites().stream().filter(views::known).map(ClusterId::name),
                Stream.of(FactKey.QUORUM))
            .toList()) {
      for (String namespace : view.namespaces(cluster, ResourceKind.PROTECTION_GROUP)) {
        for (ClusterFact fact :
            view.list(cluster, ResourceKind.PROTECTION_GROUP, namespace).values()) {
          CustomResourceFact group = (CustomResourceFact) fact;
          String ofVms =
              cluster.equals(FactKey.QUORUM)
                  ? group.spec().findPath("namespace").asText()
                  : namespace;
          group
              .status()
              .path("unprotected")
              .forEach(vm ->
                  reported.put(
                      new ObjectName(ofVms, vm.path("name").asText()), vm.path("reason").asText()));
        }
      }
    }
    return reported;
  }
}
