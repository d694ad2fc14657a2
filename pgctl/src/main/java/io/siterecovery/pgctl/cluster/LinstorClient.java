package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.linstor.Definition;
import io.siterecovery.common.linstor.Node;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.common.linstor.Results;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.common.linstor.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The LINSTOR controller of a deployment, called with the user's own permissions. */
public final class LinstorClient {

  private final ApiServer api;
  private final String base;

  public LinstorClient(LinstorConnection connection) {
    this.api = connection.api();
    this.base = connection.base();
  }

  /** How far the controller's clock is ahead of a server's, once both have responded. */
  public Duration clockAheadOf(ApiServer other) {
    return ServerClock.difference(other.now(), api.now());
  }

  public List<Replica> replicas() {
    return list("/view/resources", Replica::of);
  }

  public List<Replica> replicas(String resource) {
    return list(view("resources", resource), Replica::of).stream()
        .filter(replica -> replica.resource().equals(resource))
        .toList();
  }

  public List<Node> nodes() {
    return list("/nodes", Node::of);
  }

  public Set<String> onlineNodes() {
    return Node.onlineAmong(nodes());
  }

  /** The pools that can take a new replica. */
  public List<Pool> usablePools() {
    List<String> usable = nodes().stream().filter(Node::isUsable).map(Node::name).toList();
    return list("/view/storage-pools", Pool::of).stream()
        .filter(pool -> usable.contains(pool.node()) && !pool.diskless())
        .toList();
  }

  /** Removes a node with all its replicas. LINSTOR refuses this for a node that is connected. */
  public void loseNode(String node) {
    check(api.delete(base + "/nodes/" + ApiServer.segment("node", node) + "/lost"));
  }

  /**
   * @param pool null for LINSTOR's default
   */
  public void createReplica(String node, String resource, @Nullable String pool) {
    ArrayNode request = JsonNodeFactory.instance.arrayNode();
    ObjectNode replica =
        request.addObject().putObject("resource").put("name", resource).put("node_name", node);
    if (pool != null) {
      replica.putObject("props").put("StorPoolName", pool);
    }
    check(api.create(path(resource) + "/resources", request));
  }

  public List<Snapshot> snapshots() {
    return list("/view/snapshots", Snapshot::of);
  }

  public List<Snapshot> restorePoints(String resource) {
    return list(view("snapshots", resource), Snapshot::of).stream()
        .filter(snapshot -> snapshot.resource().equals(resource) && snapshot.isRestorePoint())
        .toList();
  }

  public Optional<Definition> definition(String resource) {
    return api.find(path(resource)).map(Definition::of);
  }

  public Map<Integer, Volume> volumes(String resource) {
    return Volume.byNumber(api.get(path(resource) + "/volume-definitions"));
  }

  public void deleteVolume(String resource, int number) {
    check(api.delete(path(resource) + "/volume-definitions/" + number));
  }

  public void createDefinition(
      String resource, String resourceGroup, Map<String, String> properties) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    ObjectNode definition = request.putObject("resource_definition");
    definition.put("name", resource).put("resource_group_name", resourceGroup);
    properties.forEach(definition.putObject("props")::put);
    check(api.create(base + "/resource-definitions", request));
  }

  /** Fills a new definition from a snapshot on one node. Steps that are done are not repeated. */
  public void restore(Snapshot snapshot, String node, String resource) {
    String from = path(snapshot.resource()) + "/snapshot-restore-";
    String name = ApiServer.segment("snapshot", snapshot.name());
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("to_resource", resource);
    if (volumes(resource).isEmpty()) {
      check(api.create(from + "volume-definition/" + name, request));
    }
    if (replicas(resource).isEmpty()) {
      request.putArray("nodes").add(node);
      check(api.create(from + "resource/" + name, request));
    }
  }

  public void changeProperties(String resource, Map<String, String> set, List<String> unset) {
    check(api.replace(path(resource), change(set, unset)));
  }

  /** Changes a property of each volume that has it. Older releases of LINSTOR refuse new keys. */
  public void replaceVolumeProperty(String resource, String key, String value) {
    String volumes = path(resource) + "/volume-definitions";
    for (JsonNode volume : api.get(volumes)) {
      if (!volume.path("props").path(key).asText(value).equalsIgnoreCase(value)) {
        String one = volumes + "/" + volume.path("volume_number").asInt();
        check(api.replace(one, change(Map.of(key, value), List.of())));
      }
    }
  }

  private static ObjectNode change(Map<String, String> set, List<String> unset) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    set.forEach(request.putObject("override_props")::put);
    unset.forEach(request.putArray("delete_props")::add);
    return request;
  }

  /** Any other reply would read as an empty list, and so as having nothing to lose. */
  private <T> List<T> list(String path, Function<JsonNode, T> read) {
    JsonNode reply = api.get(base + path);
    if (!reply.isArray()) {
      throw Failure.configuration(Results.NOT_LINSTOR);
    }
    return reply.valueStream().map(read).toList();
  }

  private static String view(String what, String resource) {
    return "/view/" + what + "?resources=" + ApiServer.segment("resource", resource);
  }

  private String path(String resource) {
    return base + "/resource-definitions/" + ApiServer.segment("resource", resource);
  }

  private static void check(JsonNode results) {
    String errors = String.join(" ", Results.errors(results));
    if (!errors.isEmpty()) {
      throw new Failure(Failure.Kind.REFUSED, "LINSTOR: " + errors);
    }
  }
}
