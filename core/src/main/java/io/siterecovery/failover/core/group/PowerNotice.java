package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.GroupEffect.Power;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;

/**
 * The reason why a VM is started or stopped for its group. It is reported on the VM itself, because
 * the VM's owner may not know the group.
 *
 * @param reason one word, for programs
 */
public record PowerNotice(String reason, String message) {

    private static final String STARTED = "StartedByProtectionGroup";
    private static final String STOPPED = "StoppedByProtectionGroup";

    public static boolean isDue(PatchVm patch) {
        return (patch.power() == Power.START && !PowerSwitch.isRequested(patch.seen()))
                || (patch.power() == Power.STOP && !patch.seen().halted());
    }

    public static PowerNotice of(GroupObservation seen, PatchVm patch) {
        boolean started = patch.power() == Power.START;
        Ownership ownership =
                seen.ownership().map(OwnershipSeen::ownership).orElseGet(Ownership::unclaimed);
        return new PowerNotice(
                started ? STARTED : STOPPED,
                (started ? "started: " : "stopped: ")
                        + why(seen, ownership, patch.cluster(), patch.name(), started));
    }

    private static String why(
            GroupObservation seen, Ownership at, ClusterId cluster, String vm, boolean started) {
        String group = "ProtectionGroup " + seen.group();
        String failover = at.locking().map(past -> "Failover " + past.shown()).orElse("");
        return switch (at.holder()) {
            case Holder.Moving(var from, var to) ->
                    "%s moves %s from %s to %s"
                            .formatted(
                                    failover.isEmpty() ? "a Failover" : failover, group, from, to);
            case Holder.At(var holder) when !holder.equals(cluster) ->
                    "%s runs on %s, and on one site only. A Failover moves it"
                            .formatted(group, holder);
            case Holder.At _ when at.leftBehindAt(cluster).contains(vm) ->
                    ("it was left behind when %s was moved, and is held stopped until a Failover"
                                    + " takes it along")
                            .formatted(group);
            case Holder.At _ when !failover.isEmpty() ->
                    "%s has given %s to %s".formatted(failover, group, cluster);
            case Holder.At _, Holder.Unclaimed _ ->
                    "%s has desiredState: %s. To %s it, change that for the whole group"
                            .formatted(
                                    group,
                                    started ? "running" : "stopped",
                                    started ? "stop" : "start");
        };
    }
}
