package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * What KubeVirt and the scheduler do for the DataVolumes of a VM. {@link CdiPlayer} does the rest.
 */
record DataVolumes(ClusterApi api, ClusterView view) {

  static final String GROUP = "cdi.kubevirt.io";
  static final ResourceKind KIND =
      new ResourceKind(GROUP, "v1beta1", "DataVolume", "datavolumes", true);
  static final ResourceDefinitionContext CONTEXT =
      new ResourceDefinitionContext.Builder()
          .withGroup(GROUP)
          .withVersion(KIND.version())
          .withKind(KIND.kind())
          .withPlural(KIND.plural())
          .withNamespaced(true)
          .build();
  static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

  /**
   * Creates the DataVolumes of a VM's templates, unless their PVCs exist.
   *
   * @return the names of those for which KubeVirt waits before it creates a VMI
   */
  List<String> create(GenericKubernetesResource vm) throws IOException, InterruptedException {
    List<Map<String, Map<String, Object>>> templates = vm.get("spec", "dataVolumeTemplates");
    if (templates == null || KubeVirt.isDeleting(vm)) {
      return List.of();
    }
    String namespace = vm.getMetadata().getNamespace();
    List<String> awaited = new ArrayList<>();
    for (Map<String, Map<String, Object>> template : templates) {
      var metadata = new HashMap<>(template.getOrDefault("metadata", Map.of()));
      String name = String.valueOf(metadata.get("name"));
      Optional<PersistentVolumeClaim> claim = view.claims.get(namespace, name);
      if (claim.isEmpty()) {
        metadata.put(
            "ownerReferences",
            List.of(
                PodLauncher.owner(
                    "VirtualMachine", vm.getMetadata().getName(), vm.getMetadata().getUid())));
        ClusterApi.await(
            api.create(
                collection(namespace),
                Map.of(
                    "apiVersion",
                    KIND.apiVersion(),
                    "kind",
                    KIND.kind(),
                    "metadata",
                    metadata,
                    "spec",
                    template.getOrDefault("spec", Map.of()))));
      }
      if (claim.map(DataVolumes::isPopulatedWithoutConsumer).orElse(true)) {
        awaited.add(name);
      }
    }
    return List.copyOf(awaited);
  }

  private static boolean isPopulatedWithoutConsumer(PersistentVolumeClaim claim) {
    Map<String, String> annotations = claim.getMetadata().getAnnotations();
    return isOfCdi(claim)
        && claim.getSpec().getVolumeName() == null
        && annotations.containsKey(GROUP + "/storage.bind.immediate.requested");
  }

  /** Whether CDI provides the PVC's volume, so that the CSI provisioner does not. */
  static boolean isOfCdi(PersistentVolumeClaim claim) {
    var source = claim.getSpec().getDataSourceRef();
    return source != null && GROUP.equals(source.getApiGroup());
  }

  /** Gives a PVC its first consumer. */
  void selectNode(PersistentVolumeClaim claim, String node)
      throws IOException, InterruptedException {
    if (!claim.getMetadata().getAnnotations().containsKey(SELECTED_NODE)) {
      annotate(api, view, claim, SELECTED_NODE, node);
    }
  }

  static boolean annotate(
      ClusterApi api, ClusterView view, PersistentVolumeClaim claim, String key, String value)
      throws IOException, InterruptedException {
    if (Objects.equals(claim.getMetadata().getAnnotations().get(key), value)) {
      return true;
    }
    Response response =
        ClusterApi.await(
            api.merge(path(claim), Map.of("metadata", Map.of("annotations", Map.of(key, value)))));
    if (response.ok()) {
      view.claims.wrote(api.read(response, PersistentVolumeClaim.class));
    }
    return response.ok();
  }

  static String collection(String namespace) {
    return "/apis/%s/namespaces/%s/%s".formatted(KIND.apiVersion(), namespace, KIND.plural());
  }

  static String path(PersistentVolumeClaim claim) {
    return "/api/v1/namespaces/%s/persistentvolumeclaims/%s"
        .formatted(claim.getMetadata().getNamespace(), claim.getMetadata().getName());
  }
}
