package io.siterecovery.failover.core.group.membership;

import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import java.util.Optional;

/** Determines whether a group's resources are currently synced, and in which direction. */
public final class SyncDirection {

  private SyncDirection() {}

  /** The source and target of the sync; empty while syncing is suspended. */
  public static Optional<Direction> of(GroupObservation observed) {
    Optional<Ownership> ownership = observed.ownership().map(ObservedOwnership::ownership);
    boolean wanted =
        observed.quorumClusterListed()
            && observed.definition().filter(d -> !d.paused()).isPresent()
            && observed.sites().stream().allMatch(Site::known)
            && observed.frozenBy().isEmpty()
            && ownership.filter(o -> o.lock().isEmpty()).isPresent();
    if (!wanted || !(ownership.orElseThrow().owner() instanceof Owner.At(ClusterId from))) {
      return Optional.empty();
    }
    return observed.sites().stream()
        .map(Site::cluster)
        .filter(site -> !site.equals(from))
        .findFirst()
        .map(to -> new Direction(from, to));
  }

  /** Whether drift is corrected rather than only reported. */
  public static boolean correctsDrift(Definition definition) {
    return !"Report".equals(definition.spec().driftPolicy());
  }
}
