package io.siterecovery.sandbox.players;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.definition.NodeSelectors;
import io.siterecovery.operator.core.Placement;
import io.siterecovery.operator.core.ReplicaManifests;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Simulates the scheduler, the kubelet and the CSI provisioner for the DRBD Operator's holder pods
 * on one cluster. PVCs get their volume when a pod needs it.
 */
final class HolderPlayer {

  private static final String PODS = "/api/v1/pods?labelSelector=" + Placement.RESOURCE;

  /**
   * @param volumes the PV of each PVC, by {@code <namespace>/<name>}
   */
  private record Started(JsonNode pod, String node, Map<String, String> volumes) {}

  private final OperatorSite site;
  private final DrbdHosts hosts;

  /** By the pod's UID. */
  private final Map<String, Started> started = new ConcurrentHashMap<>();

  /** The volumes that are deleted with their PVCs, by the path of the PVC. */
  private final Map<String, String> provisioned = new HashMap<>();

  private volatile boolean full;

  HolderPlayer(OperatorSite site, DrbdHosts hosts) {
    this.site = site;
    this.hosts = hosts;
  }

  String site() {
    return site.name;
  }

  void noSpace(boolean on) {
    full = on;
  }

  /** The device of a volume, if a pod on the node has it. */
  Optional<String> device(String node, String podUid, String volume) {
    return on(node, podUid)
        .filter(pod -> pod.volumes().containsValue(volume))
        .map(_ -> hosts.disk(node, volume));
  }

  /** The volumes of the pods on a node, by the pod's UID. */
  Map<String, List<String>> volumes(String node) {
    return started.values().stream()
        .filter(pod -> pod.node().equals(node))
        .collect(
            Collectors.toMap(pod -> uid(pod.pod()), pod -> List.copyOf(pod.volumes().values())));
  }

  /** The device of a PVC that a holder pod has, by {@code <namespace>/<name>}. */
  Optional<String> deviceOf(String claim) {
    return started.values().stream()
        .filter(pod -> pod.volumes().containsKey(claim))
        .findFirst()
        .map(pod -> hosts.disk(pod.node(), pod.volumes().getOrDefault(claim, "")));
  }

  /** A file of a pod's secret volume. */
  Optional<String> secret(String node, String podUid, String volume, String key)
      throws IOException, InterruptedException {
    Optional<JsonNode> pod = on(node, podUid).map(Started::pod);
    if (pod.isEmpty()) {
      return Optional.empty();
    }
    for (JsonNode mounted : pod.get().at("/spec/volumes")) {
      String path = in(pod.get(), "secrets/" + mounted.at("/secret/secretName").asText());
      if (mounted.path("name").asText().equals(volume) && !site.isMissing(path)) {
        String encoded = site.read(path).path("data").path(key).asText();
        return Optional.of(new String(Base64.getDecoder().decode(encoded), UTF_8));
      }
    }
    return Optional.empty();
  }

  private Optional<Started> on(String node, String podUid) {
    return Optional.ofNullable(started.get(podUid)).filter(pod -> pod.node().equals(node));
  }

  void reconcile() throws IOException, InterruptedException {
    List<JsonNode> pods = site.list(PODS).valueStream().toList();
    started.keySet().retainAll(pods.stream().map(HolderPlayer::uid).toList());
    for (JsonNode pod : pods) {
      if (pod.at("/metadata/deletionTimestamp").isTextual()) {
        String node = pod.at("/spec/nodeName").asText();
        // Without a kubelet, Kubernetes removes a pod once its Node has been deleted.
        if (hosts.isPowered(node) || site.isMissing("/api/v1/nodes/" + node)) {
          ClusterApi.await(site.api().delete(path(pod), uid(pod), 0));
        }
      } else if (!started.containsKey(uid(pod))) {
        DrbdOperator.attempt(() -> start(pod));
      }
    }
    reclaim();
  }

  private void start(JsonNode pod) throws IOException, InterruptedException {
    Optional<String> node = nodeFor(pod);
    if (node.isEmpty()) {
      return;
    }
    Map<String, String> volumes = new HashMap<>();
    boolean isBound = true;
    for (JsonNode name : pod.at("/spec/volumes").findValues("claimName")) {
      JsonNode claim = site.read(in(pod, "persistentvolumeclaims/" + name.asText()));
      String volume = claim.at("/spec/volumeName").asText();
      volumes.put(namespace(pod) + "/" + name.asText(), volume);
      if (volume.isEmpty()) {
        isBound = false;
        provision(claim);
      }
    }
    if (isBound) {
      bind(pod, node.get());
      started.put(uid(pod), new Started(pod, node.get(), volumes));
      try {
        site.report(path(pod), Map.of("phase", "Running"));
      } catch (IOException e) {
        started.remove(uid(pod));
        throw e;
      }
    }
  }

