package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The calls of LINSTOR's controller that test failovers use, with its faults: it suspends the
 * writes of all replicas for a snapshot, and if that fails, it resumes only the first disk.
 */
public final class Linstor {

  /** A fault during the first snapshot. */
  public enum Fault {
    NONE,
    REFUSED,
    /** The controller crashes after suspending all writes. */
    DIES,
    /** As {@link #DIES}, and the caller gets no response for a minute. */
    HANGS
  }

  private static final long PAUSE = 300 * EventQueue.MILLI;
  private static final long A_MINUTE = 60 * EventQueue.SECOND;
  private static final long ERROR = 0xC000_0000_0000_0000L;
  private static final long KIB = 1 << 20;
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private record Snapshot(String name, String resource, JsonNode nodes, boolean successful) {}

  private final World world;
  private final EventQueue events;
  private final RunTrace trace;
  private final Map<String, Snapshot> snapshots = new TreeMap<>();

  /** Definitions of copies; true once they have a volume. */
  private final Map<String, Boolean> copies = new TreeMap<>();

  private final List<String> overlaps = new ArrayList<>();
  private Fault fault = Fault.NONE;
  private int inProgress;

  Linstor(World world, EventQueue events, RunTrace trace) {
    this.world = world;
    this.events = events;
    this.trace = trace;
  }

  public void fail(Fault next) {
    fault = next;
  }

  /** Snapshots that were begun while another one was under way. */
  public List<String> overlaps() {
    return overlaps;
  }

  /** Snapshots and disks that tests have not removed. */
  public List<String> leftovers() {
    List<String> all = new ArrayList<>(snapshots.keySet());
    all.addAll(copies.keySet());
    return all;
  }

  /** Executes a request and responds when it is done, even if the caller is gone. */
  public void ask(ServiceRequest request, Consumer<ServiceAnswer> then) {
    String[] parts = request.path().split("\\?", 2);
    List<String> path = List.of(parts[0].substring("/v1/".length()).split("/", -1));
    List<String> wanted =
        parts.length == 1
            ? List.of()
            : Arrays.stream(parts[1].split("&", -1))
                .map(word -> word.substring(word.indexOf('=') + 1))
                .toList();
    JsonNode body = request.body() == null ? JSON.objectNode() : request.body();
    switch (path.getFirst()) {
      case "nodes" -> then.accept(new ServiceAnswer(200, nodes()));
      case "view" -> then.accept(new ServiceAnswer(200, view(path.get(1), wanted)));
      case "actions" -> takeSnapshots(body.path("snapshots"), then);
      default ->
          then.accept(
              path.size() == 1 && request.method().equals("GET")
                  ? definitions(wanted)
                  : definition(request.method(), path, body));
    }
  }

  private ServiceAnswer definitions(List<String> wanted) {
    ArrayNode known = JSON.arrayNode();
    wanted.stream()
        .filter(this::exists)
        .forEach(name ->
            known
                .addObject()
                .put("name", name)
                .putObject("props")
                .put("DrbdOptions/ForceInitialSyncPermanent", "True"));
    return new ServiceAnswer(200, known);
  }

  private boolean exists(String name) {
    return copies.containsKey(name) || world.resources().containsKey(name);
  }

  private ArrayNode nodes() {
    ArrayNode nodes = JSON.arrayNode();
    world
        .layout()
        .allNodes()
        .forEach(n -> nodes.addObject().put("name", n).put("connection_status", "ONLINE"));
    return nodes;
  }

  private ArrayNode view(String what, List<String> wanted) {
    ArrayNode all = JSON.arrayNode();
    switch (what) {
      case "resources" -> wanted.forEach(resource -> addReplicas(all, resource));
      case "storage-pools" ->
          world
              .layout()
              .allNodes()
              .forEach(node ->
                  all.addObject()
                      .put("storage_pool_name", "thin")
                      .put("node_name", node)
                      .put("free_capacity", 100 * KIB)
                      .put("total_capacity", 100 * KIB)
                      .put("supports_snapshots", true));
      default ->
          snapshots.values().stream()
              .filter(snapshot -> wanted.contains(snapshot.resource()))
              .forEach(snapshot -> add(all, snapshot));
    }
    return all;
  }

