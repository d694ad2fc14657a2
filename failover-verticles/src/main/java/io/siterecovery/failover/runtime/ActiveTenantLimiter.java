package io.siterecovery.failover.runtime;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits how many deployments have their state in memory uncompressed at the same time. An
 * uncompressed deployment takes twenty times the memory, and processing one after the other ends
 * sooner if the processors are busy. The limit applies to work that concerns all deployments. A
 * deployment with work of its own never waits, but counts. Shared by all deployments, on their
 * threads.
 */
public final class ActiveTenantLimiter {

    /** A twelfth of the heap for deployments of the usual size. */
    private static final long BYTES_OF_HEAP_FOR_EACH = 8L << 20;

    private static final int LEAST = 16;

    private record Waiting(boolean urgent, Runnable admitted) {}

    private final int places;
    private final Set<Object> active = new HashSet<>();
    private final Map<Object, Waiting> waiting = new LinkedHashMap<>();

    ActiveTenantLimiter(int places) {
        this.places = places;
    }

    public static ActiveTenantLimiter ofHeap() {
        long heap = Runtime.getRuntime().maxMemory();
        return new ActiveTenantLimiter((int) Math.max(LEAST, heap / BYTES_OF_HEAP_FOR_EACH));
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
        if (!isFull()) {
            active.add(deployment);
        }
        if (!active.contains(deployment)) {
            waiting.putIfAbsent(deployment, new Waiting(urgent, admitted));
        }
        return active.contains(deployment);
    }

    /** Counts the deployment as uncompressed, also if there is no free place. */
    public synchronized void wake(Object deployment) {
        active.add(deployment);
    }

    /** Releases the deployment's place, or removes it from the queue. */
    public void leave(Object deployment) {
        next(deployment).ifPresent(next -> next.admitted().run());
    }

    private synchronized Optional<Waiting> next(Object instead) {
        waiting.remove(instead);
        active.remove(instead);
        if (isFull()) {
            return Optional.empty();
        }
        Optional<Object> next =
                waiting.entrySet().stream()
                        .min(Comparator.comparing(each -> !each.getValue().urgent()))
                        .map(Map.Entry::getKey);
        next.ifPresent(active::add);
        return next.map(waiting::remove);
    }
}
