package io.siterecovery.failover.failovers;

import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.platform.flowcontrol.DutyCycleLimiter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lets a flood of orders give way to the failovers of other deployments. Equal orders are a flood
 * when more than 20 of them, and then more than one each second, end without moving anything. All
 * other orders never wait here, so a runaway script cannot delay an emergency that a user orders.
 */
final class OrderBacklog {

    private static final Duration EACH_ORDER = Duration.ofSeconds(1);
    private static final Duration BURST = EACH_ORDER.multipliedBy(20);

    /** While no other deployment fails over, so many orders are released at each tick. */
    private static final int BATCH = 16;

    private static final Duration TICK = Duration.ofMillis(50);

    /** While other deployments fail over, the backlog releases one order at this interval. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

    /**
     * The fields that make orders equal. Names that the deployment does not have are empty, which
     * limits the number of values.
     */
    record Kind(String group, String target, boolean emergency, boolean forced, boolean dryRun) {}

    private final TenantExecutor executor;
    private final Clock clock;
    private final Consumer<String> onRelease;
    private final Map<Kind, DutyCycleLimiter> rates = new HashMap<>();
    private final Map<String, Kind> waiting = new LinkedHashMap<>();
    private final Set<String> released = new HashSet<>();
    private Instant pausedSince = Instant.MIN;

    /**
     * @param onRelease called with the name of an order that may be judged now
     */
    OrderBacklog(TenantExecutor executor, Clock clock, Consumer<String> onRelease) {
        this.executor = executor;
        this.clock = clock;
        this.onRelease = onRelease;
    }

    /** Counts an order that was refused, or was a dry run. */
    void movedNothing(Kind kind) {
        long now = now();
        DutyCycleLimiter rate =
                rates.computeIfAbsent(kind, _ -> new DutyCycleLimiter(EACH_ORDER, 1, BURST, now));
        // A flood must not be remembered for longer, the longer it lasted.
        if (rate.delay(now).compareTo(LONGEST_PAUSE) <= 0) {
            rate.record(now, now);
        }
    }

    /** Whether a new order has to wait. If so, it is released later, in the order of arrival. */
    boolean holdsBack(String name, Supplier<Kind> order) {
        if (released.remove(name) || rates.isEmpty()) {
            return false;
        }
        if (waiting.containsKey(name)) {
            return true;
        }
        Kind kind = order.get();
        boolean waits =
                waiting.containsValue(kind) || (isFlood(kind) && executor.doOthersFailOver());
        if (waits) {
            if (waiting.isEmpty()) {
                pausedSince = clock.instant();
                executor.after(TICK, this::tick);
            }
            waiting.put(name, kind);
        }
        return waits;
    }

    /** An order was deleted before it was judged. */
    void deleted(String name) {
        released.remove(name);
    }

    /** Drops the counts of an idle deployment. */
    void rest() {
        if (waiting.isEmpty()) {
            rates.clear();
        }
    }

    void close() {
        waiting.clear();
    }

    private boolean isFlood(Kind kind) {
        DutyCycleLimiter rate = rates.get(kind);
        return rate != null && rate.delay(now()).isPositive();
    }

    private void tick() {
        if (!executor.doOthersFailOver()) {
            release(BATCH);
        } else if (!clock.instant().isBefore(pausedSince.plus(LONGEST_PAUSE))) {
            release(1);
        }
        if (!waiting.isEmpty()) {
            executor.after(TICK, this::tick);
        }
    }

    private void release(int orders) {
        pausedSince = clock.instant();
        for (String name : waiting.keySet().stream().limit(orders).toList()) {
            waiting.remove(name);
            released.add(name);
            onRelease.accept(name);
        }
    }

    private long now() {
        return Duration.ofMillis(clock.millis()).toNanos();
    }
}
