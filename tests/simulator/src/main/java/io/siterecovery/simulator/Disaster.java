package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Takes down a site, or one of its hosts, permanently. Beforehand it injects latent faults at the
 * other site, which matter only after the loss.
 */
final class Disaster extends ScheduledActions {

  /** Seconds until each group has been observed running at one site. */
  private static final int SOUND = 12;

  /** The hosts of a site boot within this time after its API server. */
  static final int RETURN_SECONDS = 15;

  /** The Failover that the loss interrupts. */
  static final String MIDWAY = "midway";

  private static final int MIDWAY_SECONDS = 60;

  private final Set<FaultKind> wanted;
  private final Network network;
  private final String lost;
  private final String left;

  /** Whether only one host fails, while the site's API server stays up. */
  private final boolean oneHost;

  private long at;
  private boolean hasStruck;
  private final BiConsumer<Group, List<String>> edited;
  private boolean over;
  private final List<String> wounded = new ArrayList<>();

  /**
   * @param until when all other faults have ended; the site is lost before that
   * @param edited called for each list of VMs that a user has edited at the remaining site
   */
  Disaster(
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      World world,
      Network network,
      Set<FaultKind> wanted,
      long until,
      BiConsumer<Group, List<String>> edited) {
    super(events, random, trace, world, until);
    this.wanted = wanted;
    this.network = network;
    this.edited = edited;
    this.oneHost = wanted.contains(FaultKind.HALF);
    this.lost = lostSite(wanted);
    this.left = other(lost);
    this.at = random.between(SOUND * EventQueue.SECOND, until);
  }

  /** A layout with enough replicas, so that a lost host does not mean a lost disk. */
  static Layout layout(Layout drawn, Set<FaultKind> wanted) {
    int hurt = 0;
    for (FaultKind fault : List.of(FaultKind.HOSTS, FaultKind.MODULES, FaultKind.CABLES)) {
      hurt += wanted.contains(fault) ? 1 : 0;
    }
    Layout wide = hurt == 0 ? drawn : drawn.wide(other(lostSite(wanted)), 1 + hurt);
    return wanted.contains(FaultKind.CABLES) ? wide.withMajority() : wide;
  }

  /** The site where groups run at the beginning. Most of them are still there. */
  private static String home() {
    return World.EAST;
  }

  private static String lostSite(Set<FaultKind> wanted) {
    return wanted.contains(FaultKind.MIDWAY) && !wanted.contains(FaultKind.HALF)
        ? other(home())
        : home();
  }

  private static String other(String site) {
    return site.equals(World.EAST) ? World.WEST : World.EAST;
  }

  long at() {
    return at;
  }

  /** The remaining site. */
  String left() {
    return left;
  }

  /**
   * @param struck called when the site is lost
   */
  void begin(Runnable struck) {
    world.nodesAreTainted();
    if (wanted.contains(FaultKind.CONSISTENT)) {
      world.add(Quirk.HESITATES);
    }
    if (wanted.contains(FaultKind.NAMES)) {
      events.after(random.between(0, at), this::misspell);
    }
    List<String> hosts = new ArrayList<>(world.layout().nodes(left));
    if (wanted.contains(FaultKind.HOSTS)) {
      wound(hosts, world.hosts()::lose);
    }
    if (wanted.contains(FaultKind.MODULES)) {
      wound(hosts, host -> world.hosts().module(host, false));
    }
    if (wanted.contains(FaultKind.CABLES)) {
      wound(hosts, this::cutOff);
    }
    if (wanted.contains(FaultKind.PORTS)) {
      events.after(SOUND * EventQueue.SECOND, () -> blockPorts(true));
    }
    if (wanted.contains(FaultKind.TIMEOUTS) && !oneHost) {
      // The link fails before the power, and protocol A acknowledges writes that never
      // arrive.
      events.after(
          at - random.between(0, 3_000) * EventQueue.MILLI, () -> world.replicationCut(true));
    }
    if (wanted.contains(FaultKind.NAMESPACES)) {
      events.after(random.between(SOUND * EventQueue.SECOND / 2, at), this::misplace);
    }
    events.after(
        at,
        () -> {
          if (wanted.contains(FaultKind.MIDWAY)) {
            strikeMidway(struck);
          } else {
            strike(world.layout().nodes(lost), struck);
          }
        });
  }

  boolean hasStruck() {
    return hasStruck;
  }

  /** A node that was Primary comes up with no peer left, and keeps its start-up taint. */
  private void rebootSurvivor() {
    world
        .kubeVirt(left)
        .guests()
        .filter(Guest::isRunning)
        .map(Guest::node)
        .findFirst()
        .ifPresent(node -> {
          world.hosts().power(node, false);
          later(5, () -> world.hosts().power(node, true));
        });
  }

  private void strikeMidway(Runnable struck) {
    Group group = anyGroup();
    String namespace = "dr-" + group.deployment();
    String target = other(home());
    ObjectNode request =
        oneHost && random.chance(0.5)
            ? Objects.emergency(namespace, MIDWAY, group, target, false)
            : Objects.failover(namespace, MIDWAY, group, target, false);
    ApiServer quorum = world.at(World.QUORUM);
    Runnable strike =
        () -> {
          if (!hasStruck) {
            List<String> used =
                group.machines().stream()
                    .flatMap(world::guests)
                    .filter(guest -> guest.site().equals(lost))
                    .map(Guest::node)
                    .toList();
            at = events.micros();
            strike(oneHost && !used.isEmpty() ? used : world.layout().nodes(lost), struck);
            if (wanted.contains(FaultKind.HOSTS) && !oneHost) {
              rebootSurvivor();
            }
          }
        };
    quorum.listen(change -> {
      Stored now = change.now();
      boolean isDue =
          now != null
              && !hasStruck
              && now.key().name().equals(MIDWAY)
              && now.text("status", "step").equals(oneHost ? "StoppingVMs" : "StartingVMs");
      if (isDue) {
        events.after(random.between(0, 500) * EventQueue.MILLI, strike);
      }
    });
    act(
        "user",
        () -> "requests " + MIDWAY + " for " + group + " to " + target,
        () -> quorum.create(USER, ResourceKind.FAILOVER, request));
    // The request may be refused.
    events.after(MIDWAY_SECONDS * EventQueue.SECOND, strike);
  }

