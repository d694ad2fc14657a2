package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Pool;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Replica;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ServiceAnswer;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The LINSTOR REST calls that the control plane makes. They are synchronous and may take minutes; a
 * client timeout does not cancel them.
 */
public final class LinstorApi {

  public static final Duration DEADLINE = Duration.ofSeconds(150);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

  private static final String DEFINITIONS = "/v1/resource-definitions/";
  private static final String RESUMED = "Aux/siterecovery/resume";
  private static final String TEST = "Aux/siterecovery/test-failover";

  /** Without this, LINSTOR gives a copy a second full replica after an hour, in any pool. */
  private static final String BALANCE = "BalanceResourcesEnabled";

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /**
   * A snapshot of one resource.
   *
   * @param flags empty while it is being taken, and for ever if that was interrupted
   * @param sizesKib by number of the volume
   * @param members as in {@link #members}
   * @param origin the PVC that the resource was recorded for when the snapshot was taken
   */
  public record Snapshot(
      String name,
      String resource,
      Set<String> nodes,
      Set<String> flags,
      Map<Integer, Long> sizesKib,
      Map<Integer, String> members,
      Optional<Instant> at,
      Optional<VolumeOrigin> origin) {

    public boolean isSuccessful() {
      return flags.contains("SUCCESSFUL");
    }

    public boolean isRestorable() {
      return isSuccessful() && !flags.contains("DELETE");
    }
  }

  private final LinstorRoute route;

  public LinstorApi(LinstorRoute route) {
    this.route = route;
  }

  /** Calls a service through the API server of its cluster. */
  public LinstorApi(KubernetesApi cluster, @Nullable LinstorService where) {
    this(LinstorProxy.of(cluster, where)::call);
  }

  /** Reads everything that a preflight needs. */
  public Linstor inspect(Collection<String> resources) {
    await(route.refresh());
    return new Linstor(
        await(onlineNodesAsync()),
        replicas(resources),
        pools(),
        unfinished(resources),
        owners(resources));
  }

  /** Names of the nodes that are online. */
  public Future<Set<String>> onlineNodesAsync() {
    return readAsync("/v1/nodes")
        .map(
            nodes ->
                nodes
                    .valueStream()
                    .filter(node -> node.path("connection_status").asText().equals("ONLINE"))
                    .map(node -> node.path("name").asText())
                    .collect(Collectors.toSet()));
  }

  public List<Replica> replicas(Collection<String> resources) {
    return read("/v1/view/resources" + selecting(resources))
        .valueStream()
        .filter(r -> resources.contains(r.path("name").asText()))
        .map(LinstorApi::replica)
        .toList();
  }

  private static Replica replica(JsonNode resource) {
    JsonNode volumes = resource.path("volumes");
    Set<String> flags = texts(resource.path("flags"));
    boolean upToDate =
        !volumes.isEmpty()
            && volumes
                .valueStream()
                .allMatch(v -> v.at("/state/disk_state").asText().equals("UpToDate"));
    long size =
        resource
            .at("/layer_object/drbd/drbd_volumes")
            .valueStream()
            .mapToLong(v -> v.path("usable_size_kib").asLong())
            .sum();
    return new Replica(
        resource.path("name").asText(),
        resource.path("node_name").asText(),
        volumes.path(0).path("storage_pool_name").asText(),
        Stream.of("DRBD_DISKLESS", "DISKLESS", "TIE_BREAKER").noneMatch(flags::contains),
        upToDate && !flags.contains("DELETE") && !flags.contains("INACTIVE"),
        volumes
            .valueStream()
            .flatMap(v -> texts(v.path("flags")).stream())
            .anyMatch(flag -> flag.contains("RESIZE")),
        size);
  }

  /** Whether any of these resources is open on a node. */
  public boolean isInUse(Collection<String> resources) {
    return !resources.isEmpty()
        && read("/v1/view/resources" + selecting(resources))
            .valueStream()
            .filter(r -> resources.contains(r.path("name").asText()))
            .anyMatch(r -> r.at("/state/in_use").asBoolean());
  }

  public Map<String, Pool> pools() {
    return LinstorPools.of(read("/v1/view/storage-pools"));
  }

  /** LINSTOR then asks only the satellites of these nodes. */
  public Map<String, Pool> pools(Collection<String> nodes) {
    return LinstorPools.of(
        read(
            nodes.stream()
                .sorted()
                .collect(Collectors.joining("&nodes=", "/v1/view/storage-pools?nodes=", ""))));
  }

