package io.siterecovery.platform.kubernetes.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.kubernetes.kubeconfig.Tls;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/** Sends HTTP/1.1 requests to a URL, each one once, and only to addresses that were checked. */
public final class UrlClient implements ServiceClient {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** Shorter than that of servers, so that no request meets a connection that is being closed. */
  private static final int KEEP_ALIVE_SECONDS = 5;

  /** Each open call has a connection. Calls that hang must not hold up the others. */
  private static final int MAX_CONNECTIONS = 1_000;

  private static final Duration MAX_SHUTDOWN = Duration.ofMinutes(3);

  private final Vertx vertx;
  private final Context loop;
  private final String host;
  private final int port;
  private final @Nullable SecretText token;
  private final ServerAddresses addresses;
  private final HttpClientAgent client;

  public UrlClient(Vertx vertx, Endpoint endpoint, AddressRules rules) {
    this(vertx, endpoint, endpoint.url().getHost(), rules);
  }

  /**
   * A client for a Service of the platform, to which no tenant's rules apply.
   *
   * @param address is connected to; the URL's host is the name in the server's certificate
   */
  public UrlClient(Vertx vertx, Endpoint endpoint, String address) {
    this(vertx, endpoint, address, null);
  }

  private UrlClient(Vertx vertx, Endpoint endpoint, String address, @Nullable AddressRules rules) {
    boolean tls = endpoint.url().getScheme().equals("https");
    this.vertx = vertx;
    this.loop = ((VertxInternal) vertx).createEventLoopContext();
    this.host = endpoint.url().getHost();
    this.port = endpoint.url().getPort() >= 0 ? endpoint.url().getPort() : tls ? 443 : 80;
    this.token = endpoint.credential() == null ? null : endpoint.credential().bearer();
    this.addresses = new ServerAddresses(address, port, rules);
    HttpClientOptions options =
        new HttpClientOptions()
            .setConnectTimeout((int) CONNECT_TIMEOUT.toMillis())
            .setKeepAliveTimeout(KEEP_ALIVE_SECONDS);
    this.client =
        vertx.createHttpClient(
            tls ? withTls(options, endpoint) : options,
            new PoolOptions().setHttp1MaxSize(MAX_CONNECTIONS));
  }

  private static HttpClientOptions withTls(HttpClientOptions options, Endpoint endpoint) {
    Tls tls;
    try {
      tls = Tls.of(endpoint.certificateAuthority(), endpoint.credential());
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      // The cause may quote the key.
      throw new KubernetesFailure(
          KubernetesFailure.Reason.INVALID, 0, "a certificate or key is not valid PEM");
    }
    options
        .setSsl(true)
        .setForceSni(!endpoint.url().getHost().matches("[0-9.]+|\\[.*"))
        .setTrustOptions(TrustOptions.wrap(tls.trustManagers().getFirst()));
    if (!tls.keyManagers().isEmpty()) {
      options.setKeyCertOptions(KeyCertOptions.wrap((X509KeyManager) tls.keyManagers().getFirst()));
    }
    return options;
  }

  @Override
  public Future<ServiceAnswer> call(
      String method, String path, @Nullable JsonNode body, Duration deadline) {
    RequestOptions options =
        new RequestOptions()
            .setMethod(HttpMethod.valueOf(method))
            .setHost(host)
            .setPort(port)
            .setURI(path)
            .putHeader(HttpHeaders.ACCEPT, "application/json")
            .putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
            .putHeader(HttpHeaders.USER_AGENT, "site-recovery");
    if (token != null) {
      options.putHeader(HttpHeaders.AUTHORIZATION, "Bearer " + token.text());
    }
    String content = body == null ? "" : ApiConnection.text(body);
    CompletableFuture<RawResponse> response = new CompletableFuture<>();
    addresses
        .lookUp(loop)
        .compose(checked -> addresses.firstThatWorks(checked, next -> open(options, next)))
        .compose(request -> RawResponse.to(request, content, response))
        .onComplete(response::complete, response::completeExceptionally);
    return Future.fromCompletionStage(
            response
                .orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(ApiResponses::ofService, ApiConnection.EXECUTOR),
            vertx.getOrCreateContext())
        .recover(thrown -> Future.failedFuture(failure(thrown)));
  }

  /** Callers wait for a server that is unreachable. That would not help with these faults. */
  private static KubernetesFailure failure(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof AddressRules.Forbidden) {
        return new KubernetesFailure(
            KubernetesFailure.Reason.FORBIDDEN, 0, "not sent: " + cause.getMessage());
      }
      if (cause instanceof CertificateException) {
        return new KubernetesFailure(
            KubernetesFailure.Reason.FORBIDDEN,
            0,
            "the server's certificate is not trusted: %.300s".formatted(cause.getMessage()));
      }
    }
    return ApiResponses.ofThrown(thrown);
  }

  /** Connects to an address. Nothing is sent yet. */
  private Future<HttpClientRequest> open(RequestOptions options, SocketAddress address) {
    return client.request(new RequestOptions(options).setServer(address));
  }

  @Override
  public void close() {
    client.shutdown(MAX_SHUTDOWN.toSeconds(), TimeUnit.SECONDS);
  }
}
