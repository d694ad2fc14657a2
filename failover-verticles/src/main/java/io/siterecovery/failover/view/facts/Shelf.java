package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.FactKey;

/** The objects of one kind in one namespace of a cluster, named as in a {@link FactKey}. */
public record Shelf(String cluster, String kind, String namespace) {

    static Shelf of(FactKey key) {
        return new Shelf(key.cluster(), key.kind(), key.namespace());
    }

    FactKey key(String name) {
        return new FactKey(cluster, kind, namespace, name);
    }
}
