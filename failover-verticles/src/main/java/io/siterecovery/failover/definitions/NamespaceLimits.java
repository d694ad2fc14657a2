package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.RemainingQuota;
import io.siterecovery.failover.core.definition.RemainingQuota.Bound;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds VMs that ResourceQuotas or LimitRanges at the standby site would prevent from starting.
 * These objects are not watched, so they are polled, once for all groups in a namespace.
 */
final class NamespaceLimits {

    static final Duration CACHE_TTL = Duration.ofMinutes(10);

    /** Replaces {@link #CACHE_TTL} while a limit is exceeded, so that a fix is noticed quickly. */
    static final Duration CACHE_TTL_WHILE_EXCEEDED = Duration.ofMinutes(1);

    /** Scopes of a quota to which all launcher pods belong. */
    private static final Set<String> OF_VMS = Set.of("NotTerminating", "NotBestEffort");

    private static final Set<String> COUNTED =
            Set.of("pods", "count/pods", "count/virtualmachineinstances.kubevirt.io");

    private record SiteNamespace(ClusterId site, String namespace) {}

    private record CachedResult(Future<RemainingQuota> remaining, Instant at) {}

    private final Ports ports;
    private final Map<SiteNamespace, CachedResult> results = new HashMap<>();

    NamespaceLimits(Ports ports) {
        this.ports = ports;
    }

    /** The limits that the group's VMs exceed, as text. */
    List<String> exceeded(GroupObservation observed, Direction direction) {
        Map<String, Map<String, Long>> sizes = new TreeMap<>();
        observed
                .site(direction.from())
                .map(GroupObservation.Site::members)
                .orElse(List.of())
                .stream()
                .filter(member -> member.vm().isPresent())
                .forEach(member -> sizes.put(member.name(), size(member)));
        if (sizes.isEmpty()) {
            return List.of();
        }
        SiteNamespace place = new SiteNamespace(direction.to(), observed.group().namespace());
        CachedResult last = results.get(place);
        if (last != null) {
            List<String> before = await(last.remaining()).exceededBy(sizes);
            if (observed.now()
                    .isBefore(
                            last.at()
                                    .plus(
                                            before.isEmpty()
                                                    ? CACHE_TTL
                                                    : CACHE_TTL_WHILE_EXCEEDED))) {
                return before;
            }
        }
        Future<RemainingQuota> remaining = remaining(place);
        results.put(place, new CachedResult(remaining, observed.now()));
        return await(remaining).exceededBy(sizes);
    }

    /**
     * @param exceeded the last result of {@link #exceeded}
     */
    static Optional<Instant> requeueAt(List<String> exceeded, Instant now) {
        return exceeded.isEmpty()
                ? Optional.empty()
                : Optional.of(now.plus(CACHE_TTL_WHILE_EXCEEDED));
    }

    private static Map<String, Long> size(Member member) {
        return member.instance()
                .map(VirtualMachineInstanceFact::amounts)
                .or(
                        () ->
                                member.vm()
                                        .map(VirtualMachineFact::definition)
                                        .map(VirtualMachineDefinition::host)
                                        .map(HostNeeds::amounts))
                .orElse(Map.of());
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
    private static long amount(String resource, JsonNode quantity) {
        if (quantity.isMissingNode()) {
            return 0;
        }
        BigDecimal amount = Quantity.getAmountInBytes(Quantity.parse(quantity.asText()));
        return resource.endsWith("cpu") ? amount.movePointRight(3).longValue() : amount.longValue();
    }
}
