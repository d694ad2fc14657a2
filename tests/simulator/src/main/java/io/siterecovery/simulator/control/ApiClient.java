package io.siterecovery.simulator.control;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ClusterIdentity;
import io.siterecovery.platform.Follower;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.Watch;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One deployment's connection to one cluster, from one process. */
final class ApiClient implements KubernetesApi {

  private static final long DEADLINE = 5 * EventQueue.SECOND;

  /** Calls to LINSTOR have no objects. They are traced and interrupted like writes of this kind. */
  private static final ResourceKind LINSTOR =
      new ResourceKind("linstor", "v1", "Linstor", "linstor", false);

  private final Process process;
  private final String cluster;
  private final ApiServer server;
  private final Author author;
  private final Network network;
  private final WriteInterceptor interference;
  private final ProcessEnvironment.Calls calls;
  private final World world;
  private @Nullable ClusterIdentity identity;

  ApiClient(
      Process process,
      String cluster,
      ApiServer server,
      Author author,
      Network network,
      WriteInterceptor interference,
      ProcessEnvironment.Calls calls,
      World world) {
    this.process = process;
    this.cluster = cluster;
    this.server = server;
    this.author = author;
    this.network = network;
    this.interference = interference;
    this.calls = calls;
    this.world = world;
  }

  @Override
  public String name() {
    return cluster;
  }

  /** The simulated clusters have no RBAC. */
  @Override
  public Future<Boolean> isAllowed(String verb, ResourceKind kind, String namespace, String name) {
    return Future.succeededFuture(true);
  }

  @Override
  public Future<ClusterIdentity> identify() {
    ClusterIdentity known = identity;
    return known != null
        ? Future.succeededFuture(known)
        : read("identify", () -> new ClusterIdentity(server.siteId(), Optional.of(author.user())))
            .onSuccess(found -> identity = found);
  }

  @Override
  public Future<Optional<GenericKubernetesResource>> get(
      ResourceKind kind, String namespace, String name) {
    ObjectKey key = key(kind, namespace, name);
    return read("get " + key, () -> server.get(key).map(Stored::object));
  }

  @Override
  public Future<List<GenericKubernetesResource>> list(
      ResourceKind kind, @Nullable String namespace, @Nullable String labelSelector) {
    return read(
        "list " + kind.plural(),
        () -> {
          server.requireServed(kind);
          return server
              .list(kind, kind.namespaced() ? namespace : "")
              .filter(o -> selected(o, labelSelector))
              .map(Stored::object)
              .toList();
        });
  }

  private static boolean selected(Stored object, @Nullable String labelSelector) {
    if (labelSelector == null) {
      return true;
    }
    String[] parts = labelSelector.split("=", 2);
    return parts.length == 1
        ? object.at("metadata", "labels").has(labelSelector)
        : object.text("metadata", "labels", parts[0]).equals(parts[1]);
  }

  @Override
  public Future<GenericKubernetesResource> create(
      ResourceKind kind, GenericKubernetesResource object) {
    ObjectNode tree = (ObjectNode) sent(KubernetesJson.tree(object));
    String namespace = object.getMetadata().getNamespace();
    ObjectKey key = key(kind, namespace == null ? "" : namespace, object.getMetadata().getName());
    return write(new Write(key, "create", tree), () -> server.create(author, kind, tree).object());
  }

  @Override
  public Future<GenericKubernetesResource> patch(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return jsonPatch(kind, namespace, name, patch, false);
  }

  @Override
  public Future<GenericKubernetesResource> patchStatus(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    return jsonPatch(kind, namespace, name, patch, true);
  }

  private Future<GenericKubernetesResource> jsonPatch(
      ResourceKind kind, String namespace, String name, JsonPatch patch, boolean status) {
    ObjectKey key = key(kind, namespace, name);
    JsonNode body = sent(patch.toJson());
    Author decider = author.decidingAt(process.agenda().micros());
    return write(
        new Write(key, status ? "patch status of" : "patch", body),
        () -> server.patch(decider, key, body, status, false).object());
  }

  @Override
  public Future<GenericKubernetesResource> dryRunCreate(
      ResourceKind kind, GenericKubernetesResource object) {
    ObjectKey key = key(kind, object.getMetadata().getNamespace(), object.getMetadata().getName());
    return read(
        "dry run on " + key,
        () -> {
          server.admission().checkProbe(key, KubernetesJson.tree(object));
          return object;
        });
  }

  @Override
  public Future<GenericKubernetesResource> dryRunPatch(
      ResourceKind kind, String namespace, String name, JsonPatch patch) {
    ObjectKey key = key(kind, namespace, name);
    return read(
        "dry run on " + key, () -> server.patch(author, key, patch.toJson(), false, true).object());
  }

  @Override
  public Future<GenericKubernetesResource> mergePatch(
      ResourceKind kind, String namespace, String name, ObjectNode patch) {
    ObjectKey key = key(kind, namespace, name);
    return write(
        new Write(key, "merge", patch),
        () -> server.mergePatch(author, key, (ObjectNode) sent(patch)).object());
  }

