package io.siterecovery.tests.platform;

import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds tasks that block an event loop. It measures the processor time of the loops' threads, so
 * that a slow machine does not count.
 */
final class EventLoopTime implements AutoCloseable {

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final long max;
  private final List<Look> loops = new ArrayList<>();
  private final List<Future<?>> looks = new ArrayList<>();
  private final List<String> late = new ArrayList<>();
  private final ScheduledExecutorService sampling = Executors.newSingleThreadScheduledExecutor();

  /**
   * @param max processor time of one task
   */
  EventLoopTime(Vertx vertx, Duration max) {
    this.max = max.toNanos();
    for (EventExecutor loop : ((VertxInternal) vertx).nettyEventLoopGroup()) {
      Look look = new Look();
      loops.add(look);
      looks.add(loop.scheduleWithFixedDelay(look, 0, 1, TimeUnit.MILLISECONDS));
    }
    looks.add(sampling.scheduleWithFixedDelay(this::sample, 1, 5, TimeUnit.MILLISECONDS));
  }

  /** The stack traces of tasks that took too long. */
  synchronized List<String> late() {
    return List.copyOf(late);
  }

  @Override
  public void close() {
    looks.forEach(look -> look.cancel(false));
    sampling.shutdownNow();
  }

  /** Reads the stack while the event loop is blocked, because the cause is gone afterwards. */
  private void sample() {
    for (Look loop : loops) {
      Thread thread = loop.thread;
      if (thread != null && THREADS.getThreadCpuTime(thread.threadId()) - loop.since > max / 2) {
        loop.doing = Arrays.toString(thread.getStackTrace());
      }
    }
  }

  private synchronized void late(long worked, String doing) {
    late.add(Duration.ofNanos(worked).toMillis() + " ms: " + doing);
  }

  /** Notes the processor time of one loop at its last free moment. */
  private final class Look implements Runnable {

    private volatile @Nullable Thread thread;
    private volatile long since;
    private volatile String doing = "";

    @Override
    public void run() {
      long now = THREADS.getCurrentThreadCpuTime();
      if (thread != null && now - since > max) {
        late(now - since, doing);
      }
      since = now;
      thread = Thread.currentThread();
    }
  }
}
