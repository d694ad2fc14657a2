package io.siterecovery.failover.view;

import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;

/** Converts stored RecoveryRuns for the decisions in {@code core}. */
public final class Runs {

  public static Run of(TypedResource<RecoveryRunSpec, RecoveryRunStatus> run) {
    return new Run(run.name(), run.meta(), run.spec(), run.status());
  }

  private Runs() {}
}
