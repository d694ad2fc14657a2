package io.siterecovery.platform.kafka;

import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.vertx.kafka.client.common.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The position in one topic and its subscriptions. Belongs to the reader's context. */
final class TopicReading {

  private static final long LOG_INTERVAL = TimeUnit.SECONDS.toNanos(1);

  private final TopicPartition partition;
  // Metrics count them on another thread.
  private final List<TopicSubscription> subscriptions = new CopyOnWriteArrayList<>();
  private final Meters meters;
  private long lastRead = -1;
  private long highestOffset = -1;
  private long latestTimestamp = Long.MIN_VALUE;
  private long parkedUpTo = -1;
  private long nextLog = Long.MIN_VALUE;
  private boolean paused;
  private boolean refused;

  TopicReading(String topic, Meters meters) {
    this.partition = new TopicPartition(topic, 0);
    this.meters = meters;
    meters.gauge(
        Metric.QUEUE_DEPTH,
        Map.of(),
        () -> subscriptions.stream().mapToInt(TopicSubscription::depth).sum());
  }

  /** The metrics of this topic; closed with its last subscription. */
  Meters meters() {
    return meters;
  }

  TopicPartition partition() {
    return partition;
  }

  List<TopicSubscription> subscriptions() {
    return subscriptions;
  }

  @Nullable String tenant() {
    for (TopicSubscription subscription : subscriptions) {
      if (subscription.tenant() != null) {
        return subscription.tenant();
      }
    }
    return null;
  }

  /**
   * Takes the permit to log a record that fits no schema, and returns whether there was one. At
   * most one record per second is logged; all are counted and parked.
   *
   * @param now nanoseconds of a monotonic clock
   */
  boolean takeLogPermit(long now) {
    if (nextLog != Long.MIN_VALUE && now - nextLog < 0) {
      return false;
    }
    nextLog = now + LOG_INTERVAL;
    return true;
  }

  /** The topic will be read from the start. Subscriptions skip the records that they have. */
  void rewound() {
    lastRead = -1;
  }

  /**
   * Whether this next record shows that the topic was deleted and created again: the offset went
   * back without a rewind, or an offset that was read before has a newer record now.
   */
  boolean isRecreated(long offset, long timestamp) {
    return offset <= lastRead || (offset <= highestOffset && timestamp > latestTimestamp);
  }

  /**
   * Moves the position to this record. If the topic was recreated, its subscriptions start over.
   */
  void advanceTo(long offset, long timestamp) {
    if (isRecreated(offset, timestamp)) {
      highestOffset = -1;
      parkedUpTo = -1;
      subscriptions.forEach(TopicSubscription::startOver);
    }
    lastRead = offset;
    highestOffset = Math.max(highestOffset, offset);
    latestTimestamp = Math.max(latestTimestamp, timestamp);
  }

  /** Skips a record that fits no schema. */
  void skip(long offset) {
    subscriptions.forEach(subscription -> subscription.skip(offset));
  }

  /**
   * Marks a record as parked, and returns whether it is new. It is read again for each new
   * subscription, but parked once.
   */
  boolean markParked(long offset) {
    boolean first = offset > parkedUpTo;
    parkedUpTo = Math.max(parkedUpTo, offset);
    return first;
  }

  boolean refused() {
    return refused;
  }

  void refuse(boolean value) {
    refused = value;
    // Removing a partition from the assignment resets its pause and its position.
    paused = false;
    lastRead = -1;
  }

  boolean shouldPause() {
    return !paused && subscriptions.stream().anyMatch(TopicSubscription::isFull);
  }

  boolean shouldResume() {
    return paused && subscriptions.stream().allMatch(TopicSubscription::hasRoom);
  }

  void markPaused(boolean value) {
    paused = value;
  }
}
