package io.siterecovery.pgctl;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which VMs of a group start at the surviving site without a control plane. It has only
 * what the control plane last wrote there. Pure.
 *
 * <p>Safety: the user confirms that the other site is off. A VM whose data here is known to be
 * incomplete or old stays fenced, so that an ordinary failover can still recover it.
 */
record ForceStartPlan(GroupAtSite at, List<Entry> entries) {
    /** The condition of a group that is stopped on purpose. */
    static final String STOPPED = "Stopped";

    /**
     * Disk states that say nothing against a start. DRBD itself refuses a disk that has become bad.
     */
    private static final Set<String> USABLE_DISKS = Set.of("UpToDate", "Consistent", "Unknown");

    enum Action {
        START("start"),
        /** Runs here already, or is off on purpose and stays where it is. */
        NONE("no change"),
        /** Moves with its group, so that its owner can start it here. */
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
    static ForceStartPlan of(GroupAtSite at, String lost, Set<String> pvcs) {
        return new ForceStartPlan(
                at, at.group().names().stream().map(vm -> entry(at, vm, lost, pvcs)).toList());
    }

    private static Entry entry(GroupAtSite at, String vm, String lost, Set<String> pvcs) {
        if (at.isForced(vm)) {
            return at.isHalted(vm) && !at.power(vm).equals("on")
                    ? new Entry(vm, Action.KEEP_OFF, "switched off")
                    : new Entry(vm, Action.START, at.isHalted(vm) ? "" : "started before");
        }
        if (at.mayRun(vm) && !isAwaitingItsTurn(at, vm)) {
            return new Entry(vm, Action.NONE, at.group().cluster() + " already owns it");
        }
        if (at.group().is(STOPPED)) {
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
        // A VM that the lost site did not get has its newest data here. Otherwise it is over there.
        if (status.get().isNotRecovered() && !lost.equals(group.holder())) {
            return Optional.of(
                    "not recovered by an earlier failover; its newest data is on " + lost);
        }
        if (group.hasDiverged() && !at.mayRun(vm) && !group.cluster().equals(group.holder())) {
            return Optional.of("split brain; the data here is not that of the active site");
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
        boolean byOwner = at.group().resource().at("/spec/vmPower").asText().equals("Owner");
        return switch (at.power(vm)) {
            case "finished" -> Optional.of("has finished");
            case "off" -> Optional.of("switched off by its owner").filter(_ -> byOwner);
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
