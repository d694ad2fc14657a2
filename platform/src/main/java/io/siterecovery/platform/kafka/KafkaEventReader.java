package io.siterecovery.platform.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.siterecovery.events.EventCodec;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.Topics;
import io.siterecovery.events.ValueChecksum;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.kafka.client.common.TopicPartition;
import io.vertx.kafka.client.consumer.KafkaConsumer;
import io.vertx.kafka.client.consumer.KafkaConsumerRecords;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka consumer that many subscribers share. It reads the partitions that at least one of them
 * needs. Its state belongs to one context. Subscriptions are added and removed between two polls.
 */
final class KafkaEventReader implements EventReader {

  private static final Logger LOG = LoggerFactory.getLogger(KafkaEventReader.class);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration RETRY_AFTER_REFUSAL = Duration.ofSeconds(5);
  private static final Duration OFFSETS_TIMEOUT = Duration.ofDays(1);

  /** Header of a parked record: the reason why it was parked. */
  static final String REASON = "siterecovery-poison-reason";

  /** Header of a parked record: its topic and offset. */
  static final String ORIGIN = "siterecovery-poison-origin";

  private final Vertx vertx;
  private final Context context;
  private final KafkaConsumer<String, byte[]> consumer;
  private final TopicOffsets offsets;
  private final KafkaEventWriter writer;
  private final MeterRegistry metrics;
  private final Meters totals;
  private final Map<String, TopicReading> topics = new HashMap<>();
  private final List<TopicSubscription> added = new ArrayList<>();

  /**
   * Topics whose subscriptions may have closed, filled up or emptied. Only these are checked after
   * a poll.
   */
  private final Set<TopicReading> changedTopics = new HashSet<>();

  private boolean assignmentChanged;
  private boolean loginFailed;
  private boolean polling;
  private boolean changesPending;
  private boolean closed;

  KafkaEventReader(
      Vertx vertx,
      Configuration.Kafka kafka,
      TopicOffsets offsets,
      KafkaEventWriter writer,
      MeterRegistry metrics) {
    this.vertx = vertx;
    this.offsets = offsets;
    this.writer = writer;
    this.metrics = metrics;
    this.totals = new Meters(metrics, Map.of());
    this.consumer =
        KafkaConsumer.create(
            vertx,
            KafkaSettings.consumer(kafka),
            new StringDeserializer(),
            new ByteArrayDeserializer());
    this.context = vertx.getOrCreateContext();
  }

  @Override
  public Subscription subscribe(
      String topic, @Nullable String tenant, Handler<ReceivedEvent> handler) {
    TopicSubscription subscription =
        new TopicSubscription(topic, tenant, vertx.getOrCreateContext(), handler, this::changed);
    context.runOnContext(start -> {
      added.add(subscription);
      applyChanges();
    });
    offsets
        .range(topic, OFFSETS_TIMEOUT)
        .onSuccess(range -> subscription.caughtUpAt(range.first(), range.end()));
    return subscription;
  }

  Future<Void> close() {
    context.runOnContext(start -> closed = true);
    consumer.unwrap().wakeup();
    return consumer.close();
  }

  /** A subscription was closed, or has room again. */
  private void changed(TopicSubscription subscription) {
    context.runOnContext(start -> {
      TopicReading reading = topics.get(subscription.topic());
      if (reading != null) {
        changedTopics.add(reading);
      }
      applyChanges();
    });
  }

  /** Applies changes of subscriptions; ends the running poll for it. */
  private void applyChanges() {
    if (polling) {
      changesPending = true;
      consumer.unwrap().wakeup();
    } else {
      next();
    }
  }

  private void next() {
    if (closed || polling) {
      return;
    }
    polling = true;
    changesPending = false;
    Future<Void> applied = apply();
    boolean idle = readable().findAny().isEmpty();
    // The client completes these on its own thread, but our state belongs to our context.
    applied
        .compose(ready -> idle ? Future.succeededFuture() : consumer.poll(POLL))
        .onComplete(result -> context.runOnContext(now -> polled(result, idle)));
  }

  private void polled(AsyncResult<KafkaConsumerRecords<String, byte[]>> result, boolean idle) {
    polling = false;
    if (closed) {
      return;
    }
    if (result.succeeded()) {
      if (result.result() != null) {
        result.result().records().forEach(this::read);
        if (!result.result().isEmpty()) {
          writer.probe().delivered();
        }
      }
    } else if (!(result.cause() instanceof WakeupException)) {
      failed(result.cause());
      return;
    }
    if (!idle || changesPending) {
      next();
    }
  }

  private Future<Void> apply() {
    Set<TopicPartition> rewind = addSubscriptions();
    removeClosed();
    if (loginFailed) {
      // A Kafka without our user may have lost its topics too. If one has grown past our position
      // again by now, nothing else would tell us that we are skipping its first records.
      loginFailed = false;
      readable().forEach(TopicReading::rewound);
      readable().map(TopicReading::partition).forEach(rewind::add);
    }
    Future<Void> applied = Future.succeededFuture();
    if (assignmentChanged) {
      assignmentChanged = false;
      Set<TopicPartition> assigned = new HashSet<>();
      readable().forEach(reading -> assigned.add(reading.partition()));
      applied = applied.compose(done -> consumer.assign(assigned));
    }
    if (!rewind.isEmpty()) {
      applied = applied.compose(done -> consumer.seekToBeginning(rewind));
    }
    for (TopicReading reading : changedTopics) {
      if (reading.refused()) {
        continue;
      }
      if (reading.shouldPause()) {
        reading.markPaused(true);
        applied = applied.compose(done -> consumer.pause(reading.partition()));
      } else if (reading.shouldResume()) {
        reading.markPaused(false);
        applied = applied.compose(done -> consumer.resume(reading.partition()));
      }
    }
    changedTopics.clear();
    return applied;
  }

