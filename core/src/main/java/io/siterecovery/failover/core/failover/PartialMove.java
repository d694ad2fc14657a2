package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Preflight.Parts;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the VMs of a group that can be moved now. Each VM is judged alone, so that one faulty VM
 * does not keep the others down.
 */
final class PartialMove {

    sealed interface Answer {
        /** Adds VMs that are left behind in any case. */
        default Answer and(List<LeftBehind> more) {
            return this instanceof Goes(var left)
                    ? new Goes(Stream.concat(left.stream(), more.stream()).toList())
                    : this;
        }
    }

    /** All VMs except these can be moved. */
    record Goes(List<LeftBehind> left) implements Answer {}

    record Stays(MoveCheck why) implements Answer {}

    private final Parts parts;
    private final Function<GroupSeen, MoveCheck> question;
    private final ClusterId target;

    /**
     * @param question judges whether the part of the group that it gets can be moved
     */
    PartialMove(Parts parts, Function<GroupSeen, MoveCheck> question, ClusterId target) {
        this.parts = parts;
        this.question = question;
        this.target = target;
    }

    /** Moves all VMs or none. */
    Answer whole(Set<String> vms) {
        MoveCheck judgement = question.apply(parts.of(vms));
        return judgement instanceof MoveCheck.Sound ? new Goes(List.of()) : new Stays(judgement);
    }

    /**
     * Finds the VMs that can be moved.
     *
     * @param over the deadline has passed, so missing facts are not waited for any more
     */
    Answer each(Set<String> vms, boolean over) {
        MoveCheck whole = question.apply(parts.of(vms));
        if (whole instanceof MoveCheck.Sound) {
            return new Goes(List.of());
        }
        Set<String> going = new TreeSet<>();
        List<LeftBehind> left = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>();
        boolean mayChange = false;
        boolean anyDisks = !parts.of(vms).replication().volumes().isEmpty();
        for (String vm : vms) {
            GroupSeen alone = parts.of(Set.of(vm));
            if (anyDisks && hasNothingToProve(alone)) {
                continue;
            }
            MoveCheck judgement = question.apply(alone);
            if (judgement instanceof MoveCheck.Sound) {
                going.add(vm);
            } else {
                mayChange |= judgement instanceof MoveCheck.NotYet;
                left.add(leave(vm, alone, judgement.refusal()));
                refusals.add(judgement.refusal());
            }
        }
        if (mayChange && !over) {
            return new Stays(new MoveCheck.NotYet(whole.refusal()));
        }
        return going.isEmpty() ? new Stays(together(whole, refusals)) : new Goes(left);
    }

    /** Combines the faults of all VMs, so that the fault of one VM does not hide the others. */
    private static MoveCheck together(MoveCheck whole, List<Refusal> each) {
        if (each.isEmpty()) {
            return whole;
        }
        Refusal all = Refusal.together(Refusal.merged(each));
        return whole instanceof MoveCheck.NotYet
                ? new MoveCheck.NotYet(all)
                : new MoveCheck.Wrong(all);
    }

    /**
     * Whether the VM has no disks, so that no data has to be proven, and lacks nothing at the
     * target.
     */
    private static boolean hasNothingToProve(GroupSeen alone) {
        return alone.replication().volumes().isEmpty() && alone.missingAtTarget().isEmpty();
    }

    private LeftBehind leave(String vm, GroupSeen alone, Refusal why) {
        return new LeftBehind(
                vm,
                alone.missingAtTarget().isEmpty()
                        ? why.message()
                        : MissingPrerequisite.remedy(alone.missingAtTarget(), target));
    }
}
