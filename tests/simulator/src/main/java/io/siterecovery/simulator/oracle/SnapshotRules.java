package io.siterecovery.simulator.oracle;

import io.siterecovery.common.Restores;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** What must hold when VMs are started from snapshots. */
public final class SnapshotRules {

  private final World world;
  private final BiConsumer<String, String> found;

  /** Failovers that named a VM whose replicas at the target were all up to date. */
  private final Set<String> needless = new HashSet<>();

  public SnapshotRules(World world, BiConsumer<String, String> found) {
    this.world = world;
    this.found = found;
  }

  public void requested(Machine vm, String failover) {
    String node = world.layout().nodes(World.WEST).getFirst();
    if (vm.claims().stream().allMatch(claim -> world.disk(vm, claim).on(node).upToDate())) {
      needless.add(failover);
    }
  }

  public void checkStep() {
    world.kubeVirt(World.WEST).guests().filter(Guest::isRunning).forEach(this::check);
  }

  private void check(Guest guest) {
    Machine vm = guest.machine();
    long restored = restoredDisks(guest);
    if (restored == 0) {
      return;
    }
    if (restored < vm.claims().size()) {
      found.accept("SnapshotIsWhole", guest + " runs on restored disks and on old ones");
    }
    world
        .kubeVirt(World.EAST)
        .guest(vm)
        .filter(Guest::canWrite)
        .ifPresent(
            original -> found.accept("SnapshotRunsAlone", guest + " runs beside " + original));
  }

  public boolean runsFromSnapshot(Machine vm) {
    return world
        .kubeVirt(World.WEST)
        .guest(vm)
        .filter(guest -> restoredDisks(guest) > 0)
        .isPresent();
  }

  private long restoredDisks(Guest guest) {
    return guest.machine().claims().stream()
        .filter(claim -> guest.disk(claim).name().startsWith(Restores.RESOURCE_PREFIX))
        .count();
  }

  /** Both sites are up. */
  public void checkEnd(Instant snapshot) {
    for (Group group : world.layout().groups()) {
      for (Machine vm : group.machines()) {
        if (runsFromSnapshot(vm)) {
          checkReport(group, vm, snapshot);
          checkOldDisks(vm);
        }
      }
    }
  }

  private void checkReport(Group group, Machine vm, Instant snapshot) {
    List<Stored> failovers =
        world
            .at(World.QUORUM)
            .list(ResourceKind.FAILOVER, "dr-" + group.deployment())
            .filter(f -> f.text("spec", "protectionGroup").equals(group.name()))
            .filter(f -> f.text("spec", "fromSnapshot", "virtualMachine").equals(vm.name()))
            .filter(f -> !f.at("spec", "dryRun").asBoolean())
            .filter(f -> !f.text("status", "dataLoss", "snapshotTime").isEmpty())
            .toList();
    if (failovers.stream().noneMatch(f -> statesLoss(f, snapshot))) {
      found.accept(
          "SnapshotLossIsStated",
          "no Failover says that " + vm + " has lost the writes since " + snapshot);
    } else if (failovers.stream().allMatch(f -> needless.contains(f.key().name()))) {
      found.accept("SnapshotIsLastResort", vm + " had up-to-date replicas");
    }
  }

  private static boolean statesLoss(Stored failover, Instant snapshot) {
    String since = failover.text("status", "dataLoss", "since");
    return !failover.text("status", "dataLoss", "verdict").equals("NoLoss")
        && failover.at("status", "dataLoss", "bytes").isMissingNode()
        && !since.isEmpty()
        && !Instant.parse(since).isAfter(snapshot);
  }

  private void checkOldDisks(Machine vm) {
    for (String site : List.of(World.EAST, World.WEST)) {
      vm.claims().stream()
          .filter(claim ->
              world
                  .at(site)
                  .get(ResourceKind.PERSISTENT_VOLUME_CLAIM, vm.namespace(), claim)
                  .filter(pvc -> !pvc.deleting())
                  .isEmpty())
          .forEach(claim -> found.accept("OldDisksStay", "PVC " + claim + " is gone at " + site));
    }
  }
}
