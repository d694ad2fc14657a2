package io.siterecovery.failover.runtime;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles one subject. Only one reconcile runs at a time, and another follows if the loop was
 * enqueued in the meantime. Failures are retried with exponential backoff, here and nowhere else.
 *
 * <p>While a reconcile awaits a response, other loops run.
 */
public final class ReconcileLoop {

  /** One reconcile of the subject. */
  public interface Step {
    /** Returns when to requeue; empty to wait for the next change. */
    Optional<Instant> run() throws Exception;
  }

  private static final Duration MIN_BACKOFF = Duration.ofMillis(20);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
  private static final int ROUNDS_BEFORE_YIELD = 64;

  private final TenantExecutor executor;
  private final Clock clock;
  private final ReconcileErrors errors;
  private final String subject;
  private final RandomGenerator jitter;
  private final Step step;
  private final Debouncer debouncer;
  private Instant notBefore = Instant.EPOCH;
  private boolean running;
  private boolean enqueued;
  private boolean closed;
  private TenantExecutor.@Nullable Timer timer;
  private ReconcileErrors.@Nullable Streak streak;

  ReconcileLoop(
      TenantExecutor executor,
      Clock clock,
      RandomGenerator jitter,
      ReconcileErrors errors,
      String subject,
      Step step) {
    this.executor = executor;
    this.clock = clock;
    this.jitter = jitter;
    this.errors = errors;
    this.subject = subject;
    this.step = step;
    this.debouncer = new Debouncer(executor, this::enqueue);
  }

  public void enqueue() {
    enqueued = true;
    if (!running && !closed) {
      running = true;
      executor.execute(this::drain);
    }
  }

  void enqueueAfter(Duration delay) {
    if (delay.isZero()) {
      enqueue();
    } else {
      debouncer.schedule(delay);
    }
  }

  void throttleUntil(Instant time) {
    notBefore = time;
  }

  private boolean isThrottled() {
    return clock.instant().isBefore(notBefore);
  }

  /** Whether the loop has nothing to do until it is enqueued. */
  boolean isIdle() {
    return !running && !enqueued && timer == null && !debouncer.isScheduled() && !isThrottled();
  }

  boolean isRunning() {
    return running;
  }

  public void close() {
    closed = true;
    debouncer.close();
    cancelTimer();
  }

  private void drain() {
    int rounds = 0;
    try {
      while (enqueued && !closed && rounds++ < ROUNDS_BEFORE_YIELD) {
        enqueued = false;
        cancelTimer();
        Optional<Instant> next = isThrottled() ? Optional.of(notBefore) : step.run();
        streak = null;
        next.ifPresent(at -> requeueAfter(Duration.between(clock.instant(), at)));
      }
    } catch (Exception e) {
      failed(e);
    } finally {
      running = false;
    }
    if (enqueued && streak == null && !closed) {
      enqueue();
    }
  }

  private void failed(Exception e) {
    if (closed) {
      return;
    }
    streak = errors.report(subject, e, streak, clock.instant());
    int failures = streak.failures();
    long limit =
        Math.min(MAX_BACKOFF.toMillis(), MIN_BACKOFF.toMillis() << Math.min(failures - 1, 10));
    requeueAfter(Duration.ofMillis(limit / 2 + jitter.nextLong(limit / 2 + 1)));
  }

  private void requeueAfter(Duration delay) {
    cancelTimer();
    if (!closed) {
      timer = executor.after(delay, this::enqueue);
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
