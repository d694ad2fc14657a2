package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.World;
import java.util.HashSet;
import java.util.Set;

/**
 * Guests that an emergency transfer has not stopped at its source. An isolated site also restarts
 * its VMs, and nothing can prevent that until the control plane reaches it. A guest on a node that
 * has rebooted since is not among them: the start guard must hold it.
 */
final class UnstoppedGuests {

  private record Uptime(Machine machine, String site, String node, int boot) {}

  private final World world;
  private final Set<Guest> guests = new HashSet<>();
  private final Set<Uptime> isolated = new HashSet<>();

  UnstoppedGuests(World world) {
    this.world = world;
  }

  /** Ownership of the VM was transferred away from the site. */
  void transferred(Machine machine, String site) {
    world.kubeVirt(site).guest(machine).filter(g -> !g.isOff()).ifPresent(guests::add);
    if (!world.reaches(site)) {
      world.layout().nodes(site).stream()
          .filter(world.hosts()::isOn)
          .forEach(node -> isolated.add(uptime(machine, site, node)));
    }
  }

  boolean includes(Guest guest) {
    return guests.contains(guest)
        || isolated.contains(uptime(guest.machine(), guest.site(), guest.node()));
  }

  /** No further start counts once the control plane has written to the VM at that site. */
  void landed(Change change) {
    if (!change.author().ours() || !change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
      return;
    }
    for (Uptime uptime : Set.copyOf(isolated)) {
      if (uptime.site().equals(change.server().name())
          && uptime.machine().namespace().equals(change.key().namespace())
          && uptime.machine().name().equals(change.key().name())) {
        world
            .kubeVirt(uptime.site())
            .guest(uptime.machine())
            .filter(this::includes)
            .ifPresent(guests::add);
        isolated.remove(uptime);
      }
    }
  }

  private Uptime uptime(Machine machine, String site, String node) {
    return new Uptime(machine, site, node, world.hosts().boots(node));
  }
}
