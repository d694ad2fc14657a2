package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Binds launcher pods through {@code pods/binding}. Why a pod has no node is shown in its
 * PodScheduled condition, which KubeVirt copies to the VMI.
 */
record PodScheduler(ClusterApi api, ClusterView view, VmInstances instances) {

  static final String SCHEDULED = "PodScheduled";

  /** Returns false if the pod is not bound, so that the caller tries again. */
  boolean bind(VmKey vm, GenericKubernetesResource vmi, Pod pod, String node)
      throws IOException, InterruptedException {
    Response response = ClusterApi.await(send(api, pod, node));
    if (response.refused()) {
      String message = "running Bind plugin \"DefaultBinder\": " + response.message();
      report(vm, vmi, pod, "SchedulerError", message);
    }
    return response.ok()
        && (unscheduled(vmi).isEmpty()
            || ClusterApi.await(instances.setStatus(vm, vmi, Map.of("conditions", List.of()))));
  }

  static CompletableFuture<Response> send(ClusterApi api, Pod pod, String node) {
    Map<String, ?> binding =
        Map.of(
            "apiVersion",
            "v1",
            "kind",
            "Binding",
            "metadata",
            Map.of("name", pod.getMetadata().getName(), "uid", pod.getMetadata().getUid()),
            "target",
            Map.of("kind", "Node", "name", node));
    return api.create(PodLauncher.path(pod) + "/binding", binding);
  }

  /** Writes why the pod has no node, unless that is shown already. */
  void report(VmKey vm, GenericKubernetesResource vmi, Pod pod, String reason, String message)
      throws IOException, InterruptedException {
    Map<String, String> condition =
        Map.of("type", SCHEDULED, "status", "False", "reason", reason, "message", message);
    if (unscheduled(vmi).filter(condition::equals).isPresent()) {
      return;
    }
    Map<String, ?> status = Map.of("conditions", List.of(condition));
    // The version keeps a stale cache from marking a pod that has been bound.
    Map<String, ?> version = Map.of("resourceVersion", pod.getMetadata().getResourceVersion());
    Response response =
        ClusterApi.await(
            api.merge(
                PodLauncher.path(pod) + "/status", Map.of("metadata", version, "status", status)));
    if (response.ok()) {
      view.pods.wrote(api.read(response, Pod.class));
      ClusterApi.await(instances.setStatus(vm, vmi, status));
    }
  }

  /** The VMI's PodScheduled condition, which exists only while its pod has no node. */
  static Optional<Map<String, String>> unscheduled(GenericKubernetesResource vmi) {
    List<Map<String, String>> conditions = vmi.get("status", "conditions");
    return conditions == null
        ? Optional.empty()
        : conditions.stream().filter(c -> SCHEDULED.equals(c.get("type"))).findFirst();
  }
}
