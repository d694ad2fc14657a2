package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.OutOfService;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Faults of single nodes: lost power, an unloaded DRBD module, and broken replication links. */
public final class Hosts {

  /** The node controller's default {@code node-monitor-grace-period}. */
  private static final long GRACE_PERIOD = 50 * EventQueue.SECOND;

  private final World world;
  private final EventQueue events;

  private final RunTrace trace;
  private final AgentStarts agents;
  private final Set<String> withoutModule = new TreeSet<>();
  private final Set<String> lost = new TreeSet<>();
  private final Set<String> off = new TreeSet<>();
  private final List<Replica> takenDown = new ArrayList<>();
  private final Map<String, Set<String>> formerPrimaries = new TreeMap<>();
  private final Map<String, Integer> boots = new TreeMap<>();
  Optional<Duration> longestWait = Optional.empty();

  Hosts(World world, EventQueue events, RandomSource random, RunTrace trace) {
    this.world = world;
    this.events = events;
    this.trace = trace;
    this.agents = new AgentStarts(world, events, random, trace);
  }

  public AgentStarts agents() {
    return agents;
  }

  /** Plants a bug: starting nodes are untainted after this time, without a release. */
  public void openAfter(Optional<Duration> wait) {
    longestWait = wait;
  }

  /** Takes down a host and everything on it until {@link #restore} is called. */
  public void lose(String node) {
    power(node, false);
    lost.add(node);
    world.kubeVirt(world.layout().siteOf(node)).scheduler().exclude(node, true);
  }

  /** Sets whether the scheduler uses the node. A lost node looks Ready when its site returns. */
  public void schedulable(String node, boolean isSchedulable) {
    world.kubeVirt(world.layout().siteOf(node)).scheduler().exclude(node, !isSchedulable);
  }

  /** Stores the resources that the node's agent has noted as Primary on its Node. */
  void recordPrimaries(String node, Set<String> resources) {
    formerPrimaries.put(node, resources);
  }

  Set<String> formerPrimaries(String node) {
    return formerPrimaries.getOrDefault(node, Set.of());
  }

  /**
   * A node loses its replication network, first towards the other site or everywhere at once; the
   * rest of it works.
   */
  public void cable(String node, boolean far, boolean near) {
    trace.log(
        "network",
        () ->
            node
                + (near
                    ? " is cut off from all replicas"
                    : far ? " is cut off from replicas elsewhere" : " reaches all replicas again"));
    for (DrbdResource resource : world.resources().values()) {
      if (resource.isOn(node)) {
        resource.on(node).farCut = far;
        resource.on(node).nearCut = near;
        resource.reconsiderLinks();
      }
    }
  }

  /** Cuts the replicas of one resource at a site off from all others. */
  public void port(String resource, String site, boolean isBlocked) {
    trace.log(
        "network", () -> "the port of " + resource + (isBlocked ? " is blocked" : " is open"));
    DrbdResource disk = world.resources().get(resource);
    if (disk != null) {
      disk.replicas().stream().filter(r -> r.site.equals(site)).forEach(r -> r.farCut = isBlocked);
      disk.reconsiderLinks();
    }
  }

  /** Clears permanent faults of the host. */
  public void restore(String node) {
    world.kubeVirt(world.layout().siteOf(node)).scheduler().exclude(node, false);
    if (world.resources().values().stream().anyMatch(r -> r.isOn(node) && r.on(node).farCut)) {
      cable(node, false, false);
    }
    if (lost.remove(node)) {

      power(node, true);
    } else if (withoutModule.contains(node)) {
      module(node, true);
    }
  }

  /** Loads or unloads DRBD's module. It can be unloaded only if no disk is in use. */
  public void module(String node, boolean loaded) {
    List<Replica> replicas =
        world.resources().values().stream().filter(r -> r.isOn(node)).map(r -> r.on(node)).toList();
    if (replicas.stream().anyMatch(Replica::isPrimary)) {
      return;
    }
    trace.log("power", () -> node + (loaded ? " loads" : " unloads") + " the DRBD module");
    if (loaded) {
      withoutModule.remove(node);
    } else {
      withoutModule.add(node);
    }
    replicas.forEach(r -> r.resource.power(r, loaded));
    agent(node).module(loaded);
    world.kubeVirt(world.layout().siteOf(node)).scheduler().exclude(node, !loaded);
  }

  /** {@code drbdadm down}, which DRBD refuses while the device is open. */
  public void takeDown(Replica replica) {
    if (replica.up && !replica.open) {
      takenDown.add(replica);
      replica.resource.power(replica, false);
    }
  }