  /**
   * The scheduler's choice: among the nodes that the pod accepts, that of the VM's other disks,
   * else the preferred one, else the first. Holder pods are too small to change its scores.
   */
  private Optional<String> nodeFor(JsonNode pod) throws IOException, InterruptedException {
    JsonNode spec = pod.path("spec");
    if (!spec.path("nodeName").asText().isEmpty()) {
      return Optional.of(spec.path("nodeName").asText()).filter(hosts::isPowered);
    }
    List<String> selectors = NodeSelectors.of(spec);
    List<String> siblings =
        started.values().stream()
            .filter(
                other -> spec.at("/affinity").has("podAffinity") && vm(other.pod()).equals(vm(pod)))
            .map(Started::node)
            .toList();
    String preferred =
        spec.at("/affinity/nodeAffinity/preferredDuringSchedulingIgnoredDuringExecution")
            .findPath("values")
            .path(0)
            .asText();
    List<String> nodes = new ArrayList<>();
    for (JsonNode node : site.list("/api/v1/nodes")) {
      String name = node.at("/metadata/name").asText();
      Map<String, String> labels = new HashMap<>();
      node.at("/metadata/labels")
          .properties()
          .forEach(l -> labels.put(l.getKey(), l.getValue().asText()));
      if (site.nodes.contains(name)
          && hosts.isPowered(name)
          && (siblings.isEmpty() || siblings.contains(name))
          && (selectors.isEmpty()
              || selectors.stream().anyMatch(s -> NodeSelectors.matches(s, name, labels)))) {
        nodes.add(name);
      }
    }
    return nodes.contains(preferred) ? Optional.of(preferred) : nodes.stream().findFirst();
  }

  private void bind(JsonNode pod, String node) throws IOException, InterruptedException {
    Map<String, ?> binding =
        Map.of(
            "apiVersion",
            "v1",
            "kind",
            "Binding",
            "metadata",
            Map.of("name", pod.at("/metadata/name").asText()),
            "target",
            Map.of("kind", "Node", "name", node));
    site.create(path(pod) + "/binding", binding);
  }

  private void provision(JsonNode claim) throws IOException, InterruptedException {
    String name = claim.at("/metadata/name").asText();
    if (full) {
      site.create(in(claim, "events"), noSpace(claim, name));
      return;
    }
    String volume = "pvc-" + uid(claim);
    site.createVolume(
        volume,
        namespace(claim),
        name,
        claim.at("/spec/resources/requests/storage").asText(),
        claim.at("/spec/volumeMode").asText(),
        claim.at("/spec/storageClassName").asText(),
        Map.of("driver", DrbdOperator.PLAIN_DRIVER, "volumeHandle", volume));
    Map<String, ?> policy = Map.of("spec", Map.of("persistentVolumeReclaimPolicy", "Delete"));
    ClusterApi.await(site.api().merge("/api/v1/persistentvolumes/" + volume, policy));
    provisioned.put(in(claim, "persistentvolumeclaims/" + name), volume);
  }

  private static Map<String, ?> noSpace(JsonNode claim, String name) {
    return Map.of(
        "apiVersion",
        "v1",
        "kind",
        "Event",
        "metadata",
        Map.of("name", "no-space." + uid(claim)),
        "involvedObject",
        Map.of(
            "kind",
            "PersistentVolumeClaim",
            "namespace",
            namespace(claim),
            "name",
            name,
            "uid",
            uid(claim)),
        "type",
        "Warning",
        "reason",
        "ProvisioningFailed",
        "message",
        "no space left in the storage pool");
  }

  private void reclaim() throws IOException, InterruptedException {
    for (var claim : Map.copyOf(provisioned).entrySet()) {
      String volume = claim.getValue();
      if (started.values().stream().noneMatch(pod -> pod.volumes().containsValue(volume))
          && (site.isMissing(claim.getKey())
              || !volume.equals("pvc-" + uid(site.read(claim.getKey()))))) {
        if (hosts instanceof DrbdWorld model) {
          model.manual.erase(hosts.disk(site.nodes.getFirst(), volume));
        }
        site.delete("/api/v1/persistentvolumes/" + volume);
        provisioned.remove(claim.getKey());
      }
    }
  }

  private static String vm(JsonNode pod) {
    return namespace(pod) + "/" + pod.at("/metadata/labels").path(ReplicaManifests.VM).asText();
  }

  private static String path(JsonNode pod) {
    return in(pod, "pods/" + pod.at("/metadata/name").asText());
  }

  private static String in(JsonNode neighbor, String rest) {
    return "/api/v1/namespaces/" + namespace(neighbor) + "/" + rest;
  }

  private static String namespace(JsonNode object) {
    return object.at("/metadata/namespace").asText();
  }

  private static String uid(JsonNode object) {
    return object.at("/metadata/uid").asText();
  }
}