  private void addReplicas(ArrayNode all, String name) {
    DrbdResource resource = world.resources().get(name);
    if (resource == null) {
      return;
    }
    for (Replica replica : resource.replicas()) {
      ObjectNode one = all.addObject().put("name", name).put("node_name", replica.node());
      one.putObject("state").put("in_use", replica.open);
      ObjectNode volume = one.putArray("volumes").addObject();
      volume.put("storage_pool_name", "thin");
      volume.putObject("state").put("disk_state", replica.disk.word());
      one.withObject("/layer_object/drbd")
          .putArray("drbd_volumes")
          .addObject()
          .put("usable_size_kib", KIB);
    }
  }

  private static void add(ArrayNode all, Snapshot snapshot) {
    ObjectNode one = all.addObject().put("name", snapshot.name());
    one.put("resource_name", snapshot.resource()).set("nodes", snapshot.nodes());
    one.putArray("flags").add(snapshot.successful() ? "SUCCESSFUL" : "FAILED_DEPLOYMENT");
    one.putArray("volume_definitions").addObject().put("volume_number", 0).put("size_kib", KIB);
  }

  private void takeSnapshots(JsonNode requests, Consumer<ServiceAnswer> then) {
    Fault now = fault;
    fault = Fault.NONE;
    List<String> resources = requests.findValuesAsText("resource_name");
    if (inProgress++ > 0) {
      overlaps.add(resources.toString());
    }
    trace.log("linstor", () -> "suspends " + resources + ", " + now);
    resources.forEach(resource -> suspend(resource, true));
    events.after(PAUSE, () -> finish(requests, resources, now, then));
  }

  private void finish(
      JsonNode requests, List<String> resources, Fault now, Consumer<ServiceAnswer> then) {
    inProgress--;
    switch (now) {
      case DIES -> then.accept(lost());
      case HANGS -> events.after(A_MINUTE, () -> then.accept(lost()));
      case NONE, REFUSED -> {
        boolean fails = now == Fault.REFUSED;
        for (JsonNode request : requests) {
          Snapshot taken =
              new Snapshot(
                  request.path("name").asText(),
                  request.path("resource_name").asText(),
                  request.path("nodes"),
                  !fails);
          snapshots.put(taken.resource() + "@" + taken.name(), taken);
        }
        (fails ? resources.subList(0, 1) : resources).forEach(r -> suspend(r, false));
        then.accept(fails ? refused("no space") : done());
      }
    }
  }

  private void suspend(String name, boolean suspended) {
    DrbdResource resource = world.resources().get(name);
    if (resource != null) {
      resource.suspend(suspended);
    }
  }

  private ServiceAnswer definition(String method, List<String> path, JsonNode body) {
    if (path.size() == 1) {
      copies.put(body.at("/resource_definition/name").asText(), false);
      return done();
    }
    String name = path.get(1);
    boolean exists = exists(name);
    if (path.size() == 2) {
      return switch (method) {
        case "GET" -> exists ? new ServiceAnswer(200, JSON.objectNode()) : unknown();
        case "PUT" -> {
          suspend(name, false);
          yield exists ? done() : unknown();
        }
        default -> delete(name);
      };
    }
    String copy = body.path("to_resource").asText();
    return switch (path.get(2)) {
      case "volume-definitions" -> {
        ArrayNode volumes = JSON.arrayNode();
        if (copies.getOrDefault(name, false)) {
          volumes.addObject();
        }
        yield new ServiceAnswer(200, volumes);
      }
      case "snapshots" -> {
        snapshots.remove(name + "@" + path.get(3));
        yield done();
      }
      case "snapshot-restore-volume-definition" -> {
        copies.put(copy, true);
        yield done();
      }
      default -> {
        world.copyDisk(copy, body.at("/nodes/0").asText());
        yield done();
      }
    };
  }

  private ServiceAnswer delete(String name) {
    if (snapshots.values().stream().anyMatch(s -> s.resource().equals(name))) {
      return refused("it has snapshots");
    }
    copies.remove(name);
    world.resources().remove(name);
    return done();
  }

  private static ServiceAnswer lost() {
    return new ServiceAnswer(504, JSON.objectNode());
  }

  private static ServiceAnswer unknown() {
    return new ServiceAnswer(404, JSON.arrayNode());
  }

  private static ServiceAnswer done() {
    return new ServiceAnswer(200, JSON.arrayNode());
  }

  private static ServiceAnswer refused(String why) {
    ArrayNode response = JSON.arrayNode();
    response.addObject().put("ret_code", ERROR | 998).put("message", why);
    return new ServiceAnswer(500, response);
  }
}
