package io.siterecovery.platform.kubernetes.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.flowcontrol.TenantCallLimiter;
import io.siterecovery.platform.kubernetes.http.ApiConnection.Body;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to one cluster with one credential. Each call has a deadline and counts against the
 * tenant's share ({@link TenantCallLimiter}). If another cluster answers than expected, no call is
 * sent.
 */
public final class ApiCalls {

    static final int PAGE = 500;

    private final ApiConnection connection;
    private final Duration deadline;
    private final TenantCallLimiter limiter;
    private volatile boolean wrongCluster;
    private volatile boolean closed;

    /**
     * Prepares the calls of one tenant.
     *
     * @param deadline of each call, counted from when it is sent
     */
    public ApiCalls(ApiConnection connection, Duration deadline, TenantCallLimiter limiter) {
        this.connection = connection;
        this.deadline = deadline;
        this.limiter = limiter;
    }

    /** Creates the same for another tenant. */
    public ApiCalls through(TenantCallLimiter tenant) {
        return new ApiCalls(connection, deadline, tenant);
    }

    /**
     * Sets whether another cluster answers than expected. Only calls that identify the cluster are
     * then sent.
     */
    public void setWrongCluster(boolean now) {
        wrongCluster = now;
    }

    public void close() {
        closed = true;
    }

    public CompletableFuture<JsonNode> call(ApiPath path, @Nullable Body body) {
        return call(Urgency.current(), path, body);
    }

    public CompletableFuture<JsonNode> call(Urgency urgency, ApiPath path, @Nullable Body body) {
        return answer(urgency, path, body).thenApply(ApiAnswers::json);
    }

    public CompletableFuture<GenericKubernetesResource> object(ApiPath path, @Nullable Body body) {
        return answer(Urgency.current(), path, body).thenApply(ApiAnswers::object);
    }

    /** A call whose answer may be empty. */
    public CompletableFuture<Void> order(ApiPath path, Body body) {
        // KubeVirt's subresources have no response body, and answer 406 if only JSON is accepted.
        ApiPath anyAnswer = path.accepting("application/json, */*");
        return answer(Urgency.current(), anyAnswer, body).thenAccept(_ -> {});
    }

    private CompletableFuture<String> answer(Urgency urgency, ApiPath path, @Nullable Body body) {
        return wrongCluster ? refused() : send(urgency, path, body);
    }

    private static <T> CompletableFuture<T> refused() {
        return CompletableFuture.failedFuture(
                new KubernetesFailure(
                        Reason.WRONG_CLUSTER, 0, "not sent: the address leads to another cluster"));
    }

    /** Sends a call that identifies the cluster. */
    public CompletableFuture<JsonNode> identityCall(ApiPath path, @Nullable Body body) {
        return send(Urgency.current(), path, body).thenApply(ApiAnswers::json);
    }

    private CompletableFuture<String> send(Urgency urgency, ApiPath path, @Nullable Body body) {
        return limiter.submit(
                        urgency,
                        () ->
                                closed
                                        ? clientClosed()
                                        : deadline(connection.send(path, body), deadline))
                .thenApply(ApiAnswers::successful);
    }

    /** Has the API server pass a request on to a service of its cluster. */
    public CompletableFuture<ServiceAnswer> service(ServiceRequest request) {
        if (wrongCluster) {
            return refused();
        }
        JsonNode content = request.body();
        boolean hasBody = content != null || !request.method().equals("GET");
        Body body =
                hasBody
                        ? new Body(
                                request.method(),
                                "application/json",
                                content == null ? "" : text(content))
                        : null;
        return limiter.submitToService(
                        Urgency.current(),
                        request.deadline(),
                        () ->
                                closed
                                        ? clientClosed()
                                        : deadline(
                                                connection.send(ApiPath.service(request), body),
                                                request.deadline()))
                .thenApply(ApiAnswers::ofService);
    }

