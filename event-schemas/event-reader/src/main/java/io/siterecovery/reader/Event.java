package io.siterecovery.reader;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A Kafka record decoded as a CloudEvent. A record without a value is a tombstone. */
final class Event {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ATTRIBUTE = "ce_";
  private static final int MAX_LINE = 500;

  private final ConsumerRecord<String, byte[]> record;
  private final byte @Nullable [] data;
  private final String key;
  private final Map<String, String> attributes = new TreeMap<>();

  private Event(ConsumerRecord<String, byte[]> record) {
    this.record = record;
    this.data = record.value();
    this.key = record.key() == null ? "" : record.key();
  }

  static Event of(ConsumerRecord<String, byte[]> record) {
    Event event = new Event(record);
    for (Header header : record.headers()) {
      if (header.value() == null) {
        continue;
      }
      String value = new String(header.value(), StandardCharsets.UTF_8);
      if (header.key().startsWith(ATTRIBUTE)) {
        event.attributes.put(header.key().substring(ATTRIBUTE.length()), value);
      } else if (header.key().equals("siterecovery-poison-reason")) {
        event.attributes.put("poisonreason", value);
      } else if (header.key().equals("siterecovery-poison-origin")) {
        event.attributes.put("poisonorigin", value);
      }
    }
    return event;
  }

  String type() {
    return attributes.getOrDefault("type", "");
  }

  /** One line of text: time, subject, type and summary. */
  String line() {
    String subject = attributes.getOrDefault("subject", key);
    String line = "%s  %s  %s  %s".formatted(time(), subject, shortType(), summary());
    return harmless(line.length() > MAX_LINE ? line.substring(0, MAX_LINE) + " …" : line);
  }

  /** A structured CloudEvent in JSON, with the topic and offset of the record. */
  String json() {
    ObjectNode event = JSON.createObjectNode();
    attributes.forEach(event::put);
    event.put("kafkatopic", record.topic()).put("kafkaoffset", record.offset());
    if (data == null) {
      event.put("subject", key).put("gone", true);
    } else {
      JsonNode value = parsed(data);
      if (value == null) {
        event.put("data_base64", data);
      } else {
        event.put("datacontenttype", "application/json").set("data", value);
      }
    }
    try {
      return JSON.writeValueAsString(event);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private String summary() {
    String reason = attributes.get("poisonreason");
    if (reason != null) {
      return attributes.getOrDefault("poisonorigin", "a record")
          + " failed schema validation: "
          + reason;
    }
    if (data == null) {
      return "deleted";
    }
    JsonNode value = parsed(data);
    return value == null ? data.length + " bytes of non-JSON data" : EventSummary.of(type(), value);
  }

  /** {@code operation.step-taken} of {@code io.siterecovery.operation.step-taken.v1}. */
  private String shortType() {
    return data == null
        ? "-"
        : type().replaceFirst("^io\\.siterecovery\\.", "").replaceFirst("\\.v1$", "");
  }

  private String time() {
    // Time of the observation; if the event has none, the time when the broker appended it.
    Instant appended = Instant.ofEpochMilli(record.timestamp());
    String observed = attributes.get("time");
    try {
      Instant time = observed == null ? appended : Instant.parse(observed);
      return time.truncatedTo(ChronoUnit.MILLIS).toString();
    } catch (DateTimeException e) {
      return appended.toString();
    }
  }

  private static @Nullable JsonNode parsed(byte[] data) {
    try {
      return JSON.readTree(data);
    } catch (IOException e) {
      return null;
    }
  }

  /** Replaces control characters, which could otherwise send commands to the terminal. */
  static String harmless(String text) {
    return text.codePoints()
        .map(c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT ? ' ' : c)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
