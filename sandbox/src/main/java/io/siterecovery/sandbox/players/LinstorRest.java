package io.siterecovery.sandbox.players;

import static io.siterecovery.sandbox.players.LinstorReplies.LOST;
import static io.siterecovery.sandbox.players.LinstorReplies.NO_ENDPOINTS;
import static io.siterecovery.sandbox.players.LinstorReplies.absent;
import static io.siterecovery.sandbox.players.LinstorReplies.done;
import static io.siterecovery.sandbox.players.LinstorReplies.refused;
import static io.siterecovery.sandbox.players.LinstorReplies.unknown;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.players.DrbdResources.ReplicaState;
import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.players.LinstorSnapshots.Snapshot;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Simulates the LINSTOR controller's REST API for snapshots and replicas, as recorded from version
 * 1.33.3, including its bugs. It reports success for nodes that are offline.
 */
public final class LinstorRest implements ProxiedService {

  /** The fault of the next snapshot. */
  public enum InjectedFault {
    NONE,
    /** The storage of a node refuses the snapshot. */
    REFUSED_BY_A_NODE,
    /**
     * The controller dies after it has suspended all writes. The snapshot stays without flags until
     * it is deleted.
     */
    DIES_HALFWAY,
    /** The same, and the connection stays open for a minute. */
    HANGS_HALFWAY,
    /** The snapshot is taken, but the response is lost. */
    ANSWER_LOST
  }

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final String POOL = LinstorPools.NAME;

  private static final String DEFAULT_GROUP = "DfltRscGrp";
  private static final String CLASS_GROUP = "sc-replicated";
  private static final String FIRST_NODE = "Linstor/Drbd/InitialUptoDateOn";

  private static final String FORCE_SYNC = "DrbdOptions/ForceInitialSync";
  private static final String FORCED_SYNC = FORCE_SYNC + "Permanent";

  private final DrbdWorld drbd;
  private final LinstorSnapshots snapshots;
  private final LinstorPools pools;
  private final Map<String, Map<String, String>> properties = new TreeMap<>();

  /** Resource definitions that were created here, with the sizes of their volumes. */
  private final Map<String, List<Long>> definitions = new TreeMap<>();

  private final Map<String, String> groups = new TreeMap<>();

  /** The value of {@link #FIRST_NODE} for each restored resource. */
  private final Map<String, String> firstNodes = new TreeMap<>();

  private final AtomicReference<InjectedFault> fault = new AtomicReference<>(InjectedFault.NONE);
  private final Set<String> forgotten = ConcurrentHashMap.newKeySet();
  private final WritePauses pauses = new WritePauses();
  private volatile LinstorCallListener callListener = (_, _) -> {};
  private volatile Predicate<String> hanging = _ -> false;

  /**
   * Begins without snapshots.
   *
   * @param pause how long a snapshot takes, and writes wait
   */
  public LinstorRest(DrbdWorld drbd, Duration pause) {
    this.drbd = drbd;
    this.pools = new LinstorPools(drbd);
    this.snapshots =
        new LinstorSnapshots(drbd, pause, pauses, resource -> described(resource).path("props"));
    drbd.linstor().onLost(snapshots::discardOn);
  }

  public void fault(InjectedFault next) {
    fault.set(next);
  }

  /** Sets the listener for all further calls. */
  public void setListener(LinstorCallListener next) {
    callListener = next;
  }

  /**
   * Matching calls are never executed, and get no response for a minute.
   *
   * @param calls as a {@link LinstorCallListener} sees them
   */
  public void hang(Predicate<String> calls) {
    hanging = calls;
  }

  /** Sets how much of each storage pool is free. */
  public void setFreePercent(int percent) {
    pools.setFreePercent(percent);
  }

  public void setMetadataFreePercent(int percent) {
    pools.setMetadataFreePercent(percent);
  }

  /** Stops the controller abruptly. Calls in progress get no response. */
  public void die() {
    drbd.setController(false);
  }

  public void revive() {
    drbd.setController(true);
  }

  boolean isRunning() {
    return drbd.hasController();
  }

  /** Loses a resource, as the restore of an old database does. DRBD keeps running it. */
  public void forget(String resource) {
    forgotten.add(resource);
  }

  public void remember(String resource) {
    forgotten.remove(resource);
  }

  boolean hasForgotten(String resource) {
    return forgotten.contains(resource);
  }

  /** Of production's disks and of copies. */
  public WritePauses pauses() {
    return pauses;
  }

