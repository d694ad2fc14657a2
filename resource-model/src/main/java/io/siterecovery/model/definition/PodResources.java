package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;

/**
 * Adds up the resources of a pod as the scheduler and ResourceQuotas do. CPU is in millicores, and
 * everything else in whole units.
 */
public final class PodResources {

  /** No real amount is larger, and thousands of these add up without an overflow. */
  private static final BigDecimal MAX = BigDecimal.valueOf(1L << 50);

  public static Map<String, Long> requests(JsonNode podSpec) {
    Map<String, Long> requests = total(podSpec, "requests");
    amounts(podSpec.path("overhead"))
        .forEach((name, amount) -> requests.merge(name, amount, Long::sum));
    return requests;
  }

  public static Map<String, Long> limits(JsonNode podSpec) {
    return total(podSpec, "limits");
  }

  /** Sidecars run beside the containers. Other init containers run before them, one at a time. */
  private static Map<String, Long> total(JsonNode podSpec, String field) {
    Map<String, Long> running = new HashMap<>();
    Map<String, Long> starting = new HashMap<>();
    for (JsonNode container : podSpec.path("initContainers")) {
      boolean sidecar = container.path("restartPolicy").asText().equals("Always");
      amounts(container.path("resources").path(field))
          .forEach((name, amount) -> {
            if (sidecar) {
              running.merge(name, amount, Long::sum);
            } else {
              long peak = amount + running.getOrDefault(name, 0L);
              starting.merge(name, peak, Math::max);
            }
          });
    }
    for (JsonNode container : podSpec.path("containers")) {
      amounts(container.path("resources").path(field))
          .forEach((name, amount) -> running.merge(name, amount, Long::sum));
    }
    starting.forEach((name, amount) -> running.merge(name, amount, Math::max));
    return running;
  }

  private static Map<String, Long> amounts(JsonNode list) {
    Map<String, Long> amounts = new HashMap<>();
    list.properties()
        .forEach(one -> amounts.put(one.getKey(), amount(one.getKey(), one.getValue().asText())));
    return amounts;
  }

  /** Returns 0 for text that is not a quantity. */
  public static long amount(String resource, String quantity) {
    if (quantity.isEmpty()) {
      return 0;
    }
    try {
      BigDecimal amount = Quantity.getAmountInBytes(Quantity.parse(quantity));
      boolean isCpu = resource.equals("cpu") || resource.endsWith(".cpu");
      return (isCpu ? amount.movePointRight(3) : amount).min(MAX).longValue();
    } catch (ArithmeticException | IllegalArgumentException e) {
      return 0;
    }
  }

  private PodResources() {}
}
