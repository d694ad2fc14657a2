package io.siterecovery.failover.failovers;

import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OperationLog;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.failovers.store.FailoverRecords;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;

/** The stores and clients that failovers use. */
record FailoverAdapters(
    FailoverRecords records,
    FailoverStore store,
    FailoverEffects effects,
    GroupObjects groupObjects,
    NodeTaints nodeTaints,
    OwnershipStore ownerships,
    LockLease leases,
    FieldManagerLookup fieldManagers,
    OperationLog log,
    DrbdRequests drbdRequests) {

  static FailoverAdapters of(DeploymentServices services) {
    Ports ports = services.ports();
    TenantView view = services.view();
    return new FailoverAdapters(
        new FailoverRecords(services.tenant()),
        new FailoverStore(services.store(TypedKind.FAILOVER)),
        new FailoverEffects(ports, services.policies()),
        services.groupObjects(),
        new NodeTaints(ports, view),
        services.ownerships(),
        new LockLease(
            ports,
            services.ownerships(),
            site -> view.reachability(site).filter(ReachabilityFact::reachable).isPresent(),
            services.everythingChanged(),
            services.deferred()),
        new FieldManagerLookup(ports),
        new OperationLog(ports, services.deferred()),
        services.drbdRequests());
  }
}
