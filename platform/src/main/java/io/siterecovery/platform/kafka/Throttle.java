package io.siterecovery.platform.kafka;

import io.github.bucket4j.Bucket;
import io.siterecovery.events.TenantTopic;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Limits the bytes per second that are written for the states of a deployment's clusters. Above the
 * limit, records wait, and only the latest state of each key is kept. May be used from any thread.
 *
 * <p>The limit must not delay a failover or hide a fault. So DRBD states, heartbeats and a
 * cluster's reachability never wait, and no record waits while a failover is requested or running.
 */
final class Throttle {

  /**
   * Bytes that never wait. The clusters of most deployments have less, so their start is not
   * delayed.
   */
  private static final long BURST_BYTES = 16 << 20;

  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  /**
   * How long a failover counts as running after each of its records. Most of its steps are shorter.
   */
  private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(1);

  private static final Set<String> FAILOVERS =
      Set.of(ResourceKind.FAILOVER.qualified(), ResourceKind.ALIAS_FAILOVER.qualified());

  private final Vertx vertx;
  private final Bucket bytes;
  private final String operations;
  private final String facts;
  private final Map<String, Waiting> waiting = new LinkedHashMap<>();
  private boolean pausing;
  private long operationEnds = System.nanoTime();

  private record Waiting(int size, Supplier<Future<Long>> sending, Promise<Long> sent) {}

  Throttle(Vertx vertx, String deployment, int bytesPerSecond) {
    this.vertx = vertx;
    this.bytes =
        Bucket.builder()
            .addLimit(limit ->
                limit
                    .capacity(Math.max(BURST_BYTES, bytesPerSecond))
                    .refillGreedy(bytesPerSecond, Duration.ofSeconds(1)))
            .build();
    this.operations = TenantTopic.OPERATIONS.of(deployment);
    this.facts = TenantTopic.CLUSTERS.of(deployment);
  }

  /**
   * Sends a record now or later.
   *
   * @param size at least 1
   * @return fails if a later state of the key replaced this one
   */
  synchronized Future<Long> send(
      String topic, String key, int size, Supplier<Future<Long>> sending) {
    String kind = topic.equals(facts) ? FactKey.parse(key).kind() : "";
    if (topic.equals(operations) || FAILOVERS.contains(kind)) {
      operationEnds = System.nanoTime() + OPERATION_TIMEOUT.toNanos();
      sendWaiting();
    }
    if (kind.isEmpty()) {
      return sending.get();
    }
    if (maySend()) {
      return sendNow(size, sending);
    }
    Promise<Long> sent = Promise.promise();
    Waiting before = waiting.put(key, new Waiting(size, sending, sent));
    if (before != null) {
      before.sent().fail("superseded by a newer state of " + key);
    }
    return sent.future();
  }

  /** Discards all waiting records. */
  synchronized void drop() {
    waiting.values().forEach(each -> each.sent().fail("the writer was stopped"));
    waiting.clear();
  }

  private boolean maySend() {
    return !pausing || isInOperation();
  }

  private boolean isInOperation() {
    return System.nanoTime() - operationEnds < 0;
  }

  private Future<Long> sendNow(int size, Supplier<Future<Long>> sending) {
    long debt = isInOperation() ? 0 : bytes.consumeIgnoringRateLimits(size);
    if (debt > 0) {
      pausing = true;
      vertx.setTimer(Math.max(MIN_PAUSE.toMillis(), debt / 1_000_000), _ -> pauseEnded());
    }
    return sending.get();
  }

  private synchronized void pauseEnded() {
    pausing = false;
    sendWaiting();
  }

  private void sendWaiting() {
    Iterator<Waiting> next = waiting.values().iterator();
    while (maySend() && next.hasNext()) {
      Waiting first = next.next();
      next.remove();
      sendNow(first.size(), first.sending()).onComplete(first.sent());
    }
  }
}
