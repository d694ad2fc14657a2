package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The suite's VMs at one site, as Kubernetes and KubeVirt report them. */
record Vms(Clusters clusters, Site site) {

  private static final ResourceKind EVICTION =
      new ResourceKind("policy", "v1", "Eviction", "evictions", true);

  /** The VMIs as of now; a missing node for a VM that has none. */
  Function<Layout, JsonNode> instances() {
    return Groups.byName(clusters.list(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE));
  }

  static String node(JsonNode instance) {
    return instance.at("/status/nodeName").asText();
  }

  static String phase(JsonNode object) {
    return object.at("/status/phase").asText();
  }

  /** The pods of the namespace that have not ended. */
  List<JsonNode> pods() {
    return clusters.list(site, ResourceKind.POD).stream().filter(p -> !hasEnded(p)).toList();
  }

  static boolean hasEnded(JsonNode pod) {
    return Set.of("Succeeded", "Failed").contains(phase(pod));
  }

  /** The reference to the layout's VMI, if this pod is its launcher. */
  static Optional<JsonNode> launched(JsonNode pod, Layout layout) {
    return pod.at("/metadata/ownerReferences")
        .valueStream()
        .filter(owner -> owner.path("kind").asText().equals("VirtualMachineInstance"))
        .filter(owner -> owner.path("name").asText().equals(layout.group()))
        .findFirst();
  }

  /** Returns the name of the new VirtualMachineInstanceMigration. */
  String migrate(Layout layout) {
    ObjectNode migration = Clusters.object(ResourceKind.LIVE_MIGRATION, "");
    migration.putObject("metadata").put("generateName", layout.group() + "-");
    migration.putObject("spec").put("vmiName", layout.group());
    return Clusters.name(clusters.create(site, ResourceKind.LIVE_MIGRATION, migration));
  }

  /** Asks for an eviction, as {@code kubectl drain} does, and describes the answer. */
  String evict(JsonNode pod) {
    if (pod.path("metadata").has("deletionTimestamp")) {
      return "terminating";
    }
    String name = Clusters.name(pod);
    try {
      clusters
          .at(site)
          .create(
              ApiServer.path(ResourceKind.POD, clusters.namespace(), name) + "/eviction",
              Clusters.object(EVICTION, name));
      return "evicted";
    } catch (Failure refusal) {
      return refusal.sentence();
    }
  }

  /** KubeVirt shuts the guest down, and starts the VM again. */
  void restart(Layout layout) {
    clusters.delete(site, ResourceKind.VIRTUAL_MACHINE_INSTANCE, layout.group());
  }

  /** The state of a VM, for a wait that takes long. */
  String describe(Layout layout) {
    return clusters
            .find(site, ResourceKind.VIRTUAL_MACHINE, layout.group())
            .map(vm -> "the VM is " + vm.at("/status/printableStatus").asText("new"))
            .orElse("there is no VM")
        + lastWarning(layout);
  }

  /** The latest warning about a pod or PVC of the layout that is pending, after a semicolon. */
  String lastWarning(Layout layout) {
    List<String> waiting =
        Stream.of(ResourceKind.POD, ResourceKind.PERSISTENT_VOLUME_CLAIM)
            .flatMap(kind -> clusters.list(site, kind).stream())
            .filter(object -> phase(object).equals("Pending"))
            .filter(object -> Clusters.name(object).contains(layout.group()))
            .map(Clusters::uid)
            .toList();
    if (waiting.isEmpty()) {
      return "";
    }
    String warnings =
        ApiServer.path(ResourceKind.EVENT, clusters.namespace()) + "?fieldSelector=type%3DWarning";
    return clusters
        .at(site)
        .get(warnings)
        .path("items")
        .valueStream()
        .filter(event -> waiting.contains(event.at("/involvedObject/uid").asText()))
        .max(Comparator.comparing(event -> event.path("lastTimestamp").asText("")))
        .map(event -> "; last warning: " + event.path("message").asText())
        .orElse("");
  }
}
