package io.siterecovery.failover.failovers.store;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Finalizers;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Stores each operation as a Failover in {@code dr-<d>}. Its state is written before its effects
 * are carried out.
 */
public final class FailoverStore {

    private final KubernetesApi quorum;
    private final String namespace;
    private final TenantView view;

    public FailoverStore(KubernetesApi quorum, String namespace, TenantView view) {
        this.quorum = quorum;
        this.namespace = namespace;
        this.view = view;
    }

    /** Stores the next state if the Failover has not changed since it was read. */
    public Future<Void> store(Stored stored, FailoverState next, Progress progress, Instant now) {
        FailoverStatus status = FailoverStatuses.write(stored, next, progress, now);
        JsonPatch patch =
                JsonPatch.create()
                        .testVersion(stored.fact().meta().resourceVersion())
                        .add("/status", ResourceJson.write(status));
        return quorum.patchStatus(ResourceKind.FAILOVER, namespace, stored.order().name(), patch)
                .onSuccess(answer -> taken(stored.order().name(), answer))
                .<Void>mapEmpty()
                .recover(e -> readAgain(stored.order().name(), e));
    }

    /** Whether the Failover has our finalizer. */
    public static boolean isHeld(CustomResourceFact failover) {
        return failover.finalizers().contains(ApiGroups.FINALIZER);
    }

    /** Adds our finalizer. The Failover is then deleted only after {@link #removeFinalizer}. */
    public Future<Void> hold(String name, CustomResourceFact failover) {
        return kept(
                name,
                quorum.mergePatch(
                        ResourceKind.FAILOVER, namespace, name, Finalizers.hold(failover)));
    }

    public Future<Void> removeFinalizer(String name, CustomResourceFact failover) {
        JsonPatch patch =
                Finalizers.patch(
                        failover.meta().resourceVersion(),
                        Finalizers.without(failover.finalizers()));
        return kept(name, quorum.patch(ResourceKind.FAILOVER, namespace, name, patch));
    }

    private Future<Void> kept(String name, Future<GenericKubernetesResource> write) {
        return write.onSuccess(answer -> taken(name, answer))
                .<Void>mapEmpty()
                .recover(e -> readAgain(name, e));
    }

    /** If a write failed because the Failover has changed, reads it again for the view. */
    private Future<Void> readAgain(String name, Throwable failed) {
        boolean lost =
                failed instanceof KubernetesFailure f
                        && (f.reason() == Reason.CONFLICT || f.reason() == Reason.NOT_FOUND);
        if (!lost) {
            return Future.failedFuture(failed);
        }
        return quorum.get(ResourceKind.FAILOVER, namespace, name)
                .compose(
                        found -> {
                            found.ifPresentOrElse(o -> taken(name, o), () -> gone(name));
                            return Future.failedFuture(failed);
                        });
    }

    private void taken(String name, GenericKubernetesResource answer) {
        ResponseFacts.take(view, key(name), answer);
    }

    private void gone(String name) {
        view.deleted(key(name));
    }

    private FactKey key(String name) {
        return new FactKey(FactKey.QUORUM, ResourceKind.FAILOVER.qualified(), namespace, name);
    }

    /** Reads a Failover from the API server. */
    public Future<Optional<CustomResourceFact>> read(String name) {
        return quorum.get(ResourceKind.FAILOVER, namespace, name)
                .map(
                        found -> {
                            found.ifPresentOrElse(o -> taken(name, o), () -> gone(name));
                            return found.map(ResponseFacts::customResource);
                        });
    }

    /** The Failover as the view has it. */
    public Optional<CustomResourceFact> seen(String name) {
        return view.get(
                CustomResourceFact.class, FactKey.QUORUM, ResourceKind.FAILOVER, namespace, name);
    }

    /** The name of a state in the status. */
    public static String step(FailoverState state) {
        return FailoverStatuses.step(state);
    }

    /** The plan of a state, if it has one. */
    public static Optional<FailoverPlan> planOf(FailoverState state) {
        return Optional.ofNullable(FailoverStatuses.planOf(state));
    }

    /** Whether storing the same state again would change the message or the progress. */
    public boolean wouldChange(Stored stored, FailoverState same, Progress progress) {
        return !message(stored, same, progress).equals(stored.status().message())
                || (!progress.members().isEmpty()
                        && !progress.members().equals(stored.status().virtualMachines()));
    }

    /** The message that is stored with a state. */
    public static String message(Stored stored, FailoverState next, Progress progress) {
        DataLoss loss = FailoverStatuses.loss(stored.status(), next, progress);
        return FailoverStatuses.message(stored.order(), next, loss, progress.holdup());
    }

    /** Data loss and overrides by name, for readers of records. */
    public static Map<String, String> details(
            Stored stored, FailoverState next, Progress progress) {
        DataLoss loss = FailoverStatuses.loss(stored.status(), next, progress);
        Map<String, String> details = new LinkedHashMap<>();
        String orderer = FailoverStatuses.orderedBy(stored.status(), progress);
        if (orderer != null) {
            details.put("orderedBy", orderer);
        }
        if (progress.program() != null) {
            details.put("forcedThrough", progress.program() + " (unverified)");
        }
        if (loss != null) {
            details.put("dataLoss", loss.verdict());
            if (loss.bytes() != null) {
                details.put("dataLossBytes", loss.bytes().toString());
            }
            if (loss.since() != null) {
                details.put("inSyncAt", loss.since().toString());
            }
        }
        return details;
    }
}
