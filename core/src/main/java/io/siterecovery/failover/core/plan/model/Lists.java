package io.siterecovery.failover.core.plan.model;

import io.siterecovery.model.RecoveryRunStatus;
import java.util.List;

/** Keeps messages short, however many groups a run has. */
public final class Lists {

  private static final int MAX_SHOWN = 5;

  public static String first(List<String> all, String separator) {
    String shown = String.join(separator, all.subList(0, Math.min(MAX_SHOWN, all.size())));
    return all.size() <= MAX_SHOWN
        ? shown
        : "%s%sand %d more".formatted(shown, separator, all.size() - MAX_SHOWN);
  }

  public static String names(List<RecoveryRunStatus.Step> steps) {
    return first(steps.stream().map(RecoveryRunStatus.Step::name).toList(), ", ");
  }

  /** Each step with its outcome. */
  public static String outcomes(List<RecoveryRunStatus.Step> steps) {
    return first(steps.stream().map(step -> step.name() + ": " + step.message()).toList(), "; ");
  }

  private Lists() {}
}
