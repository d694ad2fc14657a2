package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists the ProtectionRequests of a deployment. Those that cannot be read are left out. */
record RequestList(Ports ports, TenantView view) {

    Map<String, ClusterFact> facts() {
        return view.list(
                FactKey.QUORUM, ResourceKind.PROTECTION_REQUEST, ports.tenant().namespace());
    }

    List<Request> cached() {
        return facts().entrySet().stream()
                .filter(each -> each.getValue() instanceof CustomResourceFact)
                .flatMap(each -> read(each.getKey(), (CustomResourceFact) each.getValue()).stream())
                .toList();
    }

    /** Reads the requests from the API server, bypassing the view. */
    List<Request> stored() {
        return await(
                        ports.quorum()
                                .list(
                                        ResourceKind.PROTECTION_REQUEST,
                                        ports.tenant().namespace(),
                                        null))
                .stream()
                .flatMap(
                        object ->
                                read(
                                        object.getMetadata().getName(),
                                        ResponseFacts.customResource(object))
                                        .stream())
                .toList();
    }

    static Optional<Request> read(String name, CustomResourceFact fact) {
        try {
            return Optional.of(Request.of(name, fact));
        } catch (MalformedResource unreadable) {
            return Optional.empty();
        }
    }

    /** Whether the API server still has the request as the view shows it. */
    boolean isCurrent(Request request) {
        return await(
                        ports.quorum()
                                .get(
                                        ResourceKind.PROTECTION_REQUEST,
                                        ports.tenant().namespace(),
                                        request.name()))
                .map(stored -> stored.getMetadata().getResourceVersion())
                .filter(request.fact().meta().resourceVersion()::equals)
                .isPresent();
    }
}
