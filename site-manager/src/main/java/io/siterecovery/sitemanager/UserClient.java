package io.siterecovery.sitemanager;

import static io.vertx.core.Future.await;

import io.siterecovery.common.RetryAfter;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.ApiServerClock;
import io.siterecovery.platform.Kubeconfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the onboarding API and the quorum cluster with the user's own token, so that they enforce
 * the user's permissions. This process has no permissions of its own.
 */
final class UserClient {

  private static final long TIMEOUT_MS = 10_000;

  /** For calls that make the onboarding API inspect clusters, which may be unreachable. */
  private static final long SLOW_TIMEOUT_MS = 90_000;

  /** Streams keep their connections, so they must not use up those for other calls. */
  private static final int MAX_API_CONNECTIONS = 512;

  /** For a call that the server refuses as too many. */
  private static final int MAX_ATTEMPTS = 3;

  private static final int HTTPS = 443;
  private static final int HTTP = 80;

  /** A response; status 0 if the server was unreachable. */
  record Response(int status, JsonObject body) {

    boolean ok() {
      return status >= 200 && status < 300;
    }

    /**
     * The body of a successful response.
     *
     * @throws RequestRefused otherwise
     */
    JsonObject orRefuse() {
      if (!ok()) {
        throw RequestRefused.of(this);
      }
      return body;
    }

    /** The error message to display. */
    String message() {
      String detail = body.getString("detail", body.getString("message", ""));
      for (Object fault : body.getJsonArray("faults", new JsonArray())) {
        if (!detail.contains(fault.toString())) {
          detail += "\n" + fault;
        }
      }
      return detail.isEmpty() ? "the server returned HTTP " + status : detail;
    }
  }

  private record Server(
      URI address, String name, HttpClient client, String caSetting, ApiServerClock clock) {

    Server(URI address, String name, HttpClient client, String caSetting) {
      this(address, name, client, caSetting, new ApiServerClock());
    }
  }

  private final Vertx vertx;
  private final Server api;
  private final Server quorum;
  private final Map<String, Server> sites = new HashMap<>();

  UserClient(Vertx vertx, SiteManagerSettings settings) {
    this.vertx = vertx;
    HttpClientOptions toApi = options();
    if (settings.apiAuthority() != null) {
      toApi.setTrustOptions(new PemTrustOptions().addCertPath(settings.apiAuthority().toString()));
    }
    this.api =
        new Server(
            settings.api(),
            settings.api().getHost(),
            vertx.createHttpClient(toApi, new PoolOptions().setHttp1MaxSize(MAX_API_CONNECTIONS)),
            SiteManagerSettings.API_CA_FILE + " (chart value api.caSecret)");
    Kubeconfig cluster = settings.quorum();
    this.quorum =
        new Server(
            cluster.server(),
            cluster.verifiedName(),
            trusting(vertx, cluster.certificateAuthority()),
            "SITE_RECOVERY_QUORUM_KUBECONFIG");
    settings
        .sites()
        .forEach((id, site) ->
            sites.put(
                id,
                new Server(
                    site.server(),
                    site.server().getHost(),
                    trusting(vertx, site.certificateAuthority()),
                    SiteAddress.SETTING + " (chart value sites)")));
  }

