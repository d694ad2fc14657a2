package io.siterecovery.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KubernetesCallsTest {

  private final List<String> received = new CopyOnWriteArrayList<>();
  @TempDir private Path folder;
  private HttpServer server;
  private KubernetesCalls calls;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    calls =
        new KubernetesCalls(
            new KubernetesAccess(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                Optional.of(Files.writeString(folder.resolve("token"), "first\n")),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 307, 401, 429, 503})
  void a_patch_is_sent_once(int status) throws Exception {
    assertThat(calls.patch("/" + status, JsonNodeFactory.instance.arrayNode()).reason())
        .isEqualTo(status + " text");
    assertThat(received)
        .containsExactly("PATCH application/json-patch+json; charset=utf-8 Bearer first []");
  }

  @Test
  void a_dropped_connection_is_reported_and_the_next_call_has_the_new_token() throws Exception {
    assertThatThrownBy(() -> calls.get("/0")).isInstanceOf(IOException.class);
    Files.writeString(folder.resolve("token"), "second");

    assertThat(calls.get("/200").succeeded()).isTrue();
    assertThat(received).containsExactly("GET null Bearer first ", "GET null Bearer second ");
  }

  @Test
  void the_caller_of_a_throttled_call_cannot_retry_early() throws Exception {
    long start = System.nanoTime();
    assertThat(calls.get("/429").status()).isEqualTo(429);
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(2));
  }

  /** The path is the status to answer with; 0 closes the connection. */
  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      received.add(
          String.join(
              " ",
              exchange.getRequestMethod(),
              exchange.getRequestHeaders().getFirst("Content-Type"),
              exchange.getRequestHeaders().getFirst("Authorization"),
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
      int status = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
      if (status > 0) {
        exchange.getResponseHeaders().add("Location", "/200");
        exchange.getResponseHeaders().add("Retry-After", "2");
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write("{\"message\":\"text\"}".getBytes(StandardCharsets.UTF_8));
      }
    }
  }
}
