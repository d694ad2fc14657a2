package io.siterecovery.failover.core.group.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.network.RouteNeeds;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the copies of Services, routes and policies at one site of a namespace that no group
 * includes any more.
 *
 * <p>Safety: only objects that Site Recovery created qualify, and none that applies to a VM which
 * may run at its site. Namespaces and networks are never deleted.
 *
 * @param fenced the VMs that may not start at this site
 */
public record UnusedCopies(String namespace, SiteObjects site, Set<String> fenced) {

  /**
   * @param included what the namespace's groups include, at whichever site they are active
   */
  public Map<ObjectRef, JsonNode> besides(Set<ObjectRef> included, Set<ResourceKind> kinds) {
    Map<ObjectRef, JsonNode> unused = new LinkedHashMap<>();
    for (ResourceKind kind : ResourceKind.NETWORKING.reversed()) {
      if (kinds.contains(kind) && !kind.equals(ResourceKind.USER_DEFINED_NETWORK)) {
        site.of(kind).stream()
            .filter(UnusedCopies::isOurs)
            .forEach(copy -> {
              ObjectRef id = new ObjectRef(kind, namespace, ObjectSummary.name(copy));
              if (!included.contains(id) && !appliesToVm(kind, copy)) {
                unused.put(id, copy);
              }
            });
      }
    }
    return unused;
  }

  /** Whether an object applies to a VM that may run at this site. */
  public boolean appliesToVm(ResourceKind kind, JsonNode object) {
    return PodSelection.ofVms(
            site,
            site.of(ResourceKind.VIRTUAL_MACHINE).objects().keySet().stream()
                .filter(vm -> !fenced.contains(vm)))
        .applies(kind, object);
  }

  /** The Secrets and ConfigMaps of a route or Service that no other one at this site uses. */
  public Set<RouteNeeds.Need> neededOnlyBy(ObjectRef id, JsonNode object) {
    Set<RouteNeeds.Need> needs = new LinkedHashSet<>(new RouteNeeds(id.kind(), object).copied());
    for (ResourceKind kind : ResourceKind.NETWORKING) {
      site.of(kind).stream()
          .filter(other -> !id.equals(new ObjectRef(kind, namespace, ObjectSummary.name(other))))
          .forEach(other -> needs.removeAll(new RouteNeeds(kind, other).copied()));
    }
    return needs;
  }

  /** A copy that is marked as site-specific has a user's content. */
  public static boolean isOurs(JsonNode object) {
    return Provenance.of(object, MissingNode.getInstance()).mayDelete()
        && !object.path("metadata").has("deletionTimestamp")
        && !ObjectSummary.annotation(object, ApiGroups.SITE_SPECIFIC).equals("true");
  }
}
