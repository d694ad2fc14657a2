package io.siterecovery.agent;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the records of agents whose Node no longer exists, which would otherwise be reported as
 * unreachable forever. Only agents that have been unreachable for a long time are checked, and
 * records are deleted only if the API server confirms that the Node does not exist.
 */
final class RemovedNodeCleaner {

  private static final Logger LOG = LoggerFactory.getLogger(RemovedNodeCleaner.class);

  /** Interval between checks, as a multiple of the time an agent must be unreachable. */
  private static final int INTERVAL_FACTOR = 6;

  private static final int NO_SUCH_NODE = 404;

  private final AgentConfig config;
  private final SiteTopic topic;
  private final AgentLoop loop;
  private final @Nullable KubernetesCalls kubernetes;
  private long deletedRecords;

  RemovedNodeCleaner(AgentConfig config, SiteTopic topic, AgentLoop loop) {
    this.config = config;
    this.topic = topic;
    this.loop = loop;
    this.kubernetes = config.kubernetes().map(KubernetesCalls::new).orElse(null);
  }

  /**
   * Starts the periodic checks, at a random time, so that the agents of a site do not check
   * together.
   */
  void start() {
    if (kubernetes != null) {
      Duration apart = config.goneAfter().multipliedBy(INTERVAL_FACTOR);
      long wait = ThreadLocalRandom.current().nextLong(apart.toMillis() / 2);
      loop.later(
          apart.minusMillis(wait),
          () -> {
            AgentLoop.daemon(() -> check(TopicHistory.read(config)), "drbd-gone-" + config.node())
                .start();
            start();
          });
    }
  }

  /** Checks all unreachable agents. Blocks until the API server responds. */
  void check(TopicHistory.Result result) {
    if (kubernetes == null || !(result instanceof TopicHistory.Result.Read(var nodes, _))) {
      return;
    }
    // Kafka dates the records, so the newest one tells its time.
    Instant silentSince =
        nodes.values().stream()
            .map(TopicHistory.NodeRecords::lastRecordAt)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH)
            .minus(config.goneAfter());
    for (Map.Entry<String, TopicHistory.NodeRecords> entry : nodes.entrySet()) {
      String node = entry.getKey();
      TopicHistory.NodeRecords left = entry.getValue();
      boolean remains = left.hasHeartbeat() || !left.resources().isEmpty();
      if (remains
          && left.lastRecordAt().isBefore(silentSince)
          && !node.equals(config.node())
          && isGone(kubernetes, node)) {
        loop.execute(() -> deleteRecords(node, left));
      }
    }
  }

  private static boolean isGone(KubernetesCalls kubernetes, String node) {
    try {
      return kubernetes.get("/api/v1/nodes/" + node).status() == NO_SUCH_NODE;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Deletes a node's records, the heartbeat last. While it exists, readers know which agent the
   * states belong to.
   */
  private void deleteRecords(String node, TopicHistory.NodeRecords left) {
    LOG.atInfo()
        .addKeyValue("node", config.node())
        .addKeyValue("gone", node)
        .addKeyValue("resources", left.resources())
        .addKeyValue("lastWord", left.lastRecordAt())
        .log("deleting the records of a removed Node");
    left.resources()
        .forEach(resource -> deleteRecord(EventType.DRBD_RESOURCE, node + "/" + resource));
    deleteRecord(EventType.AGENT_BEAT, node);
  }

  private void deleteRecord(EventType type, String key) {
    // The id has no sequence number, so that readers do not count it as a record of the removed
    // agent.
    String id = "%s-buried%d".formatted(config.node(), ++deletedRecords);
    String source = "/clusters/%s/nodes/%s".formatted(config.cluster(), config.node());
    EventHeaders headers = new EventHeaders(id, type, source, key, Instant.now(), null, null, null);
    topic.send(
        headers,
        null,
        (offset, error) -> {
          if (error != null) {
            LOG.atDebug()
                .addKeyValue("key", key)
                .addKeyValue("reason", error.getMessage())
                .log("failed to delete a record; retrying at the next check");
          }
        });
  }
}
