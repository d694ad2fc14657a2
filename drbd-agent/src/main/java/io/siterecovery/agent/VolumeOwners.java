package io.siterecovery.agent;

import io.siterecovery.agent.core.ActionGuard.Owner;
import io.siterecovery.events.drbd.DrbdActionRequest;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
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

  private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final KubernetesCalls calls;
  private final VolumeClaims volumes;
  private final Set<Owner> confirmed = new HashSet<>();
  private @Nullable IOException failure;
  private long failedAt;
  private long cachedAt = System.nanoTime();

  VolumeOwners(KubernetesAccess access) {
    this.calls = new KubernetesCalls(access);
    this.volumes = new VolumeClaims(calls);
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

  private Set<String> namespaces(String resource) throws IOException, InterruptedException {
    return volumes.of(resource).stream()
        .map(claim -> claim.substring(0, claim.indexOf('/')))
        .collect(Collectors.toSet());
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
}
