package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The reads and writes of the simulated storage on one cluster. */
final class OperatorSite implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String VOLUMES = "/apis/drbd.io/v1alpha1/";
  static final String FINALIZER = "drbd.io/operator";

  final String name;
  final List<String> nodes;
  private final ClusterApi api;
  private Map<String, ObjectNode> volumes = Map.of();
  private boolean reachable;

  OperatorSite(String name, String kubeconfig, List<String> nodes) {
    this.name = name;
    this.nodes = List.copyOf(nodes);
    this.api = new ClusterApi(kubeconfig);
  }

  ClusterApi api() {
    return api;
  }

  /**
   * All DRBDVolumes, by {@code <namespace>/<name>}. For an unreachable cluster, the last known
   * ones.
   */
  Map<String, ObjectNode> volumes() throws InterruptedException {
    try {
      Map<String, ObjectNode> found = new TreeMap<>();
      for (JsonNode item : list(VOLUMES + "drbdvolumes")) {
        JsonNode meta = item.path("metadata");
        found.put(
            meta.path("namespace").asText() + "/" + meta.path("name").asText(), (ObjectNode) item);
      }
      volumes = found;
      reachable = true;
    } catch (IOException silent) {
      reachable = false;
    }
    return volumes;
  }

  /** Whether its API server answered the last time. */
  boolean answers() {
    return reachable;
  }

  /** Items of a list, each an object. */
  JsonNode list(String path) throws IOException, InterruptedException {
    return read(path).path("items");
  }

  JsonNode read(String path) throws IOException, InterruptedException {
    return read(expect(ClusterApi.await(api.get(path))));
  }

  boolean isMissing(String path) throws IOException, InterruptedException {
    return ClusterApi.await(api.get(path)).missing();
  }

  void hold(ObjectNode volume) throws IOException, InterruptedException {
    if (volume.at("/metadata/finalizers").isEmpty()) {
      finalizers(volume, List.of(FINALIZER));
    }
  }

  void removeFinalizer(ObjectNode volume) throws IOException, InterruptedException {
    finalizers(volume, List.of());
  }

  private void finalizers(ObjectNode volume, List<String> all)
      throws IOException, InterruptedException {
    ClusterApi.await(api.merge(path(volume), Map.of("metadata", Map.of("finalizers", all))));
  }

  void report(ObjectNode volume, Map<String, Object> status)
      throws IOException, InterruptedException {
    if (reachable && !JSON.valueToTree(status).equals(volume.path("status"))) {
      report(path(volume), status);
    }
  }

  void report(String path, Map<String, ?> status) throws IOException, InterruptedException {
    ClusterApi.await(api.merge(path + "/status", Map.of("status", status)));
  }

  private static String path(ObjectNode volume) {
    JsonNode meta = volume.path("metadata");
    return VOLUMES
        + "namespaces/%s/drbdvolumes/%s"
            .formatted(meta.path("namespace").asText(), meta.path("name").asText());
  }

  /** The name under which the writes to a PVC's disk are counted. */
  String contentOf(String namespace, String claim) throws IOException, InterruptedException {
    JsonNode found = read(claims(namespace) + "/" + claim);
    String volume = found.at("/spec/volumeName").asText();
    Response response = expect(ClusterApi.await(api.get("/api/v1/persistentvolumes/" + volume)));
    return DrbdOperator.contentOf(api.read(response, PersistentVolume.class), name);
  }

  /**
   * A PVC and its volume, bound to each other.
   *
   * @param labels of the PVC
   */
  void createDisk(
      String namespace,
      String claim,
      JsonNode labels,
      ObjectNode spec,
      String storageClass,
      Map<String, ?> csi)
      throws IOException, InterruptedException {
    String volume = volumeOf(namespace, claim);
    String size = spec.path("sizeBytes").asText();
    String mode = spec.path("volumeMode").asText("Block");
    createVolume(volume, namespace, claim, size, mode, storageClass, csi);
    create(
        claims(namespace),
        Map.of(
            "apiVersion",
            "v1",
            "kind",
            "PersistentVolumeClaim",
            "metadata",
            Map.of(
                "name",
                claim,
                "namespace",
                namespace,
                "labels",
                labels.isObject() ? labels : Map.of()),
            "spec",
            Map.of(
                "storageClassName",
                storageClass,
                "volumeMode",
                mode,
                "volumeName",
                volume,
                "accessModes",
                List.of("ReadWriteOnce"),
                "resources",
                Map.of("requests", Map.of("storage", size)))));
  }

  /** A volume that is reserved for a PVC. */
  void createVolume(
      String volume,
      String namespace,
      String claim,
      String size,
      String mode,
      String storageClass,
      Map<String, ?> csi)
      throws IOException, InterruptedException {
    create(
        "/api/v1/persistentvolumes",
        Map.of(
            "apiVersion",
            "v1",
            "kind",
            "PersistentVolume",
            "metadata",
            Map.of("name", volume),
            "spec",
            Map.of(
                "storageClassName",
                storageClass,
                "volumeMode",
                mode,
                "persistentVolumeReclaimPolicy",
                "Retain",
                "accessModes",
                List.of("ReadWriteOnce"),
                "capacity",
                Map.of("storage", size),
                "csi",
                csi,
                "claimRef",
                Map.of("namespace", namespace, "name", claim))));
  }

  void deleteDisk(String namespace, String claim) throws IOException, InterruptedException {
    delete(claims(namespace) + "/" + claim);
    delete("/api/v1/persistentvolumes/" + volumeOf(namespace, claim));
  }

  static String volumeOf(String namespace, String claim) {
    return "drbd-" + namespace + "-" + claim;
  }

  static String claims(String namespace) {
    return "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims";
  }

  void create(String path, Object body) throws IOException, InterruptedException {
    Response response = ClusterApi.await(api.create(path, body));
    if (!response.conflict()) {
      expect(response);
    }
  }

  void delete(String path) throws IOException, InterruptedException {
    Response there = ClusterApi.await(api.get(path));
    if (!there.missing()) {
      String uid = read(expect(there)).at("/metadata/uid").asText();
      ClusterApi.await(api.delete(path, uid));
    }
  }

  private static Response expect(Response response) throws IOException {
    if (!response.ok()) {
      throw new IOException(response.message());
    }
    return response;
  }

  private static JsonNode read(Response response) {
    try {
      return JSON.readTree(response.body());
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    api.close();
  }
}
