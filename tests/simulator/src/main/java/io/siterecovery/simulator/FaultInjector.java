package io.siterecovery.simulator;

import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.control.Write;
import io.siterecovery.simulator.control.WriteInterceptor;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Agent;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Injects faults for a period, and then clears them all. */
final class FaultInjector implements WriteInterceptor {

  private static final long SECOND = EventQueue.SECOND;
  private static final double AT_A_MOMENT_THAT_MATTERS = 0.1;
  private static final int FAULTS_OF_ACTIONS = 4;
  private static final Map<FaultKind, Quirk> QUIRKS =
      Map.of(
          FaultKind.TIMEOUTS,
          Quirk.NOTICES_LATE,
          FaultKind.FREEZES,
          Quirk.SUSPENDS_IO,
          FaultKind.BITMAPS,
          Quirk.STALE_BITMAPS);

  private final EventQueue events;
  private final RandomSource random;
  private final RunTrace trace;
  private final World world;
  private final Network network;
  private final Set<FaultKind> wanted;
  private final long until;
  private final Set<String> off = new HashSet<>();
  private final Set<String> unreached = new HashSet<>();
  private Consumer<String> siteLost = site -> {};
  private @Nullable ControlPlane control;
  private boolean over;

  FaultInjector(
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      World world,
      Network network,
      Set<FaultKind> wanted,
      long until) {
    this.events = events;
    this.random = random;
    this.trace = trace;
    this.world = world;
    this.network = network;
    this.wanted = wanted;
    this.until = until;
  }

  /** Sets a listener for the loss of a site. */
  void whenSiteIsLost(Consumer<String> listener) {
    siteLost = listener;
  }

  void begin(ControlPlane processes) {
    control = processes;
    if (!Collections.disjoint(wanted, FaultKind.delayingFacts())) {
      world.delayFacts();
    }
    QUIRKS.forEach((fault, quirk) -> {
      if (has(fault)) {
        world.add(quirk);
      }
    });
    if (has(FaultKind.CALLS)) {
      network.unreliable(random.of(List.of(0.01, 0.03, 0.1)));
    }
    if (has(FaultKind.TOPICS)) {
      world.broker().slow(0.03);
    }
    if (has(FaultKind.STUBBORN)) {
      List.of(World.EAST, World.WEST)
          .forEach(site -> world.kubeVirt(site).stubborn(random.of(List.of(0.1, 0.5))));
    }
    if (has(FaultKind.ACTIONS)) {
      // These faults outlast the others: most actions are requested only afterwards.
      world.agents().values().forEach(agent -> agent.actions().inject(FAULTS_OF_ACTIONS));
    }
    if (has(FaultKind.AGENTS)) {
      world.hosts().agents().breakDown();
    }
    if (has(FaultKind.CLOCKS)) {
      processes.clocksOff(random.of(List.of(40 * SECOND, 900 * SECOND)));
    }
    every(FaultKind.OUTAGES, 25, this::outage);
    every(FaultKind.WATCHES, 8, () -> processes.breakSomeWatch());
    every(FaultKind.BROKER, 30, this::brokerDown);
    every(FaultKind.CRASHES, 20, this::crash);
    every(FaultKind.PAUSES, 20, () -> pause(processes.current()));
    every(FaultKind.REPLICATION, 25, this::cut);
    every(FaultKind.NODES, 40, this::nodeOff);
    every(FaultKind.AGENTS, 15, this::agentEnds);
    every(FaultKind.SITES, 30, this::siteLost);
    every(FaultKind.HUB, 60, this::isolateQuorumCluster);
    every(FaultKind.VERIFY, 10, this::verify);
    every(FaultKind.STANDALONE, 40, this::standAlone);
  }

  double watchFaultRate() {
    return !over && has(FaultKind.WATCHES) ? 0.05 : 0;
  }

  double topicFaultRate() {
    return !over && has(FaultKind.TOPICS) ? 0.05 : 0;
  }

  boolean has(FaultKind fault) {
    return wanted.contains(fault);
  }

  /** Ends all faults. */
  void end() {
    over = true;
    trace.log("", () -> "— fault injection ends —");
    network.unreliable(0);
    List.of(World.EAST, World.WEST, World.QUORUM).forEach(c -> network.down(c, false));
    world.outageEnds();
    world.replicationCut(false);
    world.hosts().agents().repair();
    List.copyOf(unreached).forEach(this::siteBack);
    List.copyOf(off).forEach(this::nodeOn);
    world.agents().values().stream().filter(a -> !a.alive()).forEach(Agent::start);
    world.broker().away(false);
    world.broker().slow(0);
    ControlPlane processes = processes();
    processes.processes().forEach(Process::resume);
    if (!processes.current().alive()) {
      processes.start();
    }
    processes.retireAllButLast();
    processes.restartWatches();
  }

