package io.siterecovery.simulator;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.DrbdCommands;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Simulates an operator who has confirmed that a site is off. The operator forces a failover of
 * each group, runs the commands in the status, and retries until all VMs are running. With {@code
 * drbdActions: Agent} the operator runs no commands on nodes.
 */
final class Rescuer extends ScheduledActions {

  private static final long CHECK_INTERVAL = 2 * EventQueue.SECOND;

  /** Time that an operator needs to read a rejection and retry. */
  private static final long TO_READ = 8 * EventQueue.SECOND;

  private static final Pattern COMMAND =
      Pattern.compile(
          "on (\\S+)(?:, which may have older data)?: "
              + "drbdadm (primary --force|secondary --force|secondary|down) ([\\w-]+)");

  private static final Pattern RECONNECT =
      Pattern.compile("on (\\S+): drbdadm disconnect ([\\w-]+):([\\w-]+)");

  private static final Pattern DELETE_VMI =
      Pattern.compile("kubectl delete vmi (\\S+) -n ([\\w-]+)");

  private static final Pattern ADVICE =
      Pattern.compile("run: pgctl failover \\S+ -n \\S+ --to (\\S+) --emergency( --force)?");

  private final String target;
  private final BiConsumer<Group, ObjectNode> amend;
  private final Map<Group, ObjectKey> last = new HashMap<>();
  private final Map<Group, Long> endSeen = new HashMap<>();
  private final Map<String, Long> typed = new HashMap<>();
  private int requests;
  private boolean over;

  Rescuer(EventQueue events, RandomSource random, RunTrace trace, World world, String target) {
    this(events, random, trace, world, target, (_, _) -> {});
  }

  /**
   * @param amend changes each Failover before it is created
   */
  Rescuer(
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      World world,
      String target,
      BiConsumer<Group, ObjectNode> amend) {
    super(events, random, trace, world, Long.MAX_VALUE);
    this.amend = amend;
    this.target = target;
  }

  /** Starts once the operator learns of the loss. */
  void begin() {
    events.after(random.between(2000, 15_000) * EventQueue.MILLI, this::poll);
  }

  private void poll() {
    if (!over) {
      world.layout().groups().forEach(this::rescue);
      events.after(CHECK_INTERVAL, this::poll);
    }
  }

  void end() {
    over = true;
    world.hosts().bringUpReplicas();
  }

  private void rescue(Group group) {
    world
        .at(World.QUORUM)
        .list(ResourceKind.FAILOVER, "dr-" + group.deployment())
        .filter(f -> f.text("spec", "protectionGroup").equals(group.name()))
        .filter(f -> f.text("status", "state").isEmpty())
        .forEach(f -> {
          if (!world.agentsAct(group)) {
            runPrintedCommands(f);
          }
          rescheduleVm(f);
        });
    Optional<Stored> failover = Optional.ofNullable(last.get(group)).flatMap(key -> find(key));
    if (failover.isPresent() && failover.get().text("status", "state").isEmpty()) {
      endSeen.remove(group);
      return;
    }
    boolean dryRunDone = failover.filter(o -> o.at("spec", "dryRun").asBoolean()).isPresent();
    long since = endSeen.computeIfAbsent(group, _ -> events.micros());
    boolean readIt = failover.isEmpty() || dryRunDone || events.micros() - since >= TO_READ;
    if (readIt && !allRun(group) && !followsAdvice(group, failover)) {
      failover.filter(_ -> !world.agentsAct(group)).ifPresent(this::reconnect);
      failover.ifPresent(ended -> stopUnjoinedVms(group, ended));
      request(group, target, true, !dryRunDone && random.chance(0.3));
    }
  }

  /**
   * After a failover that has lost its target, the operator runs the command in its result, and has
   * no other idea. Returns whether that is what the operator is doing.
   */
  private boolean followsAdvice(Group group, Optional<Stored> own) {
    Optional<Stored> interrupted =
        find(new ObjectKey(ResourceKind.FAILOVER, "dr-" + group.deployment(), Disaster.MIDWAY))
            .filter(f -> own.isEmpty() && f.text("spec", "protectionGroup").equals(group.name()))
            .filter(f -> !f.text("spec", "targetCluster").equals(target))
            .filter(f ->
                f.text("status", "state").isEmpty()
                    || f.text("status", "operation", "refusalReason").equals("TargetDidNotStart"));
    interrupted
        .filter(f -> !f.text("status", "state").isEmpty())
        .map(f -> ADVICE.matcher(f.text("status", "message")))
        .filter(Matcher::find)
        .ifPresent(advice -> request(group, advice.group(1), advice.group(2) != null, false));
    return interrupted.isPresent();
  }

