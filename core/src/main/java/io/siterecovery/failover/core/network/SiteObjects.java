package io.siterecovery.failover.core.network;

import io.siterecovery.model.ResourceKind;
import java.util.Collection;
import java.util.Map;

/** The watched objects in a group's namespace at one site. */
public record SiteObjects(Map<ResourceKind, Listing> listings) {
  public static final SiteObjects NONE = new SiteObjects(Map.of());

  public Listing of(ResourceKind kind) {
    return listings.getOrDefault(kind, Listing.PENDING);
  }

  public boolean knows(Collection<ResourceKind> kinds) {
    return kinds.stream().allMatch(kind -> of(kind).isKnown());
  }
}
