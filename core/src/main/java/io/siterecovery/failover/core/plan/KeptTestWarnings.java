package io.siterecovery.failover.core.plan;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.List;

/** Warns that a run removes test VMs, which someone may still be inspecting. */
final class KeptTestWarnings {

    /** Call it before any group is touched. A dry run gives the same warning in advance. */
    static void add(RunDraft draft, RunObservation observed, List<Step> groups) {
        if (draft.run.isTest()) {
            return;
        }
        for (Step step : groups) {
            GroupId group = GroupId.parse(step.name());
            for (String place : observed.contents().apply(group).keptTests()) {
                if (!observed.groups().apply(group).isAt(draft.run.target())) {
                    draft.warn(
                            "failing over %s removes its test VMs in %s".formatted(group, place));
                }
            }
        }
    }

    private KeptTestWarnings() {}
}
