package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Stands for the load balancer and the DNS API that hooks call, and records the calls. */
final class HookServer implements AutoCloseable {

  record Call(@Nullable String idempotencyKey, JsonNode body) {}

  final List<Call> calls = new CopyOnWriteArrayList<>();
  volatile int status = 200;

  private final HttpServer server;

  HookServer() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            calls.add(
                new Call(
                    exchange.getRequestHeaders().getFirst("Idempotency-Key"),
                    new ObjectMapper().readTree(exchange.getRequestBody())));
            exchange.sendResponseHeaders(status, -1);
          }
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** The step and attempt of each call of an http hook. */
  List<String> steps() {
    return calls.stream()
        .map(Call::body)
        .filter(body -> body.has("step"))
        .map(body -> body.path("step").asText() + " " + body.path("attempt"))
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
