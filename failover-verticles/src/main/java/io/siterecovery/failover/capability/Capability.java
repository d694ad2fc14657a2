package io.siterecovery.failover.capability;

import io.siterecovery.failover.core.ownership.GroupId;

/**
 * One feature of a deployment, such as failovers. It owns reconcile loops and enqueues them when
 * facts change.
 */
public interface Capability {

  /** Enqueues whatever depends on the changed facts. */
  void changed(ChangeBatch batch);

  /** Enqueues a group without a known change. Called by the periodic resync. */
  default void enqueue(GroupId group) {}

  /** Releases watches and connections. The runtime has stopped the queues and loops by then. */
  default void close() {}
}
