package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A namespace in a backup of Velero 1.18. Its restore gives each object a new uid and two labels,
 * leaves out owners and statuses, and skips what exists.
 */
record VeleroBackup(String namespace, List<JsonNode> objects) {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Restored in this order; all other kinds follow by their names. */
  private static final List<String> FIRST =
      List.of("Namespace", "Role", "ServiceAccount", "RoleBinding", "Secret", "ConfigMap");

  private static final List<String> NOT_KEPT =
      List.of(
          "uid",
          "resourceVersion",
          "generation",
          "creationTimestamp",
          "deletionTimestamp",
          "deletionGracePeriodSeconds",
          "ownerReferences");

  static VeleroBackup of(HelmCli cluster, String namespace) throws Exception {
    String kinds =
        "$(kubectl api-resources --namespaced --verbs=list,create -o name"
            + " | grep -v ^events | paste -sd,)";
    List<JsonNode> objects = new ArrayList<>();
    for (String what : List.of("namespaces " + namespace, kinds + " -n " + namespace)) {
      JsonNode read = JSON.readTree(cluster.type("kubectl get " + what + " -o json 2> /dev/null"));
      (read.has("items") ? read.path("items").valueStream() : Stream.of(read))
          .forEach(objects::add);
    }
    objects.sort(Comparator.comparing(VeleroBackup::location));
    return new VeleroBackup(namespace, objects);
  }

  private static String location(JsonNode object) {
    String kind = object.path("kind").asText();
    int first = FIRST.indexOf(kind);
    return first < 0 ? kind : String.valueOf(first);
  }

  /** Deletes the namespace with everything in it. */
  void lose(HelmCli cluster) throws Exception {
    cluster.type(
        """
        for object in $(kubectl get failovers,groupownerships,protectionzones -n %1$s -o name); do
            kubectl patch $object -n %1$s --type=merge -p '{"metadata": {"finalizers": null}}'
        done
        kubectl delete namespace %1$s
        """
            .formatted(namespace));
  }

  /** Velero restores the Namespace before any pod. */
  void restoreNamespace(HelmCli cluster, Path dir) throws Exception {
    assertThat(create(objects.subList(0, 1), cluster, dir)).contains(namespace + " created");
  }

  void restore(HelmCli cluster, Path dir) throws Exception {
    assertThat(create(objects, cluster, dir).lines())
        .allMatch(line -> line.endsWith(" created") || line.endsWith(" already exists"))
        .anyMatch(line -> line.startsWith("groupownership"));
  }

  private static String create(List<JsonNode> objects, HelmCli cluster, Path dir) throws Exception {
    ObjectNode list = JSON.createObjectNode().put("apiVersion", "v1").put("kind", "List");
    for (JsonNode object : objects) {
      ObjectNode restored = object.deepCopy();
      restored.remove("status");
      restored.withObject("/metadata").remove(NOT_KEPT);
      restored
          .withObject("/metadata/labels")
          .put("velero.io/backup-name", "site-recovery")
          .put("velero.io/restore-name", "site-recovery-20260101000000");
      list.withArray("items").add(restored);
    }
    Path file = Files.writeString(dir.resolve("backup.json"), list.toString());
    return cluster.type("kubectl create -f " + file + " 2>&1 || true");
  }
}
