package io.siterecovery.agent;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.Topics;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Writes to the topic of a physical cluster without blocking the caller. */
final class SiteTopic implements AutoCloseable {

  /** Receives the result of a record. */
  interface Done {
    /**
     * The broker has accepted or refused the record.
     *
     * @param offset of the record; absent if it was refused or the broker did not report it
     * @param error the failure, if there was one
     */
    void done(OptionalLong offset, @Nullable Exception error);
  }

  /**
   * The only partition that is used. Offsets of a site's records must be comparable. A reader of a
   * heartbeat must also have read every record that was acknowledged before it.
   */
  static final int PARTITION = 0;

  private static final int DELIVERY_TIMEOUT_MILLIS = 2000;
  private static final int REQUEST_TIMEOUT_MILLIS = 1500;
  private static final long BUFFER_BYTES = 2 << 20;
  private static final Duration FIRST_PATIENCE = Duration.ofSeconds(3);
  private static final Duration MAX_PATIENCE = Duration.ofSeconds(24);
  private static final Duration TRIED_APART = Duration.ofSeconds(1);

  private final String topic;
  private final Map<String, Object> settings;
  private @Nullable KafkaProducer<String, byte[]> producer;
  private @Nullable KafkaException failure;

  private long failedNanos;
  private long openedNanos;
  private Duration patience = FIRST_PATIENCE;

  /** Whether the producer has sent a record to the brokers. */
  private boolean sentAny;

  SiteTopic(AgentConfig config) {
    topic = Topics.siteDrbd(config.siteId());
    settings = new HashMap<>(config.kafka());
    settings.put(ProducerConfig.CLIENT_ID_CONFIG, "drbd-agent-" + config.node());
    settings.put(ProducerConfig.ACKS_CONFIG, "all");
    // A retried record must not land after a newer one.
    settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    settings.put(ProducerConfig.LINGER_MS_CONFIG, 0);
    settings.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 0);
    // An undeliverable record fails soon and is replaced by the current state. A heartbeat that
    // waited in the client during an outage would look fresh by its append time.
    settings.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, DELIVERY_TIMEOUT_MILLIS);
    settings.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MILLIS);
    settings.put(ProducerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, 500);
    settings.put(ProducerConfig.BUFFER_MEMORY_CONFIG, BUFFER_BYTES);
    settings.put(ProducerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
    settings.put(ProducerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
  }

  /**
   * Opens a client with this login and closes it again.
   *
   * @throws KafkaException if a certificate cannot be read or no broker's name is known
   */
  static void validate(AgentConfig config) {
    try (SiteTopic trial = new SiteTopic(config)) {
      trial.settings.put(ProducerConfig.CLIENT_ID_CONFIG, "drbd-agent-trial");
      KafkaProducer<String, byte[]> _ = trial.open();
    }
  }

  /**
   * Sends a record. Must be called by one thread only.
   *
   * @param data absent for a tombstone
   * @param done called on any thread
   */
  void send(EventHeaders headers, @Nullable Record data, Done done) {
    KafkaProducer<String, byte[]> open;
    try {
      open = open();
    } catch (KafkaException e) {
      done.done(OptionalLong.empty(), e);
      return;
    }
    ProducerRecord<String, byte[]> record =
        new ProducerRecord<>(
            topic, PARTITION, headers.subject(), data == null ? null : EventCodec.encode(data));
    EventCodec.headers(headers).forEach((name, value) -> record.headers().add(name, value));
    try {
      Future<RecordMetadata> _ =
          open.send(record, (metadata, error) -> done.done(offset(metadata), error));
    } catch (KafkaException e) {
      done.done(OptionalLong.empty(), e);
    }
  }

  /**
   * The open producer. On a booting node, broker names may not resolve yet; the next call tries
   * again.
   */
  private KafkaProducer<String, byte[]> open() {
    if (producer != null && isStuck(producer)) {
      producer.close(Duration.ZERO);
      producer = null;
      patience = longer(patience);
    }
    if (producer != null) {
      return producer;
    }
    if (failure != null && System.nanoTime() - failedNanos < TRIED_APART.toNanos()) {
      throw failure;
    }
    try {
      producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
      openedNanos = System.nanoTime();
      sentAny = false;
      return producer;
    } catch (KafkaException e) {
      failure = e.getCause() instanceof KafkaException cause ? cause : e;
      failedNanos = System.nanoTime();
      throw failure;
    }
  }

  /**
   * Whether the producer must be replaced. If authentication failed at startup, it may wait for its
   * producer ID forever, even after the user is created, and only report timeouts. It has sent
   * nothing, so none of its records can arrive after those of its replacement.
   */
  private boolean isStuck(KafkaProducer<String, byte[]> open) {
    if (sentAny || System.nanoTime() - openedNanos < patience.toNanos()) {
      return false;
    }
    sentAny =
        open.metrics().entrySet().stream()
            .filter(metric -> metric.getKey().name().equals("record-send-total"))
            .anyMatch(metric -> !Double.valueOf(0).equals(metric.getValue().metricValue()));
    return !sentAny;
  }

  /**
   * A busy node or broker may need longer for TLS and SCRAM than the first producer was given. With
   * a fixed limit, the agents of a site would log in again and again, and keep the broker too busy
   * for any of them.
   */
  private static Duration longer(Duration patience) {
    return Collections.min(List.of(patience.multipliedBy(2), MAX_PATIENCE));
  }

  private static OptionalLong offset(@Nullable RecordMetadata metadata) {
    return metadata != null && metadata.hasOffset()
        ? OptionalLong.of(metadata.offset())
        : OptionalLong.empty();
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close(Duration.ofSeconds(1));
    }
  }
}
