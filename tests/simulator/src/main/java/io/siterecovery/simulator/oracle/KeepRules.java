package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * UserObjectsAreKept and LastCopiesAreKept: the control plane never deletes or reverts what a user
 * created, nor a copy whose original is gone. Authorship comes from the writes themselves, never
 * from annotations.
 */
final class KeepRules {

  /** A deletion that was decided before the original went may take this long to arrive. */
  private static final long IN_FLIGHT = 30 * EventQueue.SECOND;

  private final LongSupplier now;
  private final World world;
  private final StoredState truth;
  private final BiConsumer<String, String> found;

  /** Values that users wrote into VMs, and that no user has replaced or deleted since. */
  private final Set<String> edits = new HashSet<>();

  /** When users deleted VMs and PVCs that they have not created again, by site and key. */
  private final Map<String, Long> deletedAt = new HashMap<>();

  KeepRules(World world, StoredState truth, LongSupplier now, BiConsumer<String, String> found) {
    this.world = world;
    this.now = now;
    this.truth = truth;
    this.found = found;
  }

  void landed(Change change) {
    Stored before = change.before();
    Stored after = change.now();
    if (before == null) {
      deletedAt.remove(change.server().name() + change.key());
      return;
    }
    if (change.author().human() && (after == null || after.deleting())) {
      deletedAt.putIfAbsent(change.server().name() + change.key(), now.getAsLong());
    }
    if (change.author().ours() && !before.deleting() && (after == null || after.deleting())) {
      deleted(change, before);
    }
    if (change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)
        && !value(before).equals(value(after))) {
      replaced(change, before);
    }
  }

  /**
   * The deletion of a launcher pod powers a guest off. A failed Failover that has the name of the
   * next automatic one would prevent that for ever.
   */
  private static boolean isException(Stored gone) {
    ObjectKey key = gone.key();
    return key.kind().equals(ResourceKind.POD)
        || (key.kind().equals(ResourceKind.FAILOVER)
            && key.name().startsWith("auto")
            && gone.text("status", "state").equals("Failed"));
  }

  private void deleted(Change change, Stored gone) {
    ObjectKey key = change.key();
    String site = change.server().name();
    String what = change.author().who() + " deleted " + key + " on " + site;
    if (!truth.users().isMadeByControlPlane(gone) && !isException(gone)) {
      found.accept("UserObjectsAreKept", what + ", which it did not create");
    } else if (isLastCopy(key, site) && !isOfReplacedDisk(gone, site)) {
      found.accept("LastCopiesAreKept", what + ", although a user has deleted its original");
    } else if (key.kind().equals(ResourceKind.PROTECTION_GROUP)
        && world.layout().groups().stream()
            .filter(group -> StoredState.isOf(group, key) && !group.onQuorumCluster())
            .anyMatch(group -> truth.heldAt(group, site))) {
      found.accept("UserObjectsAreKept", what + ", its active site");
    }
  }

  private boolean isLastCopy(ObjectKey key, String site) {
    Long since = deletedAt.get((site.equals(World.EAST) ? World.WEST : World.EAST) + key);
    return since != null
        && since + IN_FLIGHT < now.getAsLong()
        && Set.of(
                ResourceKind.VIRTUAL_MACHINE,
                ResourceKind.PERSISTENT_VOLUME_CLAIM,
                ResourceKind.PERSISTENT_VOLUME)
            .contains(key.kind());
  }

  /** The PVC of this name at the other site still exists, and is bound to another volume. */
  private boolean isOfReplacedDisk(Stored copy, String site) {
    String volume = copy.text("spec", "volumeName");
    return world
        .at(World.otherThan(site))
        .get(copy.key())
        .map(pvc -> pvc.text("spec", "volumeName"))
        .filter(other -> !other.isEmpty() && !volume.isEmpty() && !other.equals(volume))
        .isPresent();
  }

  private void replaced(Change change, Stored before) {
    String old = value(before);
    if (change.author().human()) {
      edits.remove(old);
      if (!isDrift(change, before) && !value(change.now()).isEmpty()) {
        edits.add(value(change.now()));
      }
    } else if (change.author().ours()
        && edits.contains(old)
        && world
            .servers()
            .flatMap(site -> site.get(change.key()).stream())
            .noneMatch(vm -> value(vm).equals(old))) {
      found.accept(
          "UserObjectsAreKept",
          "%s reverted %s in %s on %s"
              .formatted(change.author().who(), old, change.key(), change.server().name()));
    }
  }

  /** An edit of the control plane's own copy at the standby site is drift and may be corrected. */
  private boolean isDrift(Change change, Stored vm) {
    return truth.users().isMadeByControlPlane(vm)
        && truth
            .groupOf(change.key().namespace(), change.key().name())
            .filter(group -> truth.heldAt(group, change.server().name()))
            .isEmpty();
  }

  private static String value(@Nullable Stored vm) {
    return vm == null || vm.deleting() ? "" : vm.text("spec", "template", "spec", "hostname");
  }
}
