package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The status of a Failover must be true. */
final class ProgressRules {

  /** A write may take effect this long after it was decided. */
  private static final long LAST_LATE_WRITE = 65 * EventQueue.SECOND;

  /** A finished failover releases the lock within this time, even if a site is unreachable. */
  private static final long LOCK_RELEASE_DEADLINE = 30 * EventQueue.SECOND;

  private final World world;
  private final StoredState truth;
  private final OwnershipRules ownerships;
  private final LongSupplier time;
  private final Violations found;

  /** Times of the first status of each Failover, by uid. */
  private final Map<String, Long> begun = new HashMap<>();

  /** Times of the end of each Failover, by uid. */
  private final Map<String, Long> ended = new HashMap<>();

  /** Times at which users created each VM, by site. */
  private final Map<ObjectKey, Map<String, Long>> made = new HashMap<>();

  ProgressRules(
      World world,
      StoredState truth,
      OwnershipRules ownerships,
      LongSupplier time,
      Violations found) {
    this.world = world;
    this.truth = truth;
    this.ownerships = ownerships;
    this.time = time;
    this.found = found;
  }

  void landed(Change change) {
    Stored now = change.now();
    if (now != null
        && change.before() == null
        && change.author().human()
        && change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)) {
      made.computeIfAbsent(change.key(), _ -> new HashMap<>())
          .put(change.server().name(), time.getAsLong());
    }
    if (now == null
        || !change.key().kind().equals(ResourceKind.FAILOVER)
        || !change.server().name().equals(World.QUORUM)) {
      return;
    }
    if (now.at("status").isObject()) {
      begun.putIfAbsent(now.uid(), time.getAsLong());
    }
    boolean byItself = change.before() == null && change.key().name().startsWith("auto-");
    if (byItself && world.bothSitesUnreachableFor() > LAST_LATE_WRITE) {
      found.accept(
          "NoBlindAutomaticFailover",
          change.key() + " was started while both sites were unreachable");
    }

    String state = now.text("status", "state");
    String before = change.before() == null ? "" : change.before().text("status", "state");
    if (!before.isEmpty() && !state.equals(before)) {
      found.accept("CompletedMeansRunning", change.key() + " was " + before + " and is " + state);
    }
    if (before.isEmpty() && !state.isEmpty()) {
      ended.put(now.uid(), time.getAsLong());
      lockedOut(now);
    }

    if (state.equals("Completed")
        && before.isEmpty()
        && !now.at("spec", "dryRun").asBoolean()
        && !now.at("spec", "reprotect").isObject()) {
      completed(change, now);
    }
  }

  /**
   * NoStaleLockBlocks: unfinished work at an unreachable site does not block an emergency failover.
   */
  private void lockedOut(Stored failover) {
    String message = failover.text("status", "message");
    if (failover.text("spec", "failoverType").equals("emergency")
        && message.startsWith("Failed to acquire failover lock")) {
      ended.entrySet().stream()
          .filter(e -> message.contains("failover-controller-" + e.getKey() + " "))
          .filter(e -> time.getAsLong() - e.getValue() > LOCK_RELEASE_DEADLINE)
          .findFirst()
          .ifPresent(_ ->
              found.accept(
                  "NoStaleLockBlocks",
                  failover.key() + " was blocked by a stale lock: " + message));
    }
  }

  private Optional<Group> group(Change change, Stored failover) {
    return world.layout().groups().stream()
        .filter(g -> change.key().namespace().equals("dr-" + g.deployment()))
        .filter(g -> failover.text("status", "operation", "group").equals(g.toString()))
        .findFirst();
  }

  /** Each VM has been started at the target since ownership was transferred. */
  private void completed(Change change, Stored failover) {
    String target = failover.text("status", "targetCluster");
    Optional<Group> group = group(change, failover);
    if (group.isEmpty()) {
      return;
    }
    if (!truth.heldAt(group.get(), target)) {
      found.accept(
          "CompletedMeansRunning",
          change.key() + " is Completed, but the active site is not " + target);
    }
    for (Machine machine : group.get().machines()) {
      boolean ran =
          world.kubeVirt(target).guest(machine).filter(Guest::hasRun).isPresent()
              || world.kubeVirt(target).hasRunSince(machine, ownerships.heldSince(group.get()));
      boolean should =
          isListed(group.get(), machine, failover)
              && wasDefined(machine, target, begun.getOrDefault(failover.uid(), 0L))
              && !truth.isLeftBehind(group.get(), machine)
              && !isNamedAsUnjoined(failover, group.get(), machine)
              && !isNamedAsWithoutPvc(failover, machine, target);
      if (should && !ran) {
        found.accept(
            "CompletedMeansRunning", change.key() + " is Completed, but " + machine + " never ran");
      }
      if (isListed(group.get(), machine, failover) && outcomes(failover, machine).size() != 1) {
        found.accept(
            "EveryVmHasAnOutcome",
            "%s has the outcomes %s for %s"
                .formatted(change.key(), outcomes(failover, machine), machine));
      }
    }
  }

  private static boolean isNamed(Stored failover, Machine machine) {
    return failover.text("status", "message").contains(machine.name() + ": ");
  }

  /** A VM whose PVC a user has deleted cannot run, and the status must say so. */
  private boolean isNamedAsWithoutPvc(Stored failover, Machine machine, String site) {
    return truth.users().hasDeletedPvcOf(machine)
        && !truth.hasPvcs(machine, site)
        && isNamed(failover, machine);
  }

  /** A VM that has not joined stays where it is, and the result must say so. */
  private boolean isNamedAsUnjoined(Stored failover, Group group, Machine machine) {
    return truth.mayNotHaveJoined(group, machine)
        && !truth.hasJoined(group, machine)
        && outcomes(failover, machine).equals(List.of("LeftBehind"));
  }

  /** A Failover cannot know of a VM that was listed while its result was on its way. */
  private boolean isListed(Group group, Machine machine, Stored failover) {
    long inFlight = (world.mayDelayFacts() ? 90 : 1) * EventQueue.SECOND;
    return truth.isMember(group, machine)
        && !(outcomes(failover, machine).isEmpty()
            && truth.users().hasUnlisted(machine)
            && truth.users().hasChangedSince(machine, time.getAsLong() - inFlight));
  }

  private static List<String> outcomes(Stored failover, Machine machine) {
    return failover
        .at("status", "virtualMachines")
        .valueStream()
        .filter(vm -> vm.path("name").asText().equals(machine.name()))
        .map(vm -> vm.path("state").asText())
        .toList();
  }

  /**
   * Whether the VM existed there when the failover began. If a user has since deleted or recreated
   * it, the status lists it as not recovered, and the other VMs do not wait for it.
   */
  private boolean wasDefined(Machine machine, String site, long begun) {
    return !truth.users().hasUnmarked(machine)
        || world
            .at(site)
            .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
            .filter(vm -> made.getOrDefault(vm.key(), Map.of()).getOrDefault(site, 0L) <= begun)
            .isPresent();
  }
}
