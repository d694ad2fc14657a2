package io.siterecovery.failover.failovers.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.Objects;
import java.util.Optional;

/**
 * Stores each operation as a Failover in {@code dr-<d>}. A state is always stored before its
 * effects run.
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
        return replace(
                stored, ResourceJson.write(FailoverStatuses.write(stored, next, progress, now)));
    }

    /** Replaces the loss of a finished Failover, if that has not changed since it was read. */
    public Future<Void> storeLoss(Stored stored, DataLoss loss) {
        return replace(stored, FailoverStatuses.withLoss(stored, loss));
    }

    private Future<Void> replace(Stored stored, ObjectNode status) {
        JsonPatch patch =
                JsonPatch.create()
                        .testVersion(stored.fact().meta().resourceVersion())
                        .add("/status", status);
        return quorum.patchStatus(ResourceKind.FAILOVER, namespace, stored.order().name(), patch)
                .onSuccess(response -> updateView(stored.order().name(), response))
                .<Void>mapEmpty()
                .recover(e -> refreshOnConflict(stored.order().name(), e));
    }

    /** Whether the Failover has our finalizer. */
    public static boolean hasFinalizer(CustomResourceFact failover) {
        return failover.finalizers().contains(ApiGroups.FINALIZER);
    }

    /** Adds our finalizer. The Failover is then deleted only after {@link #removeFinalizer}. */
    public Future<Void> addFinalizer(String name, CustomResourceFact failover) {
        return withViewUpdate(
                name,
                quorum.mergePatch(
                        ResourceKind.FAILOVER, namespace, name, Finalizers.addPatch(failover)));
    }

    public Future<Void> removeFinalizer(String name, CustomResourceFact failover) {
        JsonPatch patch =
                Finalizers.patch(
                        failover.meta().resourceVersion(),
                        Finalizers.without(failover.finalizers()));
        return withViewUpdate(name, quorum.patch(ResourceKind.FAILOVER, namespace, name, patch));
    }

    private Future<Void> withViewUpdate(String name, Future<GenericKubernetesResource> write) {
        return write.onSuccess(response -> updateView(name, response))
                .<Void>mapEmpty()
                .recover(e -> refreshOnConflict(name, e));
    }

    /** If a write failed because the Failover has changed, reads it again for the view. */
    private Future<Void> refreshOnConflict(String name, Throwable failed) {
        boolean lost =
                failed instanceof KubernetesFailure f
                        && (f.reason() == Reason.CONFLICT || f.reason() == Reason.NOT_FOUND);
        if (!lost) {
            return Future.failedFuture(failed);
        }
        return quorum.get(ResourceKind.FAILOVER, namespace, name)
                .compose(
                        found -> {
                            found.ifPresentOrElse(
                                    o -> updateView(name, o), () -> removeFromView(name));
                            return Future.failedFuture(failed);
                        });
    }

    private void updateView(String name, GenericKubernetesResource response) {
        ResponseFacts.store(view, key(name), response);
    }

    private void removeFromView(String name) {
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
                            found.ifPresentOrElse(
                                    o -> updateView(name, o), () -> removeFromView(name));
                            return found.map(ResponseFacts::customResource);
                        });
    }

    /** The Failover from the view, which may lag. */
    public Optional<CustomResourceFact> cached(String name) {
        return view.get(
                CustomResourceFact.class, FactKey.QUORUM, ResourceKind.FAILOVER, namespace, name);
    }

    /** The plan of a state, if it has one. */
    public static Optional<FailoverPlan> planOf(FailoverState state) {
        return Optional.ofNullable(FailoverStatuses.planOf(state));
    }

    /** Whether storing the same state again would change the message or the progress. */
    public boolean wouldChange(Stored stored, FailoverState same, Progress progress) {
        return !message(stored, same, progress).equals(stored.status().message())
                || !Objects.equals(
                        FailoverStatuses.manualCommands(same, progress),
                        stored.status().manualCommands())
                || (progress.discardedBytes() != null && stored.status().discardedBytes() == null)
                || (!progress.members().isEmpty()
                        && !progress.members().equals(stored.status().virtualMachines()));
    }

    /** The message that is stored with a state. */
    public static String message(Stored stored, FailoverState next, Progress progress) {
        DataLoss loss = FailoverStatuses.loss(stored.status(), next, progress);
        return FailoverStatuses.message(stored.order(), next, loss, progress.blockedBy());
    }

    /** Data loss and overrides as key-value pairs, for event consumers. */
    public static Map<String, String> details(
            Stored stored, FailoverState next, Progress progress) {
        DataLoss loss = FailoverStatuses.loss(stored.status(), next, progress);
        Map<String, String> details = new LinkedHashMap<>();
        String requester = FailoverStatuses.orderedBy(stored.status(), progress);
        if (requester != null) {
            details.put("orderedBy", requester);
        }
        if (progress.client() != null) {
            details.put("forcedThrough", progress.client() + " (unverified)");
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
