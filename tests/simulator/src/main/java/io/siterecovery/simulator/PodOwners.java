package io.siterecovery.simulator;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.UserPod;
import io.siterecovery.simulator.world.World;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Users who run jobs on their VMs' disks, at whichever site. */
final class PodOwners extends ScheduledActions {

  private record Disk(String site, Machine machine, String claim) {}

  /** The PVCs that have been fenced, or have belonged to a member at its active site. */
  private final Set<Disk> protectedAt = new HashSet<>();

  PodOwners(EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    super(events, random, trace, world, until);
  }

  /** The first pod is older than any fence. */
  void start() {
    createPod(World.WEST);
    every(5, () -> createPod(anySite()));
  }

  private void createPod(String site) {
    Group group = anyGroup();
    Machine machine = random.of(group.machines());
    String claim = random.of(machine.claims());
    if (world.at(site).admission().deniesPod(group.namespace(), List.of(claim))
        || (world.isActiveAt(group, site) && hasJoined(group, machine))) {
      protectedAt.add(new Disk(site, machine, claim));
    }
    if (isOwnPvc(site, machine, claim) && !protectedAt.contains(new Disk(site, machine, claim))) {
      // A PVC that a user has made is open until its site first enforces the fence.
      return;
    }
    UserPod pod = new UserPod(world, events, trace, site, machine, claim);
    long pending = random.chance(0.5) ? 0 : random.between(1, 10) * EventQueue.SECOND;
    act(
        "user",
        () -> "creates " + pod,
        () -> {
          pod.create(USER, pending);
          later(20, pod::delete);
        });
  }

  private boolean isOwnPvc(String site, Machine machine, String claim) {
    return world
        .at(site)
        .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim)
        .filter(pvc -> pvc.annotation(ApiGroups.COPY_OF).isEmpty())
        .isPresent();
  }

  private boolean hasJoined(Group group, Machine machine) {
    return world
        .at(World.QUORUM)
        .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
        .filter(own -> own.at("spec", "members").findValuesAsText("name").contains(machine.name()))
        .isPresent();
  }
}
