package io.siterecovery.common;

import io.siterecovery.model.RecoveryRunSpec;

/** Tells the recovery of a site, which creates a run for each plan, from the run of one plan. */
public final class SiteRecoveries {

  public static boolean includes(RecoveryRunSpec run) {
    return followsPlans(run) || (run.groups() != null && run.plan() == null);
  }

  /** Whether the control plane chooses the groups and their plans. */
  public static boolean followsPlans(RecoveryRunSpec run) {
    return run.allGroups() != null && Boolean.TRUE.equals(run.allGroups().followPlans());
  }

  private SiteRecoveries() {}
}
