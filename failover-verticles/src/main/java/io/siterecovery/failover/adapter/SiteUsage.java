package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.PodResources;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads what is in use at a site. Other pods than launchers are not watched, and only their sums
 * are kept. A read never fails: what cannot be read is reported as unknown.
 */
public record SiteUsage(Ports ports, ClusterId site) {

  public Future<Map<String, RemainingQuota>> quotas(Collection<String> namespaces) {
    Map<String, RemainingQuota> quotas = new TreeMap<>();
    NamespaceQuotas reader = new NamespaceQuotas(ports);
    List<Future<?>> reads =
        namespaces.stream()
            .<Future<?>>map(namespace ->
                reader.remaining(site, namespace).map(quota -> quotas.put(namespace, quota)))
            .toList();
    return Future.all(reads).map(quotas);
  }

  public Future<Usage> pods() {
    List<String> own = ports.tenant().zone().namespaces();
    Sums all = new Sums();
    return count(null, all)
        .map(_ -> all.usage(List.of()))
        .recover(failure ->
            own != null
                    && failure instanceof KubernetesFailure refused
                    && refused.reason() == Reason.FORBIDDEN
                ? podsOf(own)
                : Future.failedFuture(failure))
        .otherwise(
            failure -> new Sums().usage(List.of("its pods cannot be read: " + why(failure))));
  }

  private Future<Usage> podsOf(List<String> namespaces) {
    Sums sums = new Sums();
    Future<?> done = Future.succeededFuture();
    for (String namespace : namespaces) {
      done = done.compose(_ -> count(namespace, sums));
    }
    return done.map(_ ->
        sums.usage(
            List.of("the control plane may list only the pods of the deployment's namespaces")));
  }

  /**
   * @param namespace null: all
   */
  private Future<?> count(@Nullable String namespace, Sums sums) {
    return ports
        .cluster(site.name())
        .find(
            ResourceKind.POD,
            namespace,
            null,
            pod -> {
              sums.add(pod);
              return false;
            });
  }

  static String why(Throwable failure) {
    return failure instanceof KubernetesFailure known ? known.message() : failure.toString();
  }

  private static final class Sums {

    private final Map<String, Map<String, Long>> requested = new HashMap<>();
    private final Map<String, Usage.Pod> vms = new HashMap<>();

    /** A pod that is being deleted is about to free its room. */
    void add(JsonNode pod) {
      String node = pod.at("/spec/nodeName").asText();
      if (node.isEmpty()
          || RunningVms.isFinal(pod)
          || pod.path("metadata").hasNonNull("deletionTimestamp")) {
        return;
      }
      Map<String, Long> requests = PodResources.requests(pod.path("spec"));
      Map<String, Long> sum = requested.computeIfAbsent(node, _ -> new HashMap<>());
      requests.forEach((name, amount) -> sum.merge(name, amount, Long::sum));
      for (JsonNode owner : pod.at("/metadata/ownerReferences")) {
        if (owner.path("kind").asText().equals(ResourceKind.VIRTUAL_MACHINE_INSTANCE.kind())) {
          vms.put(
              pod.at("/metadata/namespace").asText() + "/" + owner.path("name").asText(),
              new Usage.Pod(node, requests));
        }
      }
    }

    Usage usage(List<String> unknown) {
      return new Usage(requested, vms, List.of(), Map.of(), unknown);
    }
  }
}
