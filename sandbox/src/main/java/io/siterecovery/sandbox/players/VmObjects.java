package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes VirtualMachines as KubeVirt does. Each write fails if the VM has changed since it was
 * read.
 */
record VmObjects(ClusterApi api, ClusterView view) {

  /** KubeVirt carries out the start request of a halted VM by changing its spec. */
  Response switchOn(GenericKubernetesResource vm) throws IOException, InterruptedException {
    return write(vm, "", Map.of("metadata", version(vm), "spec", KubeVirt.switched(vm, true)));
  }

  Response setStatus(GenericKubernetesResource vm, Map<String, ?> status)
      throws IOException, InterruptedException {
    return write(vm, "/status", Map.of("metadata", version(vm), "status", status));
  }

  Response setFinalizer(GenericKubernetesResource vm, boolean present)
      throws IOException, InterruptedException {
    List<String> finalizers = new ArrayList<>(vm.getMetadata().getFinalizers());
    finalizers.remove(KubeVirt.CONTROLLER_FINALIZER);
    if (present) {
      finalizers.add(KubeVirt.CONTROLLER_FINALIZER);
    }
    return write(
        vm,
        "",
        Map.of(
            "metadata",
            Map.of(
                "resourceVersion",
                vm.getMetadata().getResourceVersion(),
                "finalizers",
                finalizers)));
  }

  private Response write(GenericKubernetesResource vm, String subresource, Map<String, ?> patch)
      throws IOException, InterruptedException {
    String path = KubeVirt.vmPath(vm.getMetadata().getNamespace(), vm.getMetadata().getName());
    Response response = ClusterApi.await(api.merge(path + subresource, patch));
    if (response.ok()) {
      GenericKubernetesResource written = api.read(response, GenericKubernetesResource.class);
      if (KubeVirt.isDeleting(written) && written.getMetadata().getFinalizers().isEmpty()) {
        view.vms.deleted(written);
      } else {
        view.vms.wrote(written);
      }
    }
    return response;
  }

  private static Map<String, String> version(GenericKubernetesResource vm) {
    return Map.of("resourceVersion", vm.getMetadata().getResourceVersion());
  }
}
