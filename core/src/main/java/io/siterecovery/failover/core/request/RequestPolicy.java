package io.siterecovery.failover.core.request;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.crd.Names;
import java.util.Map;
import java.util.Optional;

/**
 * Decides how one object follows another: an operation in {@code dr-<d>} follows the Failover on a
 * workload cluster, and a canonical object follows its alias. The follower is created once, and its
 * status is copied back to the original. Only a deletion or {@code cancel} of the original changes
 * a running operation.
 */
public final class RequestPolicy {

    /**
     * Annotation with the generation of the original from which the follower's spec was last
     * copied.
     */
    public static final String FOLLOWS_GENERATION = ApiGroups.PREFIX + "follows-generation";

    private static final String FINISHED_AT = "finishedAt";

    /** Location of an object. */
    public record Place(String cluster, ResourceKind kind, String namespace, String name) {}

    public sealed interface Step {
        record Nothing() implements Step {}

        /** Create the follower. */
        record Make(Place at, JsonNode spec, Map<String, String> annotations) implements Step {}

        /** Copy the original's spec to the follower again. */
        record Respec(Place at, String resourceVersion, JsonNode spec, long generation)
                implements Step {}

        /** Copy the follower's status to the original. */
        record Mirror(Place at, String resourceVersion, JsonNode status) implements Step {}

        /** Write to the original's status why there is no follower. */
        record Refuse(Place at, String reason, String message) implements Step {}

        record Delete(Place at, String uid, DeletionReason reason) implements Step {}

        /** Mark the twin of an alias as the very object that the control plane created. */
        record Seal(Place at, String uid) implements Step {}

        /**
         * Delete the twin of an alias if the alias does not exist. The watch of the aliases may not
         * have listed them yet.
         */
        record DeleteTwin(Place alias, Place at, String uid) implements Step {}

        /** Set the finalizer on the original, which keeps it until its operation has ended. */
        record Hold(Place at, CustomResourceFact seen) implements Step {}

        record RemoveFinalizer(Place at, CustomResourceFact seen) implements Step {}

        /** End the operation as soon as possible. */
        record Cancel(Place at, String resourceVersion) implements Step {}
    }

    /**
     * Decides for an alias and its canonical twin of the same name.
     *
     * @param listed whether all objects of the cluster were listed, so that a missing object does
     *     not exist
     */
    public static Step alias(
            Place aliasPlace,
            Optional<CustomResourceFact> alias,
            Place twinPlace,
            Optional<CustomResourceFact> twin,
            boolean listed) {
        if (!listed) {
            return new Step.Nothing();
        }
        Optional<String> follows = twin.map(t -> t.meta().annotations().get(ApiGroups.ALIAS_OF));
        if (alias.isEmpty()) {
            return follows.isPresent()
                            && provenance(twinPlace, twin.get(), "").mayDelete()
                            && !twin.get().meta().deleting()
                    ? new Step.DeleteTwin(aliasPlace, twinPlace, twin.get().meta().uid())
                    : new Step.Nothing();
        }
        CustomResourceFact original = alias.get();
        if (original.meta().deleting()) {
            return new Step.Nothing();
        }
        if (twin.isEmpty()) {
            return wasFollowed(original)
                    ? new Step.Delete(
                            aliasPlace, original.meta().uid(), DeletionReason.ALIAS_DELETED)
                    : new Step.Make(twinPlace, original.spec(), marks(twinPlace, original));
        }
        if (follows.filter(original.meta().uid()::equals).isEmpty()) {
            return refuse(
                    aliasPlace,
                    original,
                    "AlreadyExists",
                    ("%s %s/%s exists already and does not come from this object; change that one"
                                    + " or delete it")
                            .formatted(
                                    twinPlace.kind().plural() + "." + twinPlace.kind().group(),
                                    twinPlace.namespace(),
                                    twinPlace.name()));
        }
        Step step = follow(aliasPlace, original, twinPlace, twin.get());
        return step instanceof Step.Nothing
                        && provenance(twinPlace, twin.get(), original.meta().uid())
                                == Provenance.UNSEALED
                ? new Step.Seal(twinPlace, twin.get().meta().uid())
                : step;
    }

    private static Provenance provenance(Place at, CustomResourceFact twin, String aliasUid) {
        return Provenance.of(at.namespace(), at.name(), twin.meta(), aliasUid);
    }

