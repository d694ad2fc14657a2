package io.siterecovery.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.okhttp.OkHttpClientFactory;
import io.siterecovery.common.Pem;
import io.siterecovery.common.RetryAfter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Calls the API server through fabric8's HTTP client. Each call is sent once, on a connection of
 * its own: calls are rare, and credentials are read again for each.
 */
final class KubernetesCalls {

  private static final Duration MAX = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 4 << 20;
  private static final int PAGE_ITEMS = 50;
  private static final int MAX_PAGES = 400;
  private static final String JSON_TYPE = "application/json";
  private static final JsonMapper JSON = new JsonMapper();

  /**
   * A response from the API server.
   *
   * @param body missing if it is not JSON
   */
  record Response(int status, JsonNode body) {
    boolean succeeded() {
      return status / 100 == 2;
    }

    /** The status code and the server's message. */
    String reason() {
      return status + " " + body.path("message").asText("");
    }
  }

  private final KubernetesAccess access;
  private final Duration timeout;

  KubernetesCalls(KubernetesAccess access) {
    this(access, MAX);
  }

  /**
   * @param timeout for each call. Connecting keeps the usual limit: the kernel does it, so it does
   *     not depend on this process getting CPU time
   */
  KubernetesCalls(KubernetesAccess access, Duration timeout) {
    this.access = access;
    this.timeout = timeout;
  }

  Response get(String path) throws IOException, InterruptedException {
    return call("GET", path, JSON_TYPE, null, null);
  }

  /** Lists a collection without the specs of its items. */
  private Response listMetadata(String path) throws IOException, InterruptedException {
    return call(
        "GET", path, JSON_TYPE + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", null, null);
  }

  /** Reads a collection page by page, until an item matches. */
  boolean search(String path, boolean metadataOnly, Predicate<JsonNode> matches)
      throws IOException, InterruptedException {
    String next = "";
    for (int page = 0; page < MAX_PAGES; page++) {
      String query =
          path
              + "?limit="
              + PAGE_ITEMS
              + (next.isEmpty()
                  ? ""
                  : "&continue=" + URLEncoder.encode(next, StandardCharsets.UTF_8));
      Response response = metadataOnly ? listMetadata(query) : get(query);
      if (!response.succeeded() || !response.body().has("items")) {
        throw new IOException("GET " + path + " returned " + response.reason());
      }
      if (response.body().path("items").valueStream().anyMatch(matches)) {
        return true;
      }
      next = response.body().at("/metadata/continue").asText();
      if (next.isEmpty()) {
        return false;
      }
    }
    throw new IOException(path + " has more than " + MAX_PAGES * PAGE_ITEMS + " items");
  }

  void forEach(String path, Consumer<JsonNode> action) throws IOException, InterruptedException {
    search(
        path,
        false,
        item -> {
          action.accept(item);
          return false;
        });
  }

  Response post(String path, JsonNode body) throws IOException, InterruptedException {
    return call("POST", path, JSON_TYPE, JSON_TYPE, body);
  }

  Response patch(String path, JsonNode operations) throws IOException, InterruptedException {
    return call("PATCH", path, JSON_TYPE, "application/json-patch+json", operations);
  }

  private Response call(
      String method,
      String path,
      String accept,
      @Nullable String contentType,
      @Nullable JsonNode body)
      throws IOException, InterruptedException {
    try (HttpClient client = client()) {
      HttpRequest.Builder request =
          client
              .newHttpRequestBuilder()
              .uri(access.server().resolve(path).toString())
              .timeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .header("Accept", accept)
              .header("User-Agent", "drbd-agent")
              .method(method, contentType, body == null ? null : body.toString());
      if (access.tokenFile().isPresent()) {
        String token = Files.readString(access.tokenFile().get()).strip();
        request.header("Authorization", "Bearer " + token);
      }
      HttpResponse<InputStream> response =
          client.sendAsync(request.build(), InputStream.class).get();
      try (InputStream in = response.body()) {
        // Returning late keeps every caller from retrying before the server allows it.
        RetryAfter.elapsed(RetryAfter.of(response.code(), response.header("Retry-After"))).get();
        return new Response(response.code(), json(in.readNBytes(MAX_BYTES)));
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot load the API server credentials", e);
    }
  }

  /** Built without fabric8's Config, which would trust the public authorities as well. */
  private HttpClient client() throws IOException, GeneralSecurityException {
    HttpClient.Factory factory =
        new OkHttpClientFactory() {
          @Override
          protected void additionalConfig(OkHttpClient.Builder transport) {
            transport.followRedirects(false).retryOnConnectionFailure(false);
            transport.connectTimeout(MAX).readTimeout(timeout).writeTimeout(timeout);
          }
        };
    HttpClient.Builder builder =
        factory.newBuilder().preferHttp11().sslContext(keys(), authorities());
    builder.tag(new RequestConfigBuilder().withRequestRetryBackoffLimit(0).build());
    return builder.build();
  }

  /** The configured certificate authorities, or else those of the JVM. */
  private TrustManager[] authorities() throws IOException, GeneralSecurityException {
    Optional<Path> file = access.authorityFile();
    return Pem.trustManagers(file.isPresent() ? read(file.get()) : null);
  }

  /** The client certificate; null if there is none. */
  private KeyManager @Nullable [] keys() throws IOException, GeneralSecurityException {
    if (access.certificateFile().isEmpty() || access.keyFile().isEmpty()) {
      return null;
    }
    return Pem.keyManagers(read(access.certificateFile().get()), read(access.keyFile().get()));
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static JsonNode json(byte[] body) {
    try {
      JsonNode read = JSON.readTree(new String(body, StandardCharsets.UTF_8));
      return read == null ? MissingNode.getInstance() : read;
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }
}
