package io.siterecovery.watchers;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.ValueChecksum;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.siterecovery.platform.TenantContext;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a compacted topic equal to the latest state of each key: one record per key, and a
 * tombstone for a removed one.
 *
 * <p>Only a hash of each state is kept in memory. Records are sent immediately and in order. A
 * failed record is sent again only while it is the latest of its key, so an old state never
 * replaces a newer one. An earlier instance that was paused may still overwrite a record. This is
 * detected, and the owner of the key publishes its state again. Confined to one context.
 */
final class LatestStates {

  private static final Logger LOG = LoggerFactory.getLogger(LatestStates.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration READ_BACK = Duration.ofSeconds(45);

  /** Placeholder hash that forces the key's next state to be sent. */
  private static final long UNSENT = -1;

  private final Channel outlet;
  private final String topic;
  private final Consumer<String> overwritten;
  private final Runnable recreated;
  private final TreeMap<String, Long> latest = new TreeMap<>();

  /** Number of the latest record of each key that the broker has not acknowledged. */
  private final Map<String, Long> unacknowledged = new HashMap<>();

  private final TreeSet<Long> unsettled = new TreeSet<>();
  private final TreeMap<Long, Promise<Void>> barriers = new TreeMap<>();
  private @Nullable Subscription reading;
  private long term;
  private long lastOffset = -1;
  private long sequence;
  private boolean closed;

  /** The tenant's reader and writer, and the identity of this writer. */
  record Channel(
      Vertx vertx,
      EventReader reader,
      EventWriter writer,
      Clock clock,
      String instanceId,
      String tenant) {

    static Channel of(TenantContext context) {
      return new Channel(
          context.vertx(),
          context.reader(),
          context.writer(),
          context.clock(),
          context.instanceId(),
          context.tenant().name());
    }
  }

  /**
   * Prepares the topic; call {@link #readBack} first.
   *
   * @param overwritten called with a key whose latest record is an earlier instance's; its state
   *     must be put or removed again
   * @param recreated called when the topic turns out to have been deleted and created again
   */
  LatestStates(Channel outlet, String topic, Consumer<String> overwritten, Runnable recreated) {
    this.outlet = outlet;
    this.topic = topic;
    this.overwritten = overwritten;
    this.recreated = recreated;
  }

  /** Reads the records of earlier runs, then watches for records of other writers. */
  Future<Void> readBack(BiConsumer<String, Record> each) {
    Map<String, ReceivedEvent> found = new TreeMap<>();
    AtomicBoolean complete = new AtomicBoolean();
    Subscription subscription =
        outlet
            .reader()
            .subscribe(
                topic,
                outlet.tenant(),
                event -> {
                  if (complete.get()) {
                    received(event);
                  } else if (event.data() == null) {
                    found.remove(event.key());
                  } else {
                    found.put(event.key(), event);
                  }
                });
    reading = subscription;
    return subscription
        .caughtUp()
        .timeout(READ_BACK.toMillis(), TimeUnit.MILLISECONDS)
        .onFailure(failure -> subscription.close())
        .onSuccess(done -> {
          complete.set(true);
          term = subscription.position();
          lastOffset = term - 1;
          found.forEach((key, event) -> {
            latest.put(key, checksum(event));
            each.accept(key, Objects.requireNonNull(event.data()));
          });
          // The subscription keeps a reference to this map for as long as it is
          // open.
          found.clear();
        });
  }

  /** Handles a record that was appended after the read-back: ours, or another writer's. */
  private void received(ReceivedEvent event) {
    boolean wentBack = event.offset() <= lastOffset;
    lastOffset = event.offset();
    if (wentBack && !closed) {
      recreated.run();
    }
    String id = event.headers().getOrDefault("ce_id", "");
    if (closed
        || id.startsWith(outlet.instanceId() + "-")
        || !isFromEarlierWriter(id, event.headers().get("ce_term"))) {
      return;
    }
    long hash = checksum(event);
    if (hash == hash(event.key())) {
      return;
    }
    LOG.atInfo()
        .addKeyValue("tenant", outlet.tenant())
        .addKeyValue("topic", topic)
        .addKeyValue("key", event.key())
        .addKeyValue("recordId", id)
        .log("a previous instance overwrote a record; republishing it");
    unacknowledged.remove(event.key());
    // Readers in this process ignore that record, even if it turns out to be right.
    latest.put(event.key(), UNSENT);
    overwritten.accept(event.key());
  }

  /**
   * Whether a record comes from an earlier writer, which we correct. A later one corrects us. If
   * two started at the same offset, the greater id counts as later.
   */
  private boolean isFromEarlierWriter(String id, @Nullable String itsTerm) {
    try {
      long other = itsTerm == null ? -1 : Long.parseLong(itsTerm);
      return other < term || (other == term && id.compareTo(outlet.instanceId()) < 0);
    } catch (NumberFormatException e) {
      return true;
    }
  }

  boolean has(String key) {
    return latest.containsKey(key);
  }

  private long hash(String key) {
    return latest.getOrDefault(key, 0L);
  }

  /** All keys with this prefix. */
  List<String> keys(String prefix) {
    return List.copyOf(latest.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
  }

  /** Publishes a state unless it equals the last published one. */
  void put(String key, Record data, String source) {
    byte[] value = EventCodec.encode(data);
    long hash = ValueChecksum.of(value);
    if (hash(key) != hash) {
      send(key, data, value, hash, source);
    }
  }

  /** Makes the owners of all keys republish their states, because the topic has lost them. */
  void publishAgain() {
    lastOffset = -1;
    latest.replaceAll((_, _) -> UNSENT);
    keys("").forEach(overwritten);
  }

  /** Publishes a tombstone if the key has a record. */
  void remove(String key, String source) {
    if (has(key)) {
      send(key, null, null, 0, source);
    }
  }

  /** Completes when all earlier changes are in the topic or were replaced by later ones. */
  Future<Void> settled() {
    if (unsettled.isEmpty()) {
      return Future.succeededFuture();
    }
    return barriers.computeIfAbsent(sequence, none -> Promise.promise()).future();
  }

  /** Stops reading and retrying. */
  void close() {
    closed = true;
    if (reading != null) {
      reading.close();
    }
    barriers.values().forEach(barrier -> barrier.tryFail("closed"));
  }

  private void send(
      String key, @Nullable Record data, byte @Nullable [] value, long hash, String source) {
    if (closed) {
      return;
    }
    long number = ++sequence;
    if (data == null) {
      latest.remove(key);
    } else {
      latest.put(key, hash);
    }
    unacknowledged.put(key, number);
    unsettled.add(number);
    publish(key, data, value, source, number);
  }

  private void publish(
      String key, @Nullable Record data, byte @Nullable [] value, String source, long number) {
    EventHeaders headers =
        new EventHeaders(
            outlet.instanceId() + "-" + number,
            data == null ? EventType.CUSTOM_RESOURCE : EventType.of(data),
            source,
            key,
            outlet.clock().instant(),
            outlet.tenant(),
            number,
            null,
            term);
    Future<Long> written =
        data == null || value == null
            ? outlet.writer().publish(topic, key, data, headers)
            : outlet.writer().publish(topic, key, data, value, headers);
    written.onComplete(result -> {
      if (result.succeeded()) {
        settle(number);
        unacknowledged.remove(key, number);
      } else {
        failed(key, data, source, number, result.cause());
      }
    });
  }

  private void failed(
      String key, @Nullable Record data, String source, long number, Throwable cause) {
    if (closed || !isLatest(key, number)) {
      settle(number);
      return;
    }
    LOG.atWarn()
        .addKeyValue("tenant", outlet.tenant())
        .addKeyValue("topic", topic)
        .addKeyValue("key", key)
        .addKeyValue("reason", String.valueOf(cause.getMessage()))
        .log("cannot publish a record; retrying");
    outlet
        .vertx()
        .setTimer(
            RETRY_DELAY.toMillis(),
            fired -> {
              if (isLatest(key, number) && !closed) {
                publish(key, data, null, source, number);
              } else {
                settle(number);
              }
            });
  }

  private boolean isLatest(String key, long number) {
    return Objects.equals(unacknowledged.get(key), number);
  }

  private void settle(long number) {
    unsettled.remove(number);
    long open = unsettled.isEmpty() ? Long.MAX_VALUE : unsettled.first();
    Map<Long, Promise<Void>> passed = barriers.headMap(open, false);
    List<Promise<Void>> complete = List.copyOf(passed.values());
    passed.clear();
    complete.forEach(Promise::tryComplete);
  }

  private static long checksum(ReceivedEvent event) {
    return event.checksum() == ValueChecksum.NONE && event.data() != null
        ? ValueChecksum.of(EventCodec.encode(event.data()))
        : event.checksum();
  }
}
