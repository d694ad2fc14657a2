package io.siterecovery.platform.tenants;

import io.siterecovery.common.SiteIds;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ReplacedSites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a deployment from using the cluster of another until the platform has verified that they
 * share it.
 *
 * <p>A cluster is known by the UID that its API server reports, and a tenant's own server can
 * report any UID. The tenant would then receive the reports of that cluster's node agents. So the
 * tenant-manager verifies each claim, and records it on the deployment's Namespace.
 *
 * <p>A cluster that no deployment has a record of needs none. After the loss of the quorum cluster,
 * deployments must run although one of their sites may be down and cannot be verified.
 */
final class VerifiedClusters {

  private final Map<String, Set<String>> sites = new HashMap<>();

  /**
   * Returns whether other deployments may be affected.
   *
   * @param record the annotation on the deployment's namespace; null if there is none
   */
  boolean update(String namespace, @Nullable String record) {
    Set<String> now = siteIds(record);
    Set<String> before = now.isEmpty() ? sites.remove(namespace) : sites.put(namespace, now);
    return !now.equals(Objects.requireNonNullElse(before, Set.of()));
  }

  /**
   * The clusters that a site without a clusterId must not turn out to be.
   *
   * @throws IllegalArgumentException if the zone names such a cluster
   */
  Set<String> foreignTo(String namespace, ProtectionZoneSpec zone) {
    Set<String> own = sites.getOrDefault(namespace, Set.of());
    List<ProtectionZoneSpec.Site> unverified =
        Stream.of(zone.primary(), zone.dr())
            .filter(site -> !own.contains(siteId(site.clusterId())))
            .toList();
    if (unverified.isEmpty()) {
      return Set.of();
    }
    Set<String> foreign =
        sites.values().stream()
            .flatMap(Set::stream)
            .filter(site -> !own.contains(site))
            .collect(Collectors.toUnmodifiableSet());
    for (ProtectionZoneSpec.Site site : unverified) {
      if (foreign.contains(siteId(site.clusterId()))) {
        throw new IllegalArgumentException(
            ("%s has the clusterId of another deployment's cluster, and has not been verified."
                    + " To find out why, run: pgctl deployment preflight")
                .formatted(site.name()));
      }
    }
    // A client accepts only the cluster that is named, and a changed result restarts the tenant.
    return unverified.stream().anyMatch(site -> siteId(site.clusterId()).isEmpty())
        ? foreign
        : Set.of();
  }

  private static Set<String> siteIds(@Nullable String record) {
    try {
      ReplacedSites recorded = ReplacedSites.read(record);
      return Stream.of(recorded.primary(), recorded.dr())
          .map(VerifiedClusters::siteId)
          .filter(site -> !site.isEmpty())
          .collect(Collectors.toUnmodifiableSet());
    } catch (IllegalArgumentException stopsThatDeployment) {
      return Set.of();
    }
  }

  private static String siteId(@Nullable String uid) {
    return uid == null || uid.length() < SiteIds.LENGTH ? "" : uid.substring(0, SiteIds.LENGTH);
  }
}
