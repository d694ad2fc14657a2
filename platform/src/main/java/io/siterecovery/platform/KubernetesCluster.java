package io.siterecovery.platform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * A client for one cluster's API with one credential. Futures complete on the caller's Vert.x
 * context.
 */
public abstract class KubernetesCluster implements KubernetesApi, AutoCloseable {

  /**
   * Creates clients. {@link ServiceLoader} finds it, because this package does not depend on its
   * implementation.
   */
  public interface Factory {
    KubernetesCluster connect(
        Vertx vertx,
        String name,
        Kubeconfig kubeconfig,
        Duration deadline,
        @Nullable String expectedUid,
        @Nullable AddressRules addresses);
  }

  private static final class Installed {
    static final Factory FACTORY =
        ServiceLoader.load(Factory.class, KubernetesCluster.class.getClassLoader())
            .findFirst()
            .orElseThrow();
  }

  /**
   * Creates a client whose limit of concurrent calls is not shared. Nothing is sent yet.
   *
   * @param deadline of each call, counted from when it is sent
   * @param expectedUid the UID of the kube-system namespace that the cluster must have; null: any
   */
  public static KubernetesCluster of(
      Vertx vertx,
      String name,
      Kubeconfig kubeconfig,
      Duration deadline,
      @Nullable String expectedUid) {
    return Installed.FACTORY.connect(vertx, name, kubeconfig, deadline, expectedUid, null);
  }

  /**
   * Creates a client for a kubeconfig from a tenant. The address rules are checked now and at each
   * connection.
   *
   * @throws AddressRules.Forbidden if the rules forbid the server's address
   */
  public static KubernetesCluster of(
      Vertx vertx,
      String name,
      Kubeconfig kubeconfig,
      Duration deadline,
      @Nullable String expectedUid,
      AddressRules addresses) {
    return Installed.FACTORY.connect(vertx, name, kubeconfig, deadline, expectedUid, addresses);
  }

  /** The API server's time, as of its responses to this client's calls. */
  public abstract Clock clock();

  /** First 12 characters of the UID of kube-system; empty until known. */
  public abstract Optional<String> siteId();

  /**
   * Name of our user; empty until {@link #identify} has succeeded, or if the cluster does not
   * report it.
   */
  public abstract Optional<String> user();

  public abstract Future<List<GenericKubernetesResource>> list(
      ResourceKind kind, @Nullable String namespace, Selector selector);

  public abstract Future<GenericKubernetesResource> mergePatchStatus(
      ResourceKind kind, String namespace, String name, ObjectNode patch);

  /** Reads a path that is not an object, for example {@code /version}. */
  @Override
  public abstract Future<JsonNode> read(String path);

  /**
   * Posts a review such as {@code SubjectAccessReview} and returns the result. The API server does
   * not store it.
   *
   * @param path of the collection that it is posted to
   */
  public abstract Future<JsonNode> review(String path, ObjectNode question);

  @Override
  public Future<Boolean> isAllowed(String verb, ResourceKind kind, String namespace, String name) {
    ObjectNode question = KubernetesJson.mapper().createObjectNode();
    question.put("apiVersion", "authorization.k8s.io/v1").put("kind", "SelfSubjectAccessReview");
    question
        .withObject("/spec/resourceAttributes")
        .put("verb", verb)
        .put("group", kind.group())
        .put("resource", kind.plural())
        .put("namespace", namespace)
        .put("name", name);
    return review("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", question)
        .map(response -> response.at("/status/allowed").asBoolean());
  }

  /**
   * Identifies the API server by its address and certificate authority. The value is equal for
   * clients of different tenants.
   */
  public abstract String server();

  /**
   * Checks whether the credential may list a kind. Fails as a complete list would, but reads one
   * object at most.
   */
  public abstract Future<Void> tryToList(ResourceKind kind);

  /**
   * Checks whether the API server is reachable, bypassing the call queue. If only a new connection
   * gets a response, all calls and watches switch to it.
   */
  public abstract Future<Void> probe(Duration within);

  /**
   * Watches a kind. The handler receives all existing objects, then every change. The watch
   * survives broken streams, expired resource versions and API server restarts.
   *
   * @param namespace null: all namespaces
   */
  public Watch follow(
      ResourceKind kind,
      @Nullable String namespace,
      @Nullable String labelSelector,
      Follower follower) {
    return follow(kind, namespace, new Selector(labelSelector, null, false), follower);
  }

  /**
   * Resumes a watch for a handler whose cache was filled by a watch with another credential.
   *
   * @param from the {@link Watch#version} of that watch; if empty, the handler receives all objects
   */
  public abstract Watch follow(
      ResourceKind kind, @Nullable String namespace, Selector selector, Keeper keeper, String from);

  /** Ends all calls and watches. */
  @Override
  public abstract void close();
}
