package io.siterecovery.tests.agent;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.watchers.core.AgentProgress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Reads one site's agents with the product's own components: the router's progress of each agent,
 * the view, and the rule that decides which reports count.
 */
final class SiteReader implements AutoCloseable {

  static final String CLUSTER = "cluster1";

  private final String siteId;
  private final KafkaConsumer<String, byte[]> consumer;
  private final TenantView view = new TenantView(change -> {});
  private final Map<String, AgentProgress> agents = new HashMap<>();
  private final Map<String, RoutedBeat> heartbeats = new TreeMap<>();
  private final Map<String, AgentBeat> lastHeartbeats = new HashMap<>();

  SiteReader(Map<String, String> client, String siteId) {
    this.siteId = siteId;
    consumer =
        new KafkaConsumer<>(
            Map.<String, Object>copyOf(client),
            new StringDeserializer(),
            new ByteArrayDeserializer());
    List<TopicPartition> partition = List.of(new TopicPartition(Topics.siteDrbd(siteId), 0));
    consumer.assign(partition);
    consumer.seekToBeginning(partition);
  }

  /** The report of a node on a resource, if there is one and it counts now. */
  Optional<DrbdResourceState> counting(String node, String resource) {
    read();
    return view.agents().drbd(resource).stream()
        .filter(routed -> routed.state().node().equals(node))
        .map(this::report)
        .filter(report -> report.isCurrentAt(Instant.now(), Freshness.PROOF))
        .map(NodeReport::state)
        .findFirst();
  }

  Optional<AgentBeat> lastHeartbeat(String node) {
    read();
    return Optional.ofNullable(lastHeartbeats.get(node));
  }

  private NodeReport report(RoutedDrbdState routed) {
    String node = routed.state().node();
    return new NodeReport(
        new ClusterId(CLUSTER),
        siteId,
        node,
        routed.state(),
        view.agents()
            .heartbeat(CLUSTER, node)
            .<Heartbeat>map(heartbeat ->
                new Heartbeat.Received(
                    heartbeat.incarnation(), heartbeat.appendedAt(), heartbeat.complete()))
            .orElse(new Heartbeat.Missing()),
        view.agents().acknowledgedOffset(CLUSTER, node));
  }

  private void read() {
    for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofMillis(20))) {
      String[] key = record.key().split("/", 2);
      AgentProgress progress = agents.computeIfAbsent(key[0], node -> new AgentProgress());
      Instant appended = Instant.ofEpochMilli(record.timestamp());
      if (record.value() == null) {
        if (key.length == 2) {
          view.applyDrbd(CLUSTER, key[0], key[1], null);
        }
        continue;
      }
      Record reported = decode(record);
      if (reported instanceof DrbdResourceState state) {
        progress.recordRead(state.incarnation(), state.sequence());
        view.applyDrbd(
            CLUSTER,
            key[0],
            key[1],
            new RoutedDrbdState(CLUSTER, siteId, record.offset(), appended, state));
      } else if (reported instanceof AgentBeat heartbeat) {
        // Not live: of a tombstone's place its id tells, which is not read here.
        heartbeats.put(key[0], progress.heartbeat(heartbeat, record.offset(), appended, false));
        lastHeartbeats.put(key[0], heartbeat);
        view.applyHeartbeats(new RoutedBeats(CLUSTER, siteId, heartbeats));
      }
    }
  }

  private static Record decode(ConsumerRecord<String, byte[]> record) {
    String type =
        new String(record.headers().lastHeader("ce_type").value(), StandardCharsets.UTF_8);
    try {
      return EventCodec.decode(type, record.value());
    } catch (EventCodec.Unreadable e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
