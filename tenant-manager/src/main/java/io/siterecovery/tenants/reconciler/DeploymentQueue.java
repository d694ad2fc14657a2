package io.siterecovery.tenants.reconciler;

import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A work queue that reconciles up to 8 deployments concurrently, and never the same one twice at
 * once. Failures are retried with exponential backoff from 0.5 s to 60 s. Confined to one
 * virtual-thread context.
 */
final class DeploymentQueue {

  private static final Logger LOG = LoggerFactory.getLogger(DeploymentQueue.class);
  private static final int MAX_CONCURRENT = 8;
  private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);
  private static final Duration MAX_QUIET_RETRY_DELAY = Duration.ofSeconds(4);

  private final Vertx vertx;
  private final Context context;
  private final Function<String, Optional<Duration>> reconcile;
  private final Map<String, Entry> entries = new HashMap<>();
  private final Queue<String> waiting = new ArrayDeque<>();
  private int running;
  private boolean closed;

  /**
   * Prepares the queue.
   *
   * @param reconcile reconciles a deployment; returns the time until it must run again without a
   *     change, or empty
   */
  DeploymentQueue(Vertx vertx, Context context, Function<String, Optional<Duration>> reconcile) {
    this.vertx = vertx;
    this.context = context;
    this.reconcile = reconcile;
  }

  private static final class Entry {
    private boolean queued;
    private boolean inProgress;
    private boolean again;
    private long timer = -1;
    private Duration wait = MIN_RETRY_DELAY;
  }

  /** Enqueues a deployment, or requeues it if it is being reconciled. Thread-safe. */
  void add(String deployment) {
    context.runOnContext(now -> enqueue(deployment));
  }

  void close() {
    closed = true;
  }

  private void enqueue(String deployment) {
    Entry entry = entries.computeIfAbsent(deployment, none -> new Entry());
    if (entry.inProgress) {
      entry.again = true;
    } else if (!entry.queued) {
      entry.queued = true;
      waiting.add(deployment);
      startWaiting();
    }
  }

  private void startWaiting() {
    while (!closed && running < MAX_CONCURRENT && !waiting.isEmpty()) {
      String deployment = waiting.remove();
      running++;
      context.runOnContext(now -> run(deployment));
    }
  }

  private void run(String deployment) {
    Entry entry = entries.computeIfAbsent(deployment, none -> new Entry());
    entry.queued = false;
    entry.inProgress = true;
    vertx.cancelTimer(entry.timer);
    Optional<Duration> later;
    try {
      later = reconcile.apply(deployment);
      entry.wait = MIN_RETRY_DELAY;
    } catch (Exception e) {
      // Future.await can throw checked exceptions that it does not declare, such as a
      // timeout.
      later = Optional.of(afterFailure(deployment, entry, e));
    }
    running--;
    entry.inProgress = false;
    if (entry.again) {
      entry.again = false;
      enqueue(deployment);
    } else if (later.isPresent()) {
      entry.timer = vertx.setTimer(later.get().toMillis(), fired -> add(deployment));
    } else {
      entries.remove(deployment);
    }
    startWaiting();
  }

  private static Duration afterFailure(String deployment, Entry entry, Exception failure) {
    Duration wait = entry.wait;
    Duration doubled = wait.multipliedBy(2);
    entry.wait = doubled.compareTo(MAX_RETRY_DELAY) > 0 ? MAX_RETRY_DELAY : doubled;
    LOG.atLevel(logLevel(failure, wait))
        .addKeyValue("tenant", deployment)
        .addKeyValue("reason", String.valueOf(failure.getMessage()))
        .addKeyValue("retryMs", wait.toMillis())
        .log("reconciliation failed; retrying later");
    return wait.plusMillis(ThreadLocalRandom.current().nextLong(wait.toMillis() / 4 + 1));
  }

  /** A write conflict is normal with optimistic concurrency, unless the retries fail, too. */
  static Level logLevel(Exception failure, Duration retryDelay) {
    boolean conflict =
        failure instanceof KubernetesFailure api
            && api.reason() == KubernetesFailure.Reason.CONFLICT;
    return conflict && retryDelay.compareTo(MAX_QUIET_RETRY_DELAY) <= 0 ? Level.DEBUG : Level.WARN;
  }
}
