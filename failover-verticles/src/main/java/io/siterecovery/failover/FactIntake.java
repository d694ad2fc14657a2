package io.siterecovery.failover;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.PlaceInMemory.Entry;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ReceivedEvent;
import java.util.Set;

/** Brings the records of a deployment's two topics into its view. */
final class FactIntake {

    /** Objects of these kinds belong to all deployments of their cluster. */
    private static final Set<String> COMMON_KINDS =
            Set.of(ResourceKind.NODE.qualified(), ResourceKind.STORAGE_CLASS.qualified());

    private final TenantView view;
    private final PlaceInMemory place;

    FactIntake(TenantView view, PlaceInMemory place) {
        this.view = view;
        this.place = place;
    }

    void fact(ReceivedEvent event) {
        if (event.data() == null || event.data() instanceof ClusterFact) {
            FactKey key = FactKey.parse(event.key());
            ClusterFact fact = (ClusterFact) event.data();
            place.offer(key, entry(key), () -> view.apply(key, fact));
        }
    }

    void drbd(ReceivedEvent event) {
        String[] key = event.key().split("/", 3);
        if (event.data() instanceof RoutedBeats beats) {
            place.offer(event.key(), Entry.IN_ORDER, () -> view.applyBeats(beats));
        } else if (key.length == 3) {
            RoutedDrbdState state = (RoutedDrbdState) event.data();
            place.offer(
                    event.key(),
                    Entry.WITH_A_PLACE,
                    () -> view.applyDrbd(key[0], key[1], key[2], state));
        }
    }

    private static Entry entry(FactKey key) {
        if (key.isReachability()) {
            return Entry.IN_ORDER;
        }
        return COMMON_KINDS.contains(key.kind()) ? Entry.WITH_A_PLACE : Entry.AT_ONCE;
    }
}
