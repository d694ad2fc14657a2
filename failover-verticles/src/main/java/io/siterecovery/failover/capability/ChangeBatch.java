package io.siterecovery.failover.capability;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.Change;
import java.util.List;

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
}
