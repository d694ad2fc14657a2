package io.siterecovery.platform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The API of one cluster. Every call has a deadline and is sent once; the caller decides about
 * retries. Futures fail with {@link KubernetesFailure} only.
 */
public interface KubernetesApi {

  /** The deployment's name for the cluster; {@code quorum} for the quorum cluster. */
  String name();

  /** Identifies the cluster and our user there. The result is cached. */
  Future<ClusterIdentity> identify();

  /** Reads the current state of an object from the API server. */
  Future<Optional<GenericKubernetesResource>> get(ResourceKind kind, String namespace, String name);

  /**
   * Reads an object that a watch has reported. The API server is not asked while the reported
   * object is cached.
   *
   * @param resourceVersion as reported; if the object has changed since, either version may be
   *     returned
   */
  default Future<Optional<GenericKubernetesResource>> get(
      ResourceKind kind, String namespace, String name, String resourceVersion) {
    return get(kind, namespace, name);
  }

  /**
   * Reads the current state of all objects of a kind.
   *
   * @param namespace null: all namespaces
   */
  Future<List<GenericKubernetesResource>> list(
      ResourceKind kind, @Nullable String namespace, @Nullable String labelSelector);

  /**
   * The names of all objects that currently match a predicate. Only the names are kept in memory,
   * so this suits long lists with few matches.
   *
   * @param namespace null: all namespaces
   * @param condition tested on the whole object
   */
  default Future<List<String>> find(
      ResourceKind kind,
      @Nullable String namespace,
      @Nullable String labelSelector,
      Predicate<JsonNode> condition) {
    return list(kind, namespace, labelSelector)
        .map(found ->
            found.stream()
                .filter(object -> condition.test(KubernetesJson.tree(object)))
                .map(object -> object.getMetadata().getName())
                .toList());
  }

  Future<GenericKubernetesResource> create(ResourceKind kind, GenericKubernetesResource object);

  /** Applies a JSON Patch in one request: all of it or nothing. */
  Future<GenericKubernetesResource> patch(
      ResourceKind kind, String namespace, String name, JsonPatch patch);

  Future<GenericKubernetesResource> patchStatus(
      ResourceKind kind, String namespace, String name, JsonPatch patch);

  /** Tests a creation, admission policies included. Nothing is stored. */
  Future<GenericKubernetesResource> dryRunCreate(
      ResourceKind kind, GenericKubernetesResource object);

  /** Tests a patch, admission policies included. Nothing is stored. */
  Future<GenericKubernetesResource> dryRunPatch(
      ResourceKind kind, String namespace, String name, JsonPatch patch);

  Future<GenericKubernetesResource> mergePatch(
      ResourceKind kind, String namespace, String name, ObjectNode patch);

  /**
   * Deletes an object.
   *
   * @param uid deletes only the object with this uid; null: any of this name
   */
  Future<Void> delete(ResourceKind kind, String namespace, String name, @Nullable String uid);

  /**
   * Deletes an object only if it still has this version. An object that another writer has changed
   * since stays.
   */
  Future<Void> deleteUnchanged(
      ResourceKind kind, String namespace, String name, String resourceVersion);

  /**
   * Asks whether our user has a permission for an object, which need not exist.
   *
   * @param verb as in an RBAC rule
   */
  default Future<Boolean> isAllowed(String verb, ResourceKind kind, String namespace, String name) {
    return Future.failedFuture(
        new KubernetesFailure(
            KubernetesFailure.Reason.OTHER, 0, "cannot review access to " + name));
  }

  /** Reads a path that is not an object, for example a subresource of KubeVirt's. */
  default Future<JsonNode> read(String path) {
    return Future.failedFuture(
        new KubernetesFailure(KubernetesFailure.Reason.OTHER, 0, "cannot read " + path));
  }

  /** Sends a PUT request to a path that is not an object, for example a KubeVirt subresource. */
  default Future<Void> put(String path, ObjectNode body) {
    return Future.failedFuture(
        new KubernetesFailure(KubernetesFailure.Reason.OTHER, 0, "cannot PUT " + path));
  }

  /**
   * Deletes a Pod with a one-second grace period, if it still has this UID. The object remains
   * until the kubelet confirms that the Pod has terminated.
   */
  default Future<Void> endPod(String namespace, String name, String uid) {
    return Future.failedFuture(
        new KubernetesFailure(KubernetesFailure.Reason.OTHER, 0, "cannot delete Pod " + name));
  }

  /**
   * Calls an in-cluster HTTP service through the API server proxy, so that the service needs no
   * external address or credential. A response from the service never fails the future, even if it
   * has an error status.
   */
  default Future<ServiceAnswer> callService(ServiceRequest request) {
    return Future.failedFuture(
        new KubernetesFailure(
            KubernetesFailure.Reason.OTHER, 0, "cannot call " + request.service()));
  }

  /**
   * Watches a kind. The handler receives all existing objects, then every change.
   *
   * @param namespace null: all namespaces
   */
  Watch follow(ResourceKind kind, @Nullable String namespace, Selector selector, Follower follower);

  /** When the client's credential expires; empty if it does not say. */
  default Optional<Instant> credentialExpiry() {
    return Optional.empty();
  }
}
