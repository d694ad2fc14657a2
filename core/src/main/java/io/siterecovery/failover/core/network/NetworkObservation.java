package io.siterecovery.failover.core.network;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.DnsName;
import io.siterecovery.model.DnsSuffixes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What is known about the network resources of a group. It has objects only of the kinds that the
 * namespace's groups ask for.
 *
 * @param toDr the mappings from the primary site to the DR site
 * @param dns the last result for the group's DNS names
 */
public record NetworkObservation(
    Map<ClusterId, SiteObjects> sites, NetworkMap toDr, DnsSuffixes domains, Optional<Dns> dns) {
  public static final NetworkObservation NONE =
      new NetworkObservation(Map.of(), NetworkMap.NONE, DnsSuffixes.NONE, Optional.empty());

  /** A result holds only for the site and the names that it was found for. */
  public record Dns(ClusterId site, long epoch, List<DnsName> names, Reachability result) {}

  public SiteObjects at(ClusterId site) {
    return sites.getOrDefault(site, SiteObjects.NONE);
  }
}
