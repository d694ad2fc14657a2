package io.siterecovery.platform.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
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
import io.siterecovery.platform.Watch;
import io.siterecovery.platform.flowcontrol.TenantCallLimiter;
import io.siterecovery.platform.kubernetes.http.ApiAnswers;
import io.siterecovery.platform.kubernetes.http.ApiCalls;
import io.siterecovery.platform.kubernetes.http.ApiConnection;
import io.siterecovery.platform.kubernetes.http.ApiConnection.Answer;
import io.siterecovery.platform.kubernetes.http.ApiConnection.Body;
import io.siterecovery.platform.kubernetes.http.ApiPath;
import io.siterecovery.platform.kubernetes.http.PauseTolerantTimeout;
import io.siterecovery.platform.kubernetes.http.WatchSource;
import io.siterecovery.platform.kubernetes.watch.NameTrackingFollower;
import io.siterecovery.platform.kubernetes.watch.ObjectCache;
import io.siterecovery.platform.kubernetes.watch.Reflectors;
import io.siterecovery.platform.kubernetes.watch.WatchMultiplexer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A client of one API server with one credential, based on {@link ApiConnection}. */
final class ClusterClient extends KubernetesCluster {

    private final Vertx vertx;
    private final String name;
    private final ApiCalls calls;
    private final ApiConnection connection;
    private final @Nullable WatchMultiplexer sharedWatches;
    private final ObjectCache objects;
    private final RecentProbe recentProbe;
    private final Reflectors reflectors;
    private final ClusterIdentification identification;
    private volatile boolean suspected;

    private ClusterClient(
            Vertx vertx,
            String name,
            ApiConnection connection,
            ApiCalls calls,
            TenantCallLimiter limiter,
            ObjectCache objects,
            RecentProbe recentProbe,
            @Nullable WatchMultiplexer sharedWatches) {
        this.vertx = vertx;
        this.name = name;
        this.connection = connection;
        this.calls = calls;
        this.objects = objects;
        this.recentProbe = recentProbe;
        this.sharedWatches = sharedWatches;
        this.reflectors =
                new Reflectors(
                        name,
                        calls,
                        connection.executor(),
                        (kind, object, event) -> objects.put(this, kind, object, event));
        this.identification = new ClusterIdentification(calls, limiter, reflectors);
    }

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
    static ClusterClient of(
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
        ApiConnection connection = new ApiConnection(vertx, kubeconfig, addresses);
        ClusterClient cluster =
                new ClusterClient(
                        vertx,
                        name,
                        connection,
                        new ApiCalls(connection, deadline, limiter),
                        limiter,
                        objects,
                        new RecentProbe(),
                        null);
        if (expectedUid != null) {
            cluster.identification.expect(expectedUid);
        }
        return cluster;
    }

    /**
     * Creates a client for another tenant, with the same credential and connection. Closing it ends
     * only its own calls and watches.
     *
     * @param sharedWatches serves its watches from one watch of all namespaces
     */
    ClusterClient forTenant(TenantCallLimiter tenant, WatchMultiplexer sharedWatches) {
        ClusterClient other =
                new ClusterClient(
                        vertx,
                        name,
                        connection,
                        calls.through(tenant),
                        tenant,
                        objects,
                        recentProbe,
                        sharedWatches);
        other.identification.copy(identification);
        return other;
    }

