package io.siterecovery.simulator.oracle;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.Admission;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Invariants that are checked at the end of a schedule, once faults have ended and the control
 * plane has had time to converge.
 */
public final class EndRules {

  private final World world;
  private final StoredState truth;
  private final DiskRules disks;
  private final Violations found;

  EndRules(World world, StoredState truth, DiskRules disks, Violations found) {
    this.world = world;
    this.truth = truth;
    this.disks = disks;
    this.found = found;
  }

  /** Failovers that have not ended, including requests. */
  public List<Stored> open() {
    return world
        .servers()
        .flatMap(s -> s.list(ResourceKind.FAILOVER, null))
        .filter(f -> f.text("status", "state").isEmpty())
        .toList();
  }

  /** Whether any group is still locked by an operation. */
  public boolean anyLocked() {
    return world.layout().groups().stream()
        .anyMatch(
            g -> truth.ownership(g).filter(o -> o.lock().isPresent() || moving(o)).isPresent());
  }

  public boolean isRepaired() {
    return unrepaired().stream().allMatch(disk -> disk.excuse().isPresent());
  }

  private record Unrepaired(String state, Optional<Excuse> excuse) {}

  /** Disks of protected VMs that node agents still have to repair. */
  private List<Unrepaired> unrepaired() {
    List<Unrepaired> all = new ArrayList<>();
    for (Group group : world.layout().groups()) {
      for (String site : List.of(World.EAST, World.WEST)) {
        if (world.agentsAct(group)
            && truth.heldAt(group, site)
            && !truth.isInvalid(group)
            && isDesiredRunning(group, site)) {
          members(group).stream()
              .filter(m -> !existsOnlyAtStandby(group, m, site))
              .flatMap(m -> unrepaired(group, m, site))
              .forEach(all::add);
        }
      }
    }
    return all;
  }

  private Stream<Unrepaired> unrepaired(Group group, Machine machine, String site) {
    return machine.claims().stream()
        .map(pvc -> world.disk(machine, pvc))
        .flatMap(disk -> disk.stuck().map(why -> disk.name() + ": " + why).stream())
        .map(state ->
            new Unrepaired(
                state, truth.excuses().waitsToJoin(group, machine, World.otherThan(site))));
  }

  /**
   * A VM that exists only at the standby site is not protected yet, so agents leave its disks
   * alone. The group must report that.
   */
  private boolean existsOnlyAtStandby(Group group, Machine machine, String activeSite) {
    String standby = World.otherThan(activeSite);
    return truth.existsOnlyAt(standby, machine)
        && truth.definitions(group).stream()
            .allMatch(
                object -> object.at("status", "conditions").toString().contains(machine.name()));
  }

  private static boolean moving(Ownership ownership) {
    return ownership.owner() instanceof Owner.Moving;
  }

  /**
   * OperationsEnd, GroupHasActiveSite: all operations have finished, and every group has an active
   * site.
   */
  public void check() {
    open()
        .forEach(f ->
            found.accept(
                "OperationsEnd",
                f.key()
                    + " is still "
                    + f.text("status", "step")
                    + ": "
                    + f.text("status", "message")));
    for (Stored failover : failovers()) {
      if (failover.text("status", "message").isEmpty()) {
        found.accept("OperationsEnd", failover.key() + " ended without a reason");
      }
    }
    unrepaired()
        .forEach(disk -> found.unless(disk.excuse(), "ReplicationIsRepaired", disk.state()));
    world.layout().groups().forEach(this::check);
  }

  /** Includes VMs that are set to run, because they may be waiting for a tainted node. */
  private boolean isSplit(Group group) {
    return Stream.of(World.EAST, World.WEST)
        .allMatch(site -> group.machines().stream().anyMatch(m -> isOn(site, m)));
  }

  private boolean isOn(String site, Machine machine) {
    return world.kubeVirt(site).guest(machine).filter(Guest::isRunning).isPresent()
        || world
            .at(site)
            .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
            .filter(vm -> !WriteRules.halted(vm))
            .isPresent();
  }

  /** Without faults, safety is not enough: every failover must have completed. */
  public void checkCalm() {
    for (Stored failover : failovers()) {
      if (!failover.text("status", "state").equals("Completed")) {
        found.accept(
            "SucceedsWithoutFaults",
            failover.key()
                + " did not complete although no fault was injected: "
                + failover.text("status", "message"));
      }
    }
  }

  private List<Stored> failovers() {
    return world.at(World.QUORUM).list(ResourceKind.FAILOVER, null).toList();
  }

