package io.siterecovery.platform.flowcontrol;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Shares CPU time among deployments. A virtual thread keeps its carrier until it blocks, and a
 * deployment with a constant backlog may never block. One such deployment per CPU would starve all
 * others, so each yields after a time slice. Confined to one context.
 */
public final class TimeSlice {

  private static final long SLICE = Duration.ofMillis(2).toNanos();

  private static final VirtualThreadSchedulerMXBean SCHEDULER =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

  private long used;

  /** Runs work; afterwards waiting threads run first if the slice is used up. */
  public void run(Runnable work) {
    long begun = System.nanoTime();
    work.run();
    used += System.nanoTime() - begun;
    if (used >= SLICE) {
      used = 0;
      if (Thread.currentThread().isVirtual() && SCHEDULER.getQueuedVirtualThreadCount() > 0) {
        // Thread.yield() is not enough: the scheduler continues with the same thread while
        // others wait in another queue.
        LockSupport.parkNanos(1);
      }
    }
  }
}
