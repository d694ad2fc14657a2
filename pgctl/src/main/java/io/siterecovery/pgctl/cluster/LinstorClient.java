package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.RestorePoint;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The LINSTOR controller of a deployment, called with the user's own permissions. */
public final class LinstorClient {

  public record Replica(
      String resource,
      String node,
      boolean hasDisk,
      boolean isUpToDate,
      long allocatedKib,
      @Nullable String pool,
      boolean inUse) {}

  public record Pool(String node, String name, long freeKib) {}

  /**
   * A successful snapshot.
   *
   * @param at by the clock of LINSTOR's controller
   * @param volumes by their numbers
   */
  public record Snapshot(
      String resource, String name, Instant at, List<String> nodes, Map<Integer, Volume> volumes)
      implements RestorePoint.Part {}

  /**
   * @param member identifies a volume of a consistency group, whose number is used again after it
   *     is deleted; empty for any other volume
   */
  public record Volume(long sizeKib, String member) {}

  /** A resource definition. */
  public record Definition(String resourceGroup, JsonNode properties) {}

  private final ApiServer api;
  private final String base;

  public LinstorClient(LinstorConnection connection) {
    this.api = connection.api();
    this.base = connection.base();
  }

  public List<Replica> replicas() {
    return replicasIn(api.get(base + "/view/resources"));
  }

  public List<Replica> replicas(String resource) {
    return replicasIn(view("resources", resource)).stream()
        .filter(replica -> replica.resource().equals(resource))
        .toList();
  }

  private static List<Replica> replicasIn(JsonNode view) {
    return view.valueStream()
        .map(
            replica ->
                new Replica(
                    replica.path("name").asText(),
                    replica.path("node_name").asText(),
                    replica
                        .path("flags")
                        .valueStream()
                        .noneMatch(flag -> flag.asText().endsWith("DISKLESS")),
                    !replica.path("volumes").isEmpty()
                        && replica
                            .path("volumes")
                            .valueStream()
                            .allMatch(
                                volume ->
                                    volume.at("/state/disk_state").asText().equals("UpToDate")),
                    replica
                        .path("volumes")
                        .valueStream()
                        .mapToLong(volume -> volume.path("allocated_size_kib").asLong())
                        .sum(),
                    replica.at("/volumes/0/storage_pool_name").textValue(),
                    replica.at("/state/in_use").asBoolean()))
        .toList();
  }

  public List<String> onlineNodes() {
    return api.get(base + "/nodes")
        .valueStream()
        .filter(node -> node.path("connection_status").asText().equals("ONLINE"))
        .map(node -> node.path("name").asText())
        .toList();
  }

  /** The pools of online nodes that can hold data. */
  public List<Pool> onlinePools() {
    List<String> online = onlineNodes();
    return api.get(base + "/view/storage-pools")
        .valueStream()
        .filter(pool -> online.contains(pool.path("node_name").asText()))
        .filter(pool -> !pool.path("provider_kind").asText().equals("DISKLESS"))
        .map(
            pool ->
                new Pool(
                    pool.path("node_name").asText(),
                    pool.path("storage_pool_name").asText(),
                    pool.path("free_capacity").asLong(Long.MAX_VALUE)))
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
    return snapshotsIn(api.get(base + "/view/snapshots"));
  }

  public List<Snapshot> snapshots(String resource) {
    return snapshotsIn(view("snapshots", resource)).stream()
        .filter(snapshot -> snapshot.resource().equals(resource))
        .toList();
  }

  private static List<Snapshot> snapshotsIn(JsonNode view) {
    return view.valueStream()
        .filter(snapshot -> texts(snapshot.path("flags")).contains("SUCCESSFUL"))
        .filter(snapshot -> !texts(snapshot.path("flags")).contains("DELETE"))
        .map(
            snapshot ->
                new Snapshot(
                    snapshot.path("resource_name").asText(),
                    snapshot.path("name").asText(),
                    Instant.ofEpochMilli(snapshot.at("/snapshots/0/create_timestamp").asLong()),
                    texts(snapshot.path("nodes")),
                    volumesIn(snapshot.path("volume_definitions"), "volume_definition_props")))
        .toList();
  }

  public Optional<Definition> definition(String resource) {
    return api.find(path(resource))
        .map(
            found ->
                new Definition(found.path("resource_group_name").asText(), found.path("props")));
  }

  public Map<Integer, Volume> volumes(String resource) {
    return volumesIn(api.get(path(resource) + "/volume-definitions"), "props");
  }

  private static Map<Integer, Volume> volumesIn(JsonNode definitions, String properties) {
    Map<Integer, Volume> volumes = new TreeMap<>();
    for (JsonNode one : definitions) {
      volumes.put(
          one.path("volume_number").asInt(),
          new Volume(
              one.path("size_kib").asLong(),
              one.path(properties).path("Aux/csi-volume-name").asText()));
    }
    return volumes;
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

  private JsonNode view(String what, String resource) {
    return api.get(
        base + "/view/" + what + "?resources=" + ApiServer.segment("resource", resource));
  }

  private String path(String resource) {
    return base + "/resource-definitions/" + ApiServer.segment("resource", resource);
  }

  private static List<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).toList();
  }

  private static void check(JsonNode results) {
    String errors = ApiServer.linstorErrors(results);
    if (!errors.isEmpty()) {
      throw new Failure(Failure.Kind.REFUSED, "LINSTOR: " + errors);
    }
  }
}
