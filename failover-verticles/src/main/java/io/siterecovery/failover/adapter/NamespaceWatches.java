package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.Watch;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Watches kinds in a namespace at both sites, for as long as anything asks for them. A deployment
 * whose groups use no selector and no network resources has none of these watches.
 */
public final class NamespaceWatches {
  /** Receives the changes of the kinds that it asked for. */
  public interface Listener {
    /**
     * @param object its summary; a missing node if it was deleted, or if the state of the watch has
     *     changed
     */
    void changed(ResourceKind kind, JsonNode object);
  }

  private record Interest(Set<ResourceKind> kinds, Listener listener) {}

  private record Key(ClusterId site, ResourceKind kind, String namespace) {}

  /**
   * A credential may be allowed to list a kind but not to watch it. That shows within this time.
   */
  private static final Duration WATCH_REFUSED_WITHIN = Duration.ofSeconds(2);

  private final Ports ports;
  private final TenantExecutor executor;
  private final TenantView view;
  private final Map<String, Map<Object, Interest>> interests = new HashMap<>();
  private final Map<Key, Watch> open = new HashMap<>();
  private boolean closed;

  public NamespaceWatches(Ports ports, TenantView view, TenantExecutor executor) {
    this.ports = ports;
    this.executor = executor;
    this.view = view;
  }

  /** Replaces what this owner watches in the namespace. */
  public void set(Object owner, String namespace, Set<ResourceKind> kinds, Listener listener) {
    Interest before = interests.getOrDefault(namespace, Map.of()).get(owner);
    if (closed
        || !ports.tenant().ownsNamespace(namespace)
        || kinds.equals(before == null ? Set.of() : before.kinds())) {
      return;
    }
    Map<Object, Interest> owners = interests.computeIfAbsent(namespace, _ -> new LinkedHashMap<>());
    owners.compute(
        owner, (_, _) -> kinds.isEmpty() ? null : new Interest(Set.copyOf(kinds), listener));
    for (String site : List.of(ports.tenant().primary(), ports.tenant().dr())) {
      kinds.forEach(
          kind -> open.computeIfAbsent(new Key(new ClusterId(site), kind, namespace), this::start));
      for (ResourceKind kind : before == null ? Set.<ResourceKind>of() : before.kinds()) {
        if (owners.values().stream().noneMatch(interest -> interest.kinds().contains(kind))) {
          stop(new Key(new ClusterId(site), kind, namespace));
        }
      }
    }
    if (owners.isEmpty()) {
      interests.remove(namespace);
    }
  }

  public void close() {
    closed = true;
    open.values().forEach(Watch::close);
    open.clear();
  }

  private Watch start(Key key) {
    return ports
        .cluster(key.site().name())
        .follow(
            key.kind(),
            key.kind().namespaced() ? key.namespace() : null,
            key.kind().equals(ResourceKind.POD) ? Selector.METADATA : Selector.ALL,
            new Handler(key));
  }

  private void stop(Key key) {
    Objects.requireNonNull(open.remove(key)).close();
    view.network()
        .at(key.site(), key.namespace())
        .of(key.kind())
        .objects()
        .keySet()
        .forEach(name -> mirror(key, name, null));
    view.network().forget(key.site(), key.kind(), key.namespace());
  }

  /** Syncing compares and seals these objects by their facts, like any others. */
  private void mirror(Key key, String name, @Nullable GenericKubernetesResource object) {
    if (ResourceKind.NETWORKING.contains(key.kind())) {
      view.replace(
          new FactKey(key.site().name(), key.kind().qualified(), key.namespace(), name),
          object == null ? null : ResponseFacts.configuration(object));
    }
  }

  private final class Handler implements Follower {
    private final Key key;
    private Listing.State state = Listing.State.PENDING;
    private TenantExecutor.@Nullable Timer confirmation;

    Handler(Key key) {
      this.key = key;
    }

    @Override
    public void observed(GenericKubernetesResource object) {
      String name = object.getMetadata().getName();
      mirror(key, name, object);
      store(name, ObjectSummary.of(key.kind(), KubernetesJson.tree(object)));
    }

    @Override
    public void vanished(String namespace, String name) {
      mirror(key, name, null);
      store(name, null);
    }

    private void store(String name, @Nullable JsonNode summary) {
      if (view.network().put(key.site(), new ObjectRef(key.kind(), key.namespace(), name), summary)
          && state == Listing.State.LISTED) {
        report(summary == null ? MissingNode.getInstance() : summary);
      }
    }

    @Override
    public void listed() {
      if (state == Listing.State.FORBIDDEN) {
        Watch watch = open.get(key);
        confirmation =
            executor.after(
                WATCH_REFUSED_WITHIN,
                () -> {
                  if (watch != null && watch.equals(open.get(key))) {
                    enter(Listing.State.LISTED);
                  }
                });
      } else {
        enter(Listing.State.LISTED);
      }
    }

    /**
     * An API server that is starting also returns NotFound. A kind that still had objects has not
     * been uninstalled.
     */
    @Override
    public void lost(KubernetesFailure failure) {
      if (confirmation != null) {
        confirmation.cancel();
      }
      boolean isEmpty =
          view.network().at(key.site(), key.namespace()).of(key.kind()).objects().isEmpty();
      enter(
          switch (failure.reason()) {
            case NOT_FOUND -> isEmpty ? Listing.State.NOT_INSTALLED : Listing.State.PENDING;
            case FORBIDDEN -> Listing.State.FORBIDDEN;
            case CONFLICT, ALREADY_EXISTS, INVALID, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER ->
                Listing.State.PENDING;
          });
    }

    private void enter(Listing.State next) {
      if (next != state) {
        state = next;
        view.network().setState(key.site(), key.kind(), key.namespace(), next);
        report(MissingNode.getInstance());
      }
    }

    private void report(JsonNode object) {
      for (Interest interest :
          List.copyOf(interests.getOrDefault(key.namespace(), Map.of()).values())) {
        if (interest.kinds().contains(key.kind())) {
          interest.listener().changed(key.kind(), object);
        }
      }
    }
  }
}
