package io.siterecovery.failover.runtime;

import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Metric.Label;
import java.util.Map;

/** Increments the counter metrics of one deployment. */
public interface Counters {

  Counters NONE = (_, _) -> {};

  void count(Metric metric, Map<Label, String> labels);

  /** Counts a failed reconcile. */
  default void countError(Exception error) {
    String cause = error instanceof KubernetesFailure ? "api" : "internal";
    count(Metric.RECONCILE_ERRORS, Map.of(Label.CAUSE, cause));
  }
}
