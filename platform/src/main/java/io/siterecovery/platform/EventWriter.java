package io.siterecovery.platform;

import io.siterecovery.events.EventHeaders;
import io.vertx.core.Future;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes records to Kafka in the order of the calls. An outage of the brokers delays them. */
public interface EventWriter {

  /**
   * Publishes a record.
   *
   * @param data null writes a tombstone, without the headers' type
   * @return the offset once all replicas have the record. Fails if the brokers were unavailable for
   *     longer than the delivery timeout; the record may then be in the topic or not
   */
  Future<Long> publish(String topic, String key, @Nullable Record data, EventHeaders headers);

  /**
   * Publishes a record whose data is already encoded.
   *
   * @param value as {@link io.siterecovery.events.EventCodec#encode} returned it
   */
  default Future<Long> publish(
      String topic, String key, Record data, byte[] value, EventHeaders headers) {
    return publish(topic, key, data, headers);
  }

  /** Bytes written to a deployment's topics since the start; 0 if they are not counted. */
  default long written(String deployment) {
    return 0;
  }

  /** Discards records that wait for a rate limit, because their tenant has stopped. */
  default void drop() {}

  /** The current or a very recent broker outage. Poll this: each call may trigger a probe. */
  default Optional<KafkaOutage> outage() {
    return Optional.empty();
  }

  /** The next record that is appended to the topic (partition 0) has at least this offset. */
  Future<Long> endOffset(String topic);
}
