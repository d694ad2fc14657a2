package io.siterecovery.platform.kafka;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.TenantTopic;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KafkaOutage;
import io.siterecovery.platform.flowcontrol.TenantPermits;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the records of this process. The producer is idempotent: a record that is sent again
 * keeps its position, so an old state never follows a newer one. Records for a missing topic wait
 * and delay no other topic.
 */
final class KafkaEventWriter implements EventWriter {

  private static final int MAX_UNACKNOWLEDGED = 50_000;

  /** Records that each deployment may always have in flight. Its failovers need far fewer. */
  private static final int GUARANTEED_UNACKNOWLEDGED = 1_000;

  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

  private final Vertx vertx;
  private final Context context;
  private final LazyProducer producer;
  private final TopicOffsets offsets;
  private final BrokerProbe probe;
  private final Duration deliveryTimeout;
  private final Map<String, TopicWriter> topics = new ConcurrentHashMap<>();
  private final Map<String, Long> bytesByTopic = new ConcurrentHashMap<>();
  private final TenantPermits unacknowledged =
      new TenantPermits(MAX_UNACKNOWLEDGED, GUARANTEED_UNACKNOWLEDGED);

  KafkaEventWriter(Vertx vertx, Configuration.Kafka kafka, TopicOffsets offsets) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.producer = new LazyProducer(() -> open(kafka));
    this.offsets = offsets;
    this.probe = new BrokerProbe(offsets::reachable, System::nanoTime);
    this.deliveryTimeout = kafka.deliveryTimeout();
  }

  private static Producer<String, byte[]> open(Configuration.Kafka kafka) {
    return new KafkaProducer<>(
        new LinkedHashMap<>(KafkaSettings.producer(kafka)),
        new StringSerializer(),
        new ByteArraySerializer());
  }

  @Override
  public Future<Long> publish(
      String topic, String key, @Nullable Record data, EventHeaders headers) {
    return write(topic, key, encode(data), headers, null);
  }

  @Override
  public Future<Long> publish(
      String topic, String key, Record data, byte[] value, EventHeaders headers) {
    return write(topic, key, value, headers, null);
  }

  /** A writer for one deployment, with a rate limit for the states of its clusters. */
  EventWriter throttled(Throttle throttle) {
    return new ThrottledWriter(throttle);
  }

  private static byte @Nullable [] encode(@Nullable Record data) {
    return data == null ? null : EventCodec.encode(data);
  }

  private Future<Long> write(
      String topic,
      String key,
      byte @Nullable [] value,
      EventHeaders headers,
      @Nullable Throttle throttle) {
    Map<String, String> texts = EventCodec.texts(headers);
    if (value == null) {
      texts.remove("ce_type");
      texts.remove("content-type");
    }
    return send(topic, key, value, EventCodec.encode(texts), throttle);
  }

  @Override
  public long written(String deployment) {
    return Stream.of(TenantTopic.values())
        .mapToLong(topic -> bytesByTopic.getOrDefault(topic.of(deployment), 0L))
        .sum();
  }

  @Override
  public Future<Long> endOffset(String topic) {
    return onCallersContext(offsets.end(topic));
  }

  BrokerProbe probe() {
    return probe;
  }

  @Override
  public Optional<KafkaOutage> outage() {
    return probe.outage();
  }

  /** Writes bytes without encoding them. */
  Future<Long> send(
      String topic, @Nullable String key, byte @Nullable [] value, Map<String, byte[]> headers) {
    return send(topic, key, value, headers, null);
  }

  private Future<Long> send(
      String topic,
      @Nullable String key,
      byte @Nullable [] value,
      Map<String, byte[]> headers,
      @Nullable Throttle throttle) {
    String deployment = deployment(topic);
    if (!unacknowledged.tryAcquire(deployment)) {
      return Future.failedFuture(
          new IllegalStateException(
              MAX_UNACKNOWLEDGED + " records are already waiting for the brokers"));
    }
    ProducerRecord<String, byte[]> record = new ProducerRecord<>(topic, 0, key, value);
    headers.forEach(record.headers()::add);

    int size = (key == null ? 0 : key.length()) + (value == null ? 0 : value.length);
    Supplier<Future<Long>> sending =
        () -> {
          bytesByTopic.merge(topic, (long) size, Long::sum);
          return topics.computeIfAbsent(topic, this::writer).send(record);
        };
    Future<Long> sent =
        throttle == null || key == null ? sending.get() : throttle.send(topic, key, size, sending);
    return onCallersContext(sent.onComplete(done -> unacknowledged.release(deployment)));
  }

  private TopicWriter writer(String topic) {
    return new TopicWriter(context, producer, () -> offsets.range(topic, deliveryTimeout));
  }

  /** The deployment of a topic. All its topics begin with its name. */
  private static String deployment(String topic) {
    int dot = topic.indexOf('.');
    return dot < 0 ? topic : topic.substring(0, dot);
  }

  Future<Void> close() {
    return context
        .executeBlocking(Executors.callable(() -> producer.close(FLUSH_TIMEOUT)))
        .mapEmpty();
  }

  private <T> Future<T> onCallersContext(Future<T> future) {
    Context caller = vertx.getOrCreateContext();
    Promise<T> promise = Promise.promise();
    future.onComplete(result -> caller.runOnContext(now -> promise.handle(result)));
    return promise.future();
  }

  private final class ThrottledWriter implements EventWriter {

    private final Throttle throttle;

    ThrottledWriter(Throttle throttle) {
      this.throttle = throttle;
    }

    @Override
    public Future<Long> publish(
        String topic, String key, @Nullable Record data, EventHeaders headers) {
      return write(topic, key, encode(data), headers, throttle);
    }

    @Override
    public Future<Long> publish(
        String topic, String key, Record data, byte[] value, EventHeaders headers) {
      return write(topic, key, value, headers, throttle);
    }

    @Override
    public long written(String deployment) {
      return KafkaEventWriter.this.written(deployment);
    }

    @Override
    public void drop() {
      throttle.drop();
    }

    @Override
    public Optional<KafkaOutage> outage() {
      return probe.outage();
    }

    @Override
    public Future<Long> endOffset(String topic) {
      return KafkaEventWriter.this.endOffset(topic);
    }
  }
}
