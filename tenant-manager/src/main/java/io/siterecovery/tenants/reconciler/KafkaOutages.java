package io.siterecovery.tenants.reconciler;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tenants.core.ZoneProgress;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reports a Kafka outage in every ProtectionZone. A control plane that starts during the outage is
 * assigned no deployments, so it cannot report the outage itself.
 */
record KafkaOutages(Deployments deployments, ZoneWrites zones) {
  /** Runs requests to the brokers, and reports whether they responded. */
  <T> T during(Supplier<T> requests) {
    T result;
    try {
      result = requests.get();
    } catch (TimeoutException e) {
      report(false);
      throw e;
    }
    report(true);
    return result;
  }

  private void report(boolean reachable) {
    for (String name : deployments.names()) {
      deployments
          .zone(name)
          .filter(zone -> !reachable || hasOurCondition(zone))
          .ifPresent(zone ->
              zones.change(zone, (status, now) -> ZoneProgress.withKafka(status, reachable, now)));
    }
  }

  private static boolean hasOurCondition(JsonNode zone) {
    return zone.at("/status/conditions")
        .findValuesAsText("reason")
        .contains(ZoneProgress.NO_BROKER);
  }
}
