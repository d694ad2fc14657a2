package io.siterecovery.agent;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventType;
import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.DrbdActionRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads this node's requests from the site's action topic, on a thread and a client of its own, so
 * that a missing topic or ACL does not affect the publishing of states. It stores no offset: it
 * always starts at the beginning, which is also right for a topic that was created again.
 */
final class ActionTopic implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ActionTopic.class);
  private static final Duration FETCH_WAIT = Duration.ofSeconds(2);
  private static final int TIMEOUT_MILLIS = 5000;
  private static final int FETCH_BYTES = 64 << 10;
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration RETRY_NO_ACCESS = Duration.ofSeconds(5);

  /** Topics and ACLs are created one after the other, so a single denial proves nothing. */
  private static final int DENIALS_UNTIL_NO_ACCESS = 3;

  /** Receives requests on the reader's thread. */
  interface Listener {
    /**
     * @param backlog whether the request was in the topic before the reader connected
     */
    void received(DrbdActionRequest request, boolean backlog);
  }

  private final AgentConfig config;
  private final TopicPartition partition;
  private final Listener listener;
  private final Semaphore reopen = new Semaphore(0);
  private volatile @Nullable KafkaConsumer<String, byte[]> consumer;
  private volatile ActionSupport support = ActionSupport.ENABLED;
  private volatile boolean closed;
  private int denials;

  ActionTopic(AgentConfig config, Listener listener) {
    this.config = config;
    this.partition = new TopicPartition(Topics.siteActions(config.siteId()), 0);
    this.listener = listener;
  }

  void start() {
    AgentLoop.daemon(this::run, "drbd-requests-" + config.node()).start();
  }

  ActionSupport support() {
    return support;
  }

  /** Reads the topic again with a new client, because Kafka has lost its data. */
  void reopen() {
    support = ActionSupport.ENABLED;
    reopen.release();
    KafkaConsumer<String, byte[]> open = consumer;
    if (open != null) {
      open.wakeup();
    }
  }

  @Override
  public void close() {
    closed = true;
    reopen();
  }

  private void run() {
    try {
      while (!closed) {
        try {
          read();
        } catch (AuthorizationException | UnknownTopicOrPartitionException e) {
          denied(e);
        } catch (KafkaException e) {
          // The publisher reports an unreachable broker or an invalid login.
          denials = 0;
        }
        Duration pause = support == ActionSupport.NO_ACCESS ? RETRY_NO_ACCESS : RETRY;
        if (reopen.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS)) {
          denials = 0;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      support = ActionSupport.NO_ACCESS;
    }
  }

  private void read() {
    KafkaConsumer<String, byte[]> open =
        new KafkaConsumer<>(settings(), new StringDeserializer(), new ByteArrayDeserializer());
    consumer = open;
    try {
      requireTopic(open);
      open.assign(List.of(partition));
      long end = open.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
      while (!closed) {
        // Only a fetch needs the right to read, and an empty one takes FETCH_WAIT.
        for (ConsumerRecord<String, byte[]> record : open.poll(FETCH_WAIT.plusSeconds(1))) {
          deliver(record, record.offset() < end);
        }
        requireTopic(open);
        denials = 0;
        support = ActionSupport.ENABLED;
      }
    } finally {
      consumer = null;
      open.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  /** A consumer waits for a missing topic without an error. */
  private void requireTopic(KafkaConsumer<String, byte[]> open) {
    if (open.partitionsFor(partition.topic()).isEmpty()) {
      throw new UnknownTopicOrPartitionException("the topic does not exist");
    }
  }

  private void deliver(ConsumerRecord<String, byte[]> record, boolean backlog) {
    if (record.key() == null
        || record.value() == null
        || !record.key().startsWith(config.node() + "/")) {
      return;
    }
    try {
      if (EventCodec.decode(EventType.DRBD_ACTION.type(), record.value())
          instanceof DrbdActionRequest request) {
        listener.received(request, backlog);
      }
    } catch (EventCodec.Unreadable e) {
      LOG.atWarn()
          .addKeyValue("node", config.node())
          .addKeyValue("offset", record.offset())
          .log("skipped an unreadable DRBD action request");
    }
  }

  private void denied(KafkaException cause) {
    if (++denials >= DENIALS_UNTIL_NO_ACCESS && support != ActionSupport.NO_ACCESS) {
      support = ActionSupport.NO_ACCESS;
      LOG.atWarn()
          .addKeyValue("node", config.node())
          .addKeyValue("topic", partition.topic())
          .addKeyValue("reason", KafkaLogin.reason(cause))
          .log(
              "cannot read DRBD action requests; upgrade the tenant-manager, or grant the agent's Kafka user Read and Describe on the topic");
    }
  }

  private Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>(config.kafka());
    settings.put(ConsumerConfig.CLIENT_ID_CONFIG, "drbd-agent-" + config.node() + "-actions");
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) FETCH_WAIT.toMillis());
    settings.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES);
    settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, FETCH_BYTES);
    settings.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
    settings.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
    settings.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
    settings.put(ConsumerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    return settings;
  }
}
