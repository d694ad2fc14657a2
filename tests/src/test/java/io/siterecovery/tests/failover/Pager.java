package io.siterecovery.tests.failover;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.siterecovery.model.ResourceJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Real Prometheus and Alertmanager on loopback, with the chart's rules and the routes that the docs
 * print.
 */
final class Pager implements AutoCloseable {

  private static final Path RULES =
      Path.of("../helm/site-recovery/files/monitoring/alerts.yaml").toAbsolutePath().normalize();

  private final HttpServer webhook;
  private final List<Process> processes = new ArrayList<>();

  /** By fingerprint: one notification can hold a firing and a resolved alert of the same name. */
  private final Map<String, JsonNode> latest = new ConcurrentHashMap<>();

  Pager(Path folder, int metricsPort) throws IOException {
    webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    webhook.createContext(
        "/",
        exchange -> {
          try (exchange) {
            ResourceJson.mapper()
                .readTree(exchange.getRequestBody())
                .path("alerts")
                .forEach(alert -> latest.put(alert.path("fingerprint").asText(), alert));
            exchange.sendResponseHeaders(200, -1);
          }
        });
    webhook.start();
    String own = "127.0.0.1:" + webhook.getAddress().getPort();
    String alertmanager = freeAddress();
    String routes =
        Files.readString(Path.of("../docs/guides/alerts.md"))
            .replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1");
    Files.writeString(
        folder.resolve("alertmanager.yml"),
        routes
            .replace("https://pager.example.com", "http://" + own)
            .replace("mail.example.com:587", own)
            .replaceFirst("api_url_file: .*", "api_url: http://" + own));
    Files.writeString(
        folder.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 15s}
        rule_files: ['%s']
        alerting: {alertmanagers: [{static_configs: [{targets: ['%s']}]}]}
        scrape_configs: [{job_name: control-plane, static_configs: [{targets: ['127.0.0.1:%d']}]}]
        """
            .formatted(RULES, alertmanager, metricsPort));
    start(
        folder,
        "prometheus-alertmanager",
        "--config.file=alertmanager.yml",
        "--storage.path=alerts",
        "--cluster.listen-address=",
        "--web.listen-address=" + alertmanager);
    start(
        folder,
        "prometheus",
        "--config.file=prometheus.yml",
        "--storage.tsdb.path=series",
        "--web.listen-address=" + freeAddress());
  }

  /**
   * Waits until the webhook has received an alert as firing or resolved, and returns its next step.
   */
  String awaitAlert(String name, String status) {
    return awaitAlert(name, Map.of(), status);
  }

  /** Waits until all alerts with this name and these labels have the status. */
  String awaitAlert(String name, Map<String, String> labels, String status) {
    return await(name + " " + status)
        .atMost(Duration.ofMinutes(3))
        .until(
            () ->
                latest.values().stream()
                    .filter(alert ->
                        alert.at("/labels/alertname").asText().equals("SiteRecovery" + name))
                    .filter(alert ->
                        labels.keySet().stream()
                            .allMatch(
                                key -> alert.at("/labels/" + key).asText().equals(labels.get(key))))
                    .toList(),
            alerts ->
                !alerts.isEmpty()
                    && alerts.stream()
                        .allMatch(alert -> alert.path("status").asText().equals(status)))
        .getFirst()
        .at("/annotations/description")
        .asText();
  }

  private void start(Path folder, String... command) throws IOException {
    processes.add(
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target", command[0] + ".log").toFile())
            .start());
  }

  private static String freeAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    webhook.stop(0);
  }
}
