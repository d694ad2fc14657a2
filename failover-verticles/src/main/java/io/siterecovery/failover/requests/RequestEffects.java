package io.siterecovery.failover.requests;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.Events;
import io.siterecovery.failover.adapter.Finalizers;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.Seals;
import io.siterecovery.failover.adapter.SignedRequests;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.core.request.RequestPolicy.Step;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** Creates the objects that are derived from a request, and mirrors their status back to it. */
public final class RequestEffects {

    private final Ports ports;
    private final TenantView view;
    private final Deletions deletions;

    public RequestEffects(Ports ports, TenantView view) {
        this.ports = ports;
        this.view = view;
        this.deletions = new Deletions(ports);
    }

    public Future<?> execute(Step step) {
        return switch (step) {
            case Step.Nothing() -> Future.succeededFuture();
            case Step.Create(var at, var spec, var annotations) ->
                    SignedRequests.create(
                                    cluster(at),
                                    at.kind(),
                                    at.namespace(),
                                    at.name(),
                                    annotations,
                                    Map.of("spec", spec))
                            .onSuccess(response -> updateView(at, response))
                            .<Void>mapEmpty()
                            .recover(e -> ignoreAlreadyExists(e).mapEmpty());
            case Step.UpdateSpec(var at, var version, var spec, var generation) ->
                    cluster(at)
                            .patch(
                                    at.kind(),
                                    at.namespace(),
                                    at.name(),
                                    JsonPatch.create()
                                            .testVersion(version)
                                            .replace("/spec", spec)
                                            .add(
                                                    "/metadata/annotations/"
                                                            + JsonPatch.escape(
                                                                    RequestPolicy
                                                                            .FOLLOWS_GENERATION),
                                                    Long.toString(generation)))
                            .onSuccess(response -> updateView(at, response));
            case Step.Mirror(var at, var version, var status) ->
                    status(at, JsonPatch.create().testVersion(version).add("/status", status));
            case Step.Refuse(var at, var reason, var message) -> refuse(at, reason, message);
            case Step.AddFinalizer(var at, var observed) ->
                    withViewUpdate(
                            at,
                            cluster(at)
                                    .mergePatch(
                                            at.kind(),
                                            at.namespace(),
                                            at.name(),
                                            Finalizers.addPatch(observed)));
            case Step.RemoveFinalizer(var at, var observed) ->
                    withViewUpdate(
                            at,
                            cluster(at)
                                    .patch(
                                            at.kind(),
                                            at.namespace(),
                                            at.name(),
                                            Finalizers.patch(
                                                    observed.meta().resourceVersion(),
                                                    Finalizers.without(observed.finalizers()))));
            case Step.Cancel(var at, var version) -> setField(at, version, "cancel", true);
            case Step.Release(var at, var version) -> setField(at, version, "hold", false);
            case Step.Seal(var at, var uid) ->
                    withViewUpdate(
                            at,
                            Seals.write(
                                    cluster(at),
                                    new Events.InvolvedObject(
                                            at.kind(), at.namespace(), at.name(), uid),
                                    uid));
            case Step.Delete(var at, var uid, var reason) -> delete(at, uid, reason);
            case Step.DeleteTwin(var alias, var at, var uid) ->
                    cluster(alias)
                            .get(alias.kind(), alias.namespace(), alias.name())
                            .compose(
                                    found -> {
                                        found.ifPresent(object -> updateView(alias, object));
                                        return found.isPresent()
                                                ? Future.succeededFuture()
                                                : delete(at, uid, DeletionReason.ALIAS_DELETED);
                                    });
        };
    }

    private Future<Void> setField(ObjectRef at, String version, String field, boolean value) {
        return cluster(at)
                .patch(
                        at.kind(),
                        at.namespace(),
                        at.name(),
                        JsonPatch.create().testVersion(version).add("/spec/" + field, value))
                .onSuccess(response -> updateView(at, response))
                .<Void>mapEmpty()
                .recover(e -> refreshIfNotFound(at, e));
    }

    private Future<Void> delete(ObjectRef at, String uid, DeletionReason reason) {
        return deletions
                .delete(cluster(at), at.kind(), at.namespace(), at.name(), uid, reason)
                .onSuccess(_ -> view.deleted(key(at)))
                .recover(e -> refreshIfNotFound(at, e));
    }

    private Future<?> withViewUpdate(ObjectRef at, Future<GenericKubernetesResource> write) {
        return write.onSuccess(response -> updateView(at, response))
                .<Void>mapEmpty()
                .recover(e -> refreshIfNotFound(at, e));
    }

    private Future<?> refuse(ObjectRef at, String reason, String message) {
        boolean failover = at.kind().kind().equals(ResourceKind.FAILOVER.kind());
        Condition condition =
                new Condition(
                        failover ? "Succeeded" : "ValidationFailed",
                        failover ? "False" : "True",
                        reason,
                        message,
                        ports.clock().instant().truncatedTo(ChronoUnit.MILLIS),
                        null);
        ObjectNode status = ResourceJson.mapper().createObjectNode();
        status.set("conditions", ResourceJson.mapper().valueToTree(List.of(condition)));
        boolean request = at.kind().kind().equals(ResourceKind.PROTECTION_REQUEST.kind());
        if (request) {
            return status(
                    at,
                    JsonPatch.create()
                            .add("/status", status.put("phase", "Failed").put("message", message)));
        }
        status.put("state", "Failed");
        if (failover) {
            status.put("phase", "Failed").put("status", "Failed").put("message", message);
        }
        return status(at, JsonPatch.create().add("/status", status));
    }

    private Future<?> status(ObjectRef at, JsonPatch patch) {
        return cluster(at)
                .patchStatus(at.kind(), at.namespace(), at.name(), patch)
                .onSuccess(response -> updateView(at, response))
                .<Void>mapEmpty()
                .recover(e -> refreshIfNotFound(at, e));
    }

    /** If a write found no object, reads it again for the view. */
    private Future<Void> refreshIfNotFound(ObjectRef at, Throwable failed) {
        return isFailure(failed, Reason.NOT_FOUND)
                ? cluster(at)
                        .get(at.kind(), at.namespace(), at.name())
                        .onSuccess(
                                found ->
                                        found.ifPresentOrElse(
                                                object -> updateView(at, object),
                                                () -> view.deleted(key(at))))
                        .mapEmpty()
                : Future.failedFuture(failed);
    }

    /** Ignores AlreadyExists; the watch will report the object. */
    private static Future<?> ignoreAlreadyExists(Throwable e) {
        return isFailure(e, Reason.ALREADY_EXISTS)
                ? Future.succeededFuture()
                : Future.failedFuture(e);
    }

    private static boolean isFailure(Throwable e, Reason reason) {
        return e instanceof KubernetesFailure f && f.reason() == reason;
    }

    private void updateView(ObjectRef at, GenericKubernetesResource response) {
        ResponseFacts.store(view, key(at), response);
    }

    private static FactKey key(ObjectRef at) {
        return new FactKey(at.cluster(), at.kind().qualified(), at.namespace(), at.name());
    }

    private KubernetesApi cluster(ObjectRef at) {
        return ports.cluster(at.cluster());
    }
}