  /** The body as the server parses it, with numbers in their shortest form. */
  private static JsonNode sent(JsonNode body) {
    try {
      return KubernetesJson.mapper().readTree(body.toString());
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  @Override
  public Future<Void> delete(
      ResourceKind kind, String namespace, String name, @Nullable String uid) {
    ObjectKey key = key(kind, namespace, name);
    return write(
            new Write(key, "delete", KubernetesJson.mapper().createObjectNode()),
            () -> {
              server.delete(author, key, uid);
              return Boolean.TRUE;
            })
        .mapEmpty();
  }

  @Override
  public Future<Void> deleteUnchanged(
      ResourceKind kind, String namespace, String name, String resourceVersion) {
    ObjectKey key = key(kind, namespace, name);
    return write(
            new Write(key, "delete", KubernetesJson.mapper().createObjectNode()),
            () -> {
              server.deleteUnchanged(author, key, resourceVersion);
              return Boolean.TRUE;
            })
        .mapEmpty();
  }

  /** LINSTOR completes the request even if the caller gets no response. */
  @Override
  public Future<ServiceAnswer> callService(ServiceRequest request) {
    if (world.linstor().isEmpty()) {
      return Future.failedFuture(
          new KubernetesFailure(KubernetesFailure.Reason.NOT_FOUND, 404, request.service()));
    }
    Promise<ServiceAnswer> done = Promise.promise();
    Promise<ServiceAnswer> received = Promise.promise();
    Supplier<Boolean> effect =
        () -> {
          world.linstor().orElseThrow().ask(request, done::tryComplete);
          return true;
        };
    String what = request.method() + " " + request.path();
    JsonNode body =
        request.body() == null ? KubernetesJson.mapper().createObjectNode() : request.body();
    Future<Boolean> sent =
        request.method().equals("GET")
            ? read(what, effect)
            : write(new Write(key(LINSTOR, "", request.path()), what, body), effect);
    sent.onFailure(received::tryFail)
        .onSuccess(_ ->
            done.future().onSuccess(response -> respond(() -> received.tryComplete(response))));
    return received.future();
  }

  @Override
  public Watch follow(
      ResourceKind kind, @Nullable String namespace, Selector selector, Follower handler) {
    if (namespace == null || selector.fields() == null) {
      return new KindWatch(process, server, kind, namespace, network, handler);
    }
    return new ObjectWatch(
        process,
        server,
        ObjectWatch.named(kind, namespace, selector.fields()),
        () -> network.reaches(cluster),
        handler,
        network.random());
  }

  private <T> Future<T> read(String what, Supplier<T> effect) {
    calls.made(author, cluster + ": " + what, null);
    return call(what, network.delivery(), effect);
  }

  private <T> Future<T> write(Write write, Supplier<T> effect) {
    Supplier<T> told =
        () -> {
          T result = effect.get();
          process.trace().log(process.name(), () -> "✓ " + cluster + ": " + write.shown());
          return result;
        };
    calls.made(author, cluster + ": " + write.verb() + " " + write.key(), write.key());
    WriteInterceptor.Action action = interference.beforeWrite(process, cluster, write);
    Network.Delivery fate = network.delivery();
    return switch (action) {
      case GO_ON -> call(write.shown(), fate, told);
      case LOSE_THE_ANSWER ->
          call(write.shown(), new Network.Delivery(fate.send(), false, fate.answer(), true), told);
      case END_BEFORE -> {
        process.kill();
        yield Promise.<T>promise().future();
      }
      case END_AFTER ->
          call(
              write.shown(),
              new Network.Delivery(fate.send(), false, fate.answer(), true),
              () -> {
                T result = told.get();
                process.kill();
                return result;
              });
    };
  }

  /** Sends a request. It takes effect even if its sender dies. */
  private <T> Future<T> call(String what, Network.Delivery fate, Supplier<T> effect) {
    Promise<T> promise = Promise.promise();
    EventQueue.Entry deadline =
        process.agenda().after(DEADLINE, () -> respond(() -> fail(promise)));
    promise.future().onComplete(_ -> deadline.cancel());
    // A process that was paused while it sent continues with the request.
    process.deliver(
        () -> process.agenda().after(fate.send(), () -> arrive(what, fate, effect, promise)));
    return promise.future();
  }

  private <T> void arrive(
      String what, Network.Delivery fate, Supplier<T> effect, Promise<T> promise) {
    if (fate.lost() || !network.reaches(cluster)) {
      process.trace().log(process.name(), () -> "✗ " + cluster + ": lost: " + what);
      if (!fate.lost() && network.refuses(cluster)) {
        onResponse(fate, () -> fail(promise));
      }
      return;
    }
    T result;
    try {
      result = effect.get();
    } catch (KubernetesFailure failure) {
      process
          .trace()
          .log(
              process.name(),
              () ->
                  "✗ "
                      + cluster
                      + ": "
                      + what
                      + " — "
                      + failure.reason()
                      + " "
                      + failure.message());
      onResponse(fate, () -> promise.tryFail(failure));
      return;
    }
    onResponse(fate, () -> promise.tryComplete(result));
  }

  private void onResponse(Network.Delivery fate, Runnable completion) {
    if (!fate.responseLost()) {
      process.agenda().after(fate.answer(), () -> respond(completion));
    }
  }

  private void respond(Runnable completion) {
    process.deliver(() -> process.agenda().onThread(completion));
  }

  private void fail(Promise<?> promise) {
    promise.tryFail(new KubernetesFailure(Reason.UNREACHABLE, 0, "no answer within the deadline"));
  }

  private static ObjectKey key(ResourceKind kind, @Nullable String namespace, String name) {
    return new ObjectKey(kind, namespace == null ? "" : namespace, name);
  }
}