    private static <T> CompletableFuture<T> clientClosed() {
        return CompletableFuture.failedFuture(
                new KubernetesFailure(Reason.UNREACHABLE, 0, "not sent: the client is closed"));
    }

    /** Names of the objects that fulfil a condition. The pages of the list are not kept. */
    public CompletableFuture<List<String>> find(
            ApiPath path, String continueToken, List<String> found, Predicate<JsonNode> condition) {
        return call(page(path, continueToken), null)
                .thenCompose(
                        list -> {
                            for (JsonNode object : list.path("items")) {
                                if (condition.test(object)) {
                                    found.add(object.at("/metadata/name").asText());
                                }
                            }
                            String next = list.at("/metadata/continue").asText("");
                            return next.isEmpty()
                                    ? CompletableFuture.completedFuture(found)
                                    : find(path, next, found, condition);
                        });
    }

    /** Succeeds if the collection can be listed. It asks for one object only. */
    public CompletableFuture<Void> tryToList(ApiPath path) {
        return call(Urgency.FIRST, path.with("limit", "1"), null).thenAccept(_ -> {});
    }

    /** Reads one page of a list. Each page has the deadline of a call. */
    public CompletableFuture<Page> page(ApiPath path, ResourceKind kind, String continueToken) {
        return answer(Urgency.FIRST, page(path, continueToken), null)
                .thenApply(body -> Page.of(kind, ApiAnswers.list(body)));
    }

    private static ApiPath page(ApiPath path, String continueToken) {
        return path.with("limit", String.valueOf(PAGE)).with("continue", continueToken);
    }

    /** Opens watches of a path. The deadline of a call applies until the response begins. */
    public WatchSource source(ApiPath path) {
        return (version, seconds, reader) -> {
            if (wrongCluster) {
                return refused();
            }
            ApiPath request =
                    path.watching()
                            .with("resourceVersion", version)
                            .with("timeoutSeconds", String.valueOf(seconds));
            return deadline(connection.stream(request, reader), deadline)
                    .thenApply(
                            stream -> {
                                if (stream.code() / 100 != 2) {
                                    stream.cancel();
                                    throw ApiAnswers.failure(stream.code(), "");
                                }
                                return stream;
                            });
        };
    }

    public CompletableFuture<List<GenericKubernetesResource>> pages(
            ApiPath path,
            ResourceKind kind,
            String continueToken,
            List<GenericKubernetesResource> found) {
        return page(path, kind, continueToken)
                .thenCompose(
                        page -> {
                            found.addAll(page.items());
                            return page.continueToken().isEmpty()
                                    ? CompletableFuture.completedFuture(found)
                                    : pages(path, kind, page.continueToken(), found);
                        });
    }

    private static <T> CompletableFuture<T> deadline(CompletableFuture<T> call, Duration within) {
        return call.orTimeout(within.toMillis(), TimeUnit.MILLISECONDS);
    }

    public static Body post(JsonNode object) {
        return new Body("POST", "application/json", text(object));
    }

    public static Body merge(ObjectNode patch) {
        return new Body("PATCH", "application/merge-patch+json", text(patch));
    }

    public static String text(JsonNode tree) {
        try {
            return KubernetesJson.mapper().writeValueAsString(tree);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** One page of a list. */
    public record Page(
            List<GenericKubernetesResource> items, String resourceVersion, String continueToken) {

        static Page of(ResourceKind kind, ApiAnswers.ObjectList list) {
            List<GenericKubernetesResource> items =
                    Objects.requireNonNullElse(list.items(), List.of());
            for (GenericKubernetesResource object : items) {
                object.setApiVersion(kind.apiVersion());
                object.setKind(kind.kind());
            }
            JsonNode meta = Objects.requireNonNullElse(list.metadata(), MissingNode.getInstance());
            return new Page(
                    items,
                    meta.path("resourceVersion").asText(""),
                    meta.path("continue").asText(""));
        }
    }
}
