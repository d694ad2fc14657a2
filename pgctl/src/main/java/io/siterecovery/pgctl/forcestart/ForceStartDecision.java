package io.siterecovery.pgctl.forcestart;

import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which VMs of a group to start at the surviving site without a control plane, using only
 * the state that the control plane last wrote there. Pure.
 *
 * <p>Safety: the user confirms that the other site is off. A VM whose data here is known to be
 * incomplete or stale stays fenced, so that a regular failover can still recover it.
 */
record ForceStartDecision(GroupAtSite at, List<Entry> entries) {

  /**
   * Disk states that do not rule out a start. DRBD itself refuses a disk that has since gone bad.
   */
  private static final Set<String> USABLE_DISKS = Set.of("UpToDate", "Consistent", "Unknown");

  enum Action {
    START("start"),
    /** Already running here, or stopped intentionally and left where it is. */
    NONE("no change"),
    /** Taken over with its group but not started, so that its owner can start it here. */
    KEEP_OFF("keep off"),
    BLOCKED("cannot start");

    final String label;

    Action(String label) {
      this.label = label;
    }
  }

  record Entry(String vm, Action action, String reason) {}

  /**
   * @param lost the name of the site that is off
   * @param pvcs names of the PVCs in the group's namespace
   */
  static ForceStartDecision of(GroupAtSite at, String lost, Set<String> pvcs) {
    return new ForceStartDecision(
        at, at.group().names().stream().map(vm -> entry(at, vm, lost, pvcs)).toList());
  }

  private static Entry entry(GroupAtSite at, String vm, String lost, Set<String> pvcs) {
    if (at.isForced(vm)) {
      return at.isHalted(vm) && !at.power(vm).equals("on")
          ? new Entry(vm, Action.KEEP_OFF, "powered off")
          : new Entry(vm, Action.START, at.isHalted(vm) ? "" : "already started");
    }
    if (at.mayRun(vm) && !isAwaitingItsTurn(at, vm)) {
      return new Entry(vm, Action.NONE, at.group().cluster() + " already owns it");
    }
    if (at.group().is(Group.STOPPED)) {
      return new Entry(vm, Action.NONE, "the group is stopped");
    }
    return obstacle(at, vm, lost, pvcs)
        .map(why -> new Entry(vm, Action.BLOCKED, why))
        .or(() -> offOnPurpose(at, vm).map(why -> new Entry(vm, Action.KEEP_OFF, why)))
        .orElse(new Entry(vm, Action.START, ""));
  }

  /** A failover to this site was interrupted between two steps of the boot order. */
  private static boolean isAwaitingItsTurn(GroupAtSite at, String vm) {
    return at.isHalted(vm)
        && at.group().members().stream()
            .anyMatch(one -> one.name().equals(vm) && one.state().equals("Waiting"));
  }

  private static Optional<String> obstacle(
      GroupAtSite at, String vm, String lost, Set<String> pvcs) {
    Group group = at.group();
    Optional<Group.Vm> status =
        group.members().stream().filter(one -> one.name().equals(vm)).findFirst();
    if (at.token(vm).isEmpty() || status.isEmpty()) {
      return Optional.of("not synced to " + group.cluster());
    }
    // If the failover to the lost site skipped this VM, its newest data is here. After a
    // failover to this site, it is still at the lost site.
    if (status.get().isNotRecovered() && !lost.equals(group.activeSite())) {
      return Optional.of("not recovered by an earlier failover; its newest data is on " + lost);
    }
    if (group.hasDiverged() && !at.mayRun(vm) && !group.cluster().equals(group.activeSite())) {
      return Optional.of("split brain; the data here has diverged from the active site");
    }
    for (Map.Entry<String, String> disk : status.get().disks().entrySet()) {
      if (!pvcs.contains(disk.getKey())) {
        return Optional.of("PVC " + disk.getKey() + " is missing");
      }
      if (!USABLE_DISKS.contains(disk.getValue())) {
        return Optional.of("disk " + disk.getKey() + " is " + disk.getValue());
      }
    }
    return Optional.empty();
  }

  private static Optional<String> offOnPurpose(GroupAtSite at, String vm) {
    boolean byOwner = at.group().ownersControlPower();
    return switch (at.power(vm)) {
      case "finished" -> Optional.of("ran to completion");
      case "off" -> Optional.of("powered off by its owner").filter(_ -> byOwner);
      default -> Optional.empty();
    };
  }

  List<String> vms(Action action) {
    return entries.stream().filter(one -> one.action() == action).map(Entry::vm).toList();
  }

  /** The VMs that this site takes over. A group with nothing to start is left as it is. */
  List<String> takenOver() {
    return vms(Action.START).isEmpty()
        ? List.of()
        : Stream.concat(vms(Action.START).stream(), vms(Action.KEEP_OFF).stream()).toList();
  }
}
