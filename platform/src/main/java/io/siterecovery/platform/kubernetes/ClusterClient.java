package io.siterecovery.platform.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.dsl.EditReplacePatchable;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.ClusterIdentity;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.Watch;
import io.siterecovery.platform.flowcontrol.TenantCallLimiter;
import io.siterecovery.platform.kubernetes.kubeconfig.CredentialValidity;
import io.siterecovery.platform.kubernetes.transport.ApiConnection;
import io.siterecovery.platform.kubernetes.transport.ApiResponses;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A client of one API server with one credential, based on fabric8's client. */
final class ClusterClient extends KubernetesCluster {

  private final Vertx vertx;
  private final String name;
  private final ApiCalls calls;
  private final ApiConnection connection;
  private final String server;
  private final ObjectCache objects;
  private final Reflectors reflectors;
  private final ClusterIdentification identification;
  private final Optional<Instant> credentialExpiry;
  private volatile boolean suspected;

  /**
   * Creates a client; nothing is sent yet.
   *
   * @param deadline of each call, counted from when it is sent
   * @param expectedUid the UID of the kube-system namespace that the cluster must have; null: any
   * @param limiter limits the calls of one tenant to the cluster
   * @param objects cache of objects from watches, shared with other clients of this process
   * @param addresses checked now and at each connection; null: all addresses are allowed
   * @throws AddressRules.Forbidden if the server's address is forbidden
   */
  ClusterClient(
      Vertx vertx,
      String name,
      Kubeconfig kubeconfig,
      Duration deadline,
      @Nullable String expectedUid,
      TenantCallLimiter limiter,
      ObjectCache objects,
      @Nullable AddressRules addresses) {
    if (addresses != null) {
      try {
        addresses.check(kubeconfig.server());
      } catch (UnknownHostException e) {
        // The name may become resolvable later. It is checked again at each connection.
      }
    }
    this.credentialExpiry = CredentialValidity.of(kubeconfig.credential()).expires();
    this.vertx = vertx;
    this.name = name;
    this.server = server(kubeconfig);
    this.connection = new ApiConnection(vertx, kubeconfig, deadline, addresses);
    this.calls = new ApiCalls(connection, deadline, limiter);
    this.objects = objects;
    this.reflectors =
        new Reflectors(
            name, calls, (kind, object, event) -> objects.put(this, kind, object, event));
    this.identification = new ClusterIdentification(calls, limiter, reflectors);
    if (expectedUid != null) {
      identification.expect(expectedUid);
    }
  }

  void exclude(Set<String> sites) {
    identification.exclude(sites);
  }

  private static String server(Kubeconfig kubeconfig) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(kubeconfig.certificateAuthority().getBytes(StandardCharsets.UTF_8));
      return kubeconfig.server() + "#" + HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public String name() {
    return name;
  }

  /** Log lines name a client by its cluster. */
  @Override
  public String toString() {
    return name;
  }

  @Override
  public Clock clock() {
    return connection.clock();
  }

  @Override
  public Optional<String> siteId() {
    return identification.siteId();
  }

  @Override
  public Optional<String> user() {
    return identification.known().flatMap(ClusterIdentity::user);
  }

  @Override
  public Future<ClusterIdentity> identify() {
    Optional<ClusterIdentity> known = identification.known();
    return known.isPresent()
        ? Future.succeededFuture(known.get())
        : onCallersContext(identification.identify());
  }

  @Override
  public Future<Optional<GenericKubernetesResource>> get(
      ResourceKind kind, String namespace, String name) {
    if (Resources.leavesSegment(namespace) || Resources.leavesSegment(name)) {
      return Future.succeededFuture(Optional.empty());
    }
    return onCallersContext(
        calls
            .call(object(kind, namespace, name)::get)
            .thenApply(Optional::of)
            .exceptionally(thrown -> {
              KubernetesFailure failure = ApiResponses.ofThrown(thrown);
              if (failure.reason() == Reason.NOT_FOUND) {
                return Optional.empty();
              }
              throw failure;
            }));
  }

