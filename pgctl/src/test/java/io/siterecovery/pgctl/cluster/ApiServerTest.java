package io.siterecovery.pgctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to API servers that refuse, stall or drop connections. */
class ApiServerTest {

  private static final String TOO_MANY =
      "{\"kind\":\"Status\",\"message\":\"Too many requests, please try again later.\"}";

  private final AtomicInteger requests = new AtomicInteger();
  private final Config access = Config.empty();
  private HttpServer server;
  private ApiServer api;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    access.setMasterUrl("http://127.0.0.1:" + server.getAddress().getPort());
    api = new ApiServer("dr", access, Duration.ofSeconds(10));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "false | pvcs \"a\" is forbidden: exceeded quota: disks, requested: requests.storage=1Gi",
        "false | pods \"a\" is forbidden: violates PodSecurity \"restricted:latest\"",
        "false | pods \"a\" is forbidden: unable to create new content in namespace db",
        "false | admission webhook \"gatekeeper\" denied the request: no owner label",
        "true | pvcs is forbidden: User \"eve\" cannot create resource \"pvcs\"",
        "true | roles \"a\" is forbidden: user \"eve\" (groups=[]) is attempting to grant RBAC",
        "true | only platform administrators may create a deployment"
      })
  void only_a_missing_permission_is_answered_with_a_role(boolean isPermission, String message) {
    String status = JsonNodeFactory.instance.objectNode().put("message", message).toString();
    server.createContext("/", exchange -> respond(exchange, 403, status));

    assertThatThrownBy(() -> api.create("/any", JsonNodeFactory.instance.objectNode()))
        .hasMessage(
            isPermission
                ? "dr: permission denied: " + message + ApiServer.ROLE_HINT
                : "dr: " + message);
  }

  @Test
  void a_request_that_an_overloaded_server_refuses_is_sent_again() {
    server.createContext(
        "/",
        exchange -> {
          boolean taken = requests.incrementAndGet() == 3;
          exchange.getResponseHeaders().add("Retry-After", "0");
          respond(exchange, taken ? 201 : 429, taken ? "{\"made\":true}" : TOO_MANY);
        });
    JsonNode failover = JsonNodeFactory.instance.objectNode();
    assertThat(api.create("/failovers", failover).path("made").asBoolean()).isTrue();
  }

  @Test
  void warnings_of_the_http_library_do_not_reach_the_terminal() {
    assertThat(Logger.getLogger(OkHttpClient.class.getName()).isLoggable(Level.WARNING)).isFalse();
  }

  @Test
  void a_refusal_for_a_long_time_is_reported_at_once() {
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.getResponseHeaders().add("Retry-After", "600");
          respond(exchange, 429, TOO_MANY);
        });
    assertThatThrownBy(() -> api.get("/")).hasMessageContaining("Too many requests");
    assertThat(requests).hasValue(1);
  }

  /** The server may have closed an idle connection, and a write is not repeated. */
  @Test
  void a_write_gets_a_new_connection() {
    server.createContext(
        "/", exchange -> respond(exchange, 200, "" + exchange.getRemoteAddress().getPort()));
    JsonNode body = JsonNodeFactory.instance.objectNode();

    assertThat(List.of(api.get("/"), api.create("/", body), api.create("/", body)))
        .doesNotHaveDuplicates();
  }

  /** 0 stands for a server that closes the connection after it has read the request. */
  @ParameterizedTest
  @ValueSource(ints = {0, 307, 401, 408, 500, 503})
  void a_write_is_sent_once(int code) {
    server.createContext("/version", exchange -> respond(exchange, 200, "{}"));
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.getRequestBody().readAllBytes();
          exchange.getResponseHeaders().add("Location", "/elsewhere");
          if (code == 0) {
            exchange.close();
          } else {
            respond(exchange, code, "{}");
          }
        });
    // Clients repeat requests on reused connections in particular.
    api.get("/version");

    assertThatThrownBy(() -> api.create("/failovers", JsonNodeFactory.instance.objectNode()))
        .isInstanceOf(Failure.class);
    assertThat(requests).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_server_that_stalls_is_unreachable(boolean afterHeaders) {
    server.createContext(
        "/",
        exchange -> {
          if (afterHeaders) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
          }
        });
    ApiServer impatient = new ApiServer("dr", access, Duration.ofMillis(300));

    assertThatThrownBy(() -> impatient.get("/"))
        .hasMessageEndingWith("is unreachable: request timed out")
        .hasFieldOrPropertyWithValue("kind", Failure.Kind.UNREACHABLE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "{} {}", "{"})
  void a_response_that_is_not_json_is_reported(String text) {
    server.createContext("/", exchange -> respond(exchange, 200, text));

    assertThatThrownBy(() -> api.get("/")).hasMessageContaining("did not return JSON");
  }

  @Test
  void requests_have_the_token_and_the_impersonated_user() {
    access.setOauthToken("s3cret");
    access.setImpersonateUsername("boss");
    access.setImpersonateGroups("a", "b");
    server.createContext(
        "/",
        exchange ->
            respond(
                exchange,
                200,
                ResourceJson.mapper().writeValueAsString(exchange.getRequestHeaders())));

    JsonNode headers = api.delete("/failovers/one");

    assertThat(headers.path("Authorization")).hasToString("[\"Bearer s3cret\"]");
    assertThat(headers.path("Impersonate-user")).hasToString("[\"boss\"]");
    assertThat(headers.path("Impersonate-group")).hasToString("[\"a\",\"b\"]");
    assertThat(headers.path("User-agent")).hasToString("[\"pgctl\"]");
  }

  @Test
  void a_token_that_cannot_be_sent_is_not_quoted() {
    access.setOauthToken("s3cret\nmore");

    assertThatThrownBy(() -> api.get("/"))
        .hasMessageContaining("must be ASCII text on one line")
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void an_http_proxy_gets_the_request() {
    server.createContext(
        "/", exchange -> respond(exchange, 200, "\"" + exchange.getRequestURI() + "\""));
    access.setHttpsProxy(access.getMasterUrl());

    assertThat(new ApiServer("dr", access, Duration.ofSeconds(10)).get("/version").asText())
        .isEqualTo(api.address() + "/version");
  }

  @Test
  void a_socks_proxy_is_greeted_in_its_protocol() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      access.setHttpsProxy("socks5://127.0.0.1:" + proxy.getLocalPort());
      FutureTask<Integer> version =
          new FutureTask<>(() -> {
            try (Socket client = proxy.accept()) {
              return client.getInputStream().read();
            }
          });
      Thread.ofVirtual().start(version);

      assertThatThrownBy(() ->
              new ApiServer("dr", access, Duration.ofSeconds(10))
                  .create("/", JsonNodeFactory.instance.objectNode()))
          .hasMessageContaining("through the proxy 127.0.0.1:" + proxy.getLocalPort());
      assertThat(version.get(10, TimeUnit.SECONDS)).isEqualTo(5);
    }
  }

  @Test
  void a_problem_of_the_onboarding_api_keeps_its_field_and_its_faults() {
    String problem =
        "{\"detail\":\"checks failed\",\"pointer\":\"/sites/0/kubeconfig\",\"faults\":[\"a\"]}";
    server.createContext("/", exchange -> respond(exchange, 422, problem));

    assertThatThrownBy(() -> api.get("/"))
        .hasMessage("dr: sites[0].kubeconfig: checks failed\n- a")
        .hasFieldOrPropertyWithValue("pointer", "/sites/0/kubeconfig");
  }

  @ParameterizedTest
  @ValueSource(strings = {"my group", "a?dryRun=All", "../secrets", "..", "a#b", ""})
  void a_name_cannot_change_the_path(String name) {
    assertThatThrownBy(() -> ApiServer.path(ResourceKind.FAILOVER, "shop", name))
        .hasMessageStartingWith("invalid Failover name \"" + name + "\"");
    assertThatThrownBy(() -> ApiServer.path(ResourceKind.FAILOVER, name))
        .hasMessageStartingWith("invalid namespace \"" + name + "\"");
  }

  /** This happens to an object that was last written before the API server started. */
  @Test
  void an_object_with_an_expired_version_is_polled_with_a_pause() {
    server.createContext(
        "/",
        exchange -> {
          String query = String.valueOf(exchange.getRequestURI().getQuery());
          if (query.contains("watch=true")) {
            respond(exchange, 200, "{\"type\":\"ERROR\",\"object\":{\"code\":410}}\n");
          } else {
            requests.incrementAndGet();
            respond(exchange, 200, "{\"metadata\":{\"resourceVersion\":\"5\"}}");
          }
        });
    ObjectWatch watch = new ObjectWatch(api, ResourceKind.FAILOVER, "ns", "move");
    assertThat(watch.until(_ -> false, _ -> {}, Duration.ofMillis(1_500))).isEmpty();
    assertThat(requests.get()).isBetween(1, 3);
  }

  private static void respond(HttpExchange exchange, int code, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(code, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
