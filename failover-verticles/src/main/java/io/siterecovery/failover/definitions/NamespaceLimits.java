package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.NamespaceQuotas;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.status.EditFit;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Provides the ResourceQuotas and LimitRanges at the standby site for a group's readiness. These
 * objects are not watched, so they are polled, once for all groups in a namespace.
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

  RemainingQuota remaining(GroupObservation observed, ClusterId site) {
    SiteNamespace namespace = new SiteNamespace(site, observed.group().namespace());
    CachedResult last = results.get(namespace);
    if (last != null) {
      RemainingQuota before = await(last.remaining());
      Duration ttl = isExceeded(observed, site, before) ? CACHE_TTL_WHILE_EXCEEDED : CACHE_TTL;
      if (observed.now().isBefore(last.at().plus(ttl))) {
        return before;
      }
    }
    Future<RemainingQuota> remaining =
        new NamespaceQuotas(ports).remaining(site, namespace.namespace());
    results.put(namespace, new CachedResult(remaining, observed.now()));
    return await(remaining);
  }

  /** A failover changes what is used at both sites. */
  void forget(String namespace) {
    results.keySet().removeIf(siteNamespace -> siteNamespace.namespace().equals(namespace));
  }

  /** A limit that keeps a VM from starting, or soon might, is read again without an event. */
  static Optional<Instant> requeueAt(
      GroupObservation observed, ClusterId site, RemainingQuota quota) {
    return quota.bounds().isEmpty()
        ? Optional.empty()
        : Optional.of(
            observed
                .now()
                .plus(isExceeded(observed, site, quota) ? CACHE_TTL_WHILE_EXCEEDED : CACHE_TTL));
  }

  private static boolean isExceeded(
      GroupObservation observed, ClusterId site, RemainingQuota quota) {
    Usage usage = Usage.UNREAD.withQuotas(Map.of(observed.group().namespace(), quota));
    return !quota.bounds().isEmpty()
        && Stream.concat(
                new GroupFit(observed).check(site, usage).obstacles().stream(),
                new EditFit(observed, site, quota).expected().stream())
            .anyMatch(one -> one.cause() == Obstacle.Cause.QUOTA);
  }
}
