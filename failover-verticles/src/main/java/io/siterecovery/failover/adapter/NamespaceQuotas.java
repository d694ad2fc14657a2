package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.failover.core.definition.RemainingQuota;
import io.siterecovery.failover.core.definition.RemainingQuota.Bound;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reads what the ResourceQuotas and LimitRanges of a namespace leave for VMs. */
public record NamespaceQuotas(Ports ports) {

    /** Scopes of a quota to which all launcher pods belong. */
    private static final Set<String> OF_VMS = Set.of("NotTerminating", "NotBestEffort");

    private static final Set<String> COUNTED =
            Set.of("pods", "count/pods", "count/virtualmachineinstances.kubevirt.io");

    private record SiteNamespace(ClusterId site, String namespace) {}

    public Future<RemainingQuota> remaining(ClusterId site, String namespace) {
        return remaining(new SiteNamespace(site, namespace));
    }

    private Future<RemainingQuota> remaining(SiteNamespace place) {
        return Future.all(
                        read(place, ResourceKind.RESOURCE_QUOTA),
                        read(place, ResourceKind.LIMIT_RANGE))
                .map(
                        both -> {
                            List<Bound> bounds = new ArrayList<>();
                            both.<List<GenericKubernetesResource>>resultAt(0)
                                    .forEach(quota -> quota(place, quota, bounds));
                            both.<List<GenericKubernetesResource>>resultAt(1)
                                    .forEach(range -> range(place, range, bounds));
                            return new RemainingQuota(bounds);
                        });
    }

    /**
     * A failed read means no known limits: the site may be unreachable, or have older RBAC roles.
     */
    private Future<List<GenericKubernetesResource>> read(SiteNamespace place, ResourceKind kind) {
        return ports.cluster(place.site().name())
                .list(kind, place.namespace(), null)
                .otherwise(List.of());
    }

    private static void quota(
            SiteNamespace place, GenericKubernetesResource object, List<Bound> bounds) {
        JsonNode quota = KubernetesJson.tree(object);
        boolean forAll =
                quota.at("/spec/scopes")
                                .valueStream()
                                .allMatch(scope -> OF_VMS.contains(scope.asText()))
                        && !quota.path("spec").has("scopeSelector");
        if (!forAll) {
            return;
        }
        quota.at("/status/hard")
                .properties()
                .forEach(
                        hard -> {
                            String name = hard.getKey();
                            long used = amount(name, quota.at("/status/used").path(name));
                            String resource =
                                    COUNTED.contains(name)
                                            ? RemainingQuota.VMS
                                            : name.replaceFirst("^requests\\.", "");
                            bounds.add(
                                    new Bound(
                                            from("ResourceQuota", object, place),
                                            resource,
                                            amount(name, hard.getValue()) - used,
                                            false));
                        });
    }

    private static void range(
            SiteNamespace place, GenericKubernetesResource object, List<Bound> bounds) {
        for (JsonNode limit : KubernetesJson.tree(object).at("/spec/limits")) {
            if (Set.of("Pod", "Container").contains(limit.path("type").asText())) {
                limit.path("max")
                        .properties()
                        .forEach(
                                max ->
                                        bounds.add(
                                                new Bound(
                                                        from("LimitRange", object, place),
                                                        max.getKey(),
                                                        amount(max.getKey(), max.getValue()),
                                                        true)));
            }
        }
    }

    private static String from(String kind, GenericKubernetesResource object, SiteNamespace place) {
        return "%s %s in namespace %s on %s"
                .formatted(kind, object.getMetadata().getName(), place.namespace(), place.site());
    }

    /** Millicores for CPU, as in {@link HostNeeds}; whole units otherwise. */
    public static long amount(String resource, JsonNode quantity) {
        if (quantity.isMissingNode()) {
            return 0;
        }
        BigDecimal amount = Quantity.getAmountInBytes(Quantity.parse(quantity.asText()));
        return resource.endsWith("cpu") ? amount.movePointRight(3).longValue() : amount.longValue();
    }
}
