package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.adapter.NamespaceQuotas;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.RemainingQuota;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds VMs that ResourceQuotas or LimitRanges at the standby site would prevent from starting.
 * These objects are not watched, so they are polled, once for all groups in a namespace.
 */
final class NamespaceLimits {

    static final Duration CACHE_TTL = Duration.ofMinutes(10);

    /** Replaces {@link #CACHE_TTL} while a limit is exceeded, so that a fix is noticed quickly. */
    static final Duration CACHE_TTL_WHILE_EXCEEDED = Duration.ofMinutes(1);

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
        Future<RemainingQuota> remaining =
                new NamespaceQuotas(ports).remaining(place.site(), place.namespace());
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
}
