package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The groups and their Failovers, as a user sees and creates them through the API servers. */
final class Groups {

  private final Clusters clusters;
  private final Map<String, String> timeouts;

  /**
   * @param timeouts for the Failovers that {@link #request} creates, by name
   */
  Groups(Clusters clusters, Map<String, String> timeouts) {
    this.clusters = clusters;
    this.timeouts = timeouts;
  }

  static ObjectNode manifest(Layout layout) {
    ObjectNode group = Clusters.object(ResourceKind.PROTECTION_GROUP, layout.group());
    group.putObject("spec").putArray("virtualMachines").addObject().put("name", layout.group());
    return group;
  }

  /** The ProtectionGroups at a site, as of now; a missing node for one that is not there. */
  Function<Layout, JsonNode> at(Site site) {
    return byName(clusters.list(site, ResourceKind.PROTECTION_GROUP));
  }

  static Function<Layout, JsonNode> byName(List<JsonNode> objects) {
    return layout ->
        objects.stream()
            .filter(object -> Clusters.name(object).equals(layout.group()))
            .findFirst()
            .orElse(MissingNode.getInstance());
  }

  /** The Failovers of the suite's namespace, oldest first, except dry runs. */
  List<JsonNode> failovers() {
    return clusters.quorum().list(ResourceKind.FAILOVER, clusters.deploymentNamespace()).stream()
        .filter(failover -> !failover.at("/spec/dryRun").asBoolean())
        .filter(failover ->
            failover
                .at("/spec/protectionGroupNamespace")
                .asText(clusters.namespace())
                .equals(clusters.namespace()))
        .sorted(Comparator.comparing(f -> f.at("/metadata/creationTimestamp").asText()))
        .toList();
  }

  /** Creates a Failover on the quorum cluster, and returns its name. */
  String request(Layout layout, Site target, Consumer<ObjectNode> spec) {
    ObjectNode failover = Clusters.object(ResourceKind.FAILOVER, "");
    failover.putObject("metadata").put("generateName", layout.group() + "-");
    timeouts.forEach((name, seconds) ->
        failover.withObject("/metadata/annotations").put(ApiGroups.PREFIX + name, seconds));
    spec.accept(
        failover
            .putObject("spec")
            .put("protectionGroup", layout.group())
            .put("protectionGroupNamespace", clusters.namespace())
            .put("targetCluster", clusters.name(target)));
    String path = ApiServer.path(ResourceKind.FAILOVER, clusters.deploymentNamespace());
    return Clusters.name(clusters.quorum().create(path, failover));
  }

  static boolean isOf(JsonNode failover, Layout layout) {
    return failover.at("/spec/protectionGroup").asText().equals(layout.group());
  }

  static boolean hasEnded(JsonNode failover) {
    return !failover.at("/status/state").isMissingNode();
  }

  static boolean isCompleted(JsonNode failover) {
    return failover.at("/status/state").asText().equals("Completed");
  }

  /** A missing node if the object has no such condition. */
  static JsonNode condition(JsonNode object, String type) {
    return object
        .at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asText().equals(type))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  static boolean isTrue(JsonNode object, String type) {
    return condition(object, type).path("status").asText().equals("True");
  }
}
