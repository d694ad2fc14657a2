package io.siterecovery.simulator.oracle;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What users and their tools have done. A rule makes an exception only for one of these actions or
 * for a fault of the model, never for something that the control plane wrote: a bug could write the
 * same.
 */
final class UserActions {
  private final World world;
  private final LongSupplier now;
  private final Map<String, Stored> confirmations = new HashMap<>();
  private final Set<String> forcedRuns = new HashSet<>();
  private final Set<String> madeByControlPlane = new HashSet<>();
  private final Set<Machine> unlisted = new HashSet<>();
  private final Set<Machine> unmarked = new HashSet<>();
  private final Set<Machine> withoutPvc = new HashSet<>();
  private final Map<Machine, Long> changedAt = new HashMap<>();
  private final Map<Group, Set<String>> editedOn = new HashMap<>();

  private final Set<String> cancelled = new HashSet<>();
  private final Set<AtSite> started = new HashSet<>();

  private final Map<AtSite, Integer> switches = new HashMap<>();
  private final Set<Group> stopped = new HashSet<>();
  private final Set<Group> reset = new HashSet<>();

  private record AtSite(Machine machine, String site) {}

  UserActions(World world, LongSupplier now) {
    this.world = world;
    this.now = now;
    if (world.layout().unclear()) {
      for (String site : List.of(World.EAST, World.WEST)) {
        world
            .layout()
            .groups()
            .getFirst()
            .machines()
            .forEach(vm -> started.add(new AtSite(vm, site)));
      }
    }
  }

  /**
   * The Failover, if a user created it, or its RecoveryRun, as an emergency with {@code force:
   * true}.
   */
  Optional<Stored> confirmation(String failoverUid) {
    return Optional.ofNullable(confirmations.get(failoverUid));
  }

  boolean isMadeByControlPlane(Stored object) {
    return madeByControlPlane.contains(object.uid());
  }

  /** Whether a user has ever removed this VM from its group's list. */
  boolean hasUnlisted(Machine machine) {
    return unlisted.contains(machine);
  }

  /** Whether a user has removed the VM's fencing token, or has deleted or created the VM. */
  boolean hasUnmarked(Machine machine) {
    return unmarked.contains(machine);
  }

  boolean hasStarted(Machine machine, String site) {
    return started.contains(new AtSite(machine, site));
  }

  /** How often users have started or stopped the VM there. */
  int switches(Machine machine, String site) {
    return switches.getOrDefault(new AtSite(machine, site), 0);
  }

  boolean hasCancelled(Stored failover) {
    return cancelled.contains(failover.uid());
  }

  boolean hasDeletedPvcOf(Machine machine) {
    return withoutPvc.contains(machine);
  }

  /** Whether a user has changed the VM, its PVCs or its membership at that time or later. */
  boolean hasChangedSince(Machine machine, long micros) {
    return changedAt.getOrDefault(machine, Long.MIN_VALUE) >= micros;
  }

  /** Whether users have edited the group on more than one cluster. */
  boolean haveContested(Group group) {
    return editedOn.getOrDefault(group, Set.of()).size() > 1;
  }

  /** Whether a user has ever stopped or paused the group. */
  boolean hasStopped(Group group) {
    return stopped.contains(group);
  }

  /** Whether a user has deleted the group or its GroupOwnership. */
  boolean hasReset(Group group) {
    return reset.contains(group);
  }

  void landed(Change change) {
    Stored after = change.now();
    if (change.author().ours() && change.before() == null && after != null) {
      madeByControlPlane.add(after.uid());
      if (forcedRuns.contains(after.annotation(ApiGroups.RUN_UID))
          && after.at("spec", "force").asBoolean()) {
        confirmations.put(after.uid(), after);
      }
    }
    if (!change.author().human()) {
      return;
    }
    if (change.key().kind().equals(ResourceKind.RECOVERY_RUN)
        && after != null
        && after.at("spec", "force").asBoolean()) {
      forcedRuns.add(after.uid());
    }
    if (change.key().kind().equals(ResourceKind.FAILOVER)) {
      if (after != null && after.at("spec", "cancel").asBoolean()) {
        cancelled.add(after.uid());
      }
      if (after != null
          && after.text("spec", "failoverType").equals("emergency")
          && after.at("spec", "force").asBoolean()) {
        confirmations.put(after.uid(), after);
      }
      return;
    }
    world.layout().groups().forEach(group -> landed(group, change));
  }

  private void landed(Group group, Change change) {
    ObjectKey key = change.key();
    if (key.kind().equals(ResourceKind.PROTECTION_GROUP) && StoredState.isOf(group, key)) {
      edited(group, change);
    } else if (key.kind().equals(ResourceKind.GROUP_OWNERSHIP)) {
      if (key.name().equals(group.ownershipName())) {
        reset.add(group);
      }
    } else if (key.namespace().equals(group.namespace())) {
      group.machines().forEach(machine -> changed(machine, change));
    }
  }

  private void edited(Group group, Change change) {
    Stored before = change.before();
    Stored after = change.now();
    editedOn.computeIfAbsent(group, _ -> new HashSet<>()).add(change.server().name());
    if (after == null || after.deleting()) {
      reset.add(group);
      return;
    }
    if (after.text("spec", "desiredState").equals("stopped")
        || after.at("spec", "paused").asBoolean()) {
      stopped.add(group);
    }
    for (Machine machine : group.machines()) {
      boolean listed = StoredState.lists(after, machine);
      if (!listed) {
        unlisted.add(machine);
      }
      if (before == null || listed != StoredState.lists(before, machine)) {
        changedAt.put(machine, now.getAsLong());
      }
    }
  }

  private void changed(Machine machine, Change change) {
    Stored before = change.before();
    Stored after = change.now();
    boolean deleted = after == null || after.deleting();
    if (machine.claims().contains(change.key().name())) {
      changedAt.put(machine, now.getAsLong());
      if (deleted) {
        withoutPvc.add(machine);
      }
    } else if (machine.name().equals(change.key().name())) {
      changedAt.put(machine, now.getAsLong());
      if (change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE)
          && (before == null || deleted || (hasToken(before) && !hasToken(after)))) {
        unmarked.add(machine);
      }
      if (change.key().kind().equals(ResourceKind.VIRTUAL_MACHINE) && isOn(before) != isOn(after)) {
        AtSite vm = new AtSite(machine, change.server().name());
        switches.merge(vm, 1, Integer::sum);
        if (isOn(after)) {
          started.add(vm);
        }
      }
    }
  }

  private static boolean isOn(@Nullable Stored vm) {
    return vm != null && !WriteRules.halted(vm);
  }

  private static boolean hasToken(@Nullable Stored vm) {
    return vm != null && !vm.annotation(ApiGroups.CLAIM).isEmpty();
  }
}