  /** Names of all snapshots and of all definitions that were made here. */
  public synchronized List<String> leftovers() {
    List<String> all = new ArrayList<>(snapshots.keys());
    all.addAll(definitions.keySet());
    properties.forEach(
        (resource, props) -> props.keySet().forEach(key -> all.add(resource + " " + key)));
    return all;
  }

  /** Copies that LINSTOR's hourly balancing would give the second replica of DfltRscGrp. */
  public synchronized List<String> dueForBalancing() {
    return definitions.keySet().stream()
        .filter(copy -> DEFAULT_GROUP.equals(groups.get(copy)))
        .filter(
            copy -> !described(copy).at("/props/BalanceResourcesEnabled").asText().equals("false"))
        .toList();
  }

  /** Resources whose writes are suspended on a node. */
  public List<String> suspended() {
    return drbd.resources().suspendedByUser();
  }

  @Override
  public Response respond(Request request) {
    List<String> path = request.path().subList(1, request.path().size());
    String call = request.method() + " " + String.join("/", path);
    callListener.onCall(Stage.ASKED, call);
    if (hanging.test(call)) {
      LockSupport.parkNanos(LinstorSnapshots.A_MINUTE.toNanos());
      return LOST;
    }
    if (!drbd.hasController()) {
      return NO_ENDPOINTS;
    }
    Response response = carryOut(request, path);
    callListener.onCall(Stage.DONE, call);
    return drbd.hasController() ? response : LOST;
  }

  @Override
  public String parameter(List<String> path) {
    return switch (path.getLast()) {
      case "resource-definitions" -> "resource_definitions";
      case "storage-pools" -> "nodes";
      default -> "resources";
    };
  }

  /** A call of linstor-csi. */
  private Response call(String method, String path, JsonNode body) {
    return respond(new Request(method, List.of(("v1/" + path).split("/", -1)), List.of(), body));
  }

  Response takeSnapshot(String resource, String name) {
    ObjectNode body = JSON.objectNode();
    body.withArray("snapshots").addObject().put("name", name).put("resource_name", resource);
    return call("POST", "actions/snapshot/multi", body);
  }

  void deleteSnapshot(String resource, String name) {
    call(
        "DELETE",
        "resource-definitions/%s/snapshots/%s".formatted(resource, name),
        JSON.missingNode());
  }

  /** Deletes the snapshots without flags, as {@code pgctl status} advises an administrator to. */
  public void deleteInterruptedSnapshots() {
    for (ObjectNode snapshot : snapshots.of(List.of())) {
      if (!snapshot.has("flags")) {
        deleteSnapshot(snapshot.path("resource_name").asText(), snapshot.path("name").asText());
      }
    }
  }

  boolean isInterrupted(String resource, String name) {
    return snapshots.get(resource, name).filter(one -> one.flags().isEmpty()).isPresent();
  }

  boolean hasSeveralVolumes(String resource) {
    return drbd.resources().sizesKib(resource).size() > 1;
  }

  private Response carryOut(Request request, List<String> path) {
    return switch (path.getFirst()) {
      case "nodes" ->
          request.method().equals("DELETE") && path.getLast().equals("lost")
              ? command(200, "node", "lost", path.get(1))
              : new Response(200, nodes());
      case "view" ->
          path.get(1).equals("storage-pools")
              ? pools.view(request.query())
              : new Response(200, view(path.get(1), request.query()));
      case "actions" ->
          snapshots.take(
              request.body().path("snapshots"), fault.getAndSet(InjectedFault.NONE), callListener);
      case "resource-definitions" -> definition(request, path);
      default -> refused(404, 0, "no such path");
    };
  }

  /** Has the effect of the {@code linstor} command that sends this request. */
  private Response command(int success, String... arguments) {
    List<String> errors = drbd.linstor().run(List.of(arguments)).stderr();
    return errors.isEmpty() ? done(success) : refused(500, 998, errors.getFirst());
  }

  private ArrayNode nodes() {
    ArrayNode nodes = JSON.arrayNode();
    for (String node : drbd.nodes()) {
      nodes
          .addObject()
          .put("name", node)
          .put("connection_status", drbd.linstor().isOnline(node) ? "ONLINE" : "OFFLINE")
          .putObject("props")
          .put("Aux/site", drbd.siteOf(node).orElseThrow());
    }
    return nodes;
  }

