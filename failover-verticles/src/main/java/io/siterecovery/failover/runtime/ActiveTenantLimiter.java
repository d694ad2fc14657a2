package io.siterecovery.failover.runtime;

import io.siterecovery.platform.flowcontrol.TimeSlice;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Limits how many deployments do work that concerns all deployments at the same time. A deployment
 * with work of its own never waits, but counts. Shared by all deployments, on their threads.
 *
 * <p>Memory is one limit: an uncompressed deployment takes twenty times as much. The processors are
 * the other. If heartbeats wait behind the work of a hundred deployments, each of them reports its
 * agents as silent, and these reports delay the next heartbeats.
 */
public final class ActiveTenantLimiter {

    /** A twelfth of the heap for deployments of the usual size. */
    private static final long BYTES_OF_HEAP_FOR_EACH = 8L << 20;

    private static final int LEAST = 16;

    private static final Duration TICK = Duration.ofMillis(25);

    /** Processors that are never idle still admit one deployment after so many ticks. */
    static final int MOST_TICKS_WITHOUT_ADMISSION = 10;

    /** So do deployments that never give their places up, but later: the memory is the limit. */
    static final int MOST_TICKS_WITHOUT_A_PLACE = 40;

    private record Waiting(boolean urgent, Runnable admitted) {}

    private final int places;
    private final BooleanSupplier busy;
    private final Executor nextTick;
    private final Set<Object> active = new HashSet<>();
    private final Map<Object, Waiting> waiting = new LinkedHashMap<>();
    private final AtomicInteger running = new AtomicInteger();
    private volatile boolean startsWait;
    private boolean ticking;
    private int ticksWithoutAdmission;

    /**
     * @param busy whether the processors have more work than they can do soon
     * @param nextTick runs a task a moment later, because processors do not report that they are
     *     free
     */
    ActiveTenantLimiter(int places, BooleanSupplier busy, Executor nextTick) {
        this.places = places;
        this.busy = busy;
        this.nextTick = nextTick;
    }

    public static ActiveTenantLimiter ofProcess() {
        long heap = Runtime.getRuntime().maxMemory();
        return new ActiveTenantLimiter(
                (int) Math.max(LEAST, heap / BYTES_OF_HEAP_FOR_EACH),
                TimeSlice::isBacklogLong,
                CompletableFuture.delayedExecutor(
                        TICK.toMillis(), TimeUnit.MILLISECONDS, Runnable::run));
    }

    /** A deployment runs on this instance from now on, until {@link #stopped}. */
    public void started() {
        running.incrementAndGet();
    }

    public void stopped() {
        running.decrementAndGet();
    }

    public boolean hasOnlyOne() {
        return running.get() == 1;
    }

    public void startsWait(boolean now) {
        startsWait = now;
    }

    public boolean doStartsWait() {
        return startsWait;
    }

    public synchronized boolean hasSpareRoom() {
        return !startsWait && waiting.isEmpty() && isFree();
    }

    public synchronized boolean isFull() {
        return active.size() >= places;
    }

    /**
     * Takes a place if one is free; {@link #leave} returns it.
     *
     * @param admitted called when a place becomes free, if none is free now
     */
    public synchronized boolean enter(Object deployment, boolean urgent, Runnable admitted) {
        if (waiting.isEmpty() && isFree()) {
            active.add(deployment);
        }
        if (!active.contains(deployment)) {
            waiting.putIfAbsent(deployment, new Waiting(urgent, admitted));
            keepTicking();
        }
        return active.contains(deployment);
    }

    /**
     * Counts the deployment as uncompressed, also if there is no free place. It waits no longer.
     */
    public synchronized void wake(Object deployment) {
        waiting.remove(deployment);
        active.add(deployment);
    }

    /** Releases the deployment's place, or removes it from the queue. */
    public void leave(Object deployment) {
        release(deployment).ifPresent(next -> next.admitted().run());
    }

    private synchronized Optional<Waiting> release(Object deployment) {
        waiting.remove(deployment);
        active.remove(deployment);
        return isFree() ? next() : Optional.empty();
    }

    private void keepTicking() {
        if (!ticking && !waiting.isEmpty()) {
            ticking = true;
            nextTick.execute(() -> tick().ifPresent(next -> next.admitted().run()));
        }
    }

    private synchronized Optional<Waiting> tick() {
        ticking = false;
        int most = isFull() ? MOST_TICKS_WITHOUT_A_PLACE : MOST_TICKS_WITHOUT_ADMISSION;
        boolean due = isFree() || ++ticksWithoutAdmission >= most;
        Optional<Waiting> next = due ? next() : Optional.empty();
        keepTicking();
        return next;
    }

    private boolean isFree() {
        return !isFull() && !busy.getAsBoolean();
    }

    private Optional<Waiting> next() {
        ticksWithoutAdmission = 0;
        Optional<Object> next =
                waiting.entrySet().stream()
                        .min(Comparator.comparing(each -> !each.getValue().urgent()))
                        .map(Map.Entry::getKey);
        next.ifPresent(active::add);
        return next.map(waiting::remove);
    }
}
