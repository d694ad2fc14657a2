package io.siterecovery.failover.runtime;

import java.time.Duration;

/**
 * The serial executor of one deployment. One task runs at a time; while it awaits a response, the
 * next one runs.
 */
public interface TenantExecutor {

  /** Runs a task after all earlier ones. */
  void execute(Runnable work);

  /** Runs a task after a delay, unless it is cancelled. */
  Timer after(Duration delay, Runnable work);

  /** An executor for work that must not delay this one's tasks. Its tasks must not await. */
  default TenantExecutor background() {
    return this;
  }

  /** A task that will run later. */
  interface Timer {
    void cancel();
  }
}
