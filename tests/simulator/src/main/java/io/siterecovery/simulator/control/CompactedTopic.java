package io.siterecovery.simulator.control;

import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.simulator.world.Broker;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Keeps a compacted topic equal to the latest states. */
final class CompactedTopic {

  private final Producer producer;
  private final String topic;
  private final long readUntil;
  private final Map<String, Record> latest = new TreeMap<>();
  private final List<Future<?>> sent = new ArrayList<>();

  CompactedTopic(Producer producer, Broker broker, String topic) {
    this.producer = producer;
    this.topic = topic;
    this.readUntil = broker.topic(topic).end();
    broker.topic(topic).compacted().forEach(r -> latest.put(r.key(), r.data()));
  }

  /**
   * From this offset on, the caller must pass each record. Otherwise overwritten records would be
   * missed.
   */
  long readUntil() {
    return readUntil;
  }

  /** Equals no state, so the key is sent again: the view has ignored the other record. */
  private record Unsent() {}

  enum Overwritten {
    NOTHING,
    /** Our record was sent again. */
    KNOWN,
    /** The record has a new key, whose object must be read. */
    UNKNOWN
  }

  /** Corrects a record that an earlier process has written over ours after a pause. */
  Overwritten read(ReceivedEvent event) {
    if (!producer.wroteBefore(event)) {
      return Overwritten.NOTHING;
    }
    Record ours = latest.get(event.key());
    if ((ours == null && event.data() != null) || ours instanceof Unsent) {
      latest.put(event.key(), new Unsent());
      return Overwritten.UNKNOWN;
    }
    if (ours == null || ours.equals(event.data())) {
      return Overwritten.NOTHING;
    }
    send(event.key(), ours);
    return Overwritten.KNOWN;
  }

  List<String> keys() {
    return List.copyOf(latest.keySet());
  }

  Map<String, Record> states() {
    return new TreeMap<>(latest);
  }

  void put(String key, Record data) {
    if (!data.equals(latest.put(key, data))) {
      send(key, data);
    }
  }

  void remove(String key) {
    if (latest.remove(key) != null) {
      sent.removeIf(Future::isComplete);
      sent.add(producer.append(topic, key, null));
    }
  }

  /** Completes when all earlier states are in the topic. */
  Future<?> settled() {
    sent.removeIf(Future::isComplete);
    return sent.isEmpty() ? Future.succeededFuture() : Future.join(List.copyOf(sent));
  }

  private void send(String key, Record data) {
    sent.removeIf(Future::isComplete);
    sent.add(producer.append(topic, key, data));
  }
}
