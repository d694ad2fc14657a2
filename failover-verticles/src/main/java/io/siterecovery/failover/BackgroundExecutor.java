package io.siterecovery.failover;

import io.siterecovery.failover.runtime.TenantExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Submits one task at a time to another executor, so that its own tasks wait for at most one of
 * these. A site loss changes the status of every group at once. If heartbeats had to wait for all
 * of those, the surviving site would appear to be down as well.
 */
final class BackgroundExecutor implements TenantExecutor {

  private final TenantExecutor foreground;

  /** The first task has been submitted or is running. */
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  BackgroundExecutor(TenantExecutor foreground) {
    this.foreground = foreground;
  }

  @Override
  public void execute(Runnable work) {
    tasks.add(work);
    if (tasks.size() == 1) {
      foreground.execute(this::runFirst);
    }
  }

  private void runFirst() {
    try {
      tasks.element().run();
    } finally {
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