  private void check(Group group) {
    Optional<Ownership> ownership = truth.ownership(group);
    if (ownership.isEmpty()) {
      if (truth.isDefined(group) && !truth.isInvalid(group)) {
        found.accept("GroupHasActiveSite", group + " has no GroupOwnership");
      }
      checkReported(group);
      return;
    }
    Ownership is = ownership.get();
    if (is.owner() instanceof Owner.Unclaimed) {
      checkReported(group);
      if (hasOneSite(group)) {
        found.accept(
            "GroupHasActiveSite", group + " is running at one site but has no active site");
      }
    }
    if (is.lock().isPresent()) {
      found.accept("GroupHasActiveSite", group + " is still locked by " + is.lock());
    }
    if (moving(is)) {
      found.accept("GroupHasActiveSite", group + " is still " + is.owner());
    }
    if (world.disksWereRemade() && is.owner() instanceof Owner.At) {
      disks.check(group);
    }
    for (String site : List.of(World.EAST, World.WEST)) {
      if (is.owner() instanceof Owner.At && !is.owner().isAt(new ClusterId(site))) {
        stoppedAndFenced(group, site);
        leaversStayOff(group, site);
      } else if (is.owner().isAt(new ClusterId(site)) && isDesiredRunning(group, site)) {
        running(group, site);
      }
    }
  }

  /**
   * Whether the group is valid and all its guests are at one site, so that the active site is
   * unambiguous.
   */
  private boolean hasOneSite(Group group) {
    return truth.isDefined(group)
        && !truth.isInvalid(group)
        && !isSplit(group)
        // A guest that ignores its shutdown still writes.
        && members(group).stream()
            .noneMatch(vm -> world.guests(vm).filter(Guest::canWrite).count() > 1)
        && !truth.users().hasReset(group)
        && members(group).stream().flatMap(world::guests).anyMatch(Guest::isRunning);
  }

  /**
   * GroupHasActiveSite: the group's status reports that it has no active site, or that it is
   * invalid.
   */
  private void checkReported(Group group) {
    boolean reported =
        world
            .servers()
            .flatMap(s -> s.list(ResourceKind.PROTECTION_GROUP, null))
            .filter(g -> StoredState.isOf(group, g))
            .allMatch(g ->
                g.at("status").toString().contains("Unclaimed")
                    || truth.isReportedInvalid(group, g));
    if (!reported) {
      found.accept(
          "GroupHasActiveSite", group + " has no active site, but its status does not report that");
    }
  }

  /** Nothing names the PVCs of a VM that a user deleted at both sites before it had joined. */
  private boolean isKnownPvc(Group group, Machine machine, String claim) {
    return Stream.of(World.EAST, World.WEST)
            .anyMatch(site ->
                world
                    .at(site)
                    .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
                    .isPresent())
        || truth.ownership(group).stream()
            .anyMatch(o -> o.recorded().getOrDefault(machine.name(), Set.of()).contains(claim));
  }

  /** StandbyVmsStop: VMs that were started at the standby site have been stopped. */
  private void stoppedAndFenced(Group group, String site) {
    for (Machine machine : members(group)) {
      if (truth.existsOnlyAt(site, machine)) {
        continue;
      }
      Optional<Excuse> waiting = truth.excuses().waitsToJoin(group, machine, site);
      world
          .kubeVirt(site)
          .guest(machine)
          .filter(g -> !g.isOff() && !g.isStubborn())
          .ifPresent(g ->
              found.unless(waiting, "StandbyVmsStop", g + " is still running at the standby site"));
      if (truth.hasNoValidSpec(group)) {
        continue;
      }
      if (!truth.listed(site, group.namespace(), machine.name())) {
        found.unless(waiting, "FenceIsEnforced", machine + " is not fenced on " + site);
      }
      for (String claim : machine.claims()) {
        Optional<String> disk = Optional.of(world.disk(machine, claim).name());
        if (world.volume(site, machine, claim).equals(disk)
            && world.volume(World.otherThan(site), machine, claim).equals(disk)
            && truth.hasPvcs(machine, World.otherThan(site))
            && isKnownPvc(group, machine, claim)
            && !truth.listed(site, group.namespace(), FenceEntries.ofClaim(claim))) {
          found.unless(waiting, "DisksAreFenced", "PVC " + claim + " is not fenced on " + site);
        }
      }
      Admission admission = world.at(site).admission();
      if (admission.served() && !admission.inForce(group.namespace())) {
        found.accept("FenceIsEnforced", "no admission policy enforces the fence on " + site);
      }
    }
  }

