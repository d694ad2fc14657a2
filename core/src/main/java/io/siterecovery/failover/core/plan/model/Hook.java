package io.siterecovery.failover.core.plan.model;

import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanSpec.Stage;
import io.siterecovery.model.RecoveryPlanSpec.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A step of a plan that runs as a Job.
 *
 * @param field where the plan names what it runs
 * @param atSource whether it runs at the source, and so only in planned runs
 */
public record Hook(String field, Step step, boolean atSource) {

  /** A Job with this deadline is over it, so Kubernetes ends its pod. */
  public static final int STOP_DEADLINE_SECONDS = 1;

  private static final int DEFAULT_TIMEOUT_SECONDS = 300;

  /** The hooks of a plan. */
  public static List<Hook> of(RecoveryPlanSpec plan) {
    List<Hook> hooks = new ArrayList<>();
    add(hooks, "spec.beforeStop", plan.stepsBeforeStop(), true);
    for (int i = 0; i < plan.stages().size(); i++) {
      Stage stage = plan.stages().get(i);
      add(hooks, "spec.stages[%d].before".formatted(i), stage.stepsBefore(), false);
      add(hooks, "spec.stages[%d].after".formatted(i), stage.stepsAfter(), false);
    }
    add(hooks, "spec.verify", plan.stepsToVerify(), false);
    add(hooks, "spec.afterRollback", plan.stepsAfterRollback(), true);
    return hooks;
  }

  private static void add(List<Hook> hooks, String list, List<Step> steps, boolean atSource) {
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (step.job() != null || step.http() != null || step.probe() != null) {
        String member =
            step.job() != null ? "job.cronJob" : step.http() != null ? "http.secret" : "probe.vm";
        hooks.add(new Hook("%s[%d].%s".formatted(list, i, member), step, atSource));
      }
    }
  }

  /** The CronJob, Secret or VM that a hook names. */
  public static SiteObjectName object(Step hook) {
    if (hook.job() != null) {
      return SiteObjectName.parse(hook.job().cronJob());
    }
    return SiteObjectName.parse(
        hook.http() != null ? hook.http().secret() : Objects.requireNonNull(hook.probe()).vm());
  }

  public static Duration timeout(Step hook) {
    return Duration.ofSeconds(
        Objects.requireNonNullElse(hook.timeoutSeconds(), DEFAULT_TIMEOUT_SECONDS));
  }

  /**
   * The time limit of a hook's Job. Our own programs keep to the timeout themselves, so the start
   * of their pod need not count towards it.
   */
  public static Duration deadline(Step hook) {
    return hook.job() != null ? timeout(hook) : timeout(hook).plus(ProbeJob.TO_START);
  }

  /** The value of the label on a hook's pod. */
  public static String type(Step hook) {
    return hook.job() != null ? "job" : hook.http() != null ? "http" : "probe";
  }
}
