package io.siterecovery.failover.guard;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.common.DirectRelease;
import io.siterecovery.common.SiteVms;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the start guards on the Namespaces of one site, and caches them. */
final class GuardedNamespaces {

  private static final Logger LOG = LoggerFactory.getLogger(GuardedNamespaces.class);

  /** Namespaces are not watched. This is just below the interval of the periodic resync. */
  private static final Duration CACHE_TTL = Duration.ofSeconds(290);

  private record Stored(StartGuard guard, String resourceVersion) {}

  private final KubernetesApi cluster;
  private final String deployment;
  private final Map<String, Stored> stored = new HashMap<>();
  private final Set<String> refused = new HashSet<>();
  private Instant listedAt = Instant.EPOCH;
  private boolean mayList;

  GuardedNamespaces(KubernetesApi cluster, String deployment) {
    this.cluster = cluster;
    this.deployment = deployment;
  }

  void invalidate() {
    listedAt = Instant.EPOCH;
  }

  void refresh(Instant now) {
    if (now.minus(CACHE_TTL).isBefore(listedAt)) {
      return;
    }
    refused.clear();
    try {
      var found = await(cluster.list(ResourceKind.NAMESPACE, null, StartGuard.label(deployment)));
      stored.clear();
      found.forEach(this::store);
      mayList = true;
    } catch (KubernetesFailure e) {
      if (e.reason() != KubernetesFailure.Reason.FORBIDDEN) {
        throw e;
      }
      mayList = false;
      warn("*", e);
    }
    listedAt = now;
  }

  /** The boot IDs of the site's Nodes, according to the API server. */
  Future<Set<String>> boots() {
    return cluster
        .list(ResourceKind.NODE, null, null)
        .map(nodes ->
            DirectRelease.boots(nodes.stream().<JsonNode>map(KubernetesJson::tree).toList()));
  }

  Set<String> names() {
    return Set.copyOf(stored.keySet());
  }

  Optional<StartGuard> of(String namespace) {
    return Optional.ofNullable(stored.get(namespace)).map(Stored::guard);
  }

  /** Whether the cluster has refused a guard there. It is asked again after the next refresh. */
  boolean isRefused(String namespace) {
    return !listedAt.equals(Instant.EPOCH) && (!mayList || refused.contains(namespace));
  }

  /**
   * Replaces the cached guard, provided that the Namespace has not changed since it was read.
   *
   * @param next empty to remove the guard
   */
  Future<?> write(String namespace, Optional<StartGuard> next) {
    ObjectNode patch =
        next.map(guard -> guard.patch(deployment)).orElseGet(() -> StartGuard.removal(deployment));
    return version(namespace)
        .compose(version -> {
          patch.withObject("/metadata").put("resourceVersion", version);
          return cluster.mergePatch(ResourceKind.NAMESPACE, "", namespace, patch);
        })
        .onSuccess(this::store)
        .<Void>mapEmpty()
        .recover(e -> failed(namespace, e));
  }

  private Future<String> version(String namespace) {
    Stored known = stored.get(namespace);
    if (known != null) {
      return Future.succeededFuture(known.resourceVersion());
    }
    return cluster
        .get(ResourceKind.NAMESPACE, "", namespace)
        .map(found -> {
          if (found.isEmpty()) {
            throw new KubernetesFailure(KubernetesFailure.Reason.NOT_FOUND, 404, namespace);
          }
          if (StartGuard.of(deployment, KubernetesJson.tree(found.get())).isPresent()) {
            throw new KubernetesFailure(
                KubernetesFailure.Reason.CONFLICT,
                409,
                "namespace " + namespace + " already has a start guard");
          }
          return found.get().getMetadata().getResourceVersion();
        });
  }

  private Future<Void> failed(String namespace, Throwable e) {
    switch (e instanceof KubernetesFailure f ? f.reason() : KubernetesFailure.Reason.OTHER) {
      case NOT_FOUND -> stored.remove(namespace);
      case FORBIDDEN, INVALID -> {
        refused.add(namespace);
        warn(namespace, e);
      }
      default -> {
        invalidate();
        return Future.failedFuture(e);
      }
    }
    return Future.succeededFuture();
  }

  private void warn(String namespace, Throwable e) {
    LOG.atWarn()
        .addKeyValue("tenant", deployment)
        .addKeyValue("cluster", cluster.name())
        .addKeyValue("namespace", namespace)
        .addKeyValue("reason", String.valueOf(e.getMessage()))
        .log("cannot update the start guard");
  }

  private void store(GenericKubernetesResource namespace) {
    String name = namespace.getMetadata().getName();
    String version = namespace.getMetadata().getResourceVersion();
    StartGuard.of(deployment, KubernetesJson.tree(namespace))
        .ifPresentOrElse(
            guard -> stored.put(name, new Stored(guard, version)), () -> stored.remove(name));
  }

  /** Those of the VMs that are set to run or have an instance, according to the API server. */
  Future<Set<String>> alive(String namespace, Set<String> vms) {
    if (vms.isEmpty()) {
      return Future.succeededFuture(Set.of());
    }
    Set<String> alive = new HashSet<>();
    return cluster
        .find(ResourceKind.VIRTUAL_MACHINE, namespace, null, vm -> !SiteVms.isHalted(vm))
        .onSuccess(alive::addAll)
        // Read last, because a halted VM gets no new instance.
        .compose(_ ->
            cluster.find(
                ResourceKind.VIRTUAL_MACHINE_INSTANCE,
                namespace,
                null,
                instance -> !SiteVms.isFinal(instance)))
        .map(instances -> {
          alive.addAll(instances);
          alive.retainAll(vms);
          return alive;
        });
  }
}
