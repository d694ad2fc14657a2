package io.siterecovery.platform.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.siterecovery.common.RetryAfter;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.Urgency;
import io.siterecovery.platform.flowcontrol.TenantCallLimiter;
import io.siterecovery.platform.kubernetes.Resources.Page;
import io.siterecovery.platform.kubernetes.transport.ApiConnection;
import io.siterecovery.platform.kubernetes.transport.ApiResponses;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the blocking calls of fabric8's client on virtual threads. Each call counts against the
 * tenant's share ({@link TenantCallLimiter}). No call is sent while the address points to the wrong
 * cluster.
 */
final class ApiCalls {

  static final int PAGE_SIZE = 500;

  private final ApiConnection connection;
  private final Duration deadline;
  private final TenantCallLimiter limiter;
  private volatile boolean wrongCluster;
  private volatile boolean closed;

  ApiCalls(ApiConnection connection, Duration deadline, TenantCallLimiter limiter) {
    this.connection = connection;
    this.deadline = deadline;
    this.limiter = limiter;
  }

  /**
   * Sets whether another cluster answers than expected. Only calls that identify the cluster are
   * then sent.
   */
  void setWrongCluster(boolean now) {
    wrongCluster = now;
  }

  void close() {
    closed = true;
  }

  /** Runs a call that sends exactly one request. */
  <T> CompletableFuture<T> call(Supplier<T> call) {
    return call(Urgency.current(), call);
  }

  private <T> CompletableFuture<T> call(Urgency urgency, Supplier<T> call) {
    return wrongCluster ? CompletableFuture.failedFuture(wrongCluster()) : submit(urgency, call);
  }

  /** Sends a request to a path that the DSL does not cover. */
  CompletableFuture<JsonNode> raw(String method, String path, @Nullable JsonNode body) {
    return call(rawCall(method, path, body));
  }

  /** Sends a request that identifies the cluster. */
  CompletableFuture<JsonNode> identityCall(String method, String path, @Nullable JsonNode body) {
    return submit(Urgency.current(), rawCall(method, path, body));
  }

  private Supplier<JsonNode> rawCall(String method, String path, @Nullable JsonNode body) {
    String content = body == null ? null : ApiConnection.text(body);
    return () -> ApiResponses.json(connection.client().raw(path, method, content));
  }

  /** Reads one page of a list. Each page has the deadline of a call. */
  CompletableFuture<Page> page(
      Urgency urgency, Resources resources, Selector selector, int limit, String token) {
    return call(urgency, () -> resources.page(connection.client(), selector, limit, token));
  }

  /** Has the API server pass a request on to a service of its cluster. */
  CompletableFuture<ServiceAnswer> service(ServiceRequest request) {
    if (wrongCluster) {
      return CompletableFuture.failedFuture(wrongCluster());
    }
    String path =
        "/api/v1/namespaces/%s/services/%s/proxy%s"
            .formatted(request.namespace(), request.service(), request.path());
    JsonNode body = request.body();
    String content = body == null ? "" : ApiConnection.text(body);
    Supplier<ServiceAnswer> call =
        () -> {
          HttpRequest.Builder http = connection.request(path, request.deadline());
          http.header("Accept", "application/json");
          if (body != null || !request.method().equals("GET")) {
            http.method(request.method(), "application/json", content);
          }
          return ApiResponses.ofService(connection.send(http.build()));
        };
    return limiter
        .submitToService(Urgency.current(), request.deadline(), () -> start(call))
        .thenApply(Supplier::get);
  }

  /** Opens a watch. The deadline of a call applies until the response begins. Blocks. */
  void open(WatchStream stream) throws InterruptedException {
    if (wrongCluster) {
      throw wrongCluster();
    }
    stream.open(connection, deadline);
  }

  private <T> CompletableFuture<T> submit(Urgency urgency, Supplier<T> call) {
    return limiter
        .submit(urgency, () -> start(call))
        .thenApply(Supplier::get)
        .exceptionallyCompose(ApiCalls::afterPause);
  }

  /**
   * Honors Retry-After by failing the call late, so that no caller can retry early. Sending it
   * again would apply an old decision. The wait takes no permit, because tenants share those.
   */
  private static <T> CompletableFuture<T> afterPause(Throwable thrown) {
    KubernetesFailure failure = ApiResponses.ofThrown(thrown);
    if (failure.retryAfter().isZero()) {
      return CompletableFuture.failedFuture(thrown);
    }
    return RetryAfter.elapsed(failure.retryAfter())
        .thenApplyAsync(
            _ -> {
              throw new KubernetesFailure(failure.reason(), failure.code(), failure.message());
            },
            ApiConnection.EXECUTOR);
  }

  /**
   * The future fails only if the server did not answer, because the limiter then fails the waiting
   * calls, too. Its value returns the result or throws the server's refusal.
   */
  private <T> CompletableFuture<Supplier<T>> start(Supplier<T> call) {
    return CompletableFuture.supplyAsync(
        () -> {
          if (closed) {
            throw new KubernetesFailure(Reason.UNREACHABLE, 0, "not sent: the client is closed");
          }
          try {
            T result = call.get();
            return () -> result;
          } catch (RuntimeException e) {
            KubernetesFailure failure = ApiResponses.ofThrown(e);
            if (failure.reason() == Reason.UNREACHABLE) {
              throw failure;
            }
            return () -> {
              throw failure;
            };
          }
        },
        ApiConnection.EXECUTOR);
  }

  private static KubernetesFailure wrongCluster() {
    return new KubernetesFailure(
        Reason.WRONG_CLUSTER, 0, "not sent: the address points to a different cluster");
  }
}
