package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.StoredState;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Simulates users who request and cancel failovers, and repair replication after an emergency. */
final class Operators extends ScheduledActions {

  /** Long enough to confirm that a site is unreachable. */
  private static final long BETWEEN_DOUBTS = 9 * EventQueue.SECOND;

  private static final int MAX_DOUBTS = 2;

  /** A user gives up after this many attempts for one group. */
  private static final int MAX_REPROTECTIONS = 30;

  private final Map<Group, Integer> reprotections = new HashMap<>();
  private int requests;

  Operators(EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    super(events, random, trace, world, until);
  }

  /** Requests the first failover of the schedule. */
  void firstRequest() {
    request(anyGroup(), World.WEST);
  }

  void moreRequests() {
    every(
        15,
        () -> {
          switch (random.between(0, 11)) {
            case 0, 1, 2, 3, 4 -> request(anyGroup(), anySite());
            case 5, 6 -> cancelOne();
            case 7 -> deleteFailover(false);
            case 8 -> deleteFailover(true);
            default -> recreateRequest();
          }
        });
  }

  private void request(Group group, String target) {
    String name = "move-" + ++requests;
    boolean asRequest = !group.onQuorumCluster() && random.chance(0.4);
    String cluster = asRequest ? anySite() : World.QUORUM;
    String namespace = asRequest ? group.namespace() : "dr-" + group.deployment();
    boolean dryRun = random.chance(0.1);
    act(
        "user",
        () ->
            "requests "
                + name
                + " for "
                + group
                + " to "
                + target
                + " on "
                + cluster
                + (dryRun ? ", dry run" : ""),
        () ->
            world
                .at(cluster)
                .create(
                    USER,
                    ResourceKind.FAILOVER,
                    Objects.failover(namespace, name, group, target, dryRun)));
  }

  /**
   * A user requests an emergency failover, sometimes forcing it without knowing the source's state.
   */
  void emergency(String lost) {
    String target = lost.equals(World.EAST) ? World.WEST : World.EAST;
    boolean sure = random.chance(0.4);
    later(
        20,
        () ->
            world.layout().groups().stream()
                .filter(group -> !activeSite(group).equals(target))
                .forEach(group -> requestEmergency(group, target, sure)));
    again(10, 8, this::repair, () -> true);
    retryUntilForced(lost, target, MAX_DOUBTS);
  }

  /**
   * Acts as a user who can see only the status: the first request is rejected, and the user
   * eventually runs the command that the rejection suggests.
   */
  private void retryUntilForced(String lost, String target, int times) {
    events.after(
        BETWEEN_DOUBTS,
        () -> {
          if (events.micros() >= until || world.reaches(lost)) {
            return;
          }
          world.layout().groups().stream()
              .filter(group -> activeSite(group).equals(lost))
              .forEach(group -> makeEmergency(group, target, times == 0));
          if (times > 0) {
            retryUntilForced(lost, target, times - 1);
          }
        });
  }

  /** A user requests an emergency failover although no site is down. */
  void needlessEmergency() {
    every(40, () -> requestEmergency(anyGroup(), anySite(), random.chance(0.4)));
  }

  /** After the last fault, a user repairs until nothing is left to do. */
  void repairUntilQuiet() {
    again(10, 200, this::repair, () -> true);
  }

  private void requestEmergency(Group group, String target, boolean force) {
    if (events.micros() >= until) {
      return;
    }
    // An earlier operation still has the lock.
    cancelOne();
    makeEmergency(group, target, force);
  }

  private void makeEmergency(Group group, String target, boolean force) {
    String name = "emergency-" + ++requests;
    act(
        "user",
        () ->
            "requests " + name + " for " + group + " to " + target + (force ? ", with force" : ""),
        () ->
            world
                .at(World.QUORUM)
                .create(
                    USER,
                    ResourceKind.FAILOVER,
                    Objects.emergency("dr-" + group.deployment(), name, group, target, force)));
  }