  private Set<String> unfinished(Collection<String> resources) {
    return snapshots(resources).stream()
        .filter(snapshot -> snapshot.flags().isEmpty())
        .map(Snapshot::resource)
        .collect(Collectors.toSet());
  }

  /** The PVCs that the LINSTOR CSI driver provisioned these resources for. */
  private Map<String, VolumeOrigin> owners(Collection<String> resources) {
    Map<String, VolumeOrigin> owners = new HashMap<>();
    for (String resource : resources) {
      VolumeOrigin.of(read(DEFINITIONS + resource).path("props"))
          .ifPresent(origin -> owners.put(resource, origin));
    }
    return owners;
  }

  public List<Snapshot> snapshots(Collection<String> resources) {
    return await(snapshotsAsync(resources));
  }

  public Future<List<Snapshot>> snapshotsAsync(Collection<String> resources) {
    return readAsync("/v1/view/snapshots" + selecting(resources))
        .map(
            all ->
                all.valueStream()
                    .filter(s -> resources.contains(s.path("resource_name").asText()))
                    .map(LinstorApi::snapshot)
                    .toList());
  }

  private static Snapshot snapshot(JsonNode snapshot) {
    Map<Integer, Long> sizes = new TreeMap<>();
    for (JsonNode volume : snapshot.path("volume_definitions")) {
      sizes.put(volume.path("volume_number").asInt(), volume.path("size_kib").asLong());
    }
    return new Snapshot(
        snapshot.path("name").asText(),
        snapshot.path("resource_name").asText(),
        texts(snapshot.path("nodes")),
        texts(snapshot.path("flags")),
        sizes,
        members(snapshot.path("volume_definitions"), "volume_definition_props"),
        Optional.of(snapshot.at("/snapshots/0/create_timestamp"))
            .filter(JsonNode::isNumber)
            .map(millis -> Instant.ofEpochMilli(millis.asLong())),
        VolumeOrigin.of(snapshot.path("resource_definition_props")));
  }

  /** By number, what identifies each volume of a consistency group; empty for other volumes. */
  public Map<Integer, String> members(String resource) {
    return members(readIfThere(DEFINITIONS + resource + "/volume-definitions"), "props");
  }

  private static Map<Integer, String> members(JsonNode volumes, String properties) {
    Map<Integer, String> members = new TreeMap<>();
    for (JsonNode volume : volumes) {
      members.put(
          volume.path("volume_number").asInt(),
          volume.path(properties).path("Aux/csi-volume-name").asText());
    }
    return members;
  }

  /**
   * Takes snapshots of all resources at the same moment. Meanwhile writes of all their replicas are
   * suspended, also on nodes that are not named.
   *
   * @param nodes by resource; never empty, because LINSTOR would take all of them
   */
  public Future<Void> takeSnapshots(String name, Map<String, String> nodes) {
    ObjectNode body = JSON.objectNode();
    var snapshots = body.putArray("snapshots");
    new TreeMap<>(nodes)
        .forEach(
            (resource, node) ->
                snapshots
                    .addObject()
                    .put("name", name)
                    .put("resource_name", resource)
                    .putArray("nodes")
                    .add(node));
    return change("POST", "/v1/actions/snapshot/multi", body);
  }

  /**
   * Resumes writes of a resource. Any change of a property makes LINSTOR's satellites adjust DRBD.
   *
   * @param mark a new value each time, because an equal one changes nothing
   */
  public Future<Void> resumeWrites(String resource, String mark, Duration deadline) {
    ObjectNode body = JSON.objectNode();
    body.putObject("override_props").put(RESUMED, mark);
    return route
        .call("PUT", DEFINITIONS + resource, body, deadline)
        .compose(
            response ->
                response.code() == 404 ? Future.succeededFuture() : LinstorResponses.ok(response));
  }

  /** Removes the property that {@link #resumeWrites} has set. */
  public void forgetResumed(String resource) {
    if (properties(resource).has(RESUMED)) {
      clearProperty(resource, RESUMED);
    }
  }

  /** Those of a resource definition; a missing node if it does not exist. */
  public JsonNode properties(String resource) {
    return readIfThere(DEFINITIONS + resource).path("props");
  }

  /** The same for several resources, by their names. */
  public Map<String, JsonNode> properties(Collection<String> resources) {
    return read("/v1/resource-definitions" + selecting("resource_definitions", resources))
        .valueStream()
        .collect(Collectors.toMap(one -> one.path("name").asText(), one -> one.path("props")));
  }