  /**
   * StandbyVmsStop: a VM that has left its group, and that the control plane started at the active
   * site, is not set to run at the other site.
   */
  private void leaversStayOff(Group group, String site) {
    for (Machine machine : group.machines()) {
      boolean runsAtHolder =
          world
              .guests(machine)
              .anyMatch(g -> g.isRunning() && !g.startedByUser() && !g.site().equals(site));
      boolean starts =
          world
              .at(site)
              .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
              .filter(vm -> !isHalted(vm))
              .isPresent();
      boolean byUser = world.kubeVirt(site).guest(machine).filter(Guest::startedByUser).isPresent();
      if (truth.hasLeft(group, machine) && runsAtHolder && starts && !byUser) {
        found.accept(
            "StandbyVmsStop", machine + " has left its group but is also set to run on " + site);
      }
    }
  }

  private static boolean isHalted(Stored vm) {
    return vm.text("spec", "runStrategy").equals("Halted")
        || vm.text("spec", "running").equals("false");
  }

  /**
   * A user recreated the VM as halted, stopped it before it had joined, or added it again while it
   * was off. Adding a VM never starts it.
   */
  private boolean neverRan(Machine machine, String site, Stored vm) {
    return (truth.users().hasUnmarked(machine)
            || truth.users().hasUnlisted(machine)
            || truth.users().switches(machine, site) > 0)
        && isHalted(vm)
        && vm.annotation(ApiGroups.CLAIM).isEmpty();
  }

  private void running(Group group, String site) {
    for (Machine machine : members(group)) {
      Optional<Stored> vm =
          world.at(site).get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
      boolean lives =
          world
              .kubeVirt(site)
              .guest(machine)
              .filter(g -> g.isRunning() || g.isStubborn())
              .isPresent();
      // A PVC that a user has deleted may be gone at both sites. And a user can create a VM at a
      // site to which its PVCs were never synced.
      boolean defined =
          truth.hasPvcs(machine, site)
              || !(truth.users().hasDeletedPvcOf(machine)
                  || (truth.users().hasUnlisted(machine) && truth.users().hasUnmarked(machine)));
      boolean should =
          defined
              && able(machine, site)
              && isItsTurn(group, machine, site)
              && !truth.isLeftBehind(group, machine);
      boolean mayBeAbsent =
          truth.users().hasUnmarked(machine) || truth.users().hasUnlisted(machine);
      boolean exists =
          vm.filter(v -> !v.deleting()).map(v -> !neverRan(machine, site, v)).orElse(!mayBeAbsent);
      if (exists && !lives && should) {
        found.unless(
            truth.excuses().waitsToJoin(group, machine, World.otherThan(site)),
            "DesiredVmsRun",
            machine + " is not running on its active site " + site);
      }
    }
  }

  /** The status names the VM that does not run, but not the VMs that wait for it. */
  private boolean isItsTurn(Group group, Machine machine, String site) {
    return members(group).stream()
        .filter(machine::comesAfter)
        .filter(m -> !truth.isLeftBehind(group, m.name()))
        .allMatch(m -> world.kubeVirt(site).guest(m).filter(Guest::isReady).isPresent());
  }

  private boolean able(Machine machine, String site) {
    boolean blocked = world.guests(machine).anyMatch(g -> !g.site().equals(site) && g.isStubborn());
    return !blocked && disksAt(machine, site);
  }

  private boolean disksAt(Machine machine, String site) {
    return machine.claims().stream()
        .map(claim -> world.disk(machine, claim))
        .allMatch(disk ->
            disk.replicas().stream()
                .filter(r -> r.site().equals(site))
                .anyMatch(r -> r.upToDate() || r.isPrimary()));
  }

  /** The VMs that the group still lists. */
  private List<Machine> members(Group group) {
    return group.machines().stream().filter(m -> truth.isMember(group, m)).toList();
  }

  /**
   * The control plane writes {@code desiredState}, too. It counts only if a user has changed it.
   */
  private boolean isDesiredRunning(Group group, String site) {
    if (!truth.users().hasStopped(group) && !truth.users().hasReset(group)) {
      return true;
    }
    Optional<Stored> quorum =
        world
            .at(World.QUORUM)
            .get(ResourceKind.PROTECTION_GROUP, "dr-" + group.deployment(), group.name());
    Optional<Stored> copy =
        world.at(site).get(ResourceKind.PROTECTION_GROUP, group.namespace(), group.name());
    return copy.isPresent()
        && copy.filter(EndRules::runs).isPresent()
        && quorum.map(EndRules::runs).orElse(true);
  }

  private static boolean runs(Stored group) {
    return group.text("spec", "desiredState").equals("running")
        && !group.at("spec", "paused").asBoolean();
  }
}
