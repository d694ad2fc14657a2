package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.status.GroupReport;
import java.util.List;
import java.util.stream.Stream;

/**
 * The decision for a group.
 *
 * @param actions effects that may run concurrently
 * @param report the user-facing status; no action waits for it
 */
public record GroupDecision(List<GroupEffect> actions, GroupReport report) {

  /**
   * The actions, plus the status writes if the actions stop VMs that run at the wrong site. Once
   * those VMs are stopped, a later status could no longer name them.
   */
  public List<GroupEffect> actionsWithUrgentStatuses() {
    return actions.isEmpty() || !report.isSplitBrainSuspected()
        ? actions
        : Stream.concat(actions.stream(), statuses().stream()).toList();
  }

  /** Whether pending work for the group is about to change the statuses. */
  public boolean isInProgress() {
    return !actions.isEmpty() || report.awaitsDefinitions();
  }

  public List<GroupEffect.WriteStatus> statuses() {
    return report.statuses(_ -> true);
  }

  /** The status writes for user-created objects, excluding replicated copies. */
  public List<GroupEffect.WriteStatus> statusesOfOriginals() {
    return report.statuses(copy -> !copy.isManagedCopy());
  }
}
