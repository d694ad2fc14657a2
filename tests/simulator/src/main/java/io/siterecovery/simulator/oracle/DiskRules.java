package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A VM keeps its last disks: it gets no other disks of the same names, and its disks are not
 * deleted.
 */
final class DiskRules {

  private final World world;
  private final StoredState truth;
  private final Violations found;

  /** VMs that the control plane last started when it knew none of their new disks. */
  private final Set<Machine> startedUninformed = new HashSet<>();

  /** VMs whose group was last transferred when the control plane knew none of their new disks. */
  private final Set<Machine> transferredUninformed = new HashSet<>();

  DiskRules(World world, StoredState truth, Violations found) {
    this.world = world;
    this.truth = truth;
    this.found = found;
  }

  /**
   * DeletesOnlyOwnCopies: the control plane deletes only its own copies: those of VMs that have
   * left their groups or whose groups a user deleted, and the PVCs and PVs of disks that no VM uses
   * any more.
   */
  void landed(Change change) {
    recordStart(change);
    recordTransfer(change);
    Stored gone = change.before();
    if (!change.author().ours() || change.now() != null || gone == null) {
      return;
    }
    ResourceKind kind = change.key().kind();
    boolean kept =
        kind.equals(ResourceKind.VIRTUAL_MACHINE)
            || (kind.equals(ResourceKind.PERSISTENT_VOLUME)
                && isInUse(gone.text("spec", "csi", "volumeHandle")))
            || (kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)
                && isInUse(gone.text("spec", "volumeName")));
    boolean copyOfOneThatLeft = truth.users().isMadeByControlPlane(gone) && hasLeft(change.key());
    if (kept && !copyOfOneThatLeft) {
      found.accept("DeletesOnlyOwnCopies", change.author().who() + " deleted " + change.key());
    }
  }

  /** A report that arrives between this write and the start of the guest is too late. */
  private void recordStart(Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (!world.disksWereRemade()
        || !change.author().ours()
        || !change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)
        || before == null
        || now == null
        || !WriteRules.halted(before)
        || WriteRules.halted(now)) {
      return;
    }
    world.layout().groups().stream()
        .flatMap(group -> group.machines().stream())
        .filter(m ->
            m.namespace().equals(change.key().namespace()) && m.name().equals(change.key().name()))
        .forEach(m -> recordKnowledge(m, startedUninformed));
  }

  /** Disks are verified before the transfer, which cannot be rolled back. */
  private void recordTransfer(Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (world.disksWereRemade()
        && change.key().kind().equals(ResourceKind.GROUP_OWNERSHIP)
        && before != null
        && now != null
        && before.at("spec", "holder").has("moving")
        && before.text("spec", "holder", "moving", "to").equals(now.text("spec", "holder", "at"))) {
      world.layout().groups().stream()
          .filter(group -> change.key().namespace().equals("dr-" + group.deployment()))
          .filter(group -> change.key().name().equals(group.ownershipName()))
          .flatMap(group -> group.machines().stream())
          .forEach(m -> recordKnowledge(m, transferredUninformed));
    }
  }

  private void recordKnowledge(Machine machine, Set<Machine> uninformed) {
    boolean isReplaced =
        machine.claims().stream()
            .anyMatch(pvc -> !world.disk(machine, pvc).equals(world.firstDisk(machine, pvc)));
    if (isReplaced
        && machine.claims().stream()
            .allMatch(pvc -> truth.knownDisk(machine, pvc).equals(world.firstDisk(machine, pvc)))) {
      uninformed.add(machine);
    } else {
      uninformed.remove(machine);
    }
  }

  private boolean hasLeft(ObjectKey key) {
    return world.layout().groups().stream()
        .anyMatch(group ->
            group.machines().stream()
                .filter(m -> truth.isReleased(group, m))
                .anyMatch(m -> isOf(m, key)));
  }

  private boolean isOf(Machine machine, ObjectKey key) {
    boolean disk =
        machine.claims().stream()
            .anyMatch(claim ->
                key.name().equals(claim) || key.name().startsWith(machine.resource(claim)));
    return disk || key.name().equals(machine.name());
  }

  /** An unbound PVC does not refer to an old disk. */
  private boolean isInUse(String volume) {
    return volume.isEmpty()
        || world.layout().groups().stream()
            .flatMap(g -> g.machines().stream())
            .flatMap(m -> m.claims().stream().map(claim -> world.disk(m, claim)))
            .anyMatch(disk -> disk.name().equals(volume));
  }

  /** The copies of a paused group are not updated, and a failover to stale ones is refused. */
  private boolean isPaused(Group group) {
    return truth.definitions(group).stream()
        .anyMatch(object -> object.at("spec", "paused").asBoolean());
  }

  private boolean isKeptReady(Group group, Machine machine) {
    return !truth.hasNoValidSpec(group)
        && truth.isMember(group, machine)
        && !truth.isLeftBehind(group, machine);
  }

  /**
   * A running VM uses its last disks. If the control plane never saw the new ones, the VM continues
   * with the old ones, and those count from then on.
   */
  void checkStep(Machine machine) {
    Optional<Guest> guest =
        world
            .guests(machine)
            .filter(g -> g.isRunning() && !g.startedByUser())
            .filter(g -> hasOldDisk(g, machine))
            .findFirst();
    if (guest.isEmpty()) {
      return;
    }
    boolean isUnseen =
        startedUninformed.remove(machine)
            || transferredUninformed.remove(machine)
            || machine.claims().stream()
                .allMatch(claim -> truth.knownDisk(machine, claim).equals(guest.get().disk(claim)));
    found.unless(
        Excuses.when(isUnseen, Excuse.NEW_DISKS_UNSEEN),
        "StartsOnLatestDisk",
        guest.get() + " is running on a disk that has since been replaced");
    world.keepsFirstDisks(machine);
  }

  private boolean hasOldDisk(Guest guest, Machine machine) {
    return machine.claims().stream()
        .anyMatch(claim -> !guest.disk(claim).equals(world.disk(machine, claim)));
  }

  /**
   * A user has deleted the VM at the active site, so nothing says which disks its copy should have.
   * {@link #checkStep} still applies if that copy starts.
   */
  private boolean isDeleted(Group group, Machine machine) {
    return truth.users().hasUnmarked(machine)
        && Stream.of(World.EAST, World.WEST)
            .filter(site -> truth.heldAt(group, site))
            .allMatch(site ->
                world
                    .at(site)
                    .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
                    .isEmpty());
  }

  /** Once the original PVC is gone, its copy has nothing to be synced from. */
  private boolean isGoneAtActiveSite(Group group, Machine machine, String claim) {
    return Stream.of(World.EAST, World.WEST)
        .anyMatch(site ->
            truth.heldAt(group, site)
                && world
                    .at(site)
                    .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim)
                    .isEmpty());
  }

  /** At the end, the resources at the other site must refer to the same disks. */
  void check(Group group) {
    for (Machine machine : group.machines()) {
      for (String claim : machine.claims()) {
        String disk = world.disk(machine, claim).name();
        if (isDeleted(group, machine)
            || (truth.users().hasDeletedPvcOf(machine)
                && isGoneAtActiveSite(group, machine, claim))) {
          continue;
        }
        for (String site : List.of(World.EAST, World.WEST)) {
          world
              .volume(site, machine, claim)
              .filter(volume -> !volume.equals(disk) && isKeptReady(group, machine))
              .filter(_ -> truth.heldAt(group, site) || !isPaused(group))
              .ifPresent(volume ->
                  found.unless(
                      truth
                          .excuses()
                          .waitsToJoin(group, machine, World.otherThan(site))
                          .filter(_ -> truth.heldAt(group, site))
                          .or(() ->
                              Excuses.when(
                                  transferredUninformed.contains(machine)
                                      && truth.users().hasStarted(machine, site),
                                  Excuse.NEW_DISKS_UNSEEN)),
                      "StartsOnLatestDisk",
                      "PVC %s refers to %s, but its VM uses %s".formatted(claim, volume, disk)));
        }
      }
    }
  }
}