  @Override
  public Future<Optional<GenericKubernetesResource>> get(
      ResourceKind kind, String namespace, String name, String resourceVersion) {
    Optional<GenericKubernetesResource> cached =
        objects.get(this, kind, new ObjectName(namespace, name), resourceVersion);
    return cached.isPresent() ? Future.succeededFuture(cached) : get(kind, namespace, name);
  }

  @Override
  public Future<List<GenericKubernetesResource>> list(
      ResourceKind kind, @Nullable String namespace, @Nullable String labelSelector) {
    return list(kind, namespace, new Selector(labelSelector, null, false));
  }

  @Override
  public Future<List<GenericKubernetesResource>> list(
      ResourceKind kind, @Nullable String namespace, Selector selector) {
    List<GenericKubernetesResource> found = new ArrayList<>();
    return onCallersContext(
            pages(Urgency.FIRST, new Resources(kind, namespace), selector, "", found::add))
        .map(found);
  }

  @Override
  public Future<List<String>> find(
      ResourceKind kind,
      @Nullable String namespace,
      @Nullable String labelSelector,
      Predicate<JsonNode> condition) {
    List<String> found = new ArrayList<>();
    Consumer<GenericKubernetesResource> test =
        object -> {
          if (condition.test(KubernetesJson.tree(object))) {
            found.add(object.getMetadata().getName());
          }
        };
    Selector selector = new Selector(labelSelector, null, false);
    return onCallersContext(
            pages(Urgency.current(), new Resources(kind, namespace), selector, "", test))
        .map(found);
  }

  /** Passes on the objects of a list. Its pages are not kept. */
  private CompletableFuture<Void> pages(
      Urgency urgency,
      Resources resources,
      Selector selector,
      String token,
      Consumer<GenericKubernetesResource> reader) {
    return calls
        .page(urgency, resources, selector, ApiCalls.PAGE_SIZE, token)
        .thenCompose(page -> {
          page.items().forEach(reader);
          String next = page.continueToken();
          return next.isEmpty()
              ? CompletableFuture.completedFuture(null)
              : pages(urgency, resources, selector, next, reader);
        });
  }

  @Override
  public Future<GenericKubernetesResource> create(
      ResourceKind kind, GenericKubernetesResource object) {
    // The call may wait for its turn, and the caller may change the object meanwhile.
    GenericKubernetesResource copy = KubernetesJson.object(KubernetesJson.tree(object));
    Resources resources = new Resources(kind, copy.getMetadata().getNamespace());
    return onCallersContext(
        calls.call(() -> resources.at(connection.client()).resource(copy).create()));
  }

  @Override
  public Future<GenericKubernetesResource> patch(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return jsonPatch(object(kind, namespace, name), patch);
  }

  @Override
  public Future<GenericKubernetesResource> patchStatus(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return jsonPatch(object(kind, namespace, name).subresource("status"), patch);
  }

  @Override
  public Future<GenericKubernetesResource> dryRunCreate(
      ResourceKind kind, GenericKubernetesResource object) {
    Resources resources = new Resources(kind, object.getMetadata().getNamespace());
    return onCallersContext(
        calls.call(() -> resources.at(connection.client()).resource(object).dryRun().create()));
  }

  @Override
  public Future<GenericKubernetesResource> dryRunPatch(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return jsonPatch(object(kind, namespace, name).dryRun(), patch);
  }

  @Override
  public Future<GenericKubernetesResource> mergePatch(
      ResourceKind kind, String namespace, String name, ObjectNode patch) {
    return onCallersContext(patch(object(kind, namespace, name), PatchType.JSON_MERGE, patch));
  }

  @Override
  public Future<GenericKubernetesResource> mergePatchStatus(
      ResourceKind kind, String namespace, String name, ObjectNode patch) {
    return onCallersContext(
        patch(object(kind, namespace, name).subresource("status"), PatchType.JSON_MERGE, patch));
  }

  @Override
  public Future<Void> delete(
      ResourceKind kind, String namespace, String name, @Nullable String uid) {
    return delete(new Resources(kind, namespace), name, options("uid", uid));
  }

  @Override
  public Future<Void> deleteUnchanged(
      ResourceKind kind, String namespace, String name, String resourceVersion) {
    return delete(
        new Resources(kind, namespace), name, options("resourceVersion", resourceVersion));
  }

