package io.siterecovery.platform;

import io.siterecovery.events.ValueChecksum;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record that was read from a topic.
 *
 * @param appendedAt the record's timestamp; the broker sets it if the topic is configured that way
 * @param data the decoded data; absent in a tombstone
 * @param headers as text, with {@code ce_*}
 * @param checksum the {@link ValueChecksum} of the value in the topic; of a record that did not
 *     come from there, {@link ValueChecksum#NONE}
 */
public record ReceivedEvent(
    String topic,
    String key,
    long offset,
    Instant appendedAt,
    @Nullable Record data,
    Map<String, String> headers,
    long checksum) {

  public ReceivedEvent {
    headers = Map.copyOf(headers);
  }

  /** A record that did not come from a topic. */
  public ReceivedEvent(
      String topic,
      String key,
      long offset,
      Instant appendedAt,
      @Nullable Record data,
      Map<String, String> headers) {
    this(topic, key, offset, appendedAt, data, headers, ValueChecksum.NONE);
  }
}
