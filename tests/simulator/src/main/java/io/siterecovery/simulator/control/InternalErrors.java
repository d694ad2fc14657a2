package io.siterecovery.simulator.control;

import io.siterecovery.failover.runtime.Counters;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Metric;
import java.util.Map;

/**
 * Fails the schedule if a reconcile ends with an exception that no injected fault explains. The
 * product logs such an exception and retries, so no other invariant may ever notice it.
 */
final class InternalErrors implements Counters {

  @Override
  public void count(Metric metric, Map<Metric.Label, String> labels) {}

  @Override
  public void countError(Exception error) {
    if (!(error instanceof KubernetesFailure || error instanceof Producer.BrokerUnreachable)) {
      throw new IllegalStateException("a reconcile threw an exception", error);
    }
  }
}