  public void clearProperty(String resource, String key) {
    ObjectNode body = JSON.objectNode();
    body.putArray("delete_props").add(key);
    await(change("PUT", DEFINITIONS + resource, body));
  }

  /** Also gives a disk to a diskless replica, even while it is in use. */
  public void addReplica(String resource, Placement where) {
    ArrayNode body = JSON.arrayNode();
    body.addObject()
        .putObject("resource")
        .put("name", resource)
        .put("node_name", where.node())
        .putObject("props")
        .put("StorPoolName", where.pool());
    await(change("POST", DEFINITIONS + resource + "/resources", body));
  }

  /** The space that the fullest replica of a resource takes in its pool. */
  public long allocatedKib(String resource) {
    return read("/v1/view/resources" + selecting(List.of(resource)))
        .valueStream()
        .mapToLong(
            replica ->
                replica
                    .path("volumes")
                    .valueStream()
                    .mapToLong(v -> v.path("allocated_size_kib").asLong())
                    .sum())
        .max()
        .orElse(0);
  }

  /**
   * Creates a resource from a snapshot, on the node that has the snapshot. A resource from an
   * earlier attempt is kept.
   */
  public void restore(
      String resource,
      String snapshot,
      String node,
      String copy,
      String test,
      Map<String, String> claim) {
    if (readIfThere(DEFINITIONS + copy).isMissingNode()) {
      ObjectNode body = JSON.objectNode();
      ObjectNode definition = body.putObject("resource_definition").put("name", copy);
      definition.putObject("props").put(TEST, test).put(BALANCE, "false");
      await(change("POST", "/v1/resource-definitions", body));
    }
    if (read(DEFINITIONS + copy + "/volume-definitions").isEmpty()) {
      ObjectNode volumes = JSON.objectNode().put("to_resource", copy);
      await(
          change(
              "POST",
              DEFINITIONS + resource + "/snapshot-restore-volume-definition/" + snapshot,
              volumes));
    }
    if (replicas(List.of(copy)).isEmpty()) {
      ObjectNode body = JSON.objectNode().put("to_resource", copy);
      body.putArray("nodes").add(node);
      await(
          change("POST", DEFINITIONS + resource + "/snapshot-restore-resource/" + snapshot, body));
    }
    // The new resource inherits the original's properties, including its PVC name.
    ObjectNode props = JSON.objectNode();
    ObjectNode override = props.putObject("override_props").put(TEST, test).put(BALANCE, "false");
    override
        .put(VolumeOrigin.NAMESPACE, claim.get("namespace"))
        .put(VolumeOrigin.CLAIM, claim.get("name"));
    await(change("PUT", DEFINITIONS + copy, props));
  }

  /** Deletes a resource definition. Returns false if it did not exist. */
  public boolean deleteDefinition(String resource) {
    return delete(DEFINITIONS + resource);
  }

  /** Deletes a snapshot. Returns false if it did not exist. */
  public boolean deleteSnapshot(String resource, String name) {
    return delete(DEFINITIONS + resource + "/snapshots/" + name);
  }

  private boolean delete(String path) {
    ServiceAnswer response = await(route.call("DELETE", path, null, DEADLINE));
    await(LinstorResponses.ok(response));
    return !LinstorResponses.hasOnlyWarnings(response);
  }

  private static String selecting(Collection<String> resources) {
    return selecting("resources", resources);
  }

  private static String selecting(String parameter, Collection<String> names) {
    return names.stream()
        .map(name -> parameter + "=" + name)
        .collect(Collectors.joining("&", "?", ""));
  }

  private JsonNode read(String path) {
    return await(readAsync(path));
  }

  private Future<JsonNode> readAsync(String path) {
    return route.call("GET", path, null, READ_TIMEOUT).map(LinstorResponses::body);
  }

  /** Reads a path; a missing node if LINSTOR does not have it. */
  private JsonNode readIfThere(String path) {
    ServiceAnswer response = await(route.call("GET", path, null, READ_TIMEOUT));
    if (response.code() == 404) {
      return JSON.missingNode();
    }
    return LinstorResponses.body(response);
  }

  private Future<Void> change(String method, String path, @Nullable JsonNode body) {
    return route.call(method, path, body, DEADLINE).compose(LinstorResponses::ok);
  }

  private static Set<String> texts(JsonNode list) {
    return list.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
  }
}