  private ControlPlane processes() {
    if (control == null) {
      throw new IllegalStateException("fault injection has not started");
    }
    return control;
  }

  /** Injects some faults exactly when a GroupOwnership or a Failover is written. */
  private void injectAtWrite(Write write) {
    String kind = write.key().kind().kind();
    boolean matters = kind.equals("GroupOwnership") || kind.equals("Failover");
    if (!matters || !random.chance(AT_A_MOMENT_THAT_MATTERS)) {
      return;
    }
    List<Runnable> able = new ArrayList<>();
    add(able, FaultKind.OUTAGES, this::outage);
    add(able, FaultKind.WATCHES, () -> processes().breakSomeWatch());
    add(able, FaultKind.BROKER, this::brokerDown);
    add(able, FaultKind.PAUSES, () -> pause(processes().current()));
    add(able, FaultKind.REPLICATION, this::cut);
    add(able, FaultKind.NODES, this::nodeOff);
    add(able, FaultKind.AGENTS, this::agentEnds);
    add(able, FaultKind.SITES, this::siteLost);
    if (!able.isEmpty()) {
      Runnable what = random.of(able);
      events.after(
          random.around(100 * EventQueue.MILLI),
          () -> {
            if (!over) {
              what.run();
            }
          });
    }
  }

  private void add(List<Runnable> able, FaultKind fault, Runnable what) {
    if (has(fault)) {
      able.add(what);
    }
  }

  private void every(FaultKind fault, int meanSeconds, Runnable what) {
    if (has(fault)) {
      long next = random.between(0, 2 * meanSeconds * 1000) * EventQueue.MILLI;
      if (events.micros() + next < until) {
        events.after(
            next,
            () -> {
              if (!over) {
                what.run();
                every(fault, meanSeconds, what);
              }
            });
      }
    }
  }

  private void outage() {
    String cluster = random.of(List.of(World.EAST, World.WEST, World.QUORUM));
    trace.log("network", () -> cluster + " is unreachable");
    network.down(cluster, true);
    later(
        1,
        40,
        () -> {
          trace.log("network", () -> cluster + " is reachable again");
          network.down(cluster, false);
          world.outageEnds();
        });
  }

  /** Powers off a site, or isolates it while its VMs keep running. */
  private void siteLost() {
    String site = random.chance(0.7) ? World.EAST : World.WEST;
    if (!unreached.isEmpty()) {
      return;
    }
    boolean dark = random.chance(0.5);
    trace.log("site", () -> site + (dark ? " loses power" : " is isolated"));
    unreached(site);
    if (!dark) {
      world.replicationCut(true);
    }
    for (String node : world.layout().nodes(site)) {
      if (dark && off.add(node)) {
        world.hosts().power(node, false);
      }
    }
    siteLost.accept(site);
    later(
        20,
        world.layout().automatic() ? 180 : 60,
        () -> {
          if (!dark && has(FaultKind.FREEZES)) {
            // The replication link returns before the control plane reaches the site.
            world.replicationCut(false);
            later(5, 30, () -> siteBack(site));
          } else {
            siteBack(site);
          }
        });
  }

  private void isolateQuorumCluster() {
    if (unreached.isEmpty()) {
      trace.log("site", () -> "both sites are unreachable from the quorum cluster");
      List<String> sites = List.of(World.EAST, World.WEST);
      sites.forEach(this::unreached);
      later(80, 160, () -> sites.forEach(this::siteBack));
    }
  }

  private void unreached(String site) {
    unreached.add(site);
    world.reached(site, false);
    network.down(site, true);
    world.layout().nodes(site).forEach(node -> agent(node).cutOff());
  }

  private void siteBack(String site) {
    if (unreached.remove(site)) {
      trace.log("site", () -> site + " is back");
      world.reached(site, true);
      world.replicationCut(false);
      network.down(site, false);
      for (String node : world.layout().nodes(site)) {
        // The API server is back before the nodes, which look Ready meanwhile.
        if (world.hosts().mayBeLate(node)) {
          later(
              0,
              15,
              () -> {
                if (!unreached.contains(site)) {
                  nodeOn(node);
                }
              });
        } else {
          nodeOn(node);
        }
        if (!agent(node).alive()) {
          agent(node).start();
        }
      }
    }
  }

