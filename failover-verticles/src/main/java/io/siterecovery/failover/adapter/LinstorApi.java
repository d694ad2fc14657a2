package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.Restores.Placement;
import io.siterecovery.common.VolumeOrigin;
import io.siterecovery.common.linstor.Definition;
import io.siterecovery.common.linstor.Node;
import io.siterecovery.common.linstor.Pool;
import io.siterecovery.common.linstor.Replica;
import io.siterecovery.common.linstor.Results;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.common.linstor.Volume;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.model.ProtectionZoneSpec.LinstorService;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ServiceAnswer;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
        .map(nodes -> Node.onlineAmong(nodes.valueStream().map(Node::of).toList()));
  }

  public List<Replica> replicas(Collection<String> resources) {
    return read("/v1/view/resources" + selecting(resources))
        .valueStream()
        .map(Replica::of)
        .filter(replica -> resources.contains(replica.resource()))
        .toList();
  }

  /** Whether any of these resources is open on a node. */
  public boolean isInUse(Collection<String> resources) {
    return !resources.isEmpty() && replicas(resources).stream().anyMatch(Replica::inUse);
  }

  public Map<String, Pool> pools() {
    return byLocation(read("/v1/view/storage-pools"));
  }

  /** LINSTOR then asks only the satellites of these nodes. */
  public Map<String, Pool> pools(Collection<String> nodes) {
    return byLocation(
        read(
            nodes.stream()
                .sorted()
                .collect(Collectors.joining("&nodes=", "/v1/view/storage-pools?nodes=", ""))));
  }

  private static Map<String, Pool> byLocation(JsonNode pools) {
    return pools
        .valueStream()
        .map(Pool::of)
        .collect(Collectors.toMap(Pool::location, pool -> pool));
  }

  private Set<String> unfinished(Collection<String> resources) {
    return snapshots(resources).stream()
        .filter(Snapshot::isUnfinished)
        .map(Snapshot::resource)
        .collect(Collectors.toSet());
  }

  /** The PVCs that the LINSTOR CSI driver provisioned these resources for. */
  private Map<String, VolumeOrigin> owners(Collection<String> resources) {
    Map<String, VolumeOrigin> owners = new HashMap<>();
    for (String resource : resources) {
      VolumeOrigin.of(Definition.of(read(DEFINITIONS + resource)).properties())
          .ifPresent(origin -> owners.put(resource, origin));
    }
    return owners;
  }

  public List<Snapshot> snapshots(Collection<String> resources) {
    return await(snapshotsAsync(resources));
  }

  public Future<List<Snapshot>> snapshotsAsync(Collection<String> resources) {
    return readAsync("/v1/view/snapshots" + selecting(resources))
        .map(all ->
            all.valueStream()
                .map(Snapshot::of)
                .filter(snapshot -> resources.contains(snapshot.resource()))
                .toList());
  }

  /** By their numbers; none if the resource does not exist. */
  public Map<Integer, Volume> volumes(String resource) {
    return Volume.byNumber(readIfThere(DEFINITIONS + resource + "/volume-definitions"));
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
        .forEach((resource, node) ->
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
        .compose(response ->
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
    return Definition.of(readIfThere(DEFINITIONS + resource)).properties();
  }

  /** The same for several resources, by their names. */
  public Map<String, JsonNode> properties(Collection<String> resources) {
    return read("/v1/resource-definitions" + selecting("resource_definitions", resources))
        .valueStream()
        .map(Definition::of)
        .collect(Collectors.toMap(Definition::name, Definition::properties));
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
    return replicas(List.of(resource)).stream().mapToLong(Replica::allocatedKib).max().orElse(0);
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
    return !Results.areOnlyWarnings(response.body());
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
}
