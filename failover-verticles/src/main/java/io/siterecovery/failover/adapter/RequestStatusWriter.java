package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Writes the status of one kind of request, with a resourceVersion precondition. Our finalizer is
 * present from the first status until everything created for the request has been removed.
 */
public final class RequestStatusWriter {

    private final Ports ports;
    private final TenantView view;
    private final ResourceKind kind;

    public RequestStatusWriter(Ports ports, TenantView view, ResourceKind kind) {
        this.ports = ports;
        this.view = view;
        this.kind = kind;
    }

    public Optional<CustomResourceFact> cached(FactKey at) {
        return view.get(CustomResourceFact.class, at.cluster(), kind, at.namespace(), at.name());
    }

    public void store(FactKey at, CustomResourceFact observed, JsonNode status) {
        KubernetesApi cluster = ports.cluster(at.cluster());
        CustomResourceFact held = observed;
        if (!observed.finalizers().contains(ApiGroups.FINALIZER) && !observed.meta().deleting()) {
            held =
                    updateView(
                            at,
                            cluster.mergePatch(
                                    kind,
                                    at.namespace(),
                                    at.name(),
                                    Finalizers.addPatch(observed)));
        }
        JsonPatch patch =
                JsonPatch.create()
                        .testVersion(held.meta().resourceVersion())
                        .add("/status", status);
        updateView(at, cluster.patchStatus(kind, at.namespace(), at.name(), patch));
    }

    public void removeFinalizer(FactKey at, CustomResourceFact observed) {
        if (observed.finalizers().contains(ApiGroups.FINALIZER)) {
            JsonPatch patch =
                    Finalizers.patch(
                            observed.meta().resourceVersion(),
                            Finalizers.without(observed.finalizers()));
            updateView(
                    at, ports.cluster(at.cluster()).patch(kind, at.namespace(), at.name(), patch));
        }
    }

    private CustomResourceFact updateView(FactKey at, Future<GenericKubernetesResource> write) {
        return ResponseFacts.store(view, at, await(ResponseFacts.evictIfNotFound(view, at, write)));
    }
}