  /** The lost site returns. */
  void end() {
    over = true;
    trace.log("site", () -> "the lost site or host is back");
    if (wanted.contains(FaultKind.PORTS)) {
      blockPorts(false);
    }
    network.lost(lost, false);
    world.reached(lost, true);
    world.at(lost).off(false);
    for (String host : wounded) {
      if (oneHost || !world.hosts().mayBeLate(host) || world.layout().siteOf(host).equals(left)) {
        world.hosts().restore(host);
      } else {
        world.hosts().schedulable(host, true);
        later(RETURN_SECONDS, () -> world.hosts().restore(host));
      }
    }
  }

  private void wound(List<String> hosts, Consumer<String> how) {
    String host = hosts.remove(random.between(0, hosts.size() - 1));
    wounded.add(host);
    events.after(random.between(SOUND * EventQueue.SECOND / 2, at), () -> how.accept(host));
  }

  private void blockPorts(boolean isBlocked) {
    world.layout().groups().stream()
        .flatMap(group -> group.machines().stream())
        .filter(vm -> vm.claims().size() > 1)
        .forEach(vm -> world.hosts().port(vm.resource(vm.claims().getLast()), left, isBlocked));
  }

  /** If the connections break one after the other, the first peers know more. */
  private void cutOff(String host) {
    boolean atOnce = random.chance(0.5);
    world.hosts().cable(host, true, atOnce);
    events.after(EventQueue.SECOND, () -> world.hosts().cable(host, !over, !over));
  }

  private void strike(List<String> candidates, Runnable struck) {
    hasStruck = true;
    List<String> hosts = candidates;
    if (oneHost) {
      hosts = List.of(random.of(hosts));
    } else {
      trace.log("site", () -> lost + " is down");
      network.lost(lost, true);
      world.reached(lost, false);
      world.at(lost).off(true);
    }
    hosts.forEach(world.hosts()::lose);
    wounded.addAll(hosts);
    if (wanted.contains(FaultKind.COPIES)) {
      forget(anyMachine());
    }
    if (wanted.contains(FaultKind.EDITS) && !oneHost) {
      later(30, this::editCopy);
    }
    struck.run();
  }

  /** Writes the correct list of VMs, or one without one of them. */
  private void editCopy() {
    Group group = anyGroup();
    List<String> names = new ArrayList<>(group.members());
    if (names.size() > 1 && random.chance(0.4)) {
      names.removeLast();
    }
    if (!group.onQuorumCluster() && !over) {
      write(left, group.namespace(), group, names, edited);
    }
  }

  /** Adds a name that no VM has, or replaces another name by it. */
  private void misspell() {
    Group group = anyGroup();
    List<String> names = new ArrayList<>(group.members());
    if (names.size() > 1 && random.chance(0.5)) {
      names.removeLast();
    }
    names.add(random.of(group.members()) + "x");
    write(written(group), namespace(group), group, names, (_, _) -> {});
  }

  /** Adds a VM in a namespace of no deployment, which makes the object invalid. */
  private void misplace() {
    Group group = anyGroup();
    ObjectKey key = new ObjectKey(ResourceKind.PROTECTION_GROUP, namespace(group), group.name());
    act(
        "user",
        () -> "lists a VM of another namespace in " + group,
        () ->
            edit(
                world.at(written(group)),
                USER,
                key,
                t ->
                    spec(t)
                        .withArray("virtualMachines")
                        .addObject()
                        .put("name", "stray")
                        .put("namespace", "elsewhere")));
  }

  private static String written(Group group) {
    return group.onQuorumCluster() ? World.QUORUM : World.EAST;
  }

  private static String namespace(Group group) {
    return group.onQuorumCluster() ? "dr-" + group.deployment() : group.namespace();
  }

  /**
   * @param done called if no cluster refused the write
   */
  private void write(
      String at,
      String namespace,
      Group group,
      List<String> names,
      BiConsumer<Group, List<String>> done) {
    ObjectKey key = new ObjectKey(ResourceKind.PROTECTION_GROUP, namespace, group.name());
    act(
        "user",
        () -> "sets the VMs of " + group + " to " + names + " on " + at,
        () -> {
          Optional<Long> before = world.at(at).get(key).map(Stored::version);
          edit(world.at(at), USER, key, t -> list(t, group, namespace, names));
          // The API server does not store a write that changes nothing.
          if (!before.equals(world.at(at).get(key).map(Stored::version))) {
            done.accept(group, List.copyOf(names));
          }
        });
  }

  private static void list(ObjectNode tree, Group group, String namespace, List<String> names) {
    spec(tree)
        .set(
            "virtualMachines",
            Objects.group(namespace, group, names, "running").at("/spec/virtualMachines"));
  }

  /** Prevents one of the VM's resources from being synced. */
  private void forget(Machine machine) {
    String claim = random.of(machine.claims());
    ObjectKey key =
        random.of(
            List.of(
                new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name()),
                new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim)));
    act(
        "user",
        () -> "deletes " + key + " on " + left,
        () -> world.at(left).delete(USER, key, null));
  }
}
