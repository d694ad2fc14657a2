package io.siterecovery.failover.core.group;

import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import java.util.Optional;

/** Whether a group's definitions are copied to the other site now, and from which site. */
public final class CopyDirection {

    private CopyDirection() {}

    /** Source and target site of the copies; empty while definitions are not copied. */
    public static Optional<Way> of(GroupObservation seen) {
        Optional<Ownership> ownership = seen.ownership().map(OwnershipSeen::ownership);
        boolean wanted =
                seen.hubComplete()
                        && seen.definition().filter(d -> !d.paused()).isPresent()
                        && seen.sites().stream().allMatch(Site::known)
                        && GroupPolicy.frozenBy(seen).isEmpty()
                        && ownership.filter(o -> o.lock().isEmpty()).isPresent();
        if (!wanted || !(ownership.orElseThrow().holder() instanceof Holder.At(ClusterId from))) {
            return Optional.empty();
        }
        return seen.sites().stream()
                .map(Site::cluster)
                .filter(site -> !site.equals(from))
                .findFirst()
                .map(to -> new Way(from, to));
    }

    /** Whether differences between definitions are removed, or only reported. */
    public static boolean mends(Definition definition) {
        return !"Report".equals(definition.spec().driftPolicy());
    }
}