    /**
     * Decides for a Failover on a workload cluster and the operation that was created from it in
     * {@code dr-<d>}. The operation is cancelled if the Failover is deleted or its {@code cancel}
     * is set; other changes of the Failover have no effect.
     */
    public static Step request(
            Place requestPlace,
            CustomResourceFact request,
            Place operationPlace,
            Optional<CustomResourceFact> operation,
            boolean listed) {
        if (!listed) {
            return new Step.Nothing();
        }
        Optional<CustomResourceFact> ours = operation.filter(o -> madeFrom(request, o));
        boolean runs = ours.filter(o -> !hasEnded(o)).isPresent();
        if (runs && wishesEnd(request) && !ours.get().spec().path("cancel").asBoolean()) {
            return new Step.Cancel(operationPlace, ours.get().meta().resourceVersion());
        }
        if (request.meta().deleting()) {
            return isHeld(request) && !runs
                    ? new Step.RemoveFinalizer(requestPlace, request)
                    : new Step.Nothing();
        }
        if (operation.isEmpty()) {
            return followed(requestPlace, request, operationPlace);
        }
        if (ours.isEmpty()) {
            if (hasEnded(request) && isHeld(request)) {
                return new Step.RemoveFinalizer(requestPlace, request);
            }
            return hasEnded(operation.get())
                    ? again(requestPlace, request, operationPlace, operation.get())
                    : refuse(
                            requestPlace,
                            request,
                            "NameUsed",
                            "a Failover of this name is running; use another name");
        }
        if (hasEnded(request) && !haveOneEnd(request, ours.get())) {
            // The result that the user has read stays. The operation's record is older, was created
            // after the request had ended, or was restored from a backup without its status.
            return runs || !isHeld(request)
                    ? new Step.Nothing()
                    : new Step.RemoveFinalizer(requestPlace, request);
        }
        JsonNode mirrored =
                MirroredStatus.ofFailover(ours.get().status(), request.meta().generation());
        if (!mirrored.isEmpty() && !mirrored.equals(request.status())) {
            return new Step.Mirror(requestPlace, request.meta().resourceVersion(), mirrored);
        }
        if (runs == isHeld(request)) {
            return new Step.Nothing();
        }
        return runs
                ? new Step.Hold(requestPlace, request)
                : new Step.RemoveFinalizer(requestPlace, request);
    }

    /**
     * Whether the operation was created after its request had ended. This happens if an instance
     * was paused before it created the operation. The operation must not run, because the user was
     * told that the request has ended.
     */
    public static boolean isTooLate(
            CustomResourceFact operation, Optional<CustomResourceFact> request) {
        return request.filter(made -> madeFrom(made, operation) && hasEnded(made)).isPresent();
    }

    /** Decides for a request that has no operation, or has none any more. */
    private static Step followed(
            Place requestPlace, CustomResourceFact request, Place operationPlace) {
        if (hasEnded(request)) {
            return isHeld(request)
                    ? new Step.RemoveFinalizer(requestPlace, request)
                    : new Step.Nothing();
        }
        int tooLong = operationPlace.name().length() - Names.SUBDOMAIN_LENGTH;
        if (tooLong > 0) {
            return refuse(
                    requestPlace,
                    request,
                    "NameTooLong",
                    ("on the quorum cluster it is called by its cluster and namespace, too, and"
                                    + " that is too long; use a name of at most %d characters")
                            .formatted(requestPlace.name().length() - tooLong));
        }
        if (wasFollowed(request)) {
            return refuse(
                    requestPlace,
                    request,
                    "Cancelled",
                    "its operation on the quorum cluster was deleted; make a new one");
        }
        Optional<String> elsewhere = namespaceElsewhere(requestPlace, request);
        if (elsewhere.isPresent()) {
            return refuse(
                    requestPlace,
                    request,
                    "OtherNamespace",
                    ("a Failover made on a workload cluster moves a group of its own namespace, %s;"
                                    + " make this one in %s, or in %s on the quorum cluster")
                            .formatted(
                                    requestPlace.namespace(),
                                    elsewhere.get(),
                                    operationPlace.namespace()));
        }
        if (isRestored(request)) {
            return refuse(requestPlace, request, "Stale", FailoverOrder.RESTORED);
        }
        if (!isHeld(request)) {
            // The finalizer is set before the operation is created. Otherwise the user could delete
            // the request in between, and the operation would run on.
            return new Step.Hold(requestPlace, request);
        }
        return new Step.Make(
                operationPlace,
                request.spec(),
                InheritedOrder.from(
                        request,
                        Map.of(
                                ApiGroups.ORIGIN,
                                requestPlace.cluster()
                                        + "/"
                                        + requestPlace.namespace()
                                        + "/"
                                        + requestPlace.name(),
                                ApiGroups.ORIGIN_UID,
                                request.meta().uid())));
    }

