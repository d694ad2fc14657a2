package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the instance type and the preference of a VM as ControllerRevisions, and names them in the
 * VM's status. The VM keeps a revision until its spec names another object or another revision.
 */
record VmRevisions(ClusterApi api) {

  static final List<String> FIELDS = List.of("instancetype", "preference");

  /** The fields that the VM's status should have. An object that does not exist has none. */
  Map<String, Object> status(GenericKubernetesResource vm)
      throws IOException, InterruptedException {
    Map<String, Object> status = new HashMap<>();
    for (String field : FIELDS) {
      if (vm.get("spec", field, "name") instanceof String name) {
        revision(vm, field, name)
            .ifPresent(revision ->
                status.put(
                    field + "Ref",
                    Map.of("name", name, "controllerRevisionRef", Map.of("name", revision))));
      }
    }
    return status;
  }

  private Optional<String> revision(GenericKubernetesResource vm, String field, String name)
      throws IOException, InterruptedException {
    if (vm.get("spec", field, "revisionName") instanceof String pinned && !pinned.isEmpty()) {
      return Optional.of(pinned);
    }
    if (name.equals(vm.get("status", field + "Ref", "name"))) {
      // The status has it already.
      return Optional.empty();
    }
    boolean namespaced =
        vm.get("spec", field, "kind") instanceof String kind
            && !kind.toLowerCase(Locale.ROOT).contains("cluster");
    String namespace = vm.getMetadata().getNamespace();
    Response found =
        ClusterApi.await(
            api.get(
                "/apis/instancetype.kubevirt.io/v1beta1/%s%ss/%s"
                    .formatted(
                        namespaced
                            ? "namespaces/" + namespace + "/virtualmachine"
                            : "virtualmachinecluster",
                        field,
                        name)));
    return found.ok()
        ? store(vm, api.read(found, GenericKubernetesResource.class))
        : Optional.empty();
  }

  private Optional<String> store(GenericKubernetesResource vm, GenericKubernetesResource type)
      throws IOException, InterruptedException {
    String vmName = vm.getMetadata().getName();
    String name =
        "%s-%s-v1beta1-%s-%d"
            .formatted(
                vmName,
                type.getMetadata().getName(),
                type.getMetadata().getUid(),
                type.getMetadata().getGeneration());
    Map<String, ?> revision =
        Map.of(
            "apiVersion",
            "apps/v1",
            "kind",
            "ControllerRevision",
            "metadata",
            Map.of(
                "name",
                name,
                "ownerReferences",
                List.of(PodLauncher.owner("VirtualMachine", vmName, vm.getMetadata().getUid()))),
            "revision",
            0,
            "data",
            Map.of(
                "apiVersion",
                type.getApiVersion(),
                "kind",
                type.getKind(),
                "metadata",
                Map.of("name", type.getMetadata().getName()),
                "spec",
                type.getAdditionalProperties().getOrDefault("spec", Map.of())));
    Response created =
        ClusterApi.await(
            api.create(
                "/apis/apps/v1/namespaces/%s/controllerrevisions"
                    .formatted(vm.getMetadata().getNamespace()),
                revision));
    return created.ok() || created.conflict() ? Optional.of(name) : Optional.empty();
  }
}
