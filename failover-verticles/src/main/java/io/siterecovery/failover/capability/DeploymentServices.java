package io.siterecovery.failover.capability;

import io.siterecovery.failover.adapter.DrbdRequests;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.runtime.DeferredWork;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.platform.Tenant;

/**
 * The services that the capabilities of one deployment share.
 *
 * @param everythingChanged triggers a reconcile of everything, in all capabilities
 */
public record DeploymentServices(
    Ports ports,
    TenantRuntime runtime,
    Decisions decisions,
    TenantView view,
    GroupViews views,
    OwnershipStore ownerships,
    FencePolicies policies,
    FenceWrites fences,
    GroupObjects groupObjects,
    DrbdRequests drbdRequests,
    DeferredWork deferred,
    Runnable everythingChanged) {

  public Tenant tenant() {
    return ports.tenant();
  }

  public <S extends Record, T extends Record> ResourceStore<S, T> store(TypedKind<S, T> type) {
    return new ResourceStore<>(ports, view, type);
  }
}
