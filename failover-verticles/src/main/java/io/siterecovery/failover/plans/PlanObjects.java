package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.SignedRequests;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads and writes the objects in {@code dr-<d>}, and keeps the view up to date with the results.
 */
final class PlanObjects {

    private final KubernetesApi quorum;
    private final TenantView view;
    private final String namespace;
    private final Deletions deletions;

    PlanObjects(DeploymentServices services) {
        this.quorum = services.ports().quorum();
        this.view = services.view();
        this.deletions = new Deletions(services.ports());
        this.namespace = services.tenant().namespace();
    }

    FactKey key(ResourceKind kind, String name) {
        return new FactKey(FactKey.QUORUM, kind.qualified(), namespace, name);
    }

    Optional<CustomResourceFact> cached(ResourceKind kind, String name) {
        return view.get(CustomResourceFact.class, FactKey.QUORUM, kind, namespace, name);
    }

    Map<String, CustomResourceFact> cached(ResourceKind kind) {
        Map<String, CustomResourceFact> all = new TreeMap<>();
        view.list(FactKey.QUORUM, kind, namespace)
                .forEach(
                        (name, fact) -> {
                            if (fact instanceof CustomResourceFact object) {
                                all.put(name, object);
                            }
                        });
        return all;
    }

    /** Asks the API server. Each kind has its own watch, so the view may lag for any of them. */
    Optional<CustomResourceFact> read(ResourceKind kind, String name) {
        return await(get(kind, name));
    }

    Future<Optional<CustomResourceFact>> get(ResourceKind kind, String name) {
        return quorum.get(kind, namespace, name)
                .map(
                        found ->
                                found.map(
                                        object ->
                                                ResponseFacts.store(
                                                        view, key(kind, name), object)));
    }

    /** Writes a status, provided that the object has not changed. */
    void writeStatus(ResourceKind kind, String name, CustomResourceFact observed, Record status) {
        JsonPatch patch =
                JsonPatch.create()
                        .testVersion(observed.meta().resourceVersion())
                        .add("/status", ResourceJson.write(status));
        await(
                ResponseFacts.storeResponse(
                        view, key(kind, name), quorum.patchStatus(kind, namespace, name, patch)));
    }

    Future<?> create(ResourceKind kind, String name, Record spec, Map<String, String> annotations) {
        return ResponseFacts.storeResponse(
                view,
                key(kind, name),
                SignedRequests.create(
                        quorum,
                        kind,
                        namespace,
                        name,
                        annotations,
                        Map.of("spec", ResourceJson.write(spec))));
    }

    /** The precondition is the UID, because a child's version changes with each of its steps. */
    Future<?> set(ResourceKind kind, String name, String uid, String field, boolean value) {
        JsonPatch patch =
                JsonPatch.create().test("/metadata/uid", uid).add("/spec/" + field, value);
        return ResponseFacts.storeResponse(
                view, key(kind, name), quorum.patch(kind, namespace, name, patch));
    }

    Future<?> delete(ResourceKind kind, String name, String uid, DeletionReason reason) {
        return ResponseFacts.evictIfNotFound(
                view,
                key(kind, name),
                deletions.delete(quorum, kind, namespace, name, uid, reason));
    }
}
