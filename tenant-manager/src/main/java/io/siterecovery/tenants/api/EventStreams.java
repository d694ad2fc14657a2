package io.siterecovery.tenants.api;

import io.siterecovery.events.Topics;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.flowcontrol.TenantPermits;
import io.siterecovery.platform.kafka.KafkaSettings;
import io.siterecovery.tenants.adapter.RunningInstances;
import io.siterecovery.tenants.api.Problem.Kind;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a deployment's operations, or the current state of its resources, as server-sent events.
 * Each client has its own consumer and thread, so a slow client cannot delay others. An event's ID
 * is its Kafka offset, so a client that resumes the operations stream from it misses nothing.
 */
final class EventStreams {

  private static final Logger LOG = LoggerFactory.getLogger(EventStreams.class);
  private static final int MAX_STREAMS = 64;

  /** Streams that each deployment may have even while others use all of {@link #MAX_STREAMS}. */
  private static final int GUARANTEED_STREAMS = 4;

  private static final Duration POLL = Duration.ofSeconds(15);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
  private static final String PREFIX = "ce_";
  private static final String LISTED = "event: listed\ndata: {}\n\n";

  private final Vertx vertx;
  private final Map<String, Object> settings;
  private final TenantPermits permits = new TenantPermits(MAX_STREAMS, GUARANTEED_STREAMS);

  EventStreams(Vertx vertx, Configuration.Kafka kafka) {
    this.vertx = vertx;
    this.settings = new HashMap<>(KafkaSettings.consumer(kafka));
    settings.put("max.poll.records", "100");
    settings.put("fetch.max.bytes", String.valueOf(1 << 20));
  }

  /**
   * The position and the topic of a stream.
   *
   * @param after offset of the last event that the client has; empty: none
   * @param fromBeginning whether to start with the oldest event; ignored if {@code after} is
   *     present
   * @param poll maximum time between two writes
   * @param idle keep-alive text; a dropped connection is only detected by writing to it
   * @param text renders a record as an event; an empty result skips the record
   * @param listed sent once, after the records that existed when the stream began; empty to send
   *     nothing
   */
  private record Source(
      String topic,
      OptionalLong after,
      boolean fromBeginning,
      Duration poll,
      Supplier<String> idle,
      Function<ConsumerRecord<String, byte[]>, String> text,
      String listed) {}

  /**
   * Streams operations.
   *
   * @param after offset of the last event that the client has; empty: none
   * @param fromBeginning whether to start with the oldest event; ignored if {@code after} is
   *     present
   * @param checkAccess throws a {@link Problem} if the client is no longer authorized; called on
   *     this context before each write
   */
  void follow(
      String deployment,
      OptionalLong after,
      boolean fromBeginning,
      HttpServerResponse response,
      Runnable checkAccess) {
    Source operations =
        new Source(
            Topics.operations(deployment),
            after,
            fromBeginning,
            POLL,
            () -> ": nothing new\n\n",
            EventStreams::event,
            "");
    start(deployment, operations, response, checkAccess);
  }

  /**
   * Streams the current state of the deployment's resources, then every change.
   *
   * @param instances of the control plane that can run the deployment. Called on the stream's
   *     thread; may block
   * @param checkAccess as for operations
   */
  void followResources(
      String deployment,
      Supplier<RunningInstances.Availability> instances,
      HttpServerResponse response,
      Runnable checkAccess) {
    Source resources =
        new Source(
            Topics.clusters(deployment),
            OptionalLong.empty(),
            true,
            HEARTBEAT_INTERVAL,
            () -> heartbeat(instances.get()),
            ResourceEvent::of,
            LISTED);
    start(deployment, resources, response, checkAccess);
  }

  /**
   * Streams the current state of the deployment's DRBD replicas and node agents, then every change.
   *
   * @param checkAccess as for operations
   */
  void followReplicas(String deployment, HttpServerResponse response, Runnable checkAccess) {
    Source replicas =
        new Source(
            Topics.drbd(deployment),
            OptionalLong.empty(),
            true,
            HEARTBEAT_INTERVAL,
            () -> ": nothing new\n\n",
            ResourceEvent::ofDrbd,
            LISTED);
    start(deployment, replicas, response, checkAccess);
  }

  /**
   * The stream's heartbeat. While Kafka is unreachable only a comment is sent, because the client
   * may be missing updates.
   */
  private static String heartbeat(RunningInstances.Availability instances) {
    return switch (instances) {
      case SOME -> "event: beat\ndata: {\"controlPlane\":true}\n\n";
      case NONE -> "event: beat\ndata: {\"controlPlane\":false}\n\n";
      case UNKNOWN -> "event: beat\ndata: {}\n\n";
      case SILENT -> ": Kafka is unreachable\n\n";
    };
  }

