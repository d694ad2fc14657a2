package io.siterecovery.platform.sharding;

import io.siterecovery.events.KafkaLogin;
import io.siterecovery.events.Topics;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.kafka.KafkaSettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's membership in the consumer group that shards deployments. Kafka assigns it
 * partitions, and a revoked partition's deployments are stopped here before another member gets it.
 * While the brokers are unreachable, the current assignment is kept.
 *
 * <p>A Kafka consumer belongs to one thread, so this one has a thread of its own.
 */
public final class PartitionMembership {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionMembership.class);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /** How long a revocation waits until deployments have stopped. Other members wait for it, too. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  /**
   * How long leaving may take. It waits for a running rebalance, which ends with the next heartbeat
   * of the other members.
   */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

  /** Receives each change of the assignment. */
  public interface Listener {

    /** Completes when all deployments outside the assignment have stopped. */
    Future<Void> changed(PartitionAssignment share);
  }

  private final Listener listener;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Thread thread = new Thread(this::run, "sharing");
  private final CountDownLatch leaving = new CountDownLatch(1);
  private final Promise<Void> left = Promise.promise();
  private final Set<Integer> held = new HashSet<>();
  private final Map<Integer, Integer> generations = new ConcurrentHashMap<>();
  private volatile PartitionAssignment share;
  private volatile boolean member;
  private String failure = "";

  public PartitionMembership(
      Configuration.Kafka kafka, PartitionAssignment.Mode mode, Listener listener) {
    this.listener = listener;
    this.share = PartitionAssignment.nothing(mode);
    this.consumer =
        new KafkaConsumer<>(
            Map.copyOf(KafkaSettings.member(kafka, mode.group())),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  /** Leaves the group. Without this, the other members would wait until the session times out. */
  public Future<Void> leave() {
    leaving.countDown();
    if (thread.getState() == Thread.State.NEW) {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
      return Future.succeededFuture();
    }
    consumer.wakeup();
    return left.future();
  }

  public PartitionAssignment share() {
    return share;
  }

  /**
   * The generation of the consumer group in which this process last received a deployment. The next
   * process that receives it has a higher one, even if this process notices the change late.
   */
  public int generation(String deployment) {
    int partitions = share.partitions();
    return partitions == 0
        ? 0
        : generations.getOrDefault(PartitionAssignment.partitionOf(deployment, partitions), 0);
  }

  public Optional<String> notReady() {
    return member
        ? Optional.empty()
        : Optional.of(
            "waiting for Kafka to assign deployments to this instance (topic "
                + Topics.TENANTS
                + ", group "
                + share.mode().group()
                + ")");
  }

  private void run() {
    try {
      consumer.subscribe(List.of(Topics.TENANTS), new RebalanceListener());
      while (leaving.getCount() > 0) {
        poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      try {
        consumer.close(CloseOptions.timeout(LEAVE_TIMEOUT));
      } finally {
        left.complete();
      }
    }
  }

  private void poll() throws InterruptedException {
    try {
      consumer.poll(POLL);
      if (member) {
        var _ = publish(partitions());
      }
      failure = "";
    } catch (WakeupException e) {
      // leave() was called.
    } catch (RuntimeException e) {
      failed(e);
      var _ = leaving.await(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** The number of partitions, as the client knows it. It may grow. */
  private int partitions() {
    return consumer.partitionsFor(Topics.TENANTS, POLL).size();
  }

  private void failed(RuntimeException e) {
    String reason = KafkaLogin.reason(e);
    if (!reason.equals(failure)) {
      failure = reason;
      LOG.atWarn()
          .addKeyValue("reason", reason)
          .log("consumer group is unreachable; keeping the current assignment");
    }
  }

  private final class RebalanceListener implements ConsumerRebalanceListener {

    /** Only the assignment matters. The partitions are not read. */
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      consumer.pause(partitions);
      int generation = consumer.groupMetadata().generationId();
      numbers(partitions).forEach(number -> generations.put(number, generation));
      held.addAll(numbers(partitions));
      member = true;
      var _ = publish(partitions());
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      held.removeAll(numbers(partitions));
      try {
        publish(share.partitions()).await(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        LOG.atWarn()
            .log(
                "partition handover timed out; another instance may start"
                    + " deployments that are still stopping here");
      }
    }

    /** The partitions already belong to another member, which does not wait. */
    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      held.removeAll(numbers(partitions));
      member = false;
      var _ = publish(share.partitions());
    }
  }

  private Future<Void> publish(int partitions) {
    PartitionAssignment now = new PartitionAssignment(share.mode(), partitions, held);
    if (now.equals(share)) {
      return Future.succeededFuture();
    }
    share = now;
    LOG.atInfo()
        .addKeyValue("consumerGroup", now.mode().group())
        .addKeyValue("held", new TreeSet<>(now.held()))
        .addKeyValue("of", partitions)
        .log("partition assignment changed");
    return listener.changed(now);
  }

  private static Set<Integer> numbers(Collection<TopicPartition> partitions) {
    Set<Integer> numbers = new HashSet<>();
    partitions.forEach(p -> numbers.add(p.partition()));
    return numbers;
  }
}
