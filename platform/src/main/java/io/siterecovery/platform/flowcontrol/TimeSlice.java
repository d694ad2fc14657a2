package io.siterecovery.platform.flowcontrol;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Shares the processors among deployments. A virtual thread keeps its processor until it waits for
 * something. A deployment with a constant backlog may never wait, and as many such deployments as
 * there are processors would stop all others. So each one lets the others run after a slice of
 * time. Belongs to one context.
 */
public final class TimeSlice {

    private static final long SLICE = Duration.ofMillis(2).toNanos();

    private static final VirtualThreadSchedulerMXBean SCHEDULER =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

    /** With so many waiting threads, each slice is followed by a wait of about four slices. */
    private static final int LONG_BACKLOG = 4 * Runtime.getRuntime().availableProcessors();

    private long used;

    /** Whether so many threads wait for a processor that more work would only delay them. */
    public static boolean isBacklogLong() {
        return SCHEDULER.getQueuedVirtualThreadCount() > LONG_BACKLOG;
    }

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
