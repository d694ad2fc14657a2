package io.siterecovery.simulator;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.Oracle;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * BootsNeedNoKafka: a node reboots while nothing but the broker is down, and the start guard lets
 * the VMs that its site owns start again. The control plane may restart during the outage.
 */
record RebootWithoutKafka(
    EventQueue events,
    RandomSource random,
    RunTrace trace,
    World world,
    ControlPlane control,
    Oracle oracle) {
  private static final long SECOND = EventQueue.SECOND;

  /**
   * @param until advances the simulation to a time
   */
  void run(LongConsumer until) {
    String site = random.of(List.of(World.EAST, World.WEST));
    String node = random.of(world.layout().nodes(site));
    List<Machine> allowed =
        world.layout().groups().stream()
            .filter(group -> isActiveAt(group, site))
            .flatMap(group -> group.machines().stream())
            .filter(vm ->
                runs(vm, site)
                    && !runs(vm, World.EAST.equals(site) ? World.WEST : World.EAST)
                    && !isDenied(vm, site, node))
            .toList();
    trace.log("broker", () -> "is down for a reboot of " + node);
    world.broker().away(true);
    if (random.chance(0.5)) {
      control.processes().forEach(Process::kill);
      control.start();
    }
    world.hosts().power(node, false);
    until.accept(events.micros() + 5 * SECOND);
    world.hosts().power(node, true);
    until.accept(events.micros() + 10 * SECOND);
    allowed.stream()
        .filter(vm -> isDenied(vm, site, node))
        .forEach(vm ->
            oracle.found("BootsNeedNoKafka", vm + " cannot start on " + site + ", which owns it"));
    trace.log("broker", () -> "is back");
    world.broker().away(false);
  }

  private boolean isActiveAt(Group group, String site) {
    return world
        .at(World.QUORUM)
        .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
        .filter(ownership -> ownership.text("spec", "holder", "at").equals(site))
        .isPresent();
  }

  private boolean runs(Machine vm, String site) {
    return world.kubeVirt(site).guest(vm).filter(Guest::isRunning).isPresent();
  }

  private boolean isDenied(Machine vm, String site, String node) {
    return world.at(site).admission().deniesStart(vm, node);
  }
}
