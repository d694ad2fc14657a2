package io.siterecovery.failover.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task once for a burst of requests. Later requests do not postpone it, so a steady stream
 * of changes cannot starve the task.
 */
public final class Debouncer {

  private final TenantExecutor executor;
  private final Runnable task;
  private TenantExecutor.@Nullable Timer timer;
  private boolean closed;

  Debouncer(TenantExecutor executor, Runnable task) {
    this.executor = executor;
    this.task = task;
  }

  /** Runs the task after a delay, unless it is scheduled already. */
  public void schedule(Duration delay) {
    if (timer == null && !closed) {
      timer = executor.after(delay, this::run);
    }
  }

  public boolean isScheduled() {
    return timer != null;
  }

  void close() {
    closed = true;
    if (timer != null) {
      timer.cancel();
    }
  }

  private void run() {
    timer = null;
    task.run();
  }
}
