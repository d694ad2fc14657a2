package io.siterecovery.failover;

import io.siterecovery.failover.runtime.TenantExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Semaphore;

/**
 * Submits one task at a time to another executor, so that its own tasks wait for at most one of
 * these. A site loss changes the status of every group at once. If heartbeats had to wait for all
 * of those, the surviving site would appear to be down as well.
 *
 * <p>The same holds between deployments, which lose a shared site together. So a task also needs
 * one of the process's permits, which leave a CPU to the foreground. It is held only while the task
 * computes. A permit that waited in a deployment's queue would let a slow or stopped deployment
 * hold up the others.
 */
final class BackgroundExecutor implements TenantExecutor {

  private static final Duration RETRY = Duration.ofMillis(20);

  private final TenantExecutor foreground;
  private final Semaphore permits;

  /** The first task has been submitted or is running. */
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  BackgroundExecutor(TenantExecutor foreground, Semaphore permits) {
    this.foreground = foreground;
    this.permits = permits;
  }

  @Override
  public void execute(Runnable work) {
    tasks.add(work);
    if (tasks.size() == 1) {
      foreground.execute(this::runFirst);
    }
  }

  private void runFirst() {
    if (!permits.tryAcquire()) {
      foreground.after(RETRY, () -> foreground.execute(this::runFirst));
      return;
    }
    try {
      tasks.element().run();
    } finally {
      permits.release();
      tasks.remove();
      if (!tasks.isEmpty()) {
        foreground.execute(this::runFirst);
      }
    }
  }

  @Override
  public Timer after(Duration delay, Runnable work) {
    return foreground.after(delay, work);
  }
}
