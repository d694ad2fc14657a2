package io.siterecovery.agent;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.DrbdResourceState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The records that agents have left in the site's topic, including those of earlier runs on this
 * node. The topic is read once, at the start. Otherwise a resource that was destroyed while no
 * agent ran would stay there forever, and disks that are known to differ would be reported as
 * equal.
 */
final class TopicHistory {

  private static final Duration MAX = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int FETCH_BYTES = 256 << 10;

  /** The result of reading the topic. */
  sealed interface Result {
    /**
     * The topic was read.
     *
     * @param nodes remaining records of each node
     * @param ownStates the last state of each resource of this node
     */
    record Read(Map<String, NodeRecords> nodes, List<DrbdResourceState> ownStates)
        implements Result {}

    /** The agent's credential may not read the topic. */
    record Refused(String reason) implements Result {}

    record Failed(String reason) implements Result {}
  }

  /**
   * The remaining records of a node.
   *
   * @param resources those with a state
   * @param lastRecordAt append time of the latest record
   */
  record NodeRecords(Set<String> resources, boolean hasHeartbeat, Instant lastRecordAt) {}

  private final Map<String, Set<String>> resources = new HashMap<>();
  private final Set<String> heartbeats = new TreeSet<>();
  private final Map<String, Instant> lastRecordTimes = new HashMap<>();
  private final Map<String, byte[]> ownStates = new HashMap<>();
  private final String ownNode;

  private TopicHistory(String ownNode) {
    this.ownNode = ownNode;
  }

  /** Reads the topic up to its end at the time of the call. Blocks. */
  static Result read(AgentConfig config) {
    Map<String, Object> settings = new HashMap<>(config.kafka());
    settings.put(ConsumerConfig.CLIENT_ID_CONFIG, "drbd-agent-" + config.node() + "-history");
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES);
    settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, FETCH_BYTES);
    settings.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) TIMEOUT.toMillis());
    settings.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) TIMEOUT.toMillis() - 1000);
    settings.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
    settings.put(ConsumerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    try (KafkaConsumer<String, byte[]> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      return new TopicHistory(config.node()).read(consumer, Topics.siteDrbd(config.siteId()));
    } catch (AuthorizationException e) {
      return new Result.Refused(String.valueOf(e.getMessage()));
    } catch (KafkaException e) {
      return new Result.Failed(e.getClass().getSimpleName() + ": " + e.getMessage());
    }
  }

  private Result read(KafkaConsumer<String, byte[]> consumer, String topic) {
    TopicPartition partition = new TopicPartition(topic, SiteTopic.PARTITION);
    consumer.assign(List.of(partition));
    consumer.seekToBeginning(List.of(partition));
    long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
    long deadline = System.nanoTime() + MAX.toNanos();
    while (consumer.position(partition) < end) {
      if (System.nanoTime() > deadline) {
        return new Result.Failed("did not reach the end of the topic within " + MAX);
      }
      for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
        track(record);
      }
    }
    Map<String, NodeRecords> nodes = new TreeMap<>();
    lastRecordTimes.forEach((node, at) ->
        nodes.put(
            node,
            new NodeRecords(
                resources.getOrDefault(node, Set.of()), heartbeats.contains(node), at)));
    return new Result.Read(
        nodes, ownStates.values().stream().flatMap(TopicHistory::decode).toList());
  }

  private static Stream<DrbdResourceState> decode(byte[] value) {
    try {
      return Stream.of(
          (DrbdResourceState) EventCodec.decode(EventType.DRBD_RESOURCE.type(), value));
    } catch (EventCodec.Unreadable e) {
      // The control plane has skipped this record, too.
      return Stream.empty();
    }
  }

  private void track(ConsumerRecord<String, byte[]> record) {
    String key = record.key();
    if (key == null) {
      return;
    }
    int slash = key.indexOf('/');
    boolean gone = record.serializedValueSize() < 0;
    String node = slash < 0 ? key : key.substring(0, slash);
    lastRecordTimes.merge(
        node,
        Instant.ofEpochMilli(record.timestamp()),
        (one, other) -> one.isAfter(other) ? one : other);
    Set<String> known =
        slash < 0 ? heartbeats : resources.computeIfAbsent(node, none -> new TreeSet<>());
    String what = slash < 0 ? node : key.substring(slash + 1);
    if (gone) {
      known.remove(what);
    } else {
      known.add(what);
    }
    if (slash >= 0 && node.equals(ownNode)) {
      ownStates.compute(what, (_, _) -> record.value());
    }
  }
}
