package io.siterecovery.failover.core.plan.hook;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.siterecovery.failover.core.plan.run.RunScene;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program of an http hook as its Job would, against a server of this test. */
@Tag("plans")
class WebhookTest extends RunScene {

  private static final String LOOPBACK = "127.0.0.1/32";

  /** Makes an older Python verify certificates as strictly as the one in the hook's image. */
  private static final String STRICT =
      """
      import ssl
      def strict(create=ssl.create_default_context, **settings):
          context = create(**settings)
          context.verify_flags |= ssl.VERIFY_X509_STRICT
          return context
      ssl.create_default_context = strict
      """;

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
  private final String url = "http://127.0.0.1:" + server.getAddress().getPort();

  WebhookTest() throws IOException {}

  @BeforeEach
  void serve() {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            calls.add(
                "%s %s %s %s"
                    .formatted(
                        exchange.getRequestMethod(),
                        exchange.getRequestURI(),
                        exchange.getRequestHeaders().getFirst("Idempotency-Key"),
                        new String(
                            exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
            exchange.getResponseHeaders().add("Location", url + "/elsewhere");
            exchange.sendResponseHeaders(
                exchange.getRequestURI().getPath().equals("/moved") ? 307 : 204, -1);
          }
        });
    server.start();
    stages = DATA + ",'before':[{'name':'switch','http':{'secret':'shop/balancer'}}]}";
    start("'type':'emergency'");
  }

  @AfterEach
  void close() {
    server.stop(0);
  }

  @Test
  void it_posts_the_context_with_the_idempotency_key() throws Exception {
    assertThat(call(LOOPBACK, Map.of("HOOK_URL", url + "/switch?pool=1\n"))).isZero();

    assertThat(calls)
        .singleElement()
        .asString()
        .startsWith("POST /switch?pool=1 run/switch {")
        .contains("\"type\": \"emergency\", \"source\": \"east\", \"target\": \"west\"");
  }

  @Test
  void it_follows_no_redirect() throws Exception {
    assertThat(call(LOOPBACK, Map.of("HOOK_URL", url + "/moved"))).isEqualTo(5);
    assertThat(calls).hasSize(1);
  }

  @Test
  void it_calls_no_address_outside_the_ranges() throws Exception {
    assertThat(call("192.0.2.0/24", Map.of("HOOK_URL", url))).isEqualTo(3);
    assertThat(call("", Map.of("HOOK_URL", url))).isEqualTo(3);
    assertThat(calls).isEmpty();
  }

  @Test
  void it_sends_no_token_in_clear_text_and_rejects_a_missing_url() throws Exception {
    assertThat(call(LOOPBACK, Map.of("HOOK_URL", url, "HOOK_TOKEN", "secret"))).isEqualTo(2);
    assertThat(call(LOOPBACK, Map.of())).isEqualTo(2);
    assertThat(calls).isEmpty();
  }

  @Test
  void it_trusts_a_private_ca_without_key_usage_and_no_other(@TempDir Path folder)
      throws Exception {
    PrivateCa ca = new PrivateCa(folder);
    String root = ca.root("appliance", 1);
    HttpsServer secure =
        HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(ca.server("appliance")));
    secure.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(204, -1);
          }
        });
    secure.start();
    try {
      String address = "https://127.0.0.1:" + secure.getAddress().getPort();
      assertThat(call(LOOPBACK, Map.of("HOOK_URL", address, "HOOK_CA", root))).isZero();
      assertThat(call(LOOPBACK, Map.of("HOOK_URL", address, "HOOK_CA", ca.root("other", 1))))
          .isEqualTo(4);
      assertThat(
              call(
                  LOOPBACK,
                  Map.of("HOOK_URL", address.replace("127.0.0.1", "localhost"), "HOOK_CA", root)))
          .isEqualTo(4);
    } finally {
      secure.stop(0);
    }
  }

  private int call(String cidrs, Map<String, String> secret)
      throws IOException, InterruptedException {
    JsonNode container =
        new HookJob(run, started.getFirst())
            .webhook(new HookJob.Platform("image", cidrs, false))
            .at("/spec/template/spec/containers/0");
    ProcessBuilder builder =
        new ProcessBuilder(
                container
                    .path("command")
                    .valueStream()
                    .map(JsonNode::asText)
                    .map(argument -> argument.startsWith("#") ? STRICT + argument : argument)
                    .toList())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    for (JsonNode variable : container.path("env")) {
      String name = variable.path("name").asText();
      String value = variable.has("value") ? variable.path("value").asText() : secret.get(name);
      if (value != null) {
        builder.environment().put(name, value);
      }
    }
    Process process = builder.start();
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    return process.exitValue();
  }
}
