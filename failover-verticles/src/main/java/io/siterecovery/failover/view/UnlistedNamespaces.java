package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Namespaces that a deployment still owns although its ProtectionZone no longer lists them. The
 * fencing tokens, copies and fences of their groups are removed first. Otherwise the next
 * deployment could neither protect nor fence the VMs there.
 *
 * @param kept all namespaces that the deployment still has; null: all
 * @param listed the namespaces in the ProtectionZone; empty if the deployment has no others
 * @param blockers why each namespace has not been released yet
 */
record UnlistedNamespaces(
    @Nullable List<String> kept, Set<String> listed, Map<String, String> blockers) {

  static UnlistedNamespaces of(TenantView view, Tenant tenant) {
    List<String> granted = tenant.zone().namespaces();
    Set<String> listed = listed(zone(view, tenant));
    // A rejected request changes nothing: the deployment keeps its previous namespaces.
    boolean refused = granted != null && !granted.containsAll(listed);
    if (listed.isEmpty() || refused || (granted != null && listed.containsAll(granted))) {
      return new UnlistedNamespaces(granted, Set.of(), Map.of());
    }
    Set<String> used = new TreeSet<>();
    Map<String, String> blockers = new TreeMap<>();
    for (ClusterFact fact :
        view.list(FactKey.QUORUM, ResourceKind.GROUP_OWNERSHIP, tenant.namespace()).values()) {
      if (fact instanceof CustomResourceFact own) {
        GroupOwnershipSpec group = ResourceJson.read("spec", own.spec(), GroupOwnershipSpec.class);
        if (!listed.contains(group.namespace())) {
          used.add(group.namespace());
          blocker(group, tenant.primary()).ifPresent(why -> blockers.put(group.namespace(), why));
        }
      }
    }
    return new UnlistedNamespaces(kept(granted, listed, used), listed, blockers);
  }

  /** Whether groups of a namespace are released now. */
  boolean releases(String namespace) {
    return any() && !listed.contains(namespace) && !blockers.containsKey(namespace);
  }

  boolean any() {
    return !listed.isEmpty();
  }

  static Optional<CustomResourceFact> zone(TenantView view, Tenant tenant) {
    Map<String, ClusterFact> zones =
        view.list(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE, tenant.namespace());
    ClusterFact zone =
        zones.size() == 1 ? zones.values().iterator().next() : zones.get(tenant.name());
    return zone instanceof CustomResourceFact fact ? Optional.of(fact) : Optional.empty();
  }

  private static @Nullable List<String> kept(
      @Nullable List<String> granted, Set<String> listed, Set<String> used) {
    if (granted == null && !used.isEmpty()) {
      return null;
    }
    Set<String> kept = new TreeSet<>(listed);
    kept.addAll(used);
    return new ArrayList<>(kept);
  }

  /**
   * Why a group blocks the release of its namespace. Its VMs must be back at their original site,
   * because either site may start them afterwards.
   */
  private static Optional<String> blocker(GroupOwnershipSpec group, String home) {
    String name = "group " + group.namespace() + "/" + group.group();
    Ownership ownership = Ownerships.read(group);
    if (ownership.lock().isPresent()) {
      return Optional.of(name + " is failing over");
    }
    return switch (ownership.owner()) {
      case Owner.Moving _ -> Optional.of(name + " is failing over");
      case Owner.At(var at) when !at.name().equals(home) ->
          Optional.of(name + " is failed over to " + at.name() + "; fail it back first");
      case Owner.At _, Owner.Unclaimed _ -> Optional.empty();
    };
  }

  /** The namespaces that a zone lists; empty: all. */
  private static Set<String> listed(Optional<CustomResourceFact> zone) {
    Set<String> names = new TreeSet<>();
    zone.ifPresent(fact -> fact.spec().path("namespaces").forEach(one -> names.add(one.asText())));
    return names;
  }
}
