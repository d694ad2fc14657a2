package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Optional;

/** Lists the ProtectionRequests of a deployment. Those that cannot be read are left out. */
record RequestList(Ports ports, TenantView view) {

  ResourceStore<ProtectionRequestSpec, ProtectionRequestStatus> store() {
    return new ResourceStore<>(ports, view, TypedKind.PROTECTION_REQUEST);
  }

  List<ObservedRequest> cached() {
    return store().cached().stream().flatMap(object -> read(object).stream()).toList();
  }

  /** Reads the requests from the API server, bypassing the view. */
  List<ObservedRequest> stored() {
    return await(
            ports.quorum().list(ResourceKind.PROTECTION_REQUEST, ports.tenant().namespace(), null))
        .stream()
        .map(object ->
            store().typed(object.getMetadata().getName(), ResponseFacts.customResource(object)))
        .flatMap(object -> read(object).stream())
        .toList();
  }

  static Optional<ObservedRequest> read(
      TypedResource<ProtectionRequestSpec, ProtectionRequestStatus> object) {
    try {
      return Optional.of(ObservedRequest.of(object));
    } catch (MalformedResource unreadable) {
      return Optional.empty();
    }
  }

  /** Whether the API server still has the request as the view shows it. */
  boolean isCurrent(ObservedRequest request) {
    return await(
            ports
                .quorum()
                .get(ResourceKind.PROTECTION_REQUEST, ports.tenant().namespace(), request.name()))
        .map(stored -> stored.getMetadata().getResourceVersion())
        .filter(request.fact().meta().resourceVersion()::equals)
        .isPresent();
  }
}
