package io.siterecovery.failover.view.facts;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.model.Selection;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.NetworkObservation;
import io.siterecovery.failover.core.network.RouteNeeds;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ResourceKind;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The facts that only some groups need, and that are therefore not on a topic: this instance
 * watches or computes them on demand. Confined to the deployment's context.
 */
public final class NetworkFacts {
  private record Scope(ClusterId site, String namespace) {}

  /** The objects of one watch. Decisions get a snapshot, which is made when it is first needed. */
  private static final class Watched {
    final Map<String, JsonNode> objects = new TreeMap<>();
    Listing.State state = Listing.State.PENDING;
    @Nullable Listing snapshot;

    Listing listing() {
      if (snapshot == null) {
        snapshot = new Listing(state, Collections.unmodifiableMap(new TreeMap<>(objects)));
      }
      return snapshot;
    }
  }

  private final Map<Scope, Map<ResourceKind, Watched>> locations = new HashMap<>();
  private final Map<GroupId, NetworkObservation.Dns> dns = new HashMap<>();
  private final Map<GroupId, Selection> selections = new HashMap<>();
  private final Runnable outdated;
  private final Consumer<Change> changed;

  /**
   * @param outdated invalidates cached observations
   */
  NetworkFacts(Runnable outdated, Consumer<Change> changed) {
    this.outdated = outdated;
    this.changed = changed;
  }

  public SiteObjects at(ClusterId site, String namespace) {
    Map<ResourceKind, Listing> listings = new HashMap<>();
    locations
        .getOrDefault(new Scope(site, namespace), Map.of())
        .forEach((kind, watched) -> listings.put(kind, watched.listing()));
    return new SiteObjects(listings);
  }

  /**
   * Returns whether this changed anything.
   *
   * @param summary null if the object was deleted
   */
  public boolean put(ClusterId site, ObjectRef id, @Nullable JsonNode summary) {
    Watched watched = watched(site, id.kind(), id.namespace());
    JsonNode before =
        summary == null
            ? watched.objects.remove(id.name())
            : watched.objects.put(id.name(), summary);
    if (Objects.equals(before, summary)) {
      return false;
    }
    watched.snapshot = null;
    outdated.run();
    return true;
  }

  public void setState(ClusterId site, ResourceKind kind, String namespace, Listing.State state) {
    Watched watched = watched(site, kind, namespace);
    watched.state = state;
    watched.snapshot = null;
    outdated.run();
  }

  public void forget(ClusterId site, ResourceKind kind, String namespace) {
    locations.computeIfPresent(
        new Scope(site, namespace),
        (_, kinds) -> kinds.remove(kind) != null && kinds.isEmpty() ? null : kinds);
    outdated.run();
  }

  private Watched watched(ClusterId site, ResourceKind kind, String namespace) {
    return locations
        .computeIfAbsent(new Scope(site, namespace), _ -> new HashMap<>())
        .computeIfAbsent(kind, _ -> new Watched());
  }

  /** Whether a watched route or Service at either site refers to this object. */
  boolean isNeeded(FactKey key) {
    return Stream.of(ResourceKind.SECRET, ResourceKind.CONFIG_MAP)
        .filter(kind -> kind.qualified().equals(key.kind()))
        .anyMatch(kind -> isNeeded(key.namespace(), new RouteNeeds.Need(kind, key.name())));
  }

  private boolean isNeeded(String namespace, RouteNeeds.Need need) {
    return locations.keySet().stream()
        .filter(location -> location.namespace().equals(namespace))
        .anyMatch(location -> RouteNeeds.isNeededAt(at(location.site(), namespace), need));
  }

  /** Reports that objects which concern the group have changed. */
  public void changed(GroupId group) {
    changed.accept(new Change.Group(group));
  }

  public Optional<NetworkObservation.Dns> dns(GroupId group) {
    return Optional.ofNullable(dns.get(group));
  }

  public void setDns(GroupId group, Optional<NetworkObservation.Dns> result) {
    if (!result.equals(dns(group))) {
      dns.compute(group, (_, _) -> result.orElse(null));
      outdated.run();
      changed(group);
    }
  }

  public Selection selection(GroupId group) {
    return selections.getOrDefault(group, Selection.NONE);
  }

  /** The groups whose selectors match one of these VMs, and have refused it as ambiguous. */
  public List<GroupId> refusing(String namespace, Set<String> vms) {
    return selections.keySet().stream()
        .filter(group ->
            group.namespace().equals(namespace)
                && !Collections.disjoint(vms, selection(group).ambiguous()))
        .toList();
  }

  public void setSelection(GroupId group, Selection selection) {
    if (!selection.equals(selection(group))) {
      selections.compute(group, (_, _) -> selection.equals(Selection.NONE) ? null : selection);
      outdated.run();
      changed.accept(new Change.GroupSpec(group, Set.of()));
    }
  }
}
