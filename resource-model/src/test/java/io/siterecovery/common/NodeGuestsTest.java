package io.siterecovery.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Plays a group with one VM, whose control plane comes and goes while nodes fail and replicas fall
 * behind. The decision sees only the stored objects, and is compared with what really is the case.
 */
class NodeGuestsTest {

  private static final int SEEDS = 3_000;
  private static final int STEPS = 12;

  @Test
  void no_vm_restarts_without_all_its_writes_and_a_current_status_needs_no_consent() {
    int allowedRestarts = 0;
    int hiddenLosses = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      World world = new World(new Random(seed));
      for (int step = 0; step < STEPS; step++) {
        world.step();
        if (!world.isNodeDead) {
          continue;
        }
        boolean isAllowed = world.guests().risk(world.group).isEmpty();
        boolean wouldLose = world.waitsForNode() && !world.hasAllWrites;
        if (wouldLose || world.isReported || !world.waitsForNode()) {
          boolean wasAdvisedAgainst = !world.isReported && world.advisedFailover;
          assertThat(isAllowed)
              .as("seed %d, step %d: %s", seed, step, world.group)
              .isEqualTo(!wouldLose && !wasAdvisedAgainst);
        }
        allowedRestarts += isAllowed && world.waitsForNode() ? 1 : 0;
        hiddenLosses += wouldLose && !world.advisedFailover ? 1 : 0;
      }
    }
    assertThat(allowedRestarts).as("restarts that were allowed").isGreaterThan(SEEDS / 10);
    assertThat(hiddenLosses).as("losses that no finding showed").isGreaterThan(SEEDS / 10);
  }

  private enum Guest {
    ON_NODE,
    /** Its pod was deleted by force, and the new one waits for the disk. */
    WAITING,
    ELSEWHERE,
    HALTED
  }

  private static final class World {
    final Random random;
    final ObjectNode group = JsonNodeFactory.instance.objectNode();
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    Guest guest = Guest.ON_NODE;
    boolean isNodeDead;
    boolean hasAllWrites = true;
    boolean isReported;
    boolean advisedFailover;

    World(Random random) {
      this.random = random;
      group.putObject("metadata").put("namespace", "shop").put("name", "db").put("generation", 1);
      group.withArray("/spec/virtualMachines").addObject().put("name", "vm");
    }

    /** Events are further apart than a status may be old, which no check can look behind. */
    void step() {
      now = now.plusSeconds(random.nextInt(61, 600));
      switch (random.nextInt(5)) {
        case 0, 1 -> isNodeDead = !isNodeDead;
        case 2 -> hasAllWrites = !hasAllWrites;
        case 3 -> guest = List.of(Guest.values()).get(random.nextInt(Guest.values().length));
        default -> {
          group.remove("status");
          advisedFailover = false;
        }
      }
      isReported = random.nextBoolean();
      if (isReported) {
        report();
      }
    }

    boolean waitsForNode() {
      return guest == Guest.ON_NODE || guest == Guest.WAITING;
    }

    private void report() {
      boolean isDown = isNodeDead && waitsForNode();
      advisedFailover = isDown && !hasAllWrites;
      ObjectNode status = group.putObject("status").put("observedGeneration", 1);
      status
          .putArray("virtualMachines")
          .addObject()
          .put("name", "vm")
          .put("availability", isDown ? "Down" : guest == Guest.HALTED ? "Stopped" : "Running");
      if (isDown) {
        status.put("reportedAt", now.toString());
        ObjectNode finding = status.putArray("findings").addObject().put("reason", "HostLost");
        finding.putObject("about").put("name", "n1");
        finding
            .putObject("action")
            .put("name", "east")
            .put("target", hasAllWrites ? "east" : "west");
      }
    }

    /** A halted VM keeps its instance on a dead node. */
    NodeGuests guests() {
      ObjectNode vm = JsonNodeFactory.instance.objectNode();
      vm.putObject("spec").put("runStrategy", guest == Guest.HALTED ? "Halted" : "Always");
      ObjectNode instance = JsonNodeFactory.instance.objectNode();
      instance
          .putObject("status")
          .put("phase", guest == Guest.WAITING ? "Scheduling" : "Running")
          .put("nodeName", guest == Guest.ELSEWHERE ? "n2" : guest == Guest.WAITING ? "" : "n1");
      return new NodeGuests("n1", Map.of("shop/vm", vm), Map.of("shop/vm", instance), now);
    }
  }
}
