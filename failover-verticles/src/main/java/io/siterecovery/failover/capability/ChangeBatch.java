package io.siterecovery.failover.capability;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.Change;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The changes since the previous batch.
 *
 * @param everything whether any fact may have changed, so that everything must be reconciled
 * @param changes individual changes
 * @param groups groups affected by the individual changes
 * @param redefined the subset of {@code groups} with changes other than VMs starting or stopping
 */
public record ChangeBatch(
    boolean everything, List<Change> changes, List<GroupId> groups, List<GroupId> redefined) {

  /** The batch for a periodic resync. */
  public static final ChangeBatch EVERYTHING =
      new ChangeBatch(true, List.of(), List.of(), List.of());

  public ChangeBatch {
    changes = List.copyOf(changes);
    groups = List.copyOf(groups);
    redefined = List.copyOf(redefined);
  }

  /**
   * The names of a store's objects in {@code dr-<d>} that may have changed or been deleted. It
   * serves the kinds that arrive as {@link Change.Resource}.
   */
  public Set<String> namesIn(ResourceStore<?, ?> store) {
    Set<String> names = new LinkedHashSet<>();
    if (everything) {
      store.cached().forEach(resource -> names.add(resource.name()));
    }
    for (Change change : changes) {
      if (change instanceof Change.Resource resource
          && resource.is(store.type().kind())
          && resource.object().cluster().equals(FactKey.QUORUM)) {
        names.add(resource.object().name());
      }
    }
    return names;
  }
}
