package io.siterecovery.simulator.world;

import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Starts the node agents after a boot. Kubernetes does not order the starts of pods, so an agent
 * usually comes after KubeVirt's first attempt to restart a VM.
 */
public final class AgentStarts {

  private static final long SECOND = EventQueue.SECOND;

  private final World world;
  private final EventQueue events;
  private final RandomSource random;
  private final RunTrace trace;

  /** The nodes that are on without an agent, each with the number of its pending start. */
  private final Map<String, Integer> absent = new TreeMap<>();

  private final Map<String, StartupTaint> taints = new TreeMap<>();
  private int starts;
  private boolean unreliable;

  AgentStarts(World world, EventQueue events, RandomSource random, RunTrace trace) {
    this.world = world;
    this.events = events;
    this.random = random;
    this.trace = trace;
  }

  /** From now on, the agent of a node that boots may be minutes late, crash, or not start. */
  public void breakDown() {
    unreliable = true;
  }

  /** Starts every agent that is missing. */
  public void repair() {
    unreliable = false;
    List.copyOf(absent.keySet()).forEach(this::start);
  }

  /** Whether the node's agent has not started yet, or may still be waiting for DRBD. */
  boolean isStartingUp(String node) {
    return absent.containsKey(node) || taint(node).filter(StartupTaint::isWaiting).isPresent();
  }

  boolean keepsClosed(String node) {
    return taint(node).filter(StartupTaint::isClosed).isPresent();
  }

  void booted(String node) {
    stop(node);
    if (!world.hosts().mayBeLate(node)) {
      start(node);
    } else if (!unreliable) {
      startAfter(node, random.between(0, 10 * SECOND));
    } else {
      startUnreliably(node);
    }
  }

  private void startUnreliably(String node) {
    switch (random.between(0, 3)) {
      case 0 -> {
        trace.log("agent", () -> node + " does not start");
        absent.put(node, ++starts);
      }
      case 1 -> {
        start(node);
        int boot = world.hosts().boots(node);
        events.after(random.between(0, 5 * SECOND), () -> crash(node, boot));
      }
      default -> startAfter(node, random.between(SECOND, 240 * SECOND));
    }
  }

  private void crash(String node, int boot) {
    if (unreliable && world.hosts().isOn(node) && world.hosts().boots(node) == boot) {
      trace.log("agent", () -> node + " crashes");
      stop(node);
      startAfter(node, random.between(10 * SECOND, 160 * SECOND));
    }
  }

  private void startAfter(String node, long micros) {
    int number = ++starts;
    absent.put(node, number);
    events.after(
        micros,
        () -> {
          if (absent.remove(node, number)) {
            start(node);
          }
        });
  }

  private void start(String node) {
    trace.log("agent", () -> node + " starts after its boot");
    absent.remove(node);
    StartupTaint taint = new StartupTaint(world, node, events, world.hosts().longestWait);
    taints.put(node, taint);
    taint.reconcile();
    agent(node).lost(false);
    agent(node).start();
  }

  /** Ends the agent's process. What it has written to its Node stays. */
  void stop(String node) {
    absent.remove(node);
    Optional.ofNullable(taints.remove(node)).ifPresent(StartupTaint::stop);
    agent(node).lost(true);
  }

  private Optional<StartupTaint> taint(String node) {
    return Optional.ofNullable(taints.get(node));
  }

  private Agent agent(String node) {
    return Objects.requireNonNull(world.agents().get(node), node);
  }
}
