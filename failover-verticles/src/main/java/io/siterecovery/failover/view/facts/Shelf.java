package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.FactKey;
import org.jspecify.annotations.Nullable;

/** The objects of one kind in one namespace of a cluster, named as in a {@link FactKey}. */
public record Shelf(String cluster, String kind, String namespace) {

    static Shelf of(FactKey key) {
        return new Shelf(key.cluster(), key.kind(), key.namespace());
    }

    FactKey key(String name) {
        return new FactKey(cluster, kind, namespace, name);
    }

    // The generated methods call method handles, which are slow with the first compiler.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Shelf that
                && kind.equals(that.kind)
                && cluster.equals(that.cluster)
                && namespace.equals(that.namespace);
    }

    @Override
    public int hashCode() {
        return (cluster.hashCode() * 31 + kind.hashCode()) * 31 + namespace.hashCode();
    }
}
