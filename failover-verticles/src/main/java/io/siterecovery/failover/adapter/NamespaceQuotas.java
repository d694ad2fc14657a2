package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.fit.RemainingQuota.Bound;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.PodResources;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads what the ResourceQuotas and LimitRanges of a namespace leave for VMs. */
public record NamespaceQuotas(Ports ports) {

  /** Scopes of a quota to which all launcher pods belong. */
  private static final Set<String> OF_VMS = Set.of("NotTerminating", "NotBestEffort");

  private static final Set<String> COUNTED =
      Set.of("pods", "count/pods", "count/virtualmachineinstances.kubevirt.io");

  private record SiteNamespace(ClusterId site, String namespace) {}

  public Future<RemainingQuota> remaining(ClusterId site, String namespace) {
    return remaining(new SiteNamespace(site, namespace), false);
  }

  /** Fails if the limits cannot be read, for a caller that has to enforce them. */
  public Future<RemainingQuota> required(ClusterId site, String namespace) {
    return remaining(new SiteNamespace(site, namespace), true);
  }

  /**
   * Unless it is required, this never fails: the site may be unreachable, or have older RBAC roles.
   */
  private Future<RemainingQuota> remaining(SiteNamespace namespace, boolean required) {
    var quotas = read(namespace, ResourceKind.RESOURCE_QUOTA);
    var ranges = read(namespace, ResourceKind.LIMIT_RANGE);
    return Future.join(quotas, ranges)
        .transform(both -> {
          if (required && both.failed()) {
            return Future.failedFuture(both.cause());
          }
          List<Bound> bounds = new ArrayList<>();
          if (quotas.succeeded()) {
            quotas.result().forEach(quota -> quota(namespace, quota, bounds));
          }
          if (ranges.succeeded()) {
            ranges.result().forEach(range -> range(namespace, range, bounds));
          }
          Optional<String> unknown =
              Optional.ofNullable(both.cause())
                  .map(failure ->
                      "the limits of namespace %s cannot be read: %s"
                          .formatted(namespace.namespace(), SiteUsage.why(failure)));
          return Future.succeededFuture(new RemainingQuota(bounds, unknown));
        });
  }

  private Future<List<GenericKubernetesResource>> read(SiteNamespace namespace, ResourceKind kind) {
    return ports.cluster(namespace.site().name()).list(kind, namespace.namespace(), null);
  }

  private static void quota(
      SiteNamespace namespace, GenericKubernetesResource object, List<Bound> bounds) {
    JsonNode quota = KubernetesJson.tree(object);
    boolean forAll =
        quota.at("/spec/scopes").valueStream().allMatch(scope -> OF_VMS.contains(scope.asText()))
            && !quota.path("spec").has("scopeSelector");
    if (!forAll) {
      return;
    }
    quota
        .at("/spec/hard")
        .properties()
        .forEach(hard -> {
          String name = hard.getKey();
          long used = amount(name, quota.at("/status/used").path(name));
          String resource =
              COUNTED.contains(name) ? RemainingQuota.VMS : name.replaceFirst("^requests\\.", "");
          bounds.add(
              new Bound(
                  from("ResourceQuota", object, namespace),
                  resource,
                  amount(name, hard.getValue()) - used,
                  false));
        });
  }

  private static void range(
      SiteNamespace namespace, GenericKubernetesResource object, List<Bound> bounds) {
    for (JsonNode limit : KubernetesJson.tree(object).at("/spec/limits")) {
      if (Set.of("Pod", "Container").contains(limit.path("type").asText())) {
        limit
            .path("max")
            .properties()
            .forEach(max ->
                bounds.add(
                    new Bound(
                        from("LimitRange", object, namespace),
                        max.getKey(),
                        amount(max.getKey(), max.getValue()),
                        true)));
      }
    }
  }

  private static String from(
      String kind, GenericKubernetesResource object, SiteNamespace namespace) {
    return "%s %s in namespace %s"
        .formatted(kind, object.getMetadata().getName(), namespace.namespace());
  }

  private static long amount(String resource, JsonNode quantity) {
    return PodResources.amount(resource, quantity.asText());
  }
}
