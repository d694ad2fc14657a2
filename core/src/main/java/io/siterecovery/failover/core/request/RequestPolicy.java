package io.siterecovery.failover.core.request;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.refusal.RequestCause;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.crd.Names;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a derived object in sync with its original: an operation in {@code dr-<d>} with the
 * Failover on a workload cluster, and a canonical object with its alias. The derived object is
 * created once, and its status is copied back to the original. Only a deletion, {@code cancel} or
 * the end of a hold changes a running operation.
 */
public final class RequestPolicy {

  /** Annotation with the generation of the original from which the spec was last copied. */
  public static final String FOLLOWS_GENERATION = ApiGroups.PREFIX + "follows-generation";

  private static final String FINISHED_AT = "finishedAt";

  /** Location of an object. */
  public record ObjectRef(String cluster, ResourceKind kind, String namespace, String name) {}

  public sealed interface Step {
    record Nothing() implements Step {}

    /** Create the derived object. */
    record Create(ObjectRef at, JsonNode spec, Map<String, String> annotations) implements Step {}

    /** Copy the original's spec to the derived object again. */
    record UpdateSpec(ObjectRef at, String resourceVersion, JsonNode spec, long generation)
        implements Step {}

    /** Copy the derived object's status to the original. */
    record Mirror(ObjectRef at, String resourceVersion, JsonNode status) implements Step {}

    /** Write to the original's status why there is no derived object. */
    record Refuse(ObjectRef at, String reason, String message) implements Step {}

    record Delete(ObjectRef at, String uid, DeletionReason reason) implements Step {}

    /** Seal the canonical object of an alias as created by the control plane. */
    record Seal(ObjectRef at, String uid) implements Step {}

    /**
     * Delete the canonical object of an alias if the alias does not exist. The watch of the aliases
     * may not have listed them yet.
     */
    record DeleteTwin(ObjectRef alias, ObjectRef at, String uid) implements Step {}

    /** Set the finalizer on the original, which keeps it until its operation has ended. */
    record AddFinalizer(ObjectRef at, CustomResourceFact observed) implements Step {}

    record RemoveFinalizer(ObjectRef at, CustomResourceFact observed) implements Step {}

    /** End the operation as soon as possible. */
    record Cancel(ObjectRef at, String resourceVersion) implements Step {}

    /** Clear the hold of the operation. */
    record Release(ObjectRef at, String resourceVersion) implements Step {}
  }

  /**
   * Decides for an alias and its twin, the canonical object of the same name.
   *
   * @param listed whether all objects of the cluster were listed, so that a missing object does not
   *     exist
   */
  public static Step alias(
      ObjectRef aliasRef,
      Optional<CustomResourceFact> alias,
      ObjectRef twinRef,
      Optional<CustomResourceFact> twin,
      boolean listed) {
    if (!listed) {
      return new Step.Nothing();
    }
    Optional<String> follows = twin.map(t -> t.meta().annotations().get(ApiGroups.ALIAS_OF));
    if (alias.isEmpty()) {
      return follows.isPresent()
              && provenance(twinRef, twin.get(), "").mayDelete()
              && !twin.get().meta().deleting()
          ? new Step.DeleteTwin(aliasRef, twinRef, twin.get().meta().uid())
          : new Step.Nothing();
    }
    CustomResourceFact original = alias.get();
    if (original.meta().deleting()) {
      return new Step.Nothing();
    }
    if (twin.isEmpty()) {
      return wasFollowed(original)
          ? new Step.Delete(aliasRef, original.meta().uid(), DeletionReason.ALIAS_DELETED)
          : new Step.Create(twinRef, original.spec(), marks(twinRef, original));
    }
    if (follows.filter(original.meta().uid()::equals).isEmpty()) {
      return refuse(
          aliasRef,
          original,
          new RequestCause.AliasConflict(
              twinRef.kind().plural() + "." + twinRef.kind().group(),
              twinRef.namespace(),
              twinRef.name()));
    }
    Step step = follow(aliasRef, original, twinRef, twin.get());
    return step instanceof Step.Nothing
            && provenance(twinRef, twin.get(), original.meta().uid()) == Provenance.UNSEALED
        ? new Step.Seal(twinRef, twin.get().meta().uid())
        : step;
  }

  private static Provenance provenance(ObjectRef at, CustomResourceFact twin, String aliasUid) {
    return Provenance.of(at.namespace(), at.name(), twin.meta(), aliasUid);
  }

