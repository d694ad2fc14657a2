package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The simulators' client for one API server. It does not retry. */
final class ClusterApi implements AutoCloseable {

  /** One connection carries 100 streams; the watches need some of them. */
  private static final int REQUESTS_AT_ONCE = 64;

  private static final String KUBEVIRT = "/apis/kubevirt.io/";
  private static final long DEADLINE_SECONDS = 10;
  private static final String MERGE = "application/merge-patch+json";
  private static final String JSON = "application/json";

  /** An API server response, which may be an error status. A broken connection is an exception. */
  record Response(int code, String body) {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    boolean ok() {
      return code / 100 == 2;
    }

    boolean missing() {
      return code == 404;
    }

    boolean conflict() {
      return code == 409;
    }

    /** Whether an admission policy or the validation has refused the write. */
    boolean refused() {
      return code == 403 || code == 422 || code == 400;
    }

    String message() {
      try {
        JsonNode message = MAPPER.readTree(body).path("message");
        return message.isTextual() ? message.asText() : body;
      } catch (JsonProcessingException e) {
        return body;
      }
    }
  }

  private final KubernetesClient client;
  private final KubernetesSerialization json;
  private final Semaphore permits = new Semaphore(REQUESTS_AT_ONCE);
  private volatile @Nullable ClientRateLimiter kubeVirt;

  ClusterApi(String kubeconfig) {
    client =
        new KubernetesClientBuilder()
            .withHttpClientFactory(new JdkHttpClientFactory())
            .withConfig(config(kubeconfig))
            .withHttpClientBuilderConsumer(
                b -> b.addOrReplaceInterceptor("ascii", new AsciiWatch()))
            .build();
    json = client.getKubernetesSerialization();
  }

  static Config config(String kubeconfig) {
    Config config = Config.fromKubeconfig(kubeconfig);
    config.setOnlyHttpWatches(true);
    config.setRequestRetryBackoffLimit(0);
    config.setWatchReconnectInterval(250);
    if (isEllipticCurve(config.getClientKeyData())) {
      // fabric8 assumes that a PKCS #8 key is an RSA key, unless it is told otherwise.
      config.setClientKeyAlgo("EC");
    }
    return config;
  }

  private static boolean isEllipticCurve(@Nullable String base64Pem) {
    if (base64Pem == null) {
      return false;
    }
    String pem = new String(Base64.getMimeDecoder().decode(base64Pem), StandardCharsets.US_ASCII);
    String body = pem.replaceAll("-----[A-Z ]+-----", "");
    try {
      var key = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(body));
      return KeyFactory.getInstance("EC").generatePrivate(key) != null;
    } catch (InvalidKeySpecException e) {
      return false;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  KubernetesClient client() {
    return client;
  }

  <T> T read(Response response, Class<T> type) {
    return json.unmarshal(response.body(), type);
  }

  CompletableFuture<Response> create(String path, Object body) {
    return send("POST", path, JSON, json.asJson(body));
  }

  CompletableFuture<Response> merge(String path, Map<String, ?> patch) {
    return send("PATCH", path, MERGE, json.asJson(patch));
  }

  CompletableFuture<Response> get(String path) {
    return send("GET", path, JSON, null);
  }

  /** Deletes the object with this uid, and no other one with its name. */
  CompletableFuture<Response> delete(String path, String uid) {
    return delete(path, uid, 0);
  }

  /**
   * @param graceSeconds if not 0, a pod goes only when its kubelet has seen it end
   */
  CompletableFuture<Response> delete(String path, String uid, int graceSeconds) {
    return send(
        "DELETE",
        path,
        JSON,
        json.asJson(
            Map.of(
                "apiVersion",
                "v1",
                "kind",
                "DeleteOptions",
                "gracePeriodSeconds",
                graceSeconds,
                "preconditions",
                Map.of("uid", uid))));
  }

  /** Waits for the response. Throws only if the API server is broken or unreachable. */
  static <T> T await(CompletableFuture<T> call) throws IOException, InterruptedException {
    try {
      return call.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e.getCause());
    } catch (TimeoutException e) {
      call.cancel(true);
      throw new IOException("no answer within " + DEADLINE_SECONDS + " s", e);
    }
  }

  /** Limits the rate of KubeVirt's calls, as virt-controller does. */
  void pace(ClientRateLimiter pace) {
    kubeVirt = pace;
  }

  @Override
  public void close() {
    client.close();
  }

  private CompletableFuture<Response> send(
      String method, String path, String contentType, @Nullable String body) {
    ClientRateLimiter pace = path.startsWith(KUBEVIRT) ? kubeVirt : null;
    Duration wait = pace == null ? Duration.ZERO : pace.turn();
    if (wait.isZero()) {
      return sendNow(method, path, contentType, body);
    }
    return CompletableFuture.runAsync(
            () -> {}, CompletableFuture.delayedExecutor(wait.toNanos(), TimeUnit.NANOSECONDS))
        .thenCompose(_ -> sendNow(method, path, contentType, body));
  }

  private CompletableFuture<Response> sendNow(
      String method, String path, String contentType, @Nullable String body) {
    String base = client.getMasterUrl().toString();
    String uri = base.endsWith("/") ? base + path.substring(1) : base + path;
    HttpRequest.Builder request = client.getHttpClient().newHttpRequestBuilder().uri(uri);
    if (body != null) {
      request.method(method, contentType, body);
    }
    permits.acquireUninterruptibly();
    try {
      return client
          .getHttpClient()
          .sendAsync(request.build(), String.class)
          .whenComplete((_, _) -> permits.release())
          .thenApply(r -> new Response(r.code(), r.body() == null ? "" : r.body()));
    } catch (RuntimeException e) {
      permits.release();
      return CompletableFuture.failedFuture(e);
    }
  }
}
