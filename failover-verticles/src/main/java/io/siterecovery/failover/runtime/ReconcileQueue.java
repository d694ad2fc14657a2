package io.siterecovery.failover.runtime;

import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A rate-limited work queue with one reconcile loop per key, created on first use. Each key is
 * debounced, throttled and retried on its own.
 */
public final class ReconcileQueue<K> {

  /** One reconcile of one key. */
  public interface Step<K> {
    Optional<Instant> run(K key) throws Exception;
  }

  private static final int MIN_SWEEP_SIZE = 64;

  private final Map<K, ReconcileLoop> queue = new LinkedHashMap<>();
  private final BiFunction<String, ReconcileLoop.Step, ReconcileLoop> newLoop;
  private final Function<K, Urgency> urgency;
  private final Step<K> step;
  private int sweepAt = MIN_SWEEP_SIZE;
  private boolean closed;

  /**
   * @param newLoop creates the loop of a subject
   * @param urgency of the calls to API servers in a step
   */
  ReconcileQueue(
      BiFunction<String, ReconcileLoop.Step, ReconcileLoop> newLoop,
      Function<K, Urgency> urgency,
      Step<K> step) {
    this.newLoop = newLoop;
    this.urgency = urgency;
    this.step = step;
  }

  public void enqueue(K key) {
    enqueueAfter(key, Duration.ZERO);
  }

  /** Enqueues a key after a delay. Further delayed requests for the key join the first one. */
  public void enqueueAfter(K key, Duration delay) {
    if (closed) {
      return;
    }
    if (queue.size() >= sweepAt && !queue.containsKey(key)) {
      removeIdle();
    }
    queue
        .computeIfAbsent(key, k -> newLoop.apply(k.toString(), () -> reconcile(k)))
        .enqueueAfter(delay);
  }

  /** Called by a step to defer the next reconcile of its key, however often that is enqueued. */
  public void throttleUntil(K key, Instant time) {
    ReconcileLoop loop = queue.get(key);
    if (loop != null) {
      loop.throttleUntil(time);
    }
  }

  /**
   * Evicts idle loops, which are recreated on demand. Loops of deleted objects would otherwise
   * leak.
   */
  private void removeIdle() {
    queue.values().removeIf(ReconcileLoop::isIdle);
    sweepAt = Math.max(MIN_SWEEP_SIZE, 2 * queue.size());
  }

  private Optional<Instant> reconcile(K key) throws Exception {
    return urgency.apply(key).during(() -> step.run(key));
  }

  public boolean isRunning(K key) {
    ReconcileLoop loop = queue.get(key);
    return loop != null && loop.isRunning();
  }

  /** Removes the loops of all other subjects. */
  public void retainOnly(Set<K> keys) {
    queue
        .entrySet()
        .removeIf(e -> {
          if (keys.contains(e.getKey())) {
            return false;
          }
          e.getValue().close();
          return true;
        });
  }

  /** Stops all loops. Steps that still run cannot create new ones. */
  public void close() {
    closed = true;
    retainOnly(Set.of());
  }
}
