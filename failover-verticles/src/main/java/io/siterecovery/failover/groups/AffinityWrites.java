package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.adapter.Fallbacks;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.group.membership.AffinityPolicy;
import io.siterecovery.failover.core.group.membership.RolloutStrategy;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.ReplicaAffinity;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the {@link ReplicaAffinity} of VMs, but never so that a guest would need a restart. */
final class AffinityWrites {

  /** How long it is remembered that a cluster stages changes. The opposite is never cached. */
  private static final Duration STAGED_TTL = Duration.ofMinutes(1);

  private final Ports ports;
  private final TenantView view;
  private final Map<String, Instant> stagedUntil = new HashMap<>();

  AffinityWrites(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
  }

  /**
   * Fails if the VM has changed since it was observed.
   *
   * @return the VM afterwards; empty if nothing was written
   */
  Future<Optional<GenericKubernetesResource>> write(
      FactKey key, VirtualMachineFact observed, Map<String, Integer> weights) {
    KubernetesApi cluster = ports.cluster(key.cluster());
    Optional<VirtualMachineInstanceFact> instance =
        view.get(
            VirtualMachineInstanceFact.class,
            key.cluster(),
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            key.namespace(),
            key.name());
    Future<Boolean> harmless =
        AffinityPolicy.isBetweenRuns(observed, instance)
            ? Future.succeededFuture(true)
            : updatesLive(key.cluster());
    String version = observed.meta().resourceVersion();
    return harmless
        .compose(yes ->
            yes
                ? cluster.get(ResourceKind.VIRTUAL_MACHINE, key.namespace(), key.name(), version)
                : Future.succeededFuture(Optional.<GenericKubernetesResource>empty()))
        .map(found ->
            found
                .map(KubernetesJson::tree)
                .map(vm -> ReplicaAffinity.patch(vm, weights))
                .filter(patch -> !patch.isEmpty()))
        .compose(patch ->
            patch.isEmpty()
                ? Future.succeededFuture(Optional.empty())
                : send(key, patch.get(), version).map(Optional::of));
  }

  private Future<GenericKubernetesResource> send(FactKey key, ObjectNode patch, String version) {
    patch.withObject("/metadata").put("resourceVersion", version);
    return ResponseFacts.evictIfNotFound(
        view,
        key,
        ports
            .cluster(key.cluster())
            .mergePatch(ResourceKind.VIRTUAL_MACHINE, key.namespace(), key.name(), patch));
  }

  /** KubeVirt lets every authenticated user list its resource, so this needs no role of ours. */
  private Future<Boolean> updatesLive(String cluster) {
    Instant now = ports.clock().instant();
    if (now.isBefore(stagedUntil.getOrDefault(cluster, Instant.EPOCH))) {
      return Future.succeededFuture(false);
    }
    return ports
        .cluster(cluster)
        .list(ResourceKind.KUBEVIRT, null, null)
        .recover(failure ->
            Fallbacks.isForbidden(failure) || ResponseFacts.isNotFound(failure)
                ? Future.succeededFuture(List.of())
                : Future.failedFuture(failure))
        .map(found -> {
          boolean live =
              !found.isEmpty()
                  && found.stream()
                      .map(KubernetesJson::tree)
                      .allMatch(RolloutStrategy::isLiveUpdate);
          if (!live) {
            stagedUntil.put(cluster, now.plus(STAGED_TTL));
          }
          return live;
        });
  }
}