  private Optional<Stored> find(ObjectKey key) {
    return world.at(World.QUORUM).get(key);
  }

  boolean allRun(Group group) {
    return group.machines().stream()
        .allMatch(m ->
            world
                .at(target)
                .get(ResourceKind.VIRTUAL_MACHINE_INSTANCE, m.namespace(), m.name())
                .filter(vmi -> !vmi.deleting())
                .filter(vmi -> vmi.text("status", "phase").equals("Running"))
                .isPresent());
  }

  private void request(Group group, String to, boolean force, boolean dryRun) {
    String name = (dryRun ? "rehearse-" : "rescue-") + ++requests;
    String namespace = "dr-" + group.deployment();
    endSeen.remove(group);
    last.put(group, new ObjectKey(ResourceKind.FAILOVER, namespace, name));
    ObjectNode request = Objects.emergency(namespace, name, group, to, force);
    spec(request).put("dryRun", dryRun);
    amend.accept(group, request);
    act(
        "user",
        () -> "requests " + name + " for " + group + " to " + to + (force ? ", with force" : ""),
        () -> world.at(World.QUORUM).create(USER, ResourceKind.FAILOVER, request));
  }

  /** Runs the command in the status, and repeats it for as long as it is shown. */
  private void runPrintedCommands(Stored failover) {
    Matcher commands =
        COMMAND.matcher(NodeShell.asDrbdadm(world, failover.text("status", "message")));
    while (commands.find()) {
      String node = commands.group(1);
      String verb = commands.group(2);
      String resource = commands.group(3);
      String command = failover.key() + commands.group();
      if (isDue(command)) {
        trace.log("user", () -> "on " + node + ": drbdadm " + verb + " " + resource);
        Optional.ofNullable(world.resources().get(resource))
            .filter(r -> r.isOn(node))
            .ifPresent(r -> run(r.commands(), verb, r.on(node)));
      }
    }
  }

  /** Stops the VMs that cannot join the group at the other site, as the result advises. */
  private void stopUnjoinedVms(Group group, Stored ended) {
    String site = World.otherThan(target);
    String reasons = ended.at("status", "virtualMachines").toString();
    for (Machine vm : group.machines()) {
      if (reasons.matches(
          "(?s).*when you run on %s\\S*: virtctl stop %s -n %s.*"
              .formatted(site, vm.name(), vm.namespace()))) {
        act("user", () -> "stops " + vm + " on " + site, () -> switchVm(site, USER, vm, false));
      }
    }
  }

  /** Clears stale out-of-sync counts, as the rejection advises. */
  private void reconnect(Stored refused) {
    Matcher commands =
        RECONNECT.matcher(NodeShell.asDrbdadm(world, refused.text("status", "message")));
    while (commands.find()) {
      String command = commands.group();
      trace.log("user", () -> command + " && drbdadm connect");
      DrbdResource disk = requireNonNull(world.resources().get(commands.group(2)));
      Replica replica = disk.on(commands.group(1));
      Replica peer = disk.on(commands.group(3));
      disk.commands().disconnect(replica, peer);
      disk.commands().connect(replica, peer, false);
    }
  }

  /**
   * A VM that opens the device between the two halves of a forced promotion makes the second one
   * fail.
   */
  private void run(DrbdCommands drbd, String verb, Replica replica) {
    if (verb.equals("secondary --force")) {
      drbd.forceSecondary(replica);
    } else if (verb.equals("secondary")) {
      drbd.secondary(replica);
    } else if (verb.equals("down")) {
      world.hosts().takeDown(replica);
    } else if (drbd.forcePrimary(replica)) {
      events.after(random.between(100, 1_500) * EventQueue.MILLI, () -> drbd.secondary(replica));
    }
  }

  /**
   * Deletes a VMI on a node that cannot open its disks, as the status says. The model's scheduler
   * needs no cordon.
   */
  private void rescheduleVm(Stored failover) {
    Matcher commands = DELETE_VMI.matcher(failover.text("status", "message"));
    while (commands.find()) {
      ObjectKey vmi =
          new ObjectKey(
              ResourceKind.VIRTUAL_MACHINE_INSTANCE, commands.group(2), commands.group(1));
      if (isDue(vmi.toString())) {
        act("user", () -> "deletes " + vmi, () -> world.at(target).delete(USER, vmi, null));
      }
    }
  }

  private boolean isDue(String command) {
    boolean due = events.micros() - typed.getOrDefault(command, Long.MIN_VALUE / 2) > TO_READ;
    if (due) {
      typed.put(command, events.micros());
    }
    return due;
  }
}
