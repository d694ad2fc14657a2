package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.QuorumTaints;
import io.siterecovery.simulator.world.World;
import java.util.List;

/** Taints nodes temporarily and fails groups over to them, sometimes with force. */
final class TaintedNodeFailovers {

  private static final Author USER = Author.ofUser("in a hurry");
  private static final long SECOND = EventQueue.SECOND;

  private final EventQueue events;
  private final RandomSource random;
  private final World world;
  private final QuorumTaints taints;
  private final long until;
  private int requests;

  TaintedNodeFailovers(
      EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    this.events = events;
    this.random = random;
    this.world = world;
    this.until = until;
    this.taints = new QuorumTaints(world, events, trace);
  }

  void begin() {
    events.after(random.between(0, 20) * SECOND, this::closed);
    events.after(random.between(5, 30) * SECOND, this::request);
  }

  void end() {
    taints.regainAll();
  }

  private void closed() {
    if (events.micros() >= until) {
      return;
    }
    String node = random.of(List.copyOf(world.agents().keySet()));
    taints.lose(node);
    long length = random.between(5, 60) * SECOND;
    events.after(length, () -> taints.regain(node));
    events.after(length + random.between(0, 20) * SECOND, this::closed);
  }

  private void request() {
    if (events.micros() >= until) {
      return;
    }
    Group group = random.of(world.layout().groups());
    String target = random.of(List.of(World.EAST, World.WEST));
    List<String> closed = taints.closed();
    if (!closed.isEmpty()) {
      target = world.layout().siteOf(random.of(closed));
      group = random.of(elsewhere(target, group));
    }
    String name = "hurry-" + ++requests;
    ObjectNode failover =
        Objects.failover("dr-" + group.deployment(), name, group, target, random.chance(0.1));
    ((ObjectNode) failover.get("spec")).put("force", random.chance(0.5));
    world.at(World.QUORUM).create(USER, ResourceKind.FAILOVER, failover);
    events.after(random.between(3, 15) * SECOND, this::request);
  }

  /** Groups that are not at the site, or this one. */
  private List<Group> elsewhere(String site, Group otherwise) {
    List<Group> groups =
        world.layout().groups().stream()
            .filter(g ->
                world
                    .at(World.QUORUM)
                    .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + g.deployment(), g.ownershipName())
                    .filter(o -> !o.text("spec", "holder", "at").equals(site))
                    .isPresent())
            .toList();
    return groups.isEmpty() ? List.of(otherwise) : groups;
  }
}
