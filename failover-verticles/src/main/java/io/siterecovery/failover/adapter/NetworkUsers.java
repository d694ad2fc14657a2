package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.network.UnusedCopies;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds out whether a Service, route or policy applies to a workload that runs, or may run, at its
 * site.
 */
public record NetworkUsers(Ports ports, TenantView view, ClusterId site, String namespace) {
  /** A VM whose original is gone may have to run here, and then needs its Services and policies. */
  private Set<String> withOriginal(Set<String> fenced) {
    String other =
        site.name().equals(ports.tenant().primary())
            ? ports.tenant().dr()
            : ports.tenant().primary();
    return fenced.stream()
        .filter(vm ->
            view.get(VirtualMachineFact.class, other, ResourceKind.VIRTUAL_MACHINE, namespace, vm)
                .filter(original -> !original.meta().deleting())
                .isPresent())
        .collect(Collectors.toSet());
  }

  public UnusedCopies copies() {
    return new UnusedCopies(
        namespace,
        view.network().at(site, namespace),
        view.fence(site.name(), namespace)
            .map(fence -> withOriginal(fence.claims().keySet()))
            .orElse(Set.of()));
  }

  /** Pods are not watched for this, so the API server is asked. */
  public Future<Boolean> isInUse(ObjectRef id, JsonNode object) {
    UnusedCopies here = copies();
    if (here.appliesToVm(id.kind(), object)) {
      return Future.succeededFuture(true);
    }
    return ports
        .cluster(site.name())
        .find(
            ResourceKind.POD,
            namespace,
            null,
            pod ->
                !RunningVms.isFinal(pod)
                    && !here.fenced().contains(RunningVms.vmOf(pod))
                    && new PodSelection(here.site(), List.of(pod.at("/metadata/labels")))
                        .applies(id.kind(), object))
        .map(pods -> !pods.isEmpty());
  }
}
