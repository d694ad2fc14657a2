package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Simulates linstor-csi 1.12 as Piraeus installs it at a site: its pods, its CSINodes, and the
 * cases in which it does not attach a volume. Nothing recreates the pods, so a test breaks the
 * driver by changing or deleting them.
 */
final class LinstorCsi {

  private static final String NAMESPACE = "piraeus-datastore";
  private static final String PODS = "/api/v1/namespaces/" + NAMESPACE + "/pods";
  private static final String CONTROLLER = "linstor-csi-controller";
  private static final String NODE = "linstor-csi-node";

  private final ClusterApi api;
  private final ClusterView view;
  private volatile @Nullable LinstorRest linstor;

  LinstorCsi(ClusterApi api, ClusterView view) {
    this.api = api;
    this.view = view;
  }

  void install(LinstorRest controller, List<String> nodes)
      throws IOException, InterruptedException {
    create("/api/v1/namespaces", object("v1", "Namespace", Map.of("name", NAMESPACE), Map.of()));
    start(CONTROLLER, CONTROLLER, Map.of("containers", List.of(driver())));
    for (String node : nodes) {
      Map<String, ?> plugins =
          Map.of("name", "plugins", "hostPath", Map.of("path", "/var/lib/kubelet/plugins"));
      start(
          NODE + "-" + node,
          NODE,
          Map.of("nodeName", node, "containers", List.of(driver()), "volumes", List.of(plugins)));
      create(
          "/apis/storage.k8s.io/v1/csinodes",
          object(
              "storage.k8s.io/v1",
              "CSINode",
              Map.of("name", node),
              Map.of("drivers", List.of(Map.of("name", Disk.LINSTOR, "nodeID", node)))));
    }
    linstor = controller;
  }

  static boolean isOfDriver(Pod pod) {
    return NAMESPACE.equals(pod.getMetadata().getNamespace());
  }

  /** Whether volumes are attached and detached at all. */
  boolean hasController() {
    return linstor == null || ready(CONTROLLER).isPresent();
  }

  /** Why a volume that is not attached to the node cannot be used there; empty if it can. */
  Optional<String> refusal(Disk disk, String node) {
    LinstorRest controller = linstor;
    if (controller == null || !disk.driver().equals(Disk.LINSTOR)) {
      return Optional.empty();
    }
    String failed =
        "AttachVolume.Attach failed for volume \"%s\" : "
            .formatted(disk.volume().getMetadata().getName());
    if (ready(NODE + "-" + node).isEmpty()) {
      return Optional.of(
          failed + "CSINode %s does not contain driver %s".formatted(node, Disk.LINSTOR));
    }
    Optional<Pod> attacher = ready(CONTROLLER);
    if (attacher.isEmpty()) {
      return Optional.of(failed + "timed out waiting for external-attacher of " + Disk.LINSTOR);
    }
    if (controller.hasForgotten(Disk.drbd(disk.volume()).orElseThrow().resource())) {
      return Optional.of(failed + "volume not present in storage backend");
    }
    Container driver = attacher.get().getSpec().getContainers().getFirst();
    return disk.isSharedBlock()
            && !driver.getArgs().contains("--disable-rwx-block-validation")
            && users(disk) > 1
        ? Optional.of(failed + "RWX block volume is being used by pods from different VMs")
        : Optional.empty();
  }

  /** Pods count on any node, and also while they are pending. */
  private long users(Disk disk) {
    var claim = disk.claim().getMetadata();
    return view.launcherPodsUsing(claim.getNamespace(), claim.getName()).stream()
        .filter(pod ->
            pod.getStatus() == null
                || !List.of("Succeeded", "Failed")
                    .contains(String.valueOf(pod.getStatus().getPhase())))
        .map(pod -> pod.getMetadata().getLabels().get(KubeVirt.VM_LABEL))
        .distinct()
        .count();
  }

  private Optional<Pod> ready(String name) {
    return view.otherPods
        .get(NAMESPACE, name)
        .filter(pod ->
            pod.getStatus() != null
                && pod.getStatus().getConditions().stream()
                    .anyMatch(c -> c.getType().equals("Ready") && c.getStatus().equals("True")));
  }

  private void start(String name, String component, Map<String, ?> spec)
      throws IOException, InterruptedException {
    Map<String, ?> labels = Map.of("app.kubernetes.io/component", component);
    create(PODS, object("v1", "Pod", Map.of("name", name, "labels", labels), spec));
    Map<String, ?> running =
        Map.of(
            "phase", "Running", "conditions", List.of(Map.of("type", "Ready", "status", "True")));
    Response response =
        ClusterApi.await(api.merge(PODS + "/" + name + "/status", Map.of("status", running)));
    if (!response.ok()) {
      throw new IOException("cannot start linstor-csi: " + response.message());
    }
  }

  private void create(String path, Map<String, ?> object) throws IOException, InterruptedException {
    Response response = ClusterApi.await(api.create(path, object));
    if (!response.ok() && !response.conflict()) {
      throw new IOException("cannot install linstor-csi: " + response.message());
    }
  }

  private static Map<String, ?> driver() {
    return Map.of(
        "name", "linstor-csi",
        "image", "quay.io/piraeusdatastore/piraeus-csi:v1.12.0",
        "args", List.of("--csi-endpoint=unix:///csi/csi.sock"));
  }

  private static Map<String, ?> object(
      String apiVersion, String kind, Map<String, ?> metadata, Map<String, ?> spec) {
    return Map.of("apiVersion", apiVersion, "kind", kind, "metadata", metadata, "spec", spec);
  }
}
