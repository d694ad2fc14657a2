package io.siterecovery.platform.tenants;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Limits how many deployments start and stop at the same time. If a thousand started together, none
 * would meet its own deadlines. No deployment starts while the started ones fill the memory.
 *
 * <p>Deployments with a running or new Failover start first, even without free memory. Those with
 * automatic failovers come next. Used from one context only.
 */
public final class TenantStartQueue {

    /**
     * Stops at the same time for each start. A stop mostly waits, and the next instance waits for
     * all of them.
     */
    private static final int STOPS_FOR_A_START = 8;

    private record Waiting(boolean automatic, Runnable start) {}

    private final int maxStarts;
    private final Predicate<String> awaited;
    private final BooleanSupplier hasRoom;
    private final Map<String, Waiting> deployments = new LinkedHashMap<>();
    private final Queue<Runnable> stops = new ArrayDeque<>();
    private int starting;
    private int stopping;
    private boolean ignoreMemory;

    /**
     * Prepares the queue.
     *
     * @param awaited whether a deployment has a running or new Failover
     * @param hasRoom whether there is memory for one more deployment
     */
    TenantStartQueue(int maxStarts, Predicate<String> awaited, BooleanSupplier hasRoom) {
        this.maxStarts = maxStarts;
        this.awaited = awaited;
        this.hasRoom = hasRoom;
    }

    /**
     * Adds a deployment.
     *
     * @param automatic whether it has automatic failovers
     * @param start called when the deployment may start, possibly at once; {@link #startEnded} must
     *     follow
     */
    void add(String deployment, boolean automatic, Runnable start) {
        deployments.put(deployment, new Waiting(automatic, start));
        startNext();
    }

    /** Removes a deployment that has not started yet. */
    void remove(String deployment) {
        deployments.remove(deployment);
    }

    boolean isEmpty() {
        return deployments.isEmpty();
    }

    /** A start has succeeded or failed. */
    void startEnded() {
        starting--;
        startNext();
    }

    /**
     * Stops a deployment. Stops are limited as well, because hundreds of them would delay each
     * other.
     *
     * @param stop called when the deployment may stop, possibly at once; {@link #stopEnded} must
     *     follow
     */
    void stop(Runnable stop) {
        stops.add(stop);
        stopNext();
    }

    void stopEnded() {
        stopping--;
        stopNext();
    }

    private void stopNext() {
        while (stopping < maxStarts * STOPS_FOR_A_START && !stops.isEmpty()) {
            stopping++;
            stops.remove().run();
        }
    }

    /**
     * Starts one deployment even without free memory, because some deployments are never idle. It
     * must be called every second, since freed memory is not reported.
     */
    void startOne() {
        ignoreMemory = true;
        startNext();
        ignoreMemory = false;
    }

    private void startNext() {
        while (starting < maxStarts && !deployments.isEmpty()) {
            String first =
                    deployments.keySet().stream()
                            .min(Comparator.comparingInt(this::rank))
                            .orElseThrow();
            if (!awaited.test(first) && !hasRoom.getAsBoolean() && !ignoreMemory) {
                return;
            }
            ignoreMemory = false;
            Waiting next = Objects.requireNonNull(deployments.remove(first));
            starting++;
            next.start().run();
        }
    }

    private int rank(String deployment) {
        if (awaited.test(deployment)) {
            return 0;
        }
        return Objects.requireNonNull(deployments.get(deployment)).automatic() ? 1 : 2;
    }
}
