package io.siterecovery.sandbox.players;

import static io.siterecovery.sandbox.players.LinstorReplies.LOST;
import static io.siterecovery.sandbox.players.LinstorReplies.done;
import static io.siterecovery.sandbox.players.LinstorReplies.refused;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Response;
import io.siterecovery.sandbox.players.DrbdResources.ReplicaState;
import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.players.LinstorRest.InjectedFault;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * The snapshots of {@link LinstorRest}. Like LINSTOR, it rejects a resyncing replica only after it
 * has suspended all writes, and leaves all disks but the first suspended if a snapshot fails.
 */
final class LinstorSnapshots {

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  static final Duration A_MINUTE = Duration.ofMinutes(1);

  /**
   * @param properties those that the resource definition had
   */
  record Snapshot(
      String name,
      String resource,
      List<String> nodes,
      List<String> flags,
      List<Long> kib,
      Instant at,
      JsonNode properties) {

    boolean successful() {
      return flags.contains("SUCCESSFUL");
    }

    Snapshot without(String node) {
      List<String> others = nodes.stream().filter(one -> !one.equals(node)).toList();
      return new Snapshot(name, resource, others, flags, kib, at, properties);
    }
  }

  private final DrbdWorld drbd;
  private final Duration pause;
  private final WritePauses pauses;
  private final List<String> running = new CopyOnWriteArrayList<>();
  private final Function<String, JsonNode> propertiesOf;
  private final Map<String, Snapshot> snapshots = new TreeMap<>();

  LinstorSnapshots(
      DrbdWorld drbd, Duration pause, WritePauses pauses, Function<String, JsonNode> propertiesOf) {
    this.drbd = drbd;
    this.pause = pause;
    this.pauses = pauses;
    this.propertiesOf = propertiesOf;
  }

  synchronized List<String> keys() {
    return List.copyOf(snapshots.keySet());
  }

  synchronized List<ObjectNode> of(List<String> resources) {
    return snapshots.values().stream()
        .filter(snapshot -> resources.isEmpty() || resources.contains(snapshot.resource()))
        .map(LinstorSnapshots::json)
        .toList();
  }

  synchronized Optional<Snapshot> get(String resource, String name) {
    return Optional.ofNullable(snapshots.get(key(resource, name)));
  }

  synchronized boolean remove(String resource, String name) {
    return snapshots.remove(key(resource, name)) != null;
  }

  /** A lost node takes its snapshots along, and a new replica gets none. */
  synchronized void discardOn(String node) {
    snapshots.replaceAll((_, snapshot) -> snapshot.without(node));
    snapshots.values().removeIf(snapshot -> snapshot.nodes().isEmpty());
  }

  private static ObjectNode json(Snapshot snapshot) {
    ObjectNode json = JSON.objectNode().put("name", snapshot.name());
    json.put("resource_name", snapshot.resource());
    snapshot.nodes().forEach(json.putArray("nodes")::add);
    ArrayNode copies = json.putArray("snapshots");
    for (String node : snapshot.nodes()) {
      ObjectNode copy = copies.addObject().put("node_name", node);
      if (!snapshot.flags().isEmpty()) {
        copy.put("create_timestamp", snapshot.at().toEpochMilli());
      }
    }
    snapshot.flags().forEach(flag -> json.withArray("flags").add(flag));
    json.set("resource_definition_props", snapshot.properties().deepCopy());
    ArrayNode volumes = json.putArray("volume_definitions");
    for (int number = 0; number < snapshot.kib().size(); number++) {
      volumes.addObject().put("volume_number", number).put("size_kib", snapshot.kib().get(number));
    }
    return json;
  }