  /**
   * Runs the commands in the status: cancels operations that need manual action, and reconnects
   * replicas.
   */
  void repair() {
    allRequests()
        .filter(o -> o.object().text("status", "step").equals("AwaitingOperator"))
        .filter(o -> !o.object().at("status", "operation", "commands").isEmpty())
        .toList()
        .forEach(o ->
            act(
                "user",
                () -> "cancels " + o.object().key(),
                () -> edit(o.server(), USER, o.object().key(), t -> spec(t).put("cancel", true))));
    NodeShell shell = new NodeShell(world, events, trace);
    for (Group group : world.layout().groups()) {
      String active = activeSite(group);
      if (active.isEmpty()) {
        continue;
      }
      JsonNode status = status(group, active);
      String advice = status.path("conditions").toString();
      if (!shell.runAll(advice) && advice.contains("pgctl reprotect")) {
        reprotect(group, active, status);
      }
    }
  }

  private JsonNode status(Group group, String active) {
    return Stream.of(world.at(active), world.at(World.QUORUM))
        .filter(server -> !server.isOff())
        .flatMap(server -> server.list(ResourceKind.PROTECTION_GROUP, null))
        .filter(object -> StoredState.isOf(group, object))
        .findFirst()
        .map(object -> object.at("status"))
        .orElse(MissingNode.getInstance());
  }

  /** Does what {@code pgctl reprotect --discard} does. */
  private void reprotect(Group group, String active, JsonNode status) {
    String namespace = "dr-" + group.deployment();
    // A repair is refused while another operation of the group runs.
    boolean running =
        world
            .at(World.QUORUM)
            .list(ResourceKind.FAILOVER, namespace)
            .anyMatch(f ->
                f.text("spec", "protectionGroup").equals(group.name())
                    && f.text("status", "state").isEmpty());
    if (running || reprotections.merge(group, 1, Integer::sum) > MAX_REPROTECTIONS) {
      return;
    }
    String name = "reprotect-" + ++requests;
    ObjectNode failover = Objects.failover(namespace, name, group, active, false);
    ArrayNode ids = spec(failover).putObject("reprotect").putArray("discard");
    status.path("virtualMachines").forEach(vm -> vm.at("/divergence/ids").forEach(ids::add));
    act(
        "user",
        () -> "requests " + name + " of " + group + ", discarding " + ids,
        () -> world.at(World.QUORUM).create(USER, ResourceKind.FAILOVER, failover));
  }

  /** The group's active site; empty if it has none. */
  private String activeSite(Group group) {
    return world
        .at(World.QUORUM)
        .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
        .map(own -> own.text("spec", "holder", "at"))
        .orElse("");
  }

  private Stream<ApiServerObject> allRequests() {
    return world
        .servers()
        .flatMap(s -> s.list(ResourceKind.FAILOVER, null).map(o -> new ApiServerObject(s, o)));
  }

  private Optional<ApiServerObject> randomRequest() {
    List<ApiServerObject> all = allRequests().toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(random.of(all));
  }

  private record ApiServerObject(ApiServer server, Stored object) {}

  private void cancelOne() {
    randomRequest()
        .ifPresent(o ->
            act(
                "user",
                () -> "cancels " + o.object().key() + " on " + o.server().name(),
                () -> edit(o.server(), USER, o.object().key(), t -> spec(t).put("cancel", true))));
  }

  private void deleteFailover(boolean finalizersOff) {
    randomRequest()
        .ifPresent(o ->
            act(
                "user",
                () ->
                    "deletes "
                        + o.object().key()
                        + " on "
                        + o.server().name()
                        + (finalizersOff ? " by force" : ""),
                () -> {
                  o.server().delete(USER, o.object().key(), null);
                  if (finalizersOff) {
                    edit(o.server(), USER, o.object().key(), t -> meta(t).remove("finalizers"));
                  }
                }));
  }

  /** Recreates an old Failover, as a GitOps tool or a restore would. */
  private void recreateRequest() {
    List<ApiServerObject> done =
        allRequests().filter(o -> !o.object().text("status", "state").isEmpty()).toList();
    (done.isEmpty() ? randomRequest() : Optional.of(random.of(done)))
        .ifPresent(o ->
            act(
                "git",
                () -> "recreates " + o.object().key() + " on " + o.server().name(),
                () -> {
                  ObjectNode again = o.object().tree().deepCopy();
                  again.remove("status");
                  meta(again).retain("name", "namespace");
                  if (o.server().get(o.object().key()).isPresent()) {
                    o.server().delete(GIT, o.object().key(), null);
                  }
                  o.server().create(GIT, ResourceKind.FAILOVER, again);
                }));
  }
}
