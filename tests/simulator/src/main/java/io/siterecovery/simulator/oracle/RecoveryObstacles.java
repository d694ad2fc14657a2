package io.siterecovery.simulator.oracle;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds, in the simulation's true state, what keeps a VM from running at the surviving site.
 *
 * @param edits the member lists that users have written since the loss
 * @param began from when recoverable VMs must run
 * @param wasCalm whether no other fault occurred earlier
 */
record RecoveryObstacles(
    World world,
    StoredState truth,
    String target,
    Map<Group, List<String>> edits,
    long began,
    boolean wasCalm) {

  private static final String NOT_NOTICED = "DRBD has not noticed the loss yet";
  private static final String STARTING_UP = "a node with its data is starting up";

  /** Obstacles that end automatically. The lost site does not return before that. */
  static final Set<String> PASSING = Set.of(NOT_NOTICED, STARTING_UP);

  boolean runs(Machine machine) {
    return world.kubeVirt(target).guest(machine).filter(Guest::isRunning).isPresent();
  }

  /** The true reason why the VM cannot run there now; empty if it can. */
  Optional<String> of(Group group, Machine machine) {
    return fault(group, machine).or(() -> waits(group, machine));
  }

  /** The same, without the boot order. */
  private Optional<String> fault(Group group, Machine machine) {
    List<String> edited = edits.get(group);
    boolean listed =
        edited == null ? truth.isMember(group, machine) : edited.contains(machine.name());
    if (!listed) {
      return Optional.of("the group does not list it");
    }
    if (!truth.isDefined(group) || isOnlyAtLostSite(group)) {
      return Optional.of("its group was deleted");
    }
    if (truth.users().hasUnlisted(machine)
        && !truth.hasJoined(group, machine)
        && !truth.listed(target, group.namespace(), machine.name())) {
      return Optional.of("it was not protected when its site was lost");
    }
    if (truth.hasNoValidSpec(group)) {
      return Optional.of("no valid spec of its group was ever synced");
    }
    if (lockedBefore(group)) {
      return Optional.of("an earlier operation must finish first");
    }
    if (truth.unclaimed(group) && !wasCalm) {
      return Optional.of("the active site of its group was never known");
    }
    Optional<String> alive = aliveElsewhere(group);
    if (alive.isPresent()) {
      return alive;
    }
    if (world.guests(machine).anyMatch(g -> g.isStubborn() && !g.isOff())) {
      return Optional.of("one of its guests is not shutting down");
    }
    // The VMI of this name remains until the host is back, or until Kubernetes is told that the
    // host is off.
    if (hasDiedAtTarget(machine)) {
      return Optional.of("its host failed while it was running there");
    }
    return undefined(machine).or(() -> oldClaims(machine)).or(() -> disks(machine));
  }

  /** The user created the group again, at a site that has been out of reach ever since. */
  private boolean isOnlyAtLostSite(Group group) {
    return truth.users().hasReset(group)
        && Stream.of(target, World.QUORUM)
            .flatMap(site -> world.at(site).list(ResourceKind.PROTECTION_GROUP, null))
            .noneMatch(definition -> StoredState.isOf(group, definition));
  }

  private boolean hasDiedAtTarget(Machine machine) {
    return world.kubeVirt(target).guest(machine).filter(Guest::isOff).isPresent();
  }

  private boolean lockedBefore(Group group) {
    return truth
        .ownership(group)
        .flatMap(Ownership::lock)
        .flatMap(lock ->
            world
                .at(World.QUORUM)
                .list(ResourceKind.FAILOVER, "dr-" + group.deployment())
                .filter(f -> f.uid().equals(lock.uid()))
                .findFirst())
        .filter(f -> requestedAt(f) < began)
        .filter(f ->
            !f.text("spec", "failoverType").equals("emergency")
                || !f.text("spec", "targetCluster").equals(target))
        .isPresent();
  }

  /** VMs at an isolated site cannot be stopped, so their group must not fail over. */
  private Optional<String> aliveElsewhere(Group group) {
    return group.machines().stream()
        .flatMap(world::guests)
        .filter(g -> !g.site().equals(target) && !g.isOff())
        .filter(g -> !world.reaches(g.site()) || g.isStubborn())
        .findFirst()
        .map(g -> g + " is still running");
  }

  private Optional<String> undefined(Machine machine) {
    boolean defined =
        isThere(ResourceKind.VIRTUAL_MACHINE, machine, machine.name())
            && machine.claims().stream()
                .allMatch(claim -> isThere(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine, claim));
    return defined ? Optional.empty() : Optional.of("some of its resources are missing there");
  }

  private boolean isThere(ResourceKind kind, Machine machine, String name) {
    return world
        .at(target)
        .get(kind, machine.namespace(), name)
        .filter(object -> !object.deleting())
        .isPresent();
  }

  /** VMs that were recreated too late to be synced. */
  private Optional<String> oldClaims(Machine machine) {
    return machine.claims().stream()
        .filter(claim ->
            world
                .volume(target, machine, claim)
                .filter(v -> v.equals(world.disk(machine, claim).name()))
                .isEmpty())
        .findFirst()
        .map(claim -> "PVC " + claim + " does not refer to its disk there");
  }

  /** One node with good replicas of all its disks is enough. */
  private Optional<String> disks(Machine machine) {
    List<DrbdResource> disks =
        machine.claims().stream().map(claim -> world.disk(machine, claim)).toList();
    if (disks.stream().anyMatch(DrbdResource::hasDeadLink)) {
      return Optional.of(NOT_NOTICED);
    }
    if (disks.stream().anyMatch(DrbdResource::isApart)) {
      return Optional.of("its disks have diverged");
    }
    List<String> nodes =
        world.layout().nodes(target).stream()
            .filter(node ->
                disks.stream()
                    .allMatch(disk -> disk.isGoodOn(node) && !isCutOffWithOlderData(disk, node)))
            .toList();
    if (nodes.stream().anyMatch(world.hosts()::isStartingUp)) {
      return Optional.of(STARTING_UP);
    }
    return nodes.isEmpty() ? Optional.of("no node has its data") : Optional.empty();
  }

  /**
   * The rule Older forbids a start from such a disk, even if the newer one is Outdated or is a peer
   * from which the site is being resynced.
   */
  private boolean isCutOffWithOlderData(DrbdResource disk, String node) {
    List<Replica> here =
        disk.replicas().stream().filter(r -> r.site().equals(target) && r.isUp()).toList();
    List<Replica> complete =
        here.stream()
            .flatMap(r -> r.disk() == DiskState.INCONSISTENT ? r.livePeers() : Stream.of(r))
            .filter(r -> r.disk() != DiskState.INCONSISTENT)
            .toList();
    return here.stream()
        .filter(own -> own.node().equals(node) && own.livePeers().findAny().isEmpty())
        .anyMatch(own -> complete.stream().anyMatch(r -> r.content() > own.content()));
  }

  /**
   * A VM does not wait for VMs that are known to be unable to run. It does wait for those that are
   * booting, wait themselves, or are only delayed.
   */
  private Optional<String> waits(Group group, Machine machine) {
    return group.machines().stream()
        .filter(machine::comesAfter)
        .filter(m -> runs(m) || fault(group, m).isEmpty() || isDelayed(group, m))
        .filter(m -> world.kubeVirt(target).guest(m).filter(Guest::isReady).isEmpty())
        .findFirst()
        .map(m -> "it starts after " + m);
  }

  /** Its obstacle ends automatically, or is a node whose death Kubernetes has not noticed yet. */
  private boolean isDelayed(Group group, Machine machine) {
    Optional<String> disks = disks(machine);
    return !truth.isLeftBehind(group, machine)
        && (world.guests(machine).anyMatch(guest -> guest.isStubborn() && !guest.isOff())
            || disks.filter(PASSING::contains).isPresent()
            || ((disks.isPresent() || hasDiedAtTarget(machine))
                && world.layout().nodes(target).stream().anyMatch(world.hosts()::isOffButReady)));
  }

  /** A Failover that a user creates at a site reaches the quorum cluster later, as a copy. */
  private long requestedAt(Stored failover) {
    String[] name = failover.key().name().split("\\.", 3);
    if (name.length < 3 || !List.of(World.EAST, World.WEST).contains(name[0])) {
      return made(failover);
    }
    ApiServer site = world.at(name[0]);
    return site.get(ResourceKind.FAILOVER, name[1], name[2])
        .map(site::createdAt)
        .orElse(made(failover));
  }

  static long made(Stored failover) {
    return StoredState.micros(failover.text("metadata", "creationTimestamp"));
  }
}
