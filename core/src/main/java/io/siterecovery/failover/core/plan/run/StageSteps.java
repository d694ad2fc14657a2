package io.siterecovery.failover.core.plan.run;

import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.List;

/** Starts the groups of a run at the target: the groups themselves, or their copies in a test. */
sealed interface StageSteps permits GroupSteps, TestSteps {

  /** Copies the progress of the children into their steps. */
  void observe();

  /** Checks all groups, and returns whether all results are in. */
  boolean check();

  /** Starts the groups of a stage, and returns whether the run may go on. */
  boolean recover(Stage stage);

  List<Step> notRecovered();

  /** The writes that make the children match their steps. */
  List<RunEffect> effects();
}