  private static ObjectNode options(String precondition, @Nullable String value) {
    ObjectNode options = KubernetesJson.mapper().createObjectNode();
    options.put("apiVersion", "v1").put("kind", "DeleteOptions");
    if (value != null) {
      options.putObject("preconditions").put(precondition, value);
    }
    return options;
  }

  /** The DSL has no precondition on the uid, and does not report a missing object. */
  private Future<Void> delete(Resources resources, String name, ObjectNode options) {
    return onCallersContext(calls.raw("DELETE", resources.path(name), options)).mapEmpty();
  }

  /** With 0 seconds its object would go at once, whether it has ended or not. */
  @Override
  public Future<Void> endPod(String namespace, String name, String uid) {
    return delete(
        new Resources(ResourceKind.POD, namespace),
        name,
        options("uid", uid).put("gracePeriodSeconds", 1));
  }

  @Override
  public Future<Void> put(String path, ObjectNode request) {
    String body = ApiConnection.text(request);
    return onCallersContext(calls.call(() -> connection.client().raw(path, "PUT", body)))
        .mapEmpty();
  }

  @Override
  public Future<JsonNode> read(String path) {
    return onCallersContext(calls.raw("GET", path, null));
  }

  @Override
  public Future<ServiceAnswer> callService(ServiceRequest request) {
    return onCallersContext(calls.service(request));
  }

  @Override
  public Future<JsonNode> review(String path, ObjectNode question) {
    return onCallersContext(calls.raw("POST", path, question));
  }

  @Override
  public String server() {
    return server;
  }

  @Override
  public Future<Void> tryToList(ResourceKind kind) {
    return onCallersContext(
            calls.page(Urgency.FIRST, new Resources(kind, null), Selector.ALL, 1, ""))
        .mapEmpty();
  }

  @Override
  public Future<Void> probe(Duration within) {
    return onCallersContext(
        connection
            .probe(within, reflectors::breakStreams)
            .whenComplete((_, failure) -> probed(failure == null)));
  }

  @Override
  public Watch follow(
      ResourceKind kind, @Nullable String namespace, Selector selector, Follower handler) {
    return follow(
        kind,
        namespace,
        selector,
        handler instanceof Keeper keeps ? keeps : new NameTrackingFollower(handler),
        "");
  }

  @Override
  public Watch follow(
      ResourceKind kind,
      @Nullable String namespace,
      Selector selector,
      Keeper handler,
      String from) {
    return reflectors.start(
        new Resources(kind, namespace), selector, vertx.getOrCreateContext(), handler, from);
  }

  /** Ends all calls and watches. */
  @Override
  public void close() {
    calls.close();
    reflectors.close();
    connection.close();
    objects.forget(this);
  }

  private Resource<GenericKubernetesResource> object(
      ResourceKind kind, String namespace, String name) {
    return new Resources(kind, namespace).named(connection.client(), name);
  }

  private Future<GenericKubernetesResource> jsonPatch(
      EditReplacePatchable<GenericKubernetesResource> object, JsonPatch patch) {
    return onCallersContext(
        patch(object, PatchType.JSON, patch.toJson())
            .exceptionally(thrown -> {
              KubernetesFailure failure = ApiResponses.ofThrown(thrown);
              throw patch.isGuarded() ? ApiResponses.ofGuardedPatch(failure) : failure;
            }));
  }

  private CompletableFuture<GenericKubernetesResource> patch(
      EditReplacePatchable<GenericKubernetesResource> object, PatchType type, JsonNode patch) {
    String text = ApiConnection.text(patch);
    return calls.call(() -> object.patch(PatchContext.of(type), text));
  }

  private void probed(boolean responded) {
    if (responded && suspected) {
      reflectors.reconnectNow();
    }
    suspected = !responded;
  }

  private <T> Future<T> onCallersContext(CompletableFuture<T> result) {
    return Future.fromCompletionStage(result, vertx.getOrCreateContext())
        .recover(thrown -> Future.failedFuture(ApiResponses.ofThrown(thrown)));
  }

  @Override
  public Optional<Instant> credentialExpiry() {
    return credentialExpiry;
  }
}