    /**
     * Whether an order was restored from a backup after the control plane had accepted the
     * original: the uid in the annotation is the original's.
     */
    public static boolean isRestored(CustomResourceFact order) {
        String original = order.meta().annotations().get(ApiGroups.TAKEN_ON);
        return original != null && !original.equals(order.meta().uid());
    }

    /**
     * The other namespace that a request names, if any. Users may order only for groups of the
     * namespace in which they can create Failovers.
     */
    private static Optional<String> namespaceElsewhere(Place place, CustomResourceFact request) {
        return Optional.of(request.spec().path("protectionGroupNamespace").asText(""))
                .filter(named -> !named.isEmpty() && !named.equals(place.namespace()));
    }

    private static Map<String, String> marks(Place twinPlace, CustomResourceFact alias) {
        Map<String, String> marks =
                Map.of(
                        ApiGroups.ALIAS_OF,
                        alias.meta().uid(),
                        ApiGroups.SEAL,
                        Provenance.pendingSeal(twinPlace.namespace(), twinPlace.name()),
                        FOLLOWS_GENERATION,
                        Long.toString(alias.meta().generation()));
        return twinPlace.kind().equals(ResourceKind.FAILOVER)
                ? InheritedOrder.from(alias, marks)
                : marks;
    }

    private static boolean madeFrom(CustomResourceFact request, CustomResourceFact operation) {
        return request.meta()
                .uid()
                .equals(operation.meta().annotations().get(ApiGroups.ORIGIN_UID));
    }

    /** Whether a Failover has a result. Work to clean up may still follow. */
    public static boolean hasEnded(CustomResourceFact failover) {
        return failover.status().hasNonNull("state");
    }

    /** Whether an operation that has ended did more than a dry run or a refusal. */
    static boolean wasCarriedOut(CustomResourceFact operation) {
        return operation.status().path("operation").hasNonNull("closedEpoch")
                || (operation.status().path("state").asText().equals("Completed")
                        && !operation.spec().path("dryRun").asBoolean());
    }

    private static boolean haveOneEnd(CustomResourceFact request, CustomResourceFact operation) {
        return hasEnded(operation)
                && request.status().path(FINISHED_AT).equals(operation.status().path(FINISHED_AT));
    }

    private static boolean wishesEnd(CustomResourceFact request) {
        return request.meta().deleting() || request.spec().path("cancel").asBoolean();
    }

    private static boolean isHeld(CustomResourceFact object) {
        return object.finalizers().contains(ApiGroups.FINALIZER);
    }

    /**
     * A name is used up if its Failover was carried out. After a refusal the same name may be used
     * again.
     */
    private static Step again(
            Place requestPlace,
            CustomResourceFact request,
            Place operationPlace,
            CustomResourceFact earlier) {
        if (!earlier.meta().annotations().containsKey(ApiGroups.ORIGIN_UID)) {
            return refuse(
                    requestPlace,
                    request,
                    "NameUsed",
                    "a user has created a Failover of this name on the quorum cluster; use another name");
        }
        return wasCarriedOut(earlier)
                ? refuse(
                        requestPlace,
                        request,
                        "NameUsed",
                        "a Failover of this name was carried out before; use another name")
                : new Step.Delete(
                        operationPlace, earlier.meta().uid(), DeletionReason.FAILOVER_RETRIED);
    }

    private static Step follow(
            Place aliasPlace, CustomResourceFact alias, Place twinPlace, CustomResourceFact twin) {
        String generation = Long.toString(alias.meta().generation());
        if (!generation.equals(twin.meta().annotations().get(FOLLOWS_GENERATION))) {
            return new Step.Respec(
                    twinPlace,
                    twin.meta().resourceVersion(),
                    alias.spec(),
                    alias.meta().generation());
        }
        JsonNode mirrored = MirroredStatus.ofTwin(twin.status(), alias.meta().generation());
        return mirrored.isEmpty() || mirrored.equals(alias.status())
                ? new Step.Nothing()
                : new Step.Mirror(aliasPlace, alias.meta().resourceVersion(), mirrored);
    }

    private static boolean wasFollowed(CustomResourceFact original) {
        return original.status().hasNonNull("observedGeneration");
    }

    private static Step refuse(
            Place place, CustomResourceFact original, String reason, String message) {
        boolean said =
                message.equals(original.status().path("message").asText())
                        || MirroredStatus.conditionSays(original.status(), message);
        return said ? new Step.Nothing() : new Step.Refuse(place, reason, message);
    }

    private RequestPolicy() {}
}