  private synchronized ArrayNode view(String what, List<String> resources) {
    ArrayNode all = JSON.arrayNode();
    switch (what) {
      case "resources" ->
          (resources.isEmpty() ? drbd.resources().names() : resources)
              .stream()
                  .filter(resource -> !hasForgotten(resource))
                  .forEach(resource -> addReplicas(all, resource));
      default -> all.addAll(snapshots.of(resources));
    }
    return all;
  }

  private void addReplicas(ArrayNode all, String resource) {
    List<Long> sizes = drbd.resources().sizesKib(resource);
    for (ReplicaState replica : drbd.resources().replicas(resource)) {
      ObjectNode one = all.addObject().put("name", resource).put("node_name", replica.node());
      if (!replica.diskful()) {
        one.putArray("flags").add("DRBD_DISKLESS").add("TIE_BREAKER");
      }
      boolean online = drbd.linstor().isOnline(replica.node());
      ObjectNode layer = one.putObject("layer_object").put("type", "DRBD");
      ArrayNode devices = layer.putObject("drbd").putArray("drbd_volumes");
      ArrayNode volumes = one.putArray("volumes");
      for (int number = 0; number < sizes.size(); number++) {
        devices.addObject().put("usable_size_kib", sizes.get(number));
        ObjectNode volume = volumes.addObject().put("volume_number", number);
        volume.put("storage_pool_name", replica.diskful() ? POOL : "DfltDisklessStorPool");
        if (online) {
          volume.putObject("state").put("disk_state", replica.disk());
        }
      }
      if (online) {
        one.putObject("state").put("in_use", replica.open());
      }
    }
  }

  private Response definition(Request request, List<String> path) {
    if (path.size() == 1 && request.method().equals("GET")) {
      ArrayNode known = JSON.arrayNode();
      (request.query().isEmpty() ? drbd.resources().names() : request.query())
          .stream().filter(this::exists).forEach(name -> known.add(described(name)));
      return new Response(200, known);
    }
    if (path.size() == 1) {
      JsonNode requested = request.body().path("resource_definition");
      String name = requested.path("name").asText();
      synchronized (this) {
        if (exists(name)) {
          return refused(
              500, 501, "A resource definition with the name '" + name + "' already exists.");
        }
        definitions.put(name, List.of());
        groups.put(name, requested.path("resource_group_name").asText(DEFAULT_GROUP));
        override(name, requested.path("props"));
      }
      return done(201);
    }
    String resource = path.get(1);
    if (request.method().equals("POST") && path.getLast().equals("resources")) {
      return addReplica(resource, request.body().at("/0/resource/node_name").asText());
    }
    if (path.size() > 2) {
      return inside(request, resource, path.subList(2, path.size()));
    }
    return switch (request.method()) {
      case "GET" -> exists(resource) ? new Response(200, described(resource)) : unknown();
      case "PUT" -> {
        if (!exists(resource)) {
          yield unknown();
        }
        change(resource, request.body());
        snapshots.adjust(resource);
        yield done(200);
      }
      default -> delete(resource);
    };
  }

  /**
   * A restored volume still names the first node of its original, and its bitmap is outdated. So
   * unless both are corrected, a new replica lacks data and is UpToDate all the same.
   */
  private synchronized Response addReplica(String resource, String node) {
    String first = firstNodes.get(resource);
    boolean hasProperty = described(resource).path("props").path(FORCE_SYNC).asBoolean();
    boolean isSound =
        first == null
            || (hasProperty
                && drbd.resources().replicas(resource).stream()
                    .anyMatch(
                        replica -> replica.diskful() && replica.node().equalsIgnoreCase(first)));
    Response response = command(201, "resource", "create", node, resource);
    if (response.code() == 201) {
      drbd.linstor().createdReplica(resource, hasProperty);
    }
    if (!isSound && response.code() == 201) {
      drbd.writes().corrupted("the new replica of %s on %s lacks data".formatted(resource, node));
    }
    return response;
  }

  private synchronized boolean exists(String resource) {
    return !hasForgotten(resource)
        && (definitions.containsKey(resource) || drbd.resources().exists(resource));
  }

  private synchronized ObjectNode described(String resource) {
    ObjectNode found = JSON.objectNode().put("name", resource);
    found.put("resource_group_name", groups.getOrDefault(resource, CLASS_GROUP));
    ObjectNode props = found.putObject("props");
    drbd.linstor().origin(resource).forEach(props::put);
    if (drbd.resources().exists(resource) && drbd.linstor().forcesSync(resource)) {
      props.put(FORCED_SYNC, "True");
    }
    properties.getOrDefault(resource, Map.of()).forEach(props::put);
    return found;
  }