  /** Undoes {@link #takeDown} on the nodes that can run DRBD. The others do so when they return. */
  public void bringUpReplicas() {
    takenDown.stream()
        .filter(replica -> !replica.up && isOn(replica.node))
        .filter(replica -> !withoutModule.contains(replica.node))
        .forEach(replica -> replica.resource.power(replica, true));
    takenDown.clear();
  }

  /** Whether the node has just started and does not accept VMs yet. */
  public boolean isStartingUp(String node) {
    return agents.isStartingUp(node);
  }

  /** Whether a node of the site is tainted while a guest there is still shutting down. */
  public boolean waitsForSlowGuest(String site) {
    return world.layout().nodes(site).stream().anyMatch(node -> isOn(node) && !isOpen(node))
        && world.kubeVirt(site).guests().anyMatch(guest -> guest.stubborn && !guest.off);
  }

  public boolean isOpen(String node) {
    return isOn(node) && !agents.keepsClosed(node);
  }

  /** How often the node has been powered on again. */
  public int boots(String node) {
    return boots.getOrDefault(node, 0);
  }

  /** Until a site has the policy, the product promises nothing unless every agent comes first. */
  public boolean mayBeLate(String node) {
    ApiServer server = world.at(world.layout().siteOf(node));
    return server.admission().served()
        && world.layout().groups().stream().allMatch(group -> hadTimeToGuard(server, group));
  }

  /** The control plane must install the policy before it writes a group's first token. */
  private static boolean hadTimeToGuard(ApiServer server, Group group) {
    return server.admission().hasStartGuardPolicy(group.deployment())
        || server
            .list(ResourceKind.VIRTUAL_MACHINE, group.namespace())
            .anyMatch(vm -> !vm.annotation(ApiGroups.CLAIM).isEmpty());
  }

  public boolean isOn(String node) {
    return !off.contains(node);
  }

  /** Whether the node controller has yet to notice that the node is off. */
  public boolean isOffButReady(String node) {
    return !isOn(node)
        && world
            .at(world.layout().siteOf(node))
            .get(new ObjectKey(ResourceKind.NODE, "", node))
            .filter(stored -> OutOfService.isReady(stored.tree()))
            .isPresent();
  }

  private Agent agent(String node) {
    Agent agent = world.agents().get(node);
    if (agent == null) {
      throw new IllegalArgumentException(node);
    }
    return agent;
  }

  public void power(String node, boolean on) {
    if (lost.contains(node)) {
      return;
    }
    trace.log("power", () -> node + (on ? " is back" : " is off"));
    KubeVirt kubeVirt = world.kubeVirt(world.layout().siteOf(node));
    if (off.remove(node) && on) {
      reportBoot(node, boots.merge(node, 1, Integer::sum));
    }
    if (!on) {
      if (isOpen(node) && !agents.isStartingUp(node)) {
        recordPrimaries(
            node,
            world.resources().values().stream()
                .filter(r -> r.primaries().anyMatch(p -> p.node.equals(node)))
                .map(DrbdResource::name)
                .collect(Collectors.toSet()));
      }
      if (off.add(node)) {
        noticeLoss(node, boots(node));
      }
      kubeVirt.lost(node);
    }
    boolean up = on && !withoutModule.contains(node);
    world.resources().values().stream()
        .filter(r -> r.isOn(node))
        .forEach(r -> r.power(r.on(node), up));
    if (on) {
      agents.booted(node);
      kubeVirt.back(node);
    } else {
      agent(node).bootEnded();
      agents.stop(node);
    }
  }

  /** The kubelet updates its Node before it starts any pod. */
  private void reportBoot(String node, int boot) {
    world
        .at(world.layout().siteOf(node))
        .update(
            Author.SYSTEM,
            new ObjectKey(ResourceKind.NODE, "", node),
            tree -> {
              Objects.showBoot(tree, boot);
              showReady(tree, "True");
            });
  }

  /** The node controller runs only while its site has power. */
  private void noticeLoss(String node, int boot) {
    ApiServer server = world.at(world.layout().siteOf(node));
    events.after(
        GRACE_PERIOD,
        () -> {
          if (isOn(node) || boots(node) != boot) {
            return;
          }
          if (server.isOff()) {
            noticeLoss(node, boot);
          } else {
            server.update(
                Author.SYSTEM,
                new ObjectKey(ResourceKind.NODE, "", node),
                tree -> showReady(tree, "Unknown"));
          }
        });
  }

  private static void showReady(ObjectNode node, String status) {
    node.withObject("/status/conditions/0").put("status", status);
  }
}