  /**
   * Decides for a Failover on a workload cluster and the operation that was created from it in
   * {@code dr-<d>}. The operation is cancelled if the Failover is deleted or its {@code cancel} is
   * set, and released if its {@code hold} is cleared; other changes of the Failover have no effect.
   *
   * @param clockAhead how far the workload cluster's clock is ahead of the quorum cluster's
   */
  public static Step request(
      ObjectRef requestRef,
      CustomResourceFact request,
      ObjectRef operationRef,
      Optional<CustomResourceFact> operation,
      boolean listed,
      Duration clockAhead) {
    if (!listed) {
      return new Step.Nothing();
    }
    Optional<CustomResourceFact> ours = operation.filter(o -> madeFrom(request, o));
    boolean runs = ours.filter(o -> !hasEnded(o)).isPresent();
    if (runs && requestsCancel(request) && !ours.get().spec().path("cancel").asBoolean()) {
      return new Step.Cancel(operationRef, ours.get().meta().resourceVersion());
    }
    if (runs && !requestsCancel(request) && hasHold(ours.get()) && !hasHold(request)) {
      return new Step.Release(operationRef, ours.get().meta().resourceVersion());
    }
    if (request.meta().deleting()) {
      return hasFinalizer(request) && !runs
          ? new Step.RemoveFinalizer(requestRef, request)
          : new Step.Nothing();
    }
    if (operation.isEmpty()) {
      return followed(requestRef, request, operationRef, clockAhead);
    }
    if (ours.isEmpty()) {
      if (hasEnded(request) && hasFinalizer(request)) {
        return new Step.RemoveFinalizer(requestRef, request);
      }
      return hasEnded(operation.get())
          ? again(requestRef, request, operationRef, operation.get())
          : refuse(requestRef, request, new RequestCause.NameRunning());
    }
    if (hasEnded(request) && !haveOneEnd(request, ours.get())) {
      // The result that the user has read stays. The operation's record is older, was created
      // after the request had ended, or was restored from a backup without its status.
      return runs || !hasFinalizer(request)
          ? new Step.Nothing()
          : new Step.RemoveFinalizer(requestRef, request);
    }
    JsonNode mirrored = MirroredStatus.ofFailover(ours.get().status(), request.meta().generation());
    if (!mirrored.isEmpty() && !mirrored.equals(request.status())) {
      return new Step.Mirror(requestRef, request.meta().resourceVersion(), mirrored);
    }
    if (runs == hasFinalizer(request)) {
      return new Step.Nothing();
    }
    return runs
        ? new Step.AddFinalizer(requestRef, request)
        : new Step.RemoveFinalizer(requestRef, request);
  }

  /**
   * Whether the operation was created after its request had ended. This happens if an instance was
   * paused before it created the operation. The operation must not run, because the user was told
   * that the request has ended.
   */
  public static boolean isTooLate(
      CustomResourceFact operation, Optional<CustomResourceFact> request) {
    return request.filter(made -> madeFrom(made, operation) && hasEnded(made)).isPresent();
  }

  /** Decides for a request that has no operation, or has none any more. */
  private static Step followed(
      ObjectRef requestRef,
      CustomResourceFact request,
      ObjectRef operationRef,
      Duration clockAhead) {
    if (hasEnded(request)) {
      return hasFinalizer(request)
          ? new Step.RemoveFinalizer(requestRef, request)
          : new Step.Nothing();
    }
    int tooLong = operationRef.name().length() - Names.SUBDOMAIN_LENGTH;
    if (tooLong > 0) {
      return refuse(
          requestRef, request, new RequestCause.NameTooLong(requestRef.name().length() - tooLong));
    }
    if (wasFollowed(request)) {
      return refuse(requestRef, request, new RequestCause.OperationDeleted());
    }
    Optional<String> elsewhere = namespaceElsewhere(requestRef, request);
    if (elsewhere.isPresent()) {
      return refuse(
          requestRef,
          request,
          new RequestCause.OtherNamespace(
              requestRef.namespace(), elsewhere.get(), operationRef.namespace()));
    }
    if (isRestored(request)) {
      return refuse(requestRef, request, new RequestCause.Restored());
    }
    if (!hasFinalizer(request)) {
      // The finalizer is set before the operation is created. Otherwise the user could delete
      // the request in between, and the operation would keep running.
      return new Step.AddFinalizer(requestRef, request);
    }
    return new Step.Create(
        operationRef,
        request.spec(),
        InheritedRequest.from(
            request,
            clockAhead,
            Map.of(
                ApiGroups.ORIGIN,
                requestRef.cluster() + "/" + requestRef.namespace() + "/" + requestRef.name(),
                ApiGroups.ORIGIN_UID,
                request.meta().uid())));
  }