  /**
   * Adds new subscriptions. This happens only between two polls. A record that was polled before
   * the rewind would make them skip the records before it.
   *
   * @return topics that must be read from their start again
   */
  private Set<TopicPartition> addSubscriptions() {
    Set<TopicPartition> rewind = new HashSet<>();
    for (TopicSubscription subscription : added) {
      TopicReading reading = topics.get(subscription.topic());
      if (reading == null) {
        reading = new TopicReading(subscription.topic(), meters(subscription));
        topics.put(subscription.topic(), reading);
        assignmentChanged = true;
      } else if (!reading.refused()) {
        reading.rewound();
        rewind.add(reading.partition());
      }
      reading.subscriptions().add(subscription);
      changedTopics.add(reading);
    }
    added.clear();
    return rewind;
  }

  private Meters meters(TopicSubscription subscription) {
    String tenant = subscription.tenant();
    return new Meters(
        metrics,
        Map.of(
            Metric.Label.TENANT,
            tenant == null ? "" : tenant,
            Metric.Label.TOPIC,
            subscription.topic()));
  }

  private void removeClosed() {
    for (TopicReading reading : List.copyOf(changedTopics)) {
      reading.subscriptions().removeIf(TopicSubscription::isClosed);
      if (reading.subscriptions().isEmpty()) {
        topics.remove(reading.partition().getTopic());
        changedTopics.remove(reading);
        reading.meters().close();
        assignmentChanged = true;
      }
    }
  }

  private Stream<TopicReading> readable() {
    return topics.values().stream().filter(reading -> !reading.refused());
  }

  private void failed(Throwable cause) {
    loginFailed |= cause instanceof AuthenticationException;
    if (cause instanceof TopicAuthorizationException refused) {
      for (String topic : refused.unauthorizedTopics()) {
        refuse(topic);
      }
    }
    LOG.atWarn()
        .addKeyValue("reason", KafkaLogin.reason(cause))
        .log("reading from Kafka failed; retrying");
    vertx.setTimer(RETRY_DELAY.toMillis(), fired -> context.runOnContext(now -> next()));
  }

  private void refuse(String topic) {
    TopicReading reading = topics.get(topic);
    if (reading == null) {
      return;
    }
    reading.refuse(true);
    assignmentChanged = true;
    vertx
        .timer(RETRY_AFTER_REFUSAL.toMillis(), TimeUnit.MILLISECONDS)
        .onComplete(fired ->
            context.runOnContext(now -> {
              reading.refuse(false);
              assignmentChanged = true;
              applyChanges();
            }));
  }

  private void read(ConsumerRecord<String, byte[]> record) {
    TopicReading reading = topics.get(record.topic());
    if (reading == null) {
      return;
    }
    if (reading.isRecreated(record.offset(), record.timestamp())) {
      LOG.atWarn()
          .addKeyValue("topic", record.topic())
          .log("topic was recreated; reading it from the beginning");
    }
    reading.advanceTo(record.offset(), record.timestamp());
    try {
      ReceivedEvent event = event(record);
      reading.subscriptions().forEach(subscription -> subscription.offer(event));
      changedTopics.add(reading);
    } catch (EventCodec.Unreadable unreadable) {
      if (reading.markParked(record.offset())) {
        park(reading, record, String.valueOf(unreadable.getMessage()));
      }
      reading.skip(record.offset());
    }
  }

  private static ReceivedEvent event(ConsumerRecord<String, byte[]> record)
      throws EventCodec.Unreadable {
    Map<String, String> headers = new HashMap<>();
    for (Header header : record.headers()) {
      if (header.value() != null) {
        headers.put(header.key(), new String(header.value(), StandardCharsets.UTF_8));
      }
    }
    byte[] value = record.value();
    String key = record.key() == null ? "" : record.key();
    Record data =
        value == null ? null : EventCodec.decode(headers.getOrDefault("ce_type", "(none)"), value);
    return new ReceivedEvent(
        record.topic(),
        key,
        record.offset(),
        Instant.ofEpochMilli(record.timestamp()),
        data,
        headers,
        value == null ? ValueChecksum.NONE : ValueChecksum.of(value));
  }

  private void park(TopicReading reading, ConsumerRecord<String, byte[]> record, String reason) {
    reading.meters().count(Metric.POISON_RECORDS, Map.of());
    totals.count(Metric.ALL_POISON_RECORDS, Map.of());
    if (reading.takeLogPermit(System.nanoTime())) {
      LOG.atWarn()
          .addKeyValue("tenant", reading.tenant())
          .addKeyValue("topic", record.topic())
          .addKeyValue("offset", record.offset())
          .addKeyValue("reason", reason)
          .log("skipping a record that matches no schema");
    }
    String tenant = reading.tenant();
    if (tenant == null) {
      return;
    }
    Map<String, byte[]> headers = new LinkedHashMap<>();
    for (Header header : record.headers()) {
      headers.put(header.key(), header.value() == null ? new byte[0] : header.value());
    }
    headers.put(REASON, reason.getBytes(StandardCharsets.UTF_8));
    String origin = record.topic() + "@" + record.offset();
    headers.put(ORIGIN, origin.getBytes(StandardCharsets.UTF_8));
    writer
        .send(Topics.poison(tenant), record.key(), record.value(), headers)
        .onFailure(failure ->
            LOG.atError()
                .addKeyValue("tenant", tenant)
                .addKeyValue("origin", origin)
                .log("failed to copy an invalid record to the poison topic"));
  }
}
