package io.siterecovery.failover.core.group;

import java.util.List;
import java.util.stream.Stream;

/**
 * The decision for a group.
 *
 * @param actions the effects, which may run at the same time
 * @param report the status of the group for users; no action waits for it
 */
public record GroupDecision(List<GroupEffect> actions, GroupReport report) {

    /**
     * The actions. If they stop VMs that run at the wrong site, the statuses that name these VMs
     * are added, because the VMs no longer run later and the statuses would not name them.
     */
    public List<GroupEffect> together() {
        return actions.isEmpty() || !report.isSplitBrainSuspected()
                ? actions
                : Stream.concat(actions.stream(), statuses().stream()).toList();
    }

    /** Whether pending work for the group is about to change the statuses. */
    public boolean isUnderWay() {
        return !actions.isEmpty() || report.awaitsDefinitions();
    }

    public List<GroupEffect.WriteStatus> statuses() {
        return report.statuses(_ -> true);
    }

    /** The statuses of the objects that users made, without those of our copies. */
    public List<GroupEffect.WriteStatus> statusesOfOriginals() {
        return report.statuses(copy -> !copy.madeByUs());
    }
}
