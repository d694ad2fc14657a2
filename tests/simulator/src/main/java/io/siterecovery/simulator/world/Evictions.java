package io.siterecovery.simulator.world;

import io.siterecovery.common.HaController;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;

/**
 * What follows when the link returns to a frozen guest whose VM now runs at the other site. DRBD
 * demotes the guest's disks and connects them again, as Piraeus configures it to. The HA controller
 * then evicts the pod unless it is exempt, and KubeVirt starts the VM again unless it is fenced or
 * halted.
 */
public record Evictions(World world, EventQueue events, RunTrace trace) {
  private static final long EVERY = 5 * EventQueue.SECOND;

  public void start() {
    check(World.EAST, World.WEST);
    check(World.WEST, World.EAST);
    events.after(EVERY, this::start);
  }

  private void check(String site, String other) {
    if (world.isReplicationCut()) {
      return;
    }
    world
        .kubeVirt(site)
        .guests()
        .filter(Guest::isBlocked)
        .filter(
            guest -> world.kubeVirt(other).guest(guest.machine).filter(Guest::canWrite).isPresent())
        .toList()
        .forEach(this::demote);
  }

  private void demote(Guest guest) {
    trace.log("drbd", () -> "demotes the disks of the frozen " + guest);
    guest.devices.forEach(Evictions::demote);
    if (world
        .at(guest.site)
        .get(ResourceKind.POD, guest.machine.namespace(), guest.pod)
        .filter(pod -> pod.annotation(HaController.IGNORE_FAIL_OVER).isEmpty())
        .isPresent()) {
      trace.log("drbd", () -> "the HA controller evicts " + guest);
      world.kubeVirt(guest.site).evict(guest);
    }
  }

  private static void demote(Replica device) {
    DrbdCommands commands = device.resource.commands();
    commands.forceSecondary(device);
    for (Link link : device.links) {
      commands.connect(device, link.peer, false);
      commands.connect(link.peer, device, false);
    }
  }
}
