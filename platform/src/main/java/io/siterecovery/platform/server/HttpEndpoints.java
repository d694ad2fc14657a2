package io.siterecovery.platform.server;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.platform.kafka.KafkaEvents;
import io.siterecovery.platform.sharding.PartitionAssignment;
import io.siterecovery.platform.sharding.PartitionMembership;
import io.siterecovery.platform.tenants.Tenants;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthenticationException;

/** Serves {@code /healthz}, {@code /readyz} and {@code /metrics}. */
final class HttpEndpoints {

  private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(2);

  private final Vertx vertx;
  private final Tenants tenants;
  private final PartitionMembership membership;
  private final KafkaEvents kafka;
  private final PrometheusMeterRegistry metrics;

  HttpEndpoints(
      Vertx vertx,
      Tenants tenants,
      PartitionMembership membership,
      KafkaEvents kafka,
      PrometheusMeterRegistry metrics) {
    this.vertx = vertx;
    this.tenants = tenants;
    this.membership = membership;
    this.kafka = kafka;
    this.metrics = metrics;
  }

  Future<HttpServer> listen(String host, int port) {
    Router router = Router.router(vertx);
    router.get("/healthz").handler(request -> respond(request, 200, Map.of("alive", true)));
    router.get("/readyz").handler(request -> ready(request, tenants::notReady));
    // For the readiness probe: one unhealthy deployment must not block a rolling update.
    router.get("/readyz/instance").handler(request -> ready(request, tenants::instanceNotReady));
    router.get("/metrics").handler(this::metrics);
    router.errorHandler(
        400, request -> respond(request, 400, Map.of("error", "the URL is malformed")));
    return vertx.createHttpServer().requestHandler(router).listen(port, host);
  }

  private void ready(RoutingContext request, Supplier<Map<String, String>> tenantsMissing) {
    kafka
        .reachable()
        .timeout(KAFKA_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .onComplete(answered -> {
          // Deployments can be assigned at any moment. Read in this order, each one that the
          // answer lists is either running or missing.
          Map<String, Object> share = share();
          List<String> names = tenants.names();
          Map<String, Object> missing = new TreeMap<>(tenantsMissing.get());
          membership.notReady().ifPresent(why -> missing.put("(share)", why));
          if (answered.failed()) {
            missing.put("(kafka)", reason(answered.cause()));
          }
          respond(
              request,
              missing.isEmpty() ? 200 : 503,
              Map.of(
                  "ready",
                  missing.isEmpty(),
                  "tenants",
                  names,
                  "share",
                  share,
                  "missing",
                  missing));
        });
  }

  private static String reason(Throwable failure) {
    return failure instanceof AuthenticationException
        ? "Kafka authentication failed: " + KafkaLogin.reason(failure)
        : "the Kafka brokers are unreachable";
  }

  private Map<String, Object> share() {
    PartitionAssignment share = membership.share();
    return Map.of(
        "group",
        share.mode().group(),
        "partitionsHeld",
        share.held().stream().sorted().toList(),
        "partitions",
        share.partitions());
  }

  private void metrics(RoutingContext request) {
    vertx
        .executeBlocking(() -> metrics.scrape())
        .onSuccess(text ->
            request.response().putHeader("Content-Type", "text/plain; version=0.0.4").end(text))
        .onFailure(request::fail);
  }

  private static void respond(RoutingContext request, int code, Map<String, Object> body) {
    request
        .response()
        .setStatusCode(code)
        .putHeader("Content-Type", "application/json")
        .end(new JsonObject(body).encode());
  }
}
