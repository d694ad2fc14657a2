package io.siterecovery.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.agent.core.ActionGuard.Owner;
import io.siterecovery.events.drbd.DrbdActionRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Confirms on the node's own cluster that a resource belongs to the sender of a request: its
 * PersistentVolume is bound in the request's namespace, and a VM there has the deployment's fencing
 * token.
 *
 * <p>The control plane cannot establish that. It knows a cluster only through a tenant's
 * kubeconfig, which may lead to an API server that reports another cluster's id and volumes.
 *
 * <p>Lookups run one at a time, so the hundreds of requests of a site loss share the same lists.
 */
final class VolumeOwners {

  private static final String VOLUMES = "/api/v1/persistentvolumes";
  private static final int MAX_SINGLE_READS = 8;
  private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final KubernetesCalls calls;
  private final Set<Owner> confirmed = new HashSet<>();
  private Map<String, Set<String>> listed = Map.of();
  private int singleReads;
  private @Nullable IOException failure;
  private long failedAt;
  private long cachedAt = System.nanoTime();

  VolumeOwners(KubernetesAccess access) {
    this.calls = new KubernetesCalls(access);
  }

  /**
   * The sender, if it owns the resource. The request's names must have been validated.
   *
   * @throws IOException if the API server is unreachable or denies a call
   */
  synchronized Optional<Owner> confirm(DrbdActionRequest request)
      throws IOException, InterruptedException {
    if (System.nanoTime() - cachedAt > CACHE_NANOS) {
      confirmed.clear();
      listed = Map.of();
      singleReads = 0;
      cachedAt = System.nanoTime();
    }
    // Otherwise each waiting request would sit through a timeout of its own.
    if (failure != null && System.nanoTime() - failedAt < FAILURE_NANOS) {
      throw failure;
    }
    Owner sender = new Owner(request.deployment(), request.namespace());
    try {
      return namespaces(request.resource()).equals(Set.of(sender.namespace()))
              && protectsVms(sender)
          ? Optional.of(sender)
          : Optional.empty();
    } catch (IOException e) {
      failure = e;
      failedAt = System.nanoTime();
      throw e;
    }
  }

  /** LINSTOR names a resource after its volume. Other volumes are found by their handles. */
  private Set<String> namespaces(String resource) throws IOException, InterruptedException {
    if (listed.isEmpty() && ++singleReads <= MAX_SINGLE_READS) {
      KubernetesCalls.Response named = calls.get(VOLUMES + "/" + resource);
      if (named.succeeded() && resourceOf(named.body()).equals(resource)) {
        return Set.of(namespaceOf(named.body()));
      }
    }
    if (listed.isEmpty()) {
      listed = listVolumes();
      cachedAt = System.nanoTime();
    }
    return listed.getOrDefault(resource, Set.of());
  }

  /** The namespaces by resource. A volume with the resource's name overrules any other. */
  private Map<String, Set<String>> listVolumes() throws IOException, InterruptedException {
    Map<String, Set<String>> byHandle = new HashMap<>();
    Map<String, Set<String>> byName = new HashMap<>();
    calls.forEach(
        VOLUMES,
        volume -> {
          String resource = resourceOf(volume);
          (volume.at("/metadata/name").asText().equals(resource) ? byName : byHandle)
              .computeIfAbsent(resource, _ -> new HashSet<>(2))
              .add(namespaceOf(volume));
        });
    byHandle.putAll(byName);
    return byHandle;
  }

  private boolean protectsVms(Owner sender) throws IOException, InterruptedException {
    if (!confirmed.contains(sender)
        && calls.search(
            "/apis/kubevirt.io/v1/namespaces/" + sender.namespace() + "/virtualmachines",
            true,
            vm ->
                vm.at("/metadata/annotations")
                    .path("siterecovery.trilio.io/claim")
                    .asText()
                    .startsWith(sender.deployment() + "/"))) {
      confirmed.add(sender);
    }
    return confirmed.contains(sender);
  }

  /** The DRBD Operator's volumes are local ones, and name their resource in an annotation. */
  private static String resourceOf(JsonNode volume) {
    if (volume.path("spec").has("local")) {
      return volume.at("/metadata/annotations").path("drbd.io/resource").asText();
    }
    return volume.at("/spec/csi/volumeHandle").asText().split("/", 2)[0];
  }

  private static String namespaceOf(JsonNode volume) {
    return volume.at("/spec/claimRef/namespace").asText();
  }
}
