package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Quantity;
import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.definition.RemainingQuota;
import io.siterecovery.failover.core.definition.RemainingQuota.Bound;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.Member;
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
 * Finds VMs that the quotas and limits of their namespace at the other site would not let start.
 * These objects are not watched, so the API server is asked from time to time, once for all groups
 * of a namespace.
 */
final class NamespaceLimits {

    static final Duration VALID = Duration.ofMinutes(10);

    /** Replaces {@link #VALID} while VMs exceed a limit, so that a change soon takes effect. */
    static final Duration EXCEEDED = Duration.ofMinutes(1);

    /** Scopes of a quota to which all launcher pods belong. */
    private static final Set<String> OF_VMS = Set.of("NotTerminating", "NotBestEffort");

    private static final Set<String> COUNTED =
            Set.of("pods", "count/pods", "count/virtualmachineinstances.kubevirt.io");

    private record Place(ClusterId site, String namespace) {}

    private record Answer(Future<RemainingQuota> remaining, Instant at) {}

    private final Ports ports;
    private final Map<Place, Answer> answers = new HashMap<>();

    NamespaceLimits(Ports ports) {
        this.ports = ports;
    }

    /** The limits that the group's VMs exceed, as text. */
    List<String> exceeded(GroupObservation seen, Way way) {
        Map<String, Map<String, Long>> sizes = new TreeMap<>();
        seen.site(way.from()).map(GroupObservation.Site::members).orElse(List.of()).stream()
                .filter(member -> member.vm().isPresent())
                .forEach(member -> sizes.put(member.name(), size(member)));
        if (sizes.isEmpty()) {
            return List.of();
        }
        Place place = new Place(way.to(), seen.group().namespace());
        Answer last = answers.get(place);
        if (last != null) {
            List<String> before = await(last.remaining()).exceededBy(sizes);
            if (seen.now().isBefore(last.at().plus(before.isEmpty() ? VALID : EXCEEDED))) {
                return before;
            }
        }
        Future<RemainingQuota> remaining = remaining(place);
        answers.put(place, new Answer(remaining, seen.now()));
        return await(remaining).exceededBy(sizes);
    }

    /**
     * @param exceeded the last answer of {@link #exceeded}
     */
    static Optional<Instant> lookAgain(List<String> exceeded, Instant now) {
        return exceeded.isEmpty() ? Optional.empty() : Optional.of(now.plus(EXCEEDED));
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

    private Future<RemainingQuota> remaining(Place place) {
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

    /** Roles of earlier releases do not permit this read, and a silent site proves nothing. */
    private Future<List<GenericKubernetesResource>> read(Place place, ResourceKind kind) {
        return ports.cluster(place.site().name())
                .list(kind, place.namespace(), null)
                .otherwise(List.of());
    }

    private static void quota(Place place, GenericKubernetesResource object, List<Bound> bounds) {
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

    private static void range(Place place, GenericKubernetesResource object, List<Bound> bounds) {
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

    private static String from(String kind, GenericKubernetesResource object, Place place) {
        return "%s %s of %s on %s"
                .formatted(kind, object.getMetadata().getName(), place.namespace(), place.site());
    }

    /** Thousandths of processors, as in {@link HostNeeds}, and whole numbers of all else. */
    private static long amount(String resource, JsonNode quantity) {
        if (quantity.isMissingNode()) {
            return 0;
        }
        BigDecimal amount = Quantity.getAmountInBytes(Quantity.parse(quantity.asText()));
        return resource.endsWith("cpu") ? amount.movePointRight(3).longValue() : amount.longValue();
    }
}