    @Override
    public String name() {
        return name;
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
        if (ApiPath.leavesSegment(namespace) || ApiPath.leavesSegment(name)) {
            return Future.succeededFuture(Optional.empty());
        }
        return onCallersContext(
                calls.object(ApiPath.object(kind, namespace, name), null)
                        .thenApply(Optional::of)
                        .exceptionally(
                                thrown -> {
                                    KubernetesFailure failure = ApiAnswers.ofThrown(thrown);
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
        ApiPath path = ApiPath.collection(kind, namespace).selecting(selector);
        return onCallersContext(calls.pages(path, kind, "", new ArrayList<>()));
    }

    @Override
    public Future<List<String>> find(
            ResourceKind kind,
            @Nullable String namespace,
            @Nullable String labelSelector,
            Predicate<JsonNode> condition) {
        ApiPath path =
                ApiPath.collection(kind, namespace)
                        .selecting(new Selector(labelSelector, null, false));
        return onCallersContext(calls.find(path, "", new ArrayList<>(), condition));
    }

    @Override
    public Future<GenericKubernetesResource> create(
            ResourceKind kind, GenericKubernetesResource object) {
        ApiPath path = ApiPath.collection(kind, object.getMetadata().getNamespace());
        return write(path, ApiCalls.post(KubernetesJson.tree(object)));
    }

    @Override
    public Future<GenericKubernetesResource> patch(
            ResourceKind kind, String namespace, String name, JsonPatch patch) {
        return jsonPatch(ApiPath.object(kind, namespace, name), patch);
    }

    @Override
    public Future<GenericKubernetesResource> patchStatus(
            ResourceKind kind, String namespace, String name, JsonPatch patch) {
        return jsonPatch(ApiPath.object(kind, namespace, name).child("status"), patch);
    }

    @Override
    public Future<GenericKubernetesResource> dryRunPatch(
            ResourceKind kind, String namespace, String name, JsonPatch patch) {
        return jsonPatch(ApiPath.object(kind, namespace, name).with("dryRun", "All"), patch);
    }

    @Override
    public Future<GenericKubernetesResource> mergePatch(
            ResourceKind kind, String namespace, String name, ObjectNode patch) {
        return write(ApiPath.object(kind, namespace, name), ApiCalls.merge(patch));
    }

    @Override
    public Future<GenericKubernetesResource> mergePatchStatus(
            ResourceKind kind, String namespace, String name, ObjectNode patch) {
        return write(ApiPath.object(kind, namespace, name).child("status"), ApiCalls.merge(patch));
    }

    @Override
    public Future<Void> delete(
            ResourceKind kind, String namespace, String name, @Nullable String uid) {
        return delete(kind, namespace, name, "uid", uid);
    }

    @Override
    public Future<Void> deleteUnchanged(
            ResourceKind kind, String namespace, String name, String resourceVersion) {
        return delete(kind, namespace, name, "resourceVersion", resourceVersion);
    }

    private Future<Void> delete(
            ResourceKind kind,
            String namespace,
            String name,
            String precondition,
            @Nullable String value) {
        return delete(ApiPath.object(kind, namespace, name), options(precondition, value));
    }

    private static ObjectNode options(String precondition, @Nullable String value) {
        ObjectNode options = KubernetesJson.mapper().createObjectNode();
        options.put("apiVersion", "v1").put("kind", "DeleteOptions");
        if (value != null) {
            options.putObject("preconditions").put(precondition, value);
        }
        return options;
    }

    private Future<Void> delete(ApiPath object, ObjectNode options) {
        Body body = new Body("DELETE", "application/json", ApiCalls.text(options));
        return onCallersContext(calls.call(object, body)).mapEmpty();
    }

    /** With 0 seconds its object would go at once, whether it has ended or not. */
    @Override
    public Future<Void> endPod(String namespace, String name, String uid) {
        return delete(
                ApiPath.object(ResourceKind.POD, namespace, name),
                options("uid", uid).put("gracePeriodSeconds", 1));
    }

    @Override
    public Future<Void> put(String path, ObjectNode order) {
        Body body = new Body("PUT", "application/json", ApiCalls.text(order));
        return onCallersContext(calls.order(ApiPath.of(path), body));
    }

    @Override
    public Future<JsonNode> read(String path) {
        return onCallersContext(calls.call(ApiPath.of(path), null));
    }

    @Override
    public Future<ServiceAnswer> callService(ServiceRequest request) {
        return onCallersContext(calls.service(request));
    }

    @Override
    public Future<JsonNode> review(String path, ObjectNode question) {
        return onCallersContext(calls.call(ApiPath.of(path), ApiCalls.post(question)));
    }

    @Override
    public String server() {
        return connection.identity();
    }

    @Override
    public Future<Void> tryToList(ResourceKind kind) {
        return onCallersContext(calls.tryToList(ApiPath.collection(kind, null)));
    }

    @Override
    public Future<Void> probe(Duration within) {
        return probed(sendProbe(within));
    }

    @Override
    public Future<Void> probeWithOthers(Duration within) {
        return probed(recentProbe.orElse(() -> sendProbe(within)));
    }

    private Future<Void> probed(CompletableFuture<Void> answered) {
        return onCallersContext(
                answered.whenComplete((ignored, failure) -> probed(failure == null)));
    }

    private CompletableFuture<Void> sendProbe(Duration within) {
        ApiPath version = ApiPath.of("/version");
        return PauseTolerantTimeout.of(within, connection.sendOnEach(version))
                .exceptionallyCompose(
                        thrown ->
                                ApiAnswers.isNotConnected(thrown)
                                        ? CompletableFuture.failedFuture(thrown)
                                        : probeOnNewConnection(version, within))
                .thenApply(
                        answer -> {
                            ApiAnswers.successful(answer);
                            return null;
                        });
    }

    private CompletableFuture<Answer> probeOnNewConnection(ApiPath version, Duration within) {
        return PauseTolerantTimeout.of(within, connection.sendOnNewConnection(version))
                .whenComplete(
                        (_, failure) -> {
                            if (failure == null) {
                                reflectors.breakStreams();
                            }
                        });
    }

    @Override
    public Watch follow(
            ResourceKind kind, @Nullable String namespace, Selector selector, Follower follower) {
        return follow(
                kind,
                namespace,
                selector,
                follower instanceof Keeper keeps ? keeps : new NameTrackingFollower(follower),
                "");
    }

    @Override
    public Watch follow(
            ResourceKind kind,
            @Nullable String namespace,
            Selector selector,
            Keeper keeper,
            String from) {
        Context context = vertx.getOrCreateContext();
        ApiPath path = ApiPath.collection(kind, namespace).selecting(selector);
        WatchSource source =
                sharedWatches != null && namespace != null && selector.equals(Selector.ALL)
                        ? sharedWatches.of(kind, namespace)
                        : source(path);
        return reflectors.start(path, source, kind, context, keeper, from);
    }

    WatchSource source(ApiPath path) {
        return calls.source(path);
    }

    /** Ends all calls and watches. */
    @Override
    public void close() {
        calls.close();
        reflectors.close();
        if (sharedWatches == null) {
            connection.close();
        }
        objects.forget(this);
    }

    private Future<GenericKubernetesResource> jsonPatch(ApiPath path, JsonPatch patch) {
        Body body = new Body("PATCH", "application/json-patch+json", ApiCalls.text(patch.toJson()));
        return onCallersContext(
                calls.object(path, body)
                        .exceptionally(
                                thrown -> {
                                    KubernetesFailure failure = ApiAnswers.ofThrown(thrown);
                                    throw patch.isGuarded()
                                            ? ApiAnswers.ofGuardedPatch(failure)
                                            : failure;
                                }));
    }

    private Future<GenericKubernetesResource> write(ApiPath path, Body body) {
        return onCallersContext(calls.object(path, body));
    }

    private void probed(boolean answered) {
        if (answered && suspected) {
            reflectors.reconnectNow();
        }
        suspected = !answered;
    }

    private <T> Future<T> onCallersContext(CompletableFuture<T> answer) {
        return Future.fromCompletionStage(answer, vertx.getOrCreateContext())
                .recover(thrown -> Future.failedFuture(ApiAnswers.ofThrown(thrown)));
    }
}