  private Agent agent(String node) {
    Agent agent = world.agents().get(node);
    if (agent == null) {
      throw new IllegalArgumentException(node);
    }
    return agent;
  }

  private void brokerDown() {
    trace.log("broker", () -> "is down");
    world.broker().away(true);
    if (has(FaultKind.NODES) && random.chance(0.5)) {
      reboot();
    }
    later(
        1,
        15,
        () -> {
          trace.log("broker", () -> "is back");
          world.broker().away(false);
        });
  }

  private void cut() {
    world.replicationCut(true);
    later(
        1,
        25,
        () -> {
          if (unreached.isEmpty()) {
            world.replicationCut(false);
          }
        });
  }

  /** As after a mismatch of options, or an administrator's {@code disconnect}. */
  private void standAlone() {
    DrbdResource resource = random.of(List.copyOf(world.resources().values()));
    Replica one = random.of(resource.replicas());
    Replica other = random.of(resource.replicas());
    if (one.isUp() && other.isUp() && !one.equals(other)) {
      trace.log("drbd", () -> one + " is StandAlone toward " + other.node());
      resource.commands().disconnect(one, other);
    }
  }

  /** Some verifications take hours. */
  private void verify() {
    DrbdResource resource = random.of(List.copyOf(world.resources().values()));
    long takes = random.between(10, 1000) * SECOND;
    trace.log("drbd", () -> "verifies " + resource.name() + " for " + takes / SECOND + " s");
    resource.commands().verify(takes);
  }

  private void nodeOff() {
    String node = random.of(List.copyOf(world.agents().keySet()));
    if (off.add(node)) {
      world.hosts().power(node, false);
      later(3, 40, () -> nodeOn(node));
    }
  }

  /** Quick enough to end within most outages of the broker. */
  private void reboot() {
    String node = random.of(List.copyOf(world.agents().keySet()));
    if (off.add(node)) {
      world.hosts().power(node, false);
      later(1, 4, () -> nodeOn(node));
    }
  }

  private void nodeOn(String node) {
    if (off.remove(node)) {
      world.hosts().power(node, true);
    }
  }

  private void agentEnds() {
    Agent agent = random.of(List.copyOf(world.agents().values()));
    if (agent.alive() && !off.contains(agent.node())) {
      trace.log("agent", () -> agent.node() + " stops");
      agent.stop();
      later(
          1,
          15,
          () -> {
            boolean reached = !unreached.contains(world.layout().siteOf(agent.node()));
            if (reached && !off.contains(agent.node()) && !agent.alive()) {
              trace.log("agent", () -> agent.node() + " starts");
              agent.start();
            }
          });
    }
  }

  private void later(int fromSeconds, int toSeconds, Runnable what) {
    events.after(
        random.between(fromSeconds * 1000, toSeconds * 1000) * EventQueue.MILLI,
        () -> {
          if (!over) {
            what.run();
          }
        });
  }

  private void crash() {
    Process process = processes().current();
    process.kill();
    replace(process);
  }

  /** Restarts the same instance immediately, or lets another one take over after a delay. */
  private void replace(Process dead) {
    if (random.chance(0.5)) {
      later(
          0,
          5,
          () -> {
            if (processes().current().equals(dead)) {
              processes().start();
            }
          });
    } else {
      processes().takeOverFrom(dead);
    }
  }

  private void pause(Process process) {
    process.pause(random.between(200, 40_000) * EventQueue.MILLI);
    processes().takeOverFrom(process);
  }

  @Override
  public Action beforeWrite(Process process, String cluster, Write write) {
    if (over || control == null) {
      return Action.GO_ON;
    }
    injectAtWrite(write);
    // A name is written once for each failover, too rarely for the usual share.
    double paused = write.key().kind().equals(ResourceKind.DNS_ENDPOINT) ? 0.3 : 0.01;
    if (has(FaultKind.PAUSES) && random.chance(paused)) {
      pause(process);
      return Action.GO_ON;
    }
    if (has(FaultKind.CRASHES) && random.chance(0.01)) {
      replace(process);
      return random.chance(0.5) ? Action.END_BEFORE : Action.END_AFTER;
    }
    return has(FaultKind.CALLS) && random.chance(0.01) ? Action.LOSE_THE_ANSWER : Action.GO_ON;
  }
}
