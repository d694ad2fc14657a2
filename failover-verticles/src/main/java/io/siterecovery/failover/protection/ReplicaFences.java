package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.NewCopies;
import io.siterecovery.failover.adapter.RunningVms;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.FencedDisks;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.platform.KubernetesApi;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Fences the standby replicas of a VM that the DRBD Operator protects. They exist before the VM is
 * in any group, and its group takes the entries over.
 */
record ReplicaFences(DeploymentServices services, ProtectionObserver observer) {

  /**
   * Fences the replicas at the other site, unless one of the sites has them fenced.
   *
   * @return what has to happen before DRBD may be brought up at both sites
   */
  Optional<String> ensure(ObservedRequest request) {
    String there = observer.there(request);
    String namespace = request.spec().vmNamespace();
    Set<String> entries = entries(request, there);
    Set<String> missing = new TreeSet<>(entries);
    missing.removeAll(fenced(there, namespace));
    if (!missing.isEmpty()) {
      write(request, missing);
    }
    KubernetesApi site = services.ports().cluster(there);
    return await(
            NewCopies.obstacle(
                FencePolicies.enforces(site, namespace, entries), site, namespace, entries))
        .or(() -> podBelowDrbd(request));
  }

  /** What such a pod writes would bypass DRBD, and never reach the other site. */
  private Optional<String> podBelowDrbd(ObservedRequest request) {
    String here = observer.here(request);
    String namespace = request.spec().vmNamespace();
    Set<String> vm = Set.of(request.spec().vmName());
    Set<String> backing =
        entries(request, here).stream()
            .filter(entry -> !FenceEntries.isClaim(entry))
            .collect(Collectors.toSet());
    return await(
            RunningVms.podsOn(
                services.ports().cluster(here),
                namespace,
                backing,
                pod -> RunningVms.outlasts(pod, vm)))
        .keySet()
        .stream()
        .sorted()
        .findFirst()
        .map(pod ->
            "the pod %s/%s on %s has finished or you delete it, because its writes to the VM's disk would not be replicated"
                .formatted(namespace, pod, here));
  }

  /** For a VM that an earlier release has protected. A group fences its own members. */
  void catchUp(ObservedRequest request) {
    String namespace = request.spec().vmNamespace();
    Set<String> here = fenced(observer.here(request), namespace);
    Set<String> missing = entries(request, observer.there(request));
    missing.removeAll(fenced(observer.there(request), namespace));
    if (!missing.isEmpty()
        && request.phase().equals("Protected")
        && !request.deleting()
        && services.views().sites().stream().allMatch(services.views()::known)
        && observer.group(request).isEmpty()
        && observer.runs(observer.here(request), request)
        && observer.elsewhere(request).isEmpty()
        && Collections.disjoint(here, missing)) {
      write(request, missing);
    }
  }

  private void write(ObservedRequest request, Set<String> entries) {
    String there = observer.there(request);
    String namespace = request.spec().vmNamespace();
    FencingToken ofNoGroup =
        FencingToken.of(services.runtime().tenant(), new GroupId(namespace, ""), 0, 0);
    await(
        services
            .fences()
            .fence(
                new ClusterId(there),
                namespace,
                services.view().fence(there, namespace),
                entries,
                ofNoGroup.toString()));
  }

  private Set<String> entries(ObservedRequest request, String site) {
    return ProtectionObserver.disks(request).stream()
        .flatMap(disk -> observer.volume(site, request, disk.volume()).stream())
        .flatMap(volume -> FencedDisks.ofDrbdVolume(volume.fact().status()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Set<String> fenced(String site, String namespace) {
    return services
        .view()
        .fence(site, namespace)
        .map(fence -> fence.claims().keySet())
        .orElse(Set.of());
  }
}
