package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.FactKey;

/** The objects of one kind in one namespace of a cluster, named as in a {@link FactKey}. */
public record CollectionKey(String cluster, String kind, String namespace) {

  static CollectionKey of(FactKey key) {
    return new CollectionKey(key.cluster(), key.kind(), key.namespace());
  }
}
