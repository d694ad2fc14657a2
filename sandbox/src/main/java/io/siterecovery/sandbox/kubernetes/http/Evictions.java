package io.siterecovery.sandbox.kubernetes.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.api.Selector;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.resources.Call;
import io.siterecovery.sandbox.kubernetes.resources.Cluster;
import io.siterecovery.sandbox.kubernetes.resources.Deleter;
import java.util.Objects;
import java.util.Set;

/**
 * Serves {@code pods/eviction}. No controller counts the disruptions that a budget allows, so every
 * budget allows none, as on a bare API server.
 */
record Evictions(Cluster cluster) {

  private static final Set<String> NOT_RUNNING = Set.of("Pending", "Succeeded", "Failed");

  void evict(Call call) {
    JsonNode pod = cluster.reader().get(call).copy();
    if (!NOT_RUNNING.contains(Json.text(pod, "status", "phase"))
        && !pod.path("metadata").has("deletionTimestamp")
        && hasBudget(call.namespace(), pod)) {
      throw new ApiError(
          429,
          "TooManyRequests",
          "Cannot evict pod as it would violate the pod's disruption budget.");
    }
    cluster.deleter().delete(call, new Deleter.Options(null, "", "", false));
  }

  private boolean hasBudget(String namespace, JsonNode pod) {
    ApiResource budgets =
        Objects.requireNonNull(cluster.catalog().find("policy", "v1", "poddisruptionbudgets"));
    return cluster.store().list(cluster.table(budgets), namespace).objects().stream()
        .map(budget -> budget.copy().at("/spec/selector"))
        .anyMatch(selector -> selector.isObject() && Selector.selects(selector, pod));
  }
}