  private synchronized void change(String resource, JsonNode request) {
    override(resource, request.path("override_props"));
    Map<String, String> known = properties.get(resource);
    if (known != null) {
      request.path("delete_props").forEach(key -> known.remove(key.asText()));
      if (known.isEmpty()) {
        properties.remove(resource);
      }
    }
  }

  private void override(String resource, JsonNode props) {
    for (var each : props.properties()) {
      properties
          .computeIfAbsent(resource, _ -> new TreeMap<>())
          .put(each.getKey(), each.getValue().asText());
    }
  }

  private synchronized Response delete(String resource) {
    if (!exists(resource)) {
      return absent();
    }
    if (!snapshots.of(List.of(resource)).isEmpty()) {
      return refused(500, 514, "Cannot delete '" + resource + "' because it has snapshots");
    }
    if (drbd.resources().replicas(resource).stream().anyMatch(ReplicaState::open)) {
      return refused(500, 997, "Resource '" + resource + "' is still in use.");
    }
    drbd.resources().delete(resource);
    definitions.remove(resource);
    groups.remove(resource);
    firstNodes.remove(resource);
    properties.remove(resource);
    return done(200);
  }

  private synchronized Response inside(Request request, String resource, List<String> path) {
    if (path.getFirst().equals("volume-definitions")) {
      return volumeDefinitions(request, resource);
    }
    if (path.getFirst().equals("snapshots")) {
      return snapshots.remove(resource, path.get(1)) ? done(200) : absent();
    }
    Snapshot from = snapshots.get(resource, path.get(1)).orElse(null);
    String copy = request.body().path("to_resource").asText();
    if (from == null || !definitions.containsKey(copy)) {
      return unknown();
    }
    if (!from.successful()) {
      return refused(500, 998, "Unable to use failed snapshot");
    }
    if (path.getFirst().equals("snapshot-restore-volume-definition")) {
      definitions.put(copy, from.kib());
      return done(200);
    }
    if (drbd.resources().exists(copy)) {
      return refused(500, 502, "Cannot restore to definition which already has resources");
    }
    List<String> nodes = request.body().path("nodes").valueStream().map(JsonNode::asText).toList();
    if (!Set.copyOf(from.nodes()).containsAll(nodes)) {
      return refused(404, 315, "Snapshot not found on node");
    }
    restore(from, copy, nodes);
    return done(200);
  }

  private Response volumeDefinitions(Request request, String resource) {
    if (request.method().equals("DELETE")) {
      return refused(500, 998, "the sandbox cannot remove a volume from a resource");
    }
    if (request.method().equals("PUT")) {
      String node = request.body().path("override_props").path(FIRST_NODE).asText();
      firstNodes.computeIfPresent(resource, (_, before) -> node.isEmpty() ? before : node);
      return done(200);
    }
    ArrayNode volumes = JSON.arrayNode();
    List<Long> sizes =
        drbd.resources().exists(resource)
            ? drbd.resources().sizesKib(resource)
            : definitions.getOrDefault(resource, List.of());
    for (int number = 0; number < sizes.size(); number++) {
      volumes
          .addObject()
          .put("volume_number", number)
          .put("size_kib", sizes.get(number))
          .putObject("props")
          .put(FIRST_NODE, firstNodes.get(resource));
    }
    return new Response(200, volumes);
  }

  /** The copy gets the original's properties, and the DRBD options of its own resource group. */
  private void restore(Snapshot from, String copy, List<String> nodes) {
    for (int number = 0; number < from.kib().size(); number++) {
      drbd.writes()
          .copy(
              LinstorSnapshots.key(from.resource(), from.name()) + "/" + number,
              LinstorSnapshots.content(copy, number));
    }
    override(copy, from.properties());
    if (!from.properties().has(FORCED_SYNC)) {
      drbd.linstor().createdWithoutForcedSync(copy);
    }
    firstNodes.put(copy, from.nodes().getFirst().toUpperCase(Locale.ROOT));
    drbd.resources()
        .create(
            new ResourceDefinition(
                copy,
                from.kib().stream().map(kib -> kib * 1024).toList(),
                nodes,
                List.of(),
                drbd.resources()
                    .options(from.resource())
                    .filter(_ -> CLASS_GROUP.equals(groups.get(copy)))
                    .orElse(new Options(Protocol.C, Quorum.OFF))));
    drbd.linstor().inheritTieBreaker(from.resource(), copy);
  }
}