  private void start(
      String deployment, Source source, HttpServerResponse response, Runnable checkAccess) {
    if (!permits.tryAcquire(deployment)) {
      throw new Problem(
          Kind.TOO_MANY,
          "too many event streams are open; try again later, or consume the Kafka topic directly",
          POLL);
    }
    response
        .setChunked(true)
        .putHeader("Content-Type", "text/event-stream")
        .putHeader("Cache-Control", "no-store");
    Context context = vertx.getOrCreateContext();
    Thread.ofVirtual()
        .name("events-" + deployment)
        .start(() -> run(deployment, source, response, context, checkAccess));
  }

  private void run(
      String deployment,
      Source source,
      HttpServerResponse response,
      Context context,
      Runnable checkAccess) {
    TopicPartition topic = new TopicPartition(source.topic(), 0);
    try (KafkaConsumer<String, byte[]> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      context.runOnContext(now -> {
        response.closeHandler(gone -> consumer.wakeup());
        response.exceptionHandler(gone -> consumer.wakeup());
      });
      consumer.assign(List.of(topic));
      if (source.after().isPresent()) {
        consumer.seek(topic, source.after().getAsLong() + 1);
      } else if (source.fromBeginning()) {
        consumer.seekToBeginning(List.of(topic));
      } else {
        consumer.seekToEnd(List.of(topic));
        consumer.position(topic);
      }
      send(response, context, ": following " + topic.topic() + "\n\n");
      long listedAt =
          source.listed().isEmpty()
              ? Long.MAX_VALUE
              : consumer.endOffsets(List.of(topic)).getOrDefault(topic, 0L);
      while (!response.closed()) {
        StringBuilder text = new StringBuilder();
        consumer.poll(source.poll()).forEach(record -> text.append(source.text().apply(record)));
        if (consumer.position(topic) >= listedAt) {
          text.append(source.listed());
          listedAt = Long.MAX_VALUE;
        }
        checkOn(context, checkAccess);
        send(response, context, text.isEmpty() ? source.idle().get() : text.toString());
      }
    } catch (WakeupException gone) {
      // The client closed the connection.
    } catch (Problem accessLost) {
      context.runOnContext(now -> response.end(": " + accessLost.getMessage() + "\n\n"));
    } catch (RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("tenant", deployment)
          .addKeyValue("reason", e.getClass().getSimpleName())
          .log("event stream failed");
      context.runOnContext(now -> response.end());
    } finally {
      permits.release(deployment);
    }
  }

  private static void checkOn(Context context, Runnable checkAccess) {
    var result = new CompletableFuture<Void>();
    context.runOnContext(now -> {
      try {
        checkAccess.run();
        result.complete(null);
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    });
    try {
      result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException why ? why : e;
    }
  }

  /**
   * Blocks until the text is written, so that a slow client applies backpressure to the consumer.
   */
  private static void send(HttpServerResponse response, Context context, String text) {
    var written = new CompletableFuture<Void>();
    context.runOnContext(now ->
        response
            .write(text)
            .onComplete(done -> {
              if (done.succeeded()) {
                written.complete(null);
              } else {
                written.completeExceptionally(done.cause());
              }
            }));
    try {
      written.join();
    } catch (CompletionException gone) {
      throw new WakeupException();
    }
  }

  private static String event(ConsumerRecord<String, byte[]> record) {
    JsonObject event = new JsonObject().put("specversion", "1.0");
    for (Header header : record.headers()) {
      if (header.key().startsWith(PREFIX) && header.value() != null) {
        event.put(
            header.key().substring(PREFIX.length()),
            new String(header.value(), StandardCharsets.UTF_8));
      }
    }
    event.put("datacontenttype", "application/json").put("data", data(record.value()));
    return "id: "
        + record.offset()
        + "\nevent: "
        + event.getString("type", "unknown").replaceAll("[\r\n]", "")
        + "\ndata: "
        + event.encode()
        + "\n\n";
  }

  private static Object data(byte[] value) {
    String text = value == null ? "null" : new String(value, StandardCharsets.UTF_8);
    try {
      Object read = Json.decodeValue(text);
      return read == null ? new JsonObject() : read;
    } catch (DecodeException e) {
      return new JsonObject().put("unreadable", true);
    }
  }
}
