package io.siterecovery.platform.kubernetes.transport;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.impl.KubernetesClientImpl;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.vertx5.Vertx5HttpClient;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.ApiServerClock;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.kubernetes.kubeconfig.Tls;
import io.vertx.core.Vertx;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * fabric8's client for one API server and one credential. Requests are sent once, without retries
 * and redirects. Environment variables, system properties and kubeconfig files have no effect.
 */
public final class ApiConnection implements AutoCloseable {

  /** Runs calls, watches and name lookups, all of which block. Shared by all clusters. */
  public static final ExecutorService EXECUTOR =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("kubernetes-", 0).factory());

  private static final KubernetesSerialization JSON_ONLY = new JsonOnly();

  private final ApiServerClock clock = new ApiServerClock();
  private final String server;
  private final BoundedHttpClient http;
  private final KubernetesClient client;
  private final ConnectionProbe probe;

  /**
   * Prepares the connection; it is opened with the first request.
   *
   * @param deadline of each call, counted from when it is sent
   * @param rules checked each time it is opened; null: all addresses are allowed
   */
  public ApiConnection(
      Vertx vertx, Kubeconfig kubeconfig, Duration deadline, @Nullable AddressRules rules) {
    this.server = kubeconfig.server().toString().replaceAll("/+$", "");
    Config config = Config.empty();
    config.setMasterUrl(server + "/");
    config.setRequestTimeout(Math.toIntExact(deadline.toMillis()));
    config.setRequestRetryBackoffLimit(0);
    Tls tls = tls(kubeconfig);
    RequestHeaders headers =
        new RequestHeaders(Authorization.of(kubeconfig.credential(), EXECUTOR));
    // Not newBuilder(config): that follows redirects, and repeats a request after a 401.
    Vertx5HttpClient<?> transport =
        (Vertx5HttpClient<?>)
            new TransportFactory(vertx, kubeconfig, rules)
                .newBuilder()
                .sslContext(
                    tls.keyManagers().toArray(KeyManager[]::new),
                    tls.trustManagers().toArray(TrustManager[]::new))
                // At the level TRACE, it would log tokens and Secrets.
                .addOrReplaceInterceptor("HttpLogging", null)
                .addOrReplaceInterceptor("headers", headers)
                .addOrReplaceInterceptor("limits", new BoundedHttpClient.Limits())
                .tag(config.getRequestConfig())
                .build();
    AtomicLong successes = new AtomicLong();
    this.http = new BoundedHttpClient(transport, successes::incrementAndGet, clock);
    this.client = new KubernetesClientImpl(http, config, () -> EXECUTOR, JSON_ONLY);
    this.probe =
        new ConnectionProbe(
            (Connections) transport.getHttpClient(), server, headers, successes::get);
  }

  private static Tls tls(Kubeconfig kubeconfig) {
    try {
      return Tls.of(kubeconfig);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("a certificate or key is not readable", e);
    }
  }

  public Clock clock() {
    return clock;
  }

  /** The body of a request. */
  public static String text(JsonNode tree) {
    return JSON_ONLY.asJson(tree);
  }

  /** Its calls block, and throw what {@link ApiResponses#ofThrown} interprets. */
  public KubernetesClient client() {
    return client;
  }

  /** Begins a request that the client has no method for. */
  public HttpRequest.Builder request(String path, Duration deadline) {
    return http.newHttpRequestBuilder()
        .uri(server + path)
        .timeout(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Sends a request and returns the answer with any status code. Blocks. */
  public RawResponse send(HttpRequest request) {
    return http.exchange(request);
  }

  /**
   * Checks whether the API server answers.
   *
   * @param replaced called if only a new connection got an answer, and has replaced the others
   */
  public CompletableFuture<Void> probe(Duration within, Runnable replaced) {
    return probe.send(within, replaced);
  }

  @Override
  public void close() {
    client.close();
  }

  /** fabric8 would read an answer that is not JSON as YAML, and quote it in its errors. */
  private static final class JsonOnly extends KubernetesSerialization {

    JsonOnly() {
      super(KubernetesJson.mapper(), false);
    }

    /** The mapper is shared, and already configured. */
    @Override
    protected void configureMapper(ObjectMapper mapper) {}

    @Override
    public <T> T unmarshal(InputStream body, TypeReference<T> type) {
      return ApiResponses.read(body, type);
    }
  }
}
