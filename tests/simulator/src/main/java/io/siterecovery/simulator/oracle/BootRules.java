package io.siterecovery.simulator.oracle;

import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.KubeVirt;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * VMs start after those of their dependencies that can start, and stop before them in a planned
 * failover.
 */
final class BootRules {

  /** A write may have been decided on a state that is this old. */
  private static final long STALE = 90 * EventQueue.SECOND;

  private final World world;
  private final StoredState truth;
  private final LongSupplier now;
  private final Violations found;
  private final Map<String, Long> undefined = new HashMap<>();

  BootRules(World world, StoredState truth, LongSupplier now, Violations found) {
    this.world = world;
    this.truth = truth;
    this.now = now;
    this.found = found;
  }

  void landed(Change change) {
    ResourceKind kind = change.key().kind();
    if (kind.equals(ResourceKind.PROTECTION_GROUP) && change.now() == null) {
      undefined.put(change.key().name(), now.getAsLong());
    }
    if (kind.equals(ResourceKind.VIRTUAL_MACHINE) && change.author().ours()) {
      truth
          .groupOf(change.key().namespace(), change.key().name())
          .ifPresent(group -> powered(group, change));
    }
  }

  private void powered(Group group, Change change) {
    Stored before = change.before();
    Stored after = change.now();
    Long gone = undefined.get(group.name());
    // Only a valid spec has a boot order.
    if (before == null
        || after == null
        || (gone != null && (isRecent(gone) || truth.hasNoValidSpec(group)))) {
      return;
    }
    boolean ran = !WriteRules.halted(before);
    boolean runs = !WriteRules.halted(after);
    if (runs && !ran) {
      started(group, change);
    } else if (ran && !runs && isPlannedMove(group, change.server().name(), after)) {
      stopped(group, change);
    }
  }

  private boolean isRecent(long micros) {
    return now.getAsLong() - micros < STALE;
  }

  private void started(Group group, Change change) {
    KubeVirt kubeVirt = world.kubeVirt(change.server().name());
    long since = now.getAsLong() - STALE;
    Machine machine = machine(group, change.key().name());
    others(group, machine)
        .filter(machine::comesAfter)
        .filter(other -> isDefined(World.EAST, other) || isDefined(World.WEST, other))
        .filter(other -> !kubeVirt.hasBeenReadySince(other, since))
        .filter(other -> !cannotStart(change.server().name(), other))
        .forEach(other ->
            found.accept(
                "BootOrder",
                change.author().who()
                    + " started "
                    + machine
                    + " on "
                    + change.server().name()
                    + " before "
                    + other
                    + " was ready"));
  }

  /** A user has deleted the VM, or it has had its turn and is on a dead node or lacks a disk. */
  private boolean cannotStart(String site, Machine machine) {
    if (!isDefined(site, machine)) {
      return truth.users().hasUnmarked(machine);
    }
    boolean lacksDisk =
        machine.claims().stream()
            .map(claim -> world.disk(machine, claim))
            .anyMatch(disk -> world.layout().nodes(site).stream().noneMatch(disk::isGoodOn));
    return world
            .at(site)
            .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
            .filter(vm -> !WriteRules.halted(vm))
            .isPresent()
        && (lacksDisk
            || world.kubeVirt(site).guest(machine).filter(this::isOnDeadNode).isPresent());
  }

  /** The scheduler also binds a VM to a node that is off, for as long as its Node is Ready. */
  private boolean isOnDeadNode(Guest guest) {
    return guest.isOff() || !world.hosts().isOn(guest.node());
  }

  private void stopped(Group group, Change change) {
    String site = change.server().name();
    Machine machine = machine(group, change.key().name());
    others(group, machine)
        .filter(other -> other.comesAfter(machine))
        .filter(other -> isDefined(site, other))
        .flatMap(other -> world.kubeVirt(site).guest(other).stream())
        .filter(guest -> guest.hasRun() && !guest.isOff() && !isExcused(site, guest))
        .forEach(guest ->
            found.unless(
                truth.excuses().startedAtTarget(guest.machine(), World.otherThan(site)),
                "BootOrder",
                change.author().who()
                    + " stopped "
                    + machine
                    + " on "
                    + site
                    + " while "
                    + guest
                    + " was still running"));
  }

  /**
   * Whether a user has started the VM since the beginning, or the control plane may not know of its
   * start yet.
   */
  private boolean isExcused(String site, Guest guest) {
    long began = world.kubeVirt(site).lastRun(guest.machine());
    return began > EventQueue.SECOND && (guest.startedByUser() || isRecent(began));
  }

  private Stream<Machine> others(Group group, Machine machine) {
    return group.machines().stream()
        .filter(other -> !other.equals(machine))
        .filter(other -> truth.isMember(group, other))
        .filter(other -> truth.hasJoined(group, other) || !truth.mayNotHaveJoined(group, other))
        .filter(other -> !truth.isLeftBehind(group, other));
  }

  private static Machine machine(Group group, String name) {
    return group.machines().stream().filter(m -> m.name().equals(name)).findFirst().orElseThrow();
  }

  private boolean isDefined(String site, Machine machine) {
    return world
        .at(site)
        .get(new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name()))
        .filter(vm -> !vm.deleting())
        .isPresent();
  }

  private boolean isPlannedMove(Group group, String site, Stored vm) {
    Optional<Ownership> ownership = truth.ownership(group);
    Optional<Long> epoch =
        FencingToken.parse(vm.annotation(ApiGroups.CLAIM)).map(FencingToken::epoch);
    return ownership
        .filter(o ->
            o.owner() instanceof Owner.Moving(var from, _)
                && from.name().equals(site)
                && epoch.filter(e -> e == o.epoch()).isPresent())
        .flatMap(Ownership::lock)
        .flatMap(lock ->
            world
                .at(World.QUORUM)
                .get(ResourceKind.FAILOVER, "dr-" + group.deployment(), lock.failover()))
        .filter(f -> f.text("spec", "failoverType").equals("planned"))
        .isPresent();
  }
}
