package io.siterecovery.operator;

import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles one key at a time, when a watched object changes or a retry is due. */
final class Reconciler implements AutoCloseable {

  interface Work {
    /** Returns whether to reconcile again after the interval even if nothing changes. */
    boolean reconcile(String key);
  }

  private static final Logger log = LoggerFactory.getLogger(Reconciler.class);
  private static final Duration MAX_STOP = Duration.ofSeconds(10);

  private final ScheduledThreadPoolExecutor thread;
  private final Duration interval;
  private final Work work;
  private final ReconcileFailures failures = new ReconcileFailures();
  private final List<SharedIndexInformer<?>> informers = new ArrayList<>();

  /** Each key is queued at most once for now and once for later. */
  private final Set<String> now = ConcurrentHashMap.newKeySet();

  private final Set<String> later = ConcurrentHashMap.newKeySet();

  Reconciler(String name, Duration interval, Work work) {
    this.thread = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name(name).factory());
    this.interval = interval;
    this.work = work;
  }

  /** Adds an informer, before {@link #start}. */
  <T> SharedIndexInformer<T> watch(
      SharedIndexInformer<T> informer, Function<T, Optional<String>> keyOf) {
    return watchAll(informer, object -> keyOf.apply(object).stream().toList());
  }

  /** The same for objects that concern several keys. */
  <T> SharedIndexInformer<T> watchAll(
      SharedIndexInformer<T> informer, Function<T, List<String>> keysOf) {
    informer.exceptionHandler((_, failure) -> {
      log.atWarn()
          .addKeyValue("reason", failure.toString())
          .log("cannot watch the API server; retrying");
      return true;
    });
    informer.addEventHandler(
        new ResourceEventHandler<T>() {
          @Override
          public void onAdd(T object) {
            keysOf.apply(object).forEach(Reconciler.this::enqueue);
          }

          @Override
          public void onUpdate(T before, T object) {
            onAdd(object);
          }

          @Override
          public void onDelete(T object, boolean unknown) {
            onAdd(object);
          }
        });
    informers.add(informer);
    return informer;
  }

  void start() {
    for (SharedIndexInformer<?> informer : informers) {
      var _ = informer.start();
    }
  }

  ReconcileFailures failures() {
    return failures;
  }

  void enqueue(String key) {
    queue(key, now, Duration.ZERO);
  }

  private void queue(String key, Set<String> queued, Duration delay) {
    if (!queued.add(key)) {
      return;
    }
    Runnable task =
        () -> {
          queued.remove(key);
          if (reconcile(key)) {
            queue(key, later, interval);
          }
        };
    try {
      var _ = thread.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closed) {
      queued.remove(key);
    }
  }

  private boolean reconcile(String key) {
    try {
      // An incomplete cache would make objects look deleted.
      return !informers.stream().allMatch(SharedIndexInformer::hasSynced) || work.reconcile(key);
    } catch (RuntimeException e) {
      if (!thread.isShutdown()) {
        failures.report(key, e);
      }
      return true;
    }
  }

  /** Interrupts the work wherever it is. DRBD keeps running without the operator. */
  @Override
  public void close() {
    thread.shutdownNow();
    informers.forEach(SharedIndexInformer::stop);
    try {
      thread.awaitTermination(MAX_STOP.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
