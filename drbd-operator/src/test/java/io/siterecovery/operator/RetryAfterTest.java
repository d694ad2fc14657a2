package io.siterecovery.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** fabric8 repeats the operator's calls. */
@Tag("drbd-operator")
class RetryAfterTest {

  @Test
  void a_throttled_call_is_repeated_no_sooner_than_the_server_asks() throws Exception {
    List<Long> arrivals = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            arrivals.add(System.nanoTime());
            exchange.getResponseHeaders().add("Retry-After", "1");
            exchange.sendResponseHeaders(arrivals.size() == 1 ? 429 : 200, 0);
            exchange.getResponseBody().write("{\"items\":[]}".getBytes(UTF_8));
          }
        });
    server.start();
    Config config =
        new ConfigBuilder(Config.empty())
            .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
            .build();
    try (KubernetesClient client = OperatorMain.client(config, Duration.ofSeconds(10))) {
      assertThat(client.persistentVolumes().list().getItems()).isEmpty();
    } finally {
      server.stop(0);
    }
    assertThat(Duration.ofNanos(arrivals.getLast() - arrivals.getFirst()))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
  }
}
