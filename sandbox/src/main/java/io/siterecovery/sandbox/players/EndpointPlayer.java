package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Service;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Simulates the EndpointSlice controller, for the running VMs that a Service selects. */
final class EndpointPlayer implements WorkQueue.Work {

  private final ClusterApi api;
  private final ClusterView view;

  /** The endpoints that were last written, by the uid of their Service. */
  private final Map<String, List<?>> written = new ConcurrentHashMap<>();

  EndpointPlayer(ClusterApi api, ClusterView view) {
    this.api = api;
    this.view = view;
  }

  /**
   * @param namespace whose Services or VMIs have changed
   */
  @Override
  public boolean reconcile(String namespace) throws IOException, InterruptedException {
    boolean done = true;
    for (Service service : view.services.tagged(namespace)) {
      if (service.getSpec() != null && !service.getSpec().getSelector().isEmpty()) {
        done &= write(service);
      }
    }
    return done;
  }

  private boolean write(Service service) throws IOException, InterruptedException {
    String namespace = service.getMetadata().getNamespace();
    String name = service.getMetadata().getName();
    String uid = service.getMetadata().getUid();
    List<?> endpoints =
        view.vmis.all().stream()
            .filter(vmi -> isEndpoint(service, vmi))
            .map(vmi -> vmi.<String>get("status", "interfaces", 0, "ipAddress"))
            .filter(Objects::nonNull)
            .sorted()
            .map(address ->
                Map.of("addresses", List.of(address), "conditions", Map.of("ready", true)))
            .toList();
    if (endpoints.equals(written.get(uid))) {
      return true;
    }
    String path = "/apis/discovery.k8s.io/v1/namespaces/%s/endpointslices".formatted(namespace);
    Map<String, ?> slice =
        Map.of(
            "apiVersion", "discovery.k8s.io/v1",
            "kind", "EndpointSlice",
            "metadata",
                Map.of(
                    "name", name + "-vms",
                    "labels", Map.of("kubernetes.io/service-name", name),
                    "ownerReferences",
                        List.of(
                            Map.of(
                                "apiVersion", "v1", "kind", "Service", "name", name, "uid", uid))),
            "addressType", "IPv4",
            "endpoints", endpoints);
    Response response = ClusterApi.await(api.merge(path + "/" + name + "-vms", slice));
    if (response.missing()) {
      response = ClusterApi.await(api.create(path, slice));
    }
    if (response.ok()) {
      written.put(uid, endpoints);
    }
    return response.ok() || response.missing() || response.refused();
  }

  /** A launcher pod has the labels of its VMI, and the VM's name. */
  private static boolean isEndpoint(Service service, GenericKubernetesResource vmi) {
    Map<String, String> labels = new HashMap<>(vmi.getMetadata().getLabels());
    labels.put(KubeVirt.VM_LABEL, vmi.getMetadata().getName());
    return vmi.getMetadata().getNamespace().equals(service.getMetadata().getNamespace())
        && !KubeVirt.isDeleting(vmi)
        && "Running".equals(vmi.get("status", "phase"))
        && labels.entrySet().containsAll(service.getSpec().getSelector().entrySet());
  }
}
