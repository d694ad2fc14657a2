package io.siterecovery.operator;

import static java.net.HttpURLConnection.HTTP_OK;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** Serves {@code /metrics} in Prometheus format. One counter does not justify a metrics library. */
final class MetricsServer {

  private static final String FAILURES = "site_recovery_operator_reconcile_failures_total";

  private static final int MAX_CONNECTIONS = 32;
  private static final int MAX_REQUEST_SECONDS = 10;

  static HttpServer start(InetSocketAddress address, ReconcileFailures failures) {
    // The JDK's server has no limits by default, and no other way to set them.
    System.setProperty("jdk.httpserver.maxConnections", Integer.toString(MAX_CONNECTIONS));
    System.setProperty("sun.net.httpserver.maxReqTime", Integer.toString(MAX_REQUEST_SECONDS));
    try {
      HttpServer server =
          HttpServer.create(address, 0, "/metrics", exchange -> respond(exchange, failures));
      server.setExecutor(Thread::startVirtualThread);
      server.start();
      return server;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot listen on port %d: %s; set METRICS_PORT to a free port"
              .formatted(address.getPort(), e.getMessage()),
          e);
    }
  }

  private static void respond(HttpExchange exchange, ReconcileFailures failures)
      throws IOException {
    try (exchange) {
      String page =
          """
          # HELP %1$s Reconciles that ended with an exception.
          # TYPE %1$s counter
          %1$s %2$s
          """
              .formatted(FAILURES, failures.count());
      byte[] body = page.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
      exchange.sendResponseHeaders(HTTP_OK, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private MetricsServer() {}
}