  Response take(JsonNode requests, InjectedFault now, LinstorCallListener callListener) {
    List<String> resources = requests.findValuesAsText("resource_name");
    for (JsonNode request : requests) {
      String resource = request.path("resource_name").asText();
      if (drbd.resources().replicas(resource).isEmpty()) {
        return refused(404, 301, "Resource definition '" + resource + "' not found.");
      }
      synchronized (this) {
        if (snapshots.containsKey(key(resource, request.path("name").asText()))) {
          return refused(500, 514, "A snapshot definition with the name exists");
        }
      }
    }
    running.addAll(resources);
    try {
      resources.forEach(resource -> suspend(resource, true));
      callListener.onCall(Stage.SUSPENDED, "POST actions/snapshot/multi");
      LockSupport.parkNanos(pause.toNanos());
    } finally {
      resources.forEach(running::remove);
    }
    boolean resyncs = false;
    for (JsonNode request : requests) {
      for (ReplicaState replica :
          drbd.resources().replicas(request.path("resource_name").asText())) {
        resyncs |=
            drbd.linstor().isOnline(replica.node())
                && nodesOf(request).contains(replica.node())
                && !replica.disk().equals("UpToDate");
      }
    }
    boolean fails = resyncs || now == InjectedFault.REFUSED_BY_A_NODE;
    boolean hangs = now == InjectedFault.HANGS_HALFWAY;
    boolean isInterrupted = hangs || now == InjectedFault.DIES_HALFWAY || !drbd.hasController();
    // Read before the lock is taken, because the definitions call this class under their own.
    Map<String, JsonNode> properties = new HashMap<>();
    resources.forEach(resource -> properties.put(resource, propertiesOf.apply(resource)));
    synchronized (this) {
      for (JsonNode request : requests) {
        String resource = request.path("resource_name").asText();
        String name = request.path("name").asText();
        for (int number = 0; number < drbd.resources().sizesKib(resource).size(); number++) {
          drbd.writes().copy(content(resource, number), key(resource, name) + "/" + number);
        }
        snapshots.put(
            key(resource, name),
            new Snapshot(
                name,
                resource,
                nodesOf(request),
                isInterrupted ? List.of() : List.of(fails ? "FAILED_DEPLOYMENT" : "SUCCESSFUL"),
                drbd.resources().sizesKib(resource),
                Instant.now(),
                Objects.requireNonNull(properties.get(resource))));
      }
    }
    if (hangs) {
      LockSupport.parkNanos(A_MINUTE.toNanos());
    }
    if (isInterrupted) {
      return LOST;
    }
    (fails ? resources.subList(0, 1) : resources).forEach(resource -> suspend(resource, false));
    if (resyncs) {
      return refused(500, 979, "Cannot take snapshot from non-UpToDate DRBD device.");
    }
    if (fails) {
      return refused(500, 998, "Failed to create snapshot of file volume");
    }
    return now == InjectedFault.ANSWER_LOST ? LOST : done(201);
  }

  /** Without a list, a snapshot is taken on every online node that has a disk. */
  private List<String> nodesOf(JsonNode request) {
    return request.has("nodes")
        ? request.path("nodes").valueStream().map(JsonNode::asText).toList()
        : drbd.resources().replicas(request.path("resource_name").asText()).stream()
            .filter(replica -> replica.diskful() && drbd.linstor().isOnline(replica.node()))
            .map(ReplicaState::node)
            .toList();
  }

  /** As satellites do after any change of a resource: resumes it, unless a snapshot is running. */
  void adjust(String resource) {
    if (!running.contains(resource)) {
      suspend(resource, false);
    }
  }

  private void suspend(String resource, boolean suspended) {
    if (suspended) {
      pauses.suspended(resource);
    }
    for (ReplicaState replica : drbd.resources().replicas(resource)) {
      if (drbd.linstor().isOnline(replica.node())) {
        drbd.admin().suspend(replica.node(), resource, suspended);
      }
    }
    if (!suspended) {
      pauses.resumed(resource);
    }
  }

  static String key(String resource, String snapshot) {
    return resource + "@" + snapshot;
  }

  static String content(String resource, int number) {
    return DrbdOperator.contentOf(new Disk.DrbdVolume(resource, number).toString());
  }
}