  /**
   * Whether a request was restored from a backup after the control plane had accepted the original:
   * the uid in the annotation is the original's.
   */
  public static boolean isRestored(CustomResourceFact request) {
    String original = request.meta().annotations().get(ApiGroups.TAKEN_ON);
    return original != null && !original.equals(request.meta().uid());
  }

  /**
   * The other namespace that a request names, if any. Users may fail over only groups of the
   * namespace in which they can create Failovers.
   */
  private static Optional<String> namespaceElsewhere(ObjectRef ref, CustomResourceFact request) {
    return Optional.of(request.spec().path("protectionGroupNamespace").asText(""))
        .filter(named -> !named.isEmpty() && !named.equals(ref.namespace()));
  }

  private static Map<String, String> marks(ObjectRef twinRef, CustomResourceFact alias) {
    Map<String, String> marks =
        Map.of(
            ApiGroups.ALIAS_OF,
            alias.meta().uid(),
            ApiGroups.SEAL,
            Provenance.pendingSeal(twinRef.namespace(), twinRef.name()),
            FOLLOWS_GENERATION,
            Long.toString(alias.meta().generation()));
    return twinRef.kind().equals(ResourceKind.FAILOVER)
        ? InheritedRequest.from(alias, Duration.ZERO, marks)
        : marks;
  }

  private static boolean madeFrom(CustomResourceFact request, CustomResourceFact operation) {
    return request.meta().uid().equals(operation.meta().annotations().get(ApiGroups.ORIGIN_UID));
  }

  /** Whether a Failover has a result. Cleanup may still follow. */
  public static boolean hasEnded(CustomResourceFact failover) {
    return failover.status().hasNonNull("state");
  }

  /** Whether an operation that has ended did more than a dry run or a refusal. */
  static boolean hasRun(CustomResourceFact operation) {
    return operation.status().path("operation").hasNonNull("closedEpoch")
        || (operation.status().path("state").asText().equals("Completed")
            && !operation.spec().path("dryRun").asBoolean());
  }

  private static boolean haveOneEnd(CustomResourceFact request, CustomResourceFact operation) {
    return hasEnded(operation)
        && request.status().path(FINISHED_AT).equals(operation.status().path(FINISHED_AT));
  }

  private static boolean requestsCancel(CustomResourceFact request) {
    return request.meta().deleting() || request.spec().path("cancel").asBoolean();
  }

  private static boolean hasHold(CustomResourceFact failover) {
    return failover.spec().path("hold").asBoolean();
  }

  private static boolean hasFinalizer(CustomResourceFact object) {
    return object.finalizers().contains(ApiGroups.FINALIZER);
  }

  /** A name cannot be reused once its Failover has run. After a refusal it can. */
  private static Step again(
      ObjectRef requestRef,
      CustomResourceFact request,
      ObjectRef operationRef,
      CustomResourceFact earlier) {
    if (!earlier.meta().annotations().containsKey(ApiGroups.ORIGIN_UID)) {
      return refuse(requestRef, request, new RequestCause.NameTakenOnQuorumCluster());
    }
    return hasRun(earlier)
        ? refuse(
            requestRef,
            request,
            new RequestCause.NameAlreadyRun(requestRef.name(), Optional.empty()))
        : new Step.Delete(operationRef, earlier.meta().uid(), DeletionReason.FAILOVER_RETRIED);
  }

  private static Step follow(
      ObjectRef aliasRef, CustomResourceFact alias, ObjectRef twinRef, CustomResourceFact twin) {
    String generation = Long.toString(alias.meta().generation());
    if (!generation.equals(twin.meta().annotations().get(FOLLOWS_GENERATION))) {
      return new Step.UpdateSpec(
          twinRef, twin.meta().resourceVersion(), alias.spec(), alias.meta().generation());
    }
    JsonNode mirrored = MirroredStatus.ofTwin(twin.status(), alias.meta().generation());
    return mirrored.isEmpty() || mirrored.equals(alias.status())
        ? new Step.Nothing()
        : new Step.Mirror(aliasRef, alias.meta().resourceVersion(), mirrored);
  }

  private static boolean wasFollowed(CustomResourceFact original) {
    return original.status().hasNonNull("observedGeneration");
  }

  private static Step refuse(ObjectRef ref, CustomResourceFact original, RequestCause cause) {
    Message message = Message.of(cause);
    String text = message.text();
    boolean reported =
        text.equals(original.status().path("message").asText())
            || MirroredStatus.hasConditionMessage(original.status(), text);
    return reported ? new Step.Nothing() : new Step.Refuse(ref, message.reason(), text);
  }

  private RequestPolicy() {}
}
