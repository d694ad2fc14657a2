package io.siterecovery.pgctl.forcestart;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import io.siterecovery.pgctl.cluster.ApiServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** How force-start halts a VM that failed to start. */
class ForcedHaltTest {

  private static final String VM =
      """
      {"metadata": {"name": "db"}, "spec": {"runStrategy": "RerunOnFailure"},
       "status": {"printableStatus": "STATE", "stateChangeRequests": [{"action": "Start"}]}}
      """;

  private final List<String> writes = new CopyOnWriteArrayList<>();

  @Test
  void a_pending_start_request_is_cancelled_before_the_halt() throws IOException {
    halt("CrashLoopBackOff");

    assertThat(writes).hasSize(2);
    assertThat(writes.getFirst()).startsWith("/db/status ").doesNotContain("Start");
    assertThat(writes.getLast()).startsWith("/db ").contains("\"runStrategy\":\"Halted\"");
  }

  @Test
  void a_vm_that_runs_by_now_is_not_changed() throws IOException {
    halt("Running");

    assertThat(writes).isEmpty();
  }

  private void halt(String state) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> respond(exchange, VM.replace("STATE", state)));
    server.start();
    try {
      Config access = Config.empty();
      access.setMasterUrl("http://127.0.0.1:" + server.getAddress().getPort());
      ForcedBoot.halt(new ApiServer("dr", access, Duration.ofSeconds(30)), "/db");
    } finally {
      server.stop(0);
    }
  }

  private void respond(HttpExchange exchange, String vm) throws IOException {
    try (exchange) {
      String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      if (!exchange.getRequestMethod().equals("GET")) {
        writes.add(exchange.getRequestURI().getPath() + " " + sent);
      }
      byte[] body = vm.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
