package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.Facts;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The API calls for one custom resource. Every response is stored in the view, so the next
 * reconcile does not wait for the watch. An object that a write finds to be gone is evicted, as
 * {@link ResponseFacts#evictIfNotFound} describes.
 */
public final class ResourceHandle {

  private final Ports ports;
  private final TenantView view;
  private final KubernetesApi api;
  private final ObjectRef ref;
  private final FactKey key;

  public ResourceHandle(Ports ports, TenantView view, ObjectRef ref) {
    this.ports = ports;
    this.view = view;
    this.api = ports.cluster(ref.cluster());
    this.ref = ref;
    this.key = Facts.key(ref);
  }

  /**
   * Reads the object from the API server. An empty result evicts nothing, because it may only mean
   * that the kind is not served yet.
   */
  public Future<Optional<CustomResourceFact>> read() {
    return api.get(ref.kind(), ref.namespace(), ref.name())
        .map(found -> found.map(this::updateView));
  }

  /** Creates the object. A request names the control plane as its requester. */
  public Future<CustomResourceFact> create(JsonNode spec, Map<String, String> annotations) {
    return write(
        SignedRequests.create(
            api, ref.kind(), ref.namespace(), ref.name(), annotations, Map.of("spec", spec)));
  }

  public Future<CustomResourceFact> create(GenericKubernetesResource object) {
    return write(api.create(ref.kind(), object));
  }

  public Future<CustomResourceFact> patch(JsonPatch patch) {
    return write(api.patch(ref.kind(), ref.namespace(), ref.name(), patch));
  }

  public Future<CustomResourceFact> mergePatch(ObjectNode patch) {
    return write(api.mergePatch(ref.kind(), ref.namespace(), ref.name(), patch));
  }

  /**
   * Sets a flag in the spec. The precondition is the UID, because an operation's version changes
   * with each of its steps.
   */
  public Future<CustomResourceFact> setFlag(String uid, String field, boolean value) {
    return patch(JsonPatch.create().test("/metadata/uid", uid).add("/spec/" + field, value));
  }

  public Future<CustomResourceFact> seal(String uid) {
    return write(Seals.write(api, involved(uid), uid));
  }

  /** Replaces the status, provided that the object still has this resourceVersion. */
  public Future<CustomResourceFact> writeStatus(String version, JsonNode status) {
    return patchStatus(JsonPatch.create().testVersion(version).add("/status", status));
  }

  /** Replaces a status on which no decision depends, without a precondition. */
  public Future<CustomResourceFact> overwriteStatus(JsonNode status) {
    return patchStatus(JsonPatch.create().add("/status", status));
  }

  /**
   * Adds our finalizer to a request and marks it as accepted. A restored request keeps its
   * annotation, which identifies the original.
   */
  public Future<CustomResourceFact> addFinalizer(CustomResourceFact observed) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.put("resourceVersion", observed.meta().resourceVersion());
    ArrayNode finalizers = metadata.putArray("finalizers");
    observed.finalizers().forEach(finalizers::add);
    finalizers.add(ApiGroups.FINALIZER);
    if (!observed.meta().annotations().containsKey(ApiGroups.TAKEN_ON)) {
      metadata.putObject("annotations").put(ApiGroups.TAKEN_ON, observed.meta().uid());
    }
    return mergePatch(patch);
  }

  public Future<CustomResourceFact> removeFinalizer(CustomResourceFact observed) {
    List<String> others =
        observed.finalizers().stream().filter(f -> !f.equals(ApiGroups.FINALIZER)).toList();
    return patch(
        JsonPatch.create()
            .testVersion(observed.meta().resourceVersion())
            .add("/metadata/finalizers", others));
  }

  /** Deletes the object with this UID. It stays in the view, because a finalizer may keep it. */
  public Future<Void> delete(String uid, DeletionReason reason) {
    return ResponseFacts.evictIfNotFound(
        view,
        key,
        new Deletions(ports).delete(api, ref.kind(), ref.namespace(), ref.name(), uid, reason));
  }

  public Future<Void> deleteUnchanged(String uid, String version, DeletionReason reason) {
    return ResponseFacts.evictIfNotFound(
        view, key, new Deletions(ports).deleteUnchanged(api, involved(uid), version, reason));
  }

  public CustomResourceFact updateView(GenericKubernetesResource response) {
    return ResponseFacts.store(view, key, response);
  }

  /** Removes a deleted object from the view ahead of the watch. */
  public void evict() {
    view.deleted(key);
  }

  /** Counts a call as successful if it found that the object is gone. */
  public Future<Void> unlessGone(Future<?> call) {
    return call.<Void>mapEmpty()
        .recover(
            e -> ResponseFacts.isGone(key, e) ? Future.succeededFuture() : Future.failedFuture(e));
  }

  /** Counts a create as successful if the object exists. The watch will report it. */
  public static Future<Void> unlessExists(Future<?> create) {
    return create
        .<Void>mapEmpty()
        .recover(e ->
            e instanceof KubernetesFailure f && f.reason() == Reason.ALREADY_EXISTS
                ? Future.succeededFuture()
                : Future.failedFuture(e));
  }

  /** Records an Event about the object. */
  public void recordEvent(String uid, String reason, String message, boolean warning, Instant now) {
    new KubernetesEvents(ports).write(api, involved(uid), reason, message, warning, now);
  }

  private Future<CustomResourceFact> patchStatus(JsonPatch patch) {
    return write(api.patchStatus(ref.kind(), ref.namespace(), ref.name(), patch));
  }

  private Future<CustomResourceFact> write(Future<GenericKubernetesResource> call) {
    return ResponseFacts.evictIfNotFound(view, key, call).map(this::updateView);
  }

  private KubernetesEvents.InvolvedObject involved(String uid) {
    return new KubernetesEvents.InvolvedObject(ref.kind(), ref.namespace(), ref.name(), uid);
  }
}
