package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Writes VirtualMachineInstances as KubeVirt does. */
final class VmInstances {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final ClusterApi api;
  private final ClusterView view;

  VmInstances(ClusterApi api, ClusterView view) {
    this.api = api;
    this.view = view;
  }

  CompletableFuture<Response> create(VmKey key, GenericKubernetesResource vm) {
    return api.create(
        "/apis/kubevirt.io/v1/namespaces/%s/virtualmachineinstances".formatted(key.namespace()),
        newInstance(key, vm));
  }

  CompletableFuture<Boolean> setStatus(
      VmKey key, GenericKubernetesResource vmi, Map<String, ?> status) {
    return write(key, vmi, Map.of("uid", vmi.getMetadata().getUid()), status);
  }

  /** Hands the VMI to a node. Its guest boots only if admission accepts this write. */
  CompletableFuture<Boolean> setNode(VmKey key, GenericKubernetesResource vmi, String node) {
    return write(
        key,
        vmi,
        Map.of("uid", vmi.getMetadata().getUid(), "labels", Map.of("kubevirt.io/nodeName", node)),
        Map.of("phase", "Scheduled", "nodeName", node, "conditions", List.of()));
  }

  /** Ends a live migration. */
  CompletableFuture<Boolean> move(VmKey key, GenericKubernetesResource vmi, String node) {
    return write(
        key,
        vmi,
        Map.of("uid", vmi.getMetadata().getUid(), "labels", Map.of("kubevirt.io/nodeName", node)),
        Map.of("nodeName", node));
  }

  private CompletableFuture<Boolean> write(
      VmKey key, GenericKubernetesResource vmi, Map<String, ?> metadata, Map<String, ?> status) {
    return api.merge(
            KubeVirt.vmiPath(key.namespace(), key.name()),
            Map.of("metadata", metadata, "status", status))
        .thenApply(a -> {
          if (a.ok()) {
            view.vmis.wrote(api.read(a, GenericKubernetesResource.class));
          } else if (a.missing()) {
            view.vmis.deleted(vmi);
          }
          return a.ok();
        });
  }

  /** Returns true if the VMI has exactly these finalizers afterwards, or is gone. */
  boolean setFinalizers(VmKey key, GenericKubernetesResource vmi, List<String> finalizers)
      throws IOException, InterruptedException {
    Response response =
        ClusterApi.await(
            api.merge(
                KubeVirt.vmiPath(key.namespace(), key.name()),
                Map.of(
                    "metadata",
                    Map.of("uid", vmi.getMetadata().getUid(), "finalizers", finalizers))));
    // 409: another VMI has that name by now, so this one is gone.
    if (response.missing() || response.conflict() || (response.ok() && finalizers.isEmpty())) {
      view.vmis.deleted(vmi);
      return true;
    }
    if (response.ok()) {
      view.vmis.wrote(api.read(response, GenericKubernetesResource.class));
    }
    return response.ok();
  }

  /**
   * The network interfaces of a running guest. Its address on the pod network follows from its
   * name. On a Multus network, only a guest agent can report one.
   */
  static List<Map<String, Object>> interfaces(GenericKubernetesResource vmi) {
    int hash = vmi.getMetadata().getName().hashCode() & 0xffff;
    String address = "10.244.%d.%d".formatted(hash >> 8, hash & 0xff);
    String mac = "02:00:00:00:%02x:%02x".formatted(hash >> 8, hash & 0xff);
    JsonNode spec = JSON.valueToTree(vmi.getAdditionalProperties().getOrDefault("spec", Map.of()));
    if (spec.path("networks").valueStream().noneMatch(network -> network.has("multus"))) {
      return List.of(nic("default", mac, Optional.of(address)));
    }
    List<Map<String, Object>> nics = new ArrayList<>();
    for (JsonNode network : spec.path("networks")) {
      String name = network.path("name").asText();
      String own =
          spec.at("/domain/devices/interfaces")
              .valueStream()
              .filter(nic -> nic.path("name").asText().equals(name) && nic.has("macAddress"))
              .map(nic -> nic.path("macAddress").asText())
              .findFirst()
              .orElse("02:00:00:%02x%s".formatted(nics.size(), mac.substring(11)));
      Optional<String> configured =
          Optional.ofNullable(labels(vmi).get(WorkloadPlayers.ADDRESS + name))
              .filter(value -> !value.equals("dhcp"));
      nics.add(nic(name, own, network.has("multus") ? configured : Optional.of(address)));
    }
    return List.copyOf(nics);
  }

  /** Whether the guest's agent starts with it, and reports its addresses. */
  static boolean reportsAddresses(GenericKubernetesResource vmi) {
    return labels(vmi).keySet().stream().anyMatch(key -> key.startsWith(WorkloadPlayers.ADDRESS));
  }

  private static Map<String, String> labels(GenericKubernetesResource vmi) {
    return Objects.requireNonNullElse(vmi.getMetadata().getLabels(), Map.of());
  }

  private static Map<String, Object> nic(String name, String mac, Optional<String> address) {
    Map<String, Object> nic = new HashMap<>(Map.of("name", name, "mac", mac));
    address.ifPresent(ip -> nic.putAll(Map.of("ipAddress", ip, "ipAddresses", List.of(ip))));
    return nic;
  }

  private static Map<String, ?> newInstance(VmKey key, GenericKubernetesResource vm) {
    var metadata = new HashMap<String, Object>();
    Map<String, Object> labels = vm.get("spec", "template", "metadata", "labels");
    metadata.put("name", key.name());
    metadata.put("namespace", key.namespace());
    metadata.put("finalizers", List.of(KubeVirt.CONTROLLER_FINALIZER, KubeVirt.POD_FINALIZER));
    metadata.put(
        "ownerReferences",
        List.of(PodLauncher.owner("VirtualMachine", key.name(), vm.getMetadata().getUid())));
    if (labels != null) {
      metadata.put("labels", labels);
    }
    Map<String, Object> spec = vm.get("spec", "template", "spec");
    return Map.of(
        "apiVersion",
        "kubevirt.io/v1",
        "kind",
        "VirtualMachineInstance",
        "metadata",
        metadata,
        "spec",
        spec == null ? Map.of() : spec,
        "status",
        Map.of("phase", "Scheduling"));
  }
}
