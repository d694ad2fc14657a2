package io.siterecovery.simulator.oracle;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.UserPod;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * NotRecoveredHasACause: the control plane lists a VM as not recovered only if the model knows a
 * cause. Other rules do not expect such a VM to run, so the list must not be the control plane's
 * own excuse.
 */
final class RecoveryRules {
  /** A decision may rest on facts that are this old. */
  private static final long STALE = 90 * EventQueue.SECOND;

  private static final long TIME_TO_SYNC = 10 * EventQueue.SECOND;

  private final World world;
  private final StoredState truth;
  private final BiConsumer<String, String> found;

  /** The list of each group's last record that named a site. A rebuilt record inherits it. */
  private final Map<Group, Set<String>> lastListed = new HashMap<>();

  RecoveryRules(World world, StoredState truth, BiConsumer<String, String> found) {
    this.world = world;
    this.truth = truth;
    this.found = found;
  }

  /**
   * Checks the VMs that a write of a GroupOwnership adds to the list.
   *
   * @param began when the Failover that has the lock was created; the present if there is none
   */
  void check(Group group, Ownership before, Ownership next, long began) {
    String site = next.owner().home().map(ClusterId::name).orElse("");
    Set<String> listed =
        before.owner().home().isPresent()
            ? before.notRecovered()
            : lastListed.getOrDefault(group, Set.of());
    if (!site.isEmpty()) {
      lastListed.put(group, next.notRecovered());
    }
    for (Machine machine : group.machines()) {
      boolean added =
          next.notRecovered().contains(machine.name()) && !listed.contains(machine.name());
      if (added && !hasCause(machine, site, began - STALE)) {
        found.accept(
            "NotRecoveredHasACause",
            "%s is listed as not recovered at %s, but nothing prevents it from running"
                .formatted(machine, site));
      }
    }
  }

  private boolean hasCause(Machine machine, String site, long since) {
    UserActions users = truth.users();
    return users.hasChangedSince(machine, since)
        || users.hasUnlisted(machine)
        || users.hasUnmarked(machine)
        || (users.hasDeletedPvcOf(machine) && lacksPvc(machine))
        || wasLostBeforeSync(machine, site)
        || world.pods().stream().anyMatch(pod -> wasInTheWay(pod, machine, site, since))
        || world.guests(machine).anyMatch(guest -> isInTheWay(guest, site))
        || machine.claims().stream()
            .anyMatch(pvc -> world.disk(machine, pvc).wasImpairedAt(site, since));
  }

  /** A deleted PVC is a cause only for as long as a site lacks it or still deletes it. */
  private boolean lacksPvc(Machine machine) {
    return Stream.of(World.EAST, World.WEST).anyMatch(site -> lacksPvc(machine, site));
  }

  private boolean lacksPvc(Machine machine, String site) {
    return machine.claims().stream()
        .anyMatch(pvc -> pvc(machine, pvc, site).filter(p -> !p.deleting()).isEmpty());
  }

  private Optional<Stored> pvc(Machine machine, String name, String site) {
    return world.at(site).get(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), name);
  }

  /**
   * The VM or a PVC is missing at the site, and the only site that has it became unreachable before
   * there was time to sync it. Faults and an invalid group can take all of that time.
   */
  private boolean wasLostBeforeSync(Machine machine, String site) {
    String source = site.equals(World.EAST) ? World.WEST : World.EAST;
    boolean hindered =
        world.mayDelayFacts()
            || truth
                .groupOf(machine.namespace(), machine.name())
                .filter(truth::isInvalid)
                .isPresent();
    return !world.reaches(source)
        && resources(machine)
            .filter(key -> world.at(site).get(key).isEmpty())
            .anyMatch(key ->
                hindered
                    || world
                        .at(source)
                        .get(key)
                        .filter(original -> wasSyncable(original, source))
                        .isEmpty());
  }

  private static Stream<ObjectKey> resources(Machine machine) {
    return Stream.concat(
        Stream.of(new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())),
        machine.claims().stream()
            .map(pvc ->
                new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), pvc)));
  }

  private boolean wasSyncable(Stored original, String source) {
    long created = world.at(source).createdAt(original);
    return world.unreachedSince(source) - created > TIME_TO_SYNC;
  }

  /** A user's pod had the VM's disk at the other site, or has held back its copy at this one. */
  private boolean wasInTheWay(UserPod pod, Machine machine, String site, long since) {
    return pod.machine().equals(machine)
        && pod.hasExistedSince(since)
        && (!pod.site().equals(site) || pvc(machine, pod.claim(), site).isEmpty());
  }

  /** A guest at the other site that does not shut down, or that cannot be told to. */
  private boolean isInTheWay(Guest guest, String site) {
    return !guest.site().equals(site)
        && (guest.isStubborn()
            || guest.isBlocked()
            || (guest.isOff() ? world.reaches(guest.site()) : !world.reaches(guest.site())));
  }
}
