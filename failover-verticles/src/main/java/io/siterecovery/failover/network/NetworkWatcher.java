package io.siterecovery.failover.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.adapter.NamespaceWatches;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.group.network.KeptAddresses;
import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Debouncer;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Watches the kinds that each group's network features need, and tells the other capabilities about
 * their changes.
 */
public final class NetworkWatcher implements Capability {
  /**
   * Delay for changes of workloads outside a group. Without it, each start of a VM would enqueue
   * all groups of its namespace.
   */
  private static final Duration NEIGHBOR_DELAY = Duration.ofMillis(250);

  private static final Set<ResourceKind> WORKLOADS =
      Set.of(ResourceKind.VIRTUAL_MACHINE, ResourceKind.VIRTUAL_MACHINE_INSTANCE, ResourceKind.POD);

  private final DeploymentServices services;
  private final GroupViews views;
  private final NamespaceWatches watches;
  private final CopyCleanup cleanup;
  private final Debouncer neighbors;
  private final Set<GroupId> watching = new HashSet<>();
  private final Set<GroupId> delayed = new LinkedHashSet<>();

  public NetworkWatcher(DeploymentServices services, NamespaceWatches watches) {
    this.services = services;
    this.views = services.views();
    this.watches = watches;
    this.cleanup = new CopyCleanup(services, watches);
    this.neighbors = services.runtime().debouncer(this::reportDelayed);
  }

  @Override
  public void changed(ChangeBatch batch) {
    if (batch.everything()) {
      List.copyOf(watching).forEach(this::enqueue);
    }
    batch.redefined().forEach(this::enqueue);
  }

  @Override
  public void enqueue(GroupId group) {
    NetworkFeatures features = features(group);
    Set<ResourceKind> kinds = features.watchedKinds();
    boolean wasWatching = kinds.isEmpty() ? watching.remove(group) : !watching.add(group);
    if (wasWatching || !kinds.isEmpty()) {
      // The cleanup comes first, because it keeps the watches that the group no longer needs.
      cleanup.enqueue(group.namespace(), features.syncedKinds());
      watches.set(group, group.namespace(), kinds, (kind, object) -> changed(group, kind, object));
    }
  }

  /** Only mappings need the whole observation, which most groups are spared. */
  private NetworkFeatures features(GroupId group) {
    return services.tenant().zone().networkMappings() == null
        ? views
            .definition(group)
            .map(definition -> NetworkFeatures.of(definition.spec()))
            .orElse(NetworkFeatures.NONE)
        : NetworkFeatures.of(
            views.observe(group, services.runtime().instanceId(), services.runtime().now()));
  }

  private void changed(GroupId group, ResourceKind kind, JsonNode object) {
    String vm =
        kind.equals(ResourceKind.POD) ? KeptAddresses.vmOf(object) : ObjectSummary.name(object);
    boolean isOwn =
        WORKLOADS.contains(kind)
            && views.memberOf(group.namespace(), vm).filter(group::equals).isPresent();
    if (isOwn || ResourceKind.NETWORKING.contains(kind)) {
      services.view().network().changed(group);
    } else {
      delayed.add(group);
      neighbors.schedule(NEIGHBOR_DELAY);
    }
  }

  private void reportDelayed() {
    List<GroupId> groups = List.copyOf(delayed);
    delayed.clear();
    groups.forEach(services.view().network()::changed);
  }
}
