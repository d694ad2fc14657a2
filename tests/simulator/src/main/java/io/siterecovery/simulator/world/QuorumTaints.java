package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * DRBD's high-availability agents. Each agent taints its node while a resource there that belongs
 * to no group has lost its quorum. It sets the taint again every few seconds, and removes it at the
 * end. Each node also has a taint of another program.
 */
public final class QuorumTaints {

  public static final String LOST = "drbd.linbit.com/lost-quorum";
  public static final String FOREIGN = "example.com/maintenance";

  private static final long EVERY = 5 * EventQueue.SECOND;

  private final World world;
  private final EventQueue events;
  private final RunTrace trace;
  private final Set<String> lost = new TreeSet<>();

  /** Starts the agents. */
  public QuorumTaints(World world, EventQueue events, RunTrace trace) {
    this.world = world;
    this.events = events;
    this.trace = trace;
    for (String site : List.of(World.EAST, World.WEST)) {
      world.layout().nodes(site).forEach(node -> taint(node, FOREIGN, "PreferNoSchedule"));
    }
    reconcile();
  }

  public void lose(String node) {
    trace.log("drbd", () -> node + ": a resource that belongs to no group has lost its quorum");
    lost.add(node);
    taint(node, LOST, "NoSchedule");
  }

  public void regain(String node) {
    trace.log("drbd", () -> node + ": quorum is restored");
    lost.remove(node);
  }

  /** Nodes that have DRBD's taint now. */
  public List<String> closed() {
    return List.copyOf(lost);
  }

  public void regainAll() {
    Set.copyOf(lost).forEach(this::regain);
  }

  private void reconcile() {
    for (String site : List.of(World.EAST, World.WEST)) {
      for (String node : world.layout().nodes(site)) {
        if (lost.contains(node)) {
          taint(node, LOST, "NoSchedule");
        } else {
          clear(node);
        }
      }
    }
    events.after(EVERY, this::reconcile);
  }

  private void taint(String node, String key, String effect) {
    update(
        node,
        taints -> {
          if (!taints.findValuesAsText("key").contains(key)) {
            taints.addObject().put("key", key).put("effect", effect);
          }
        });
  }

  private void clear(String node) {
    update(
        node,
        taints -> {
          for (int i = taints.size() - 1; i >= 0; i--) {
            if (taints.get(i).path("key").asText().equals(LOST)) {
              taints.remove(i);
            }
          }
        });
  }

  private void update(String node, Consumer<ArrayNode> change) {
    world
        .at(world.layout().siteOf(node))
        .update(
            Author.SYSTEM,
            new ObjectKey(ResourceKind.NODE, "", node),
            tree -> change.accept(((ObjectNode) tree.get("spec")).withArray("taints")));
  }
}