  private static HttpClient trusting(Vertx vertx, String authority) {
    HttpClientOptions options = options();
    if (!authority.isEmpty()) {
      options.setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(authority)));
    }
    return vertx.createHttpClient(options);
  }

  private static HttpClientOptions options() {
    return new HttpClientOptions().setConnectTimeout(5_000).setKeepAliveTimeout(30);
  }

  /**
   * Calls the onboarding API.
   *
   * @param path below {@code /api/v1}
   */
  Response api(SecretText token, HttpMethod method, String path, @Nullable JsonObject body) {
    return await(call(api, token, method, "/api/v1" + path, body, TIMEOUT_MS));
  }

  /** Like {@link #api}, for a call that may take long. */
  Response slowApi(SecretText token, HttpMethod method, String path, @Nullable JsonObject body) {
    return await(call(api, token, method, "/api/v1" + path, body, SLOW_TIMEOUT_MS));
  }

  /**
   * Reads a deployment.
   *
   * @throws RequestRefused unless the user may view it
   */
  JsonObject deployment(SecretText token, String name) {
    return api(token, HttpMethod.GET, "/deployments/" + name, null).orRefuse();
  }

  /** The quorum cluster's time, by which the control plane writes every status. */
  Clock clock() {
    return quorum.clock();
  }

  /** The time of a known workload cluster, once it has been called. */
  Clock clock(String clusterId) {
    return Objects.requireNonNull(sites.get(clusterId)).clock();
  }

  boolean knowsSite(String clusterId) {
    return sites.containsKey(clusterId);
  }

  /** Calls the API server of a known workload cluster, with the user's token for that cluster. */
  Response site(
      String clusterId,
      SecretText token,
      HttpMethod method,
      String path,
      @Nullable JsonObject body) {
    Server site = Objects.requireNonNull(sites.get(clusterId));
    return await(call(site, token, method, path, body, TIMEOUT_MS));
  }

  /** Calls the API server of the quorum cluster. */
  Response cluster(SecretText token, HttpMethod method, String path, @Nullable JsonObject body) {
    return await(clusterLater(token, method, path, body));
  }

  /** For several calls at once. */
  Future<Response> clusterLater(
      SecretText token, HttpMethod method, String path, @Nullable JsonObject body) {
    return call(quorum, token, method, path, body, TIMEOUT_MS);
  }

  /** Opens a stream of the onboarding API; the caller reads the response and may reset it. */
  Future<HttpClientRequest> stream(SecretText token, String path) {
    return api.client()
        .request(request(api, token, HttpMethod.GET, "/api/v1" + path).setTimeout(0));
  }

  private Future<Response> call(
      Server server,
      SecretText token,
      HttpMethod method,
      String path,
      @Nullable JsonObject body,
      long timeoutMs) {
    String type =
        method.equals(HttpMethod.PATCH) && !server.equals(api)
            ? "application/merge-patch+json"
            : "application/json";
    RequestOptions options = request(server, token, method, path).setTimeout(timeoutMs);
    return attempt(server, options, type, body, MAX_ATTEMPTS)
        .otherwise(e ->
            new Response(
                0,
                new JsonObject()
                    .put("message", CallFailures.describe(server.name(), e, server.caSetting()))));
  }

  /**
   * Honors Retry-After on HTTP 429, which says that the server has not processed the request. The
   * body is read on the request's context, or it could arrive before it has a reader.
   */
  private Future<Response> attempt(
      Server server, RequestOptions options, String type, @Nullable JsonObject body, int left) {
    Consumer<@Nullable String> responded = server.clock().request();
    return server
        .client()
        .request(options)
        .compose(request ->
            send(request, type, body)
                .compose(head -> {
                  responded.accept(head.getHeader("Date"));
                  int status = head.statusCode();
                  Duration pause = RetryAfter.of(status, head.getHeader("Retry-After"));
                  return status == RetryAfter.TOO_MANY_REQUESTS && left > 1
                      ? vertx
                          .timer(Math.max(1, pause.toMillis()))
                          .compose(_ -> attempt(server, options, type, body, left - 1))
                      : head.body().map(text -> new Response(status, json(text)));
                }));
  }

  private static Future<HttpClientResponse> send(
      HttpClientRequest request, String type, @Nullable JsonObject body) {
    return body == null
        ? request.send()
        : request.putHeader("Content-Type", type).send(body.toBuffer());
  }

  private static RequestOptions request(
      Server server, SecretText token, HttpMethod method, String path) {
    boolean tls = server.address().getScheme().equals("https");
    int named = server.address().getPort();
    int port = named > 0 ? named : tls ? HTTPS : HTTP;
    return new RequestOptions()
        .setMethod(method)
        .setServer(SocketAddress.inetSocketAddress(port, server.address().getHost()))
        .setHost(server.name())
        .setPort(port)
        .setSsl(tls)
        .setURI(server.address().getRawPath().replaceFirst("/$", "") + path)
        .putHeader("Authorization", "Bearer " + token.text());
  }

  private static JsonObject json(Buffer text) {
    try {
      return new JsonObject(text);
    } catch (DecodeException | ClassCastException e) {
      return new JsonObject();
    }
  }
}
