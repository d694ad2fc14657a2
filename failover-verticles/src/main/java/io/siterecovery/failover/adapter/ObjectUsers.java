package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.deletion.Workloads;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Queries an API server for the objects that are in use. The view cannot do this, because it has no
 * pods and no VMs of other deployments. The result does not name the workload, which may belong to
 * another tenant.
 *
 * @param namespace of the group, and of all objects that are not shared
 * @param ignored VMs of that namespace whose use does not count
 */
public record ObjectUsers(KubernetesApi cluster, String namespace, Set<String> ignored) {

  /** The objects that a pod or any VM uses. */
  public Future<Set<Used>> inUse(Set<Used> objects) {
    return inUse(objects, _ -> true);
  }

  /** Whether a pod or a running VM uses the object. */
  public Future<Boolean> isInUseNow(Used object) {
    return inUse(Set.of(object), vm -> vm.at("/status/created").asBoolean())
        .map(used -> !used.isEmpty());
  }

  private Future<Set<Used>> inUse(Set<Used> objects, Predicate<JsonNode> counts) {
    Set<Used> used = ConcurrentHashMap.newKeySet();
    List<Future<?>> scans = new ArrayList<>();
    objects.stream()
        .filter(object -> !object.kind().equals(ResourceKind.PERSISTENT_VOLUME))
        .collect(Collectors.partitioningBy(Used::isShared, Collectors.toSet()))
        .forEach((shared, some) -> {
          if (!some.isEmpty()) {
            scans.add(scan(shared ? null : namespace, some, counts, used));
          }
        });
    return Future.all(scans).map(_ -> used);
  }

  /** If the account may not list the workloads, all objects count as used. */
  private Future<?> scan(
      @Nullable String in, Set<Used> objects, Predicate<JsonNode> counts, Set<Used> used) {
    Function<JsonNode, Set<Used>> ofVm =
        vm ->
            counts.test(vm) && !isIgnored(vm, vm.at("/metadata/name").asText())
                ? Workloads.ofVm(vm)
                : Set.of();
    Function<JsonNode, Set<Used>> ofPod =
        pod ->
            RunningVms.isFinal(pod) || isIgnored(pod, RunningVms.vmOf(pod))
                ? Set.of()
                : Workloads.ofPod(pod);
    return Future.all(
            cluster.find(ResourceKind.VIRTUAL_MACHINE, in, null, track(ofVm, objects, used)),
            cluster.find(ResourceKind.POD, in, null, track(ofPod, objects, used)))
        .<Void>mapEmpty()
        .recover(failure -> {
          if (failure instanceof KubernetesFailure refusal
              && refusal.reason() == Reason.FORBIDDEN) {
            used.addAll(objects);
            return Future.succeededFuture();
          }
          return Future.failedFuture(failure);
        });
  }

  /** Matches nothing, so that listed objects are not retained in memory. */
  private static Predicate<JsonNode> track(
      Function<JsonNode, Set<Used>> uses, Set<Used> objects, Set<Used> used) {
    return workload -> {
      uses.apply(workload).stream().filter(objects::contains).forEach(used::add);
      return false;
    };
  }

  private boolean isIgnored(JsonNode workload, String vm) {
    return ignored.contains(vm) && workload.at("/metadata/namespace").asText().equals(namespace);
  }
}
