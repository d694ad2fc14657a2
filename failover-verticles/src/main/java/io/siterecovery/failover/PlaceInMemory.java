package io.siterecovery.failover;

import io.siterecovery.failover.runtime.TenantExecutor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A deployment's place among those whose facts are uncompressed, and the records that wait for it.
 * The loss of a site changes the disks of all its deployments at once, and the memory holds the
 * facts of only some of them.
 */
final class PlaceInMemory {

    /** How a record of a topic gets into the view. */
    enum Entry {
        /** It never waits, and uncompresses the facts. */
        AT_ONCE,
        /** It may come to all deployments together, and waits while others have the memory. */
        WITH_A_PLACE,
        /** It needs no facts, but confirms earlier records and must not overtake them. */
        IN_ORDER
    }

    private final TenantExecutor executor;
    private final boolean urgent;
    private final BooleanSupplier mayWait;
    private final Runnable admitted;

    /** The latest record of each key, in their order: as a compacted topic would deliver them. */
    private final Map<Object, Runnable> waiting = new LinkedHashMap<>();

    private boolean hasPlace;
    private boolean refused;

    /**
     * @param urgent whether the deployment goes ahead of others that wait
     * @param mayWait whether its facts are compressed, and no failover needs them
     * @param admitted called when it gets a place that it was refused
     */
    PlaceInMemory(
            TenantExecutor executor, boolean urgent, BooleanSupplier mayWait, Runnable admitted) {
        this.executor = executor;
        this.urgent = urgent;
        this.mayWait = mayWait;
        this.admitted = admitted;
    }

    /**
     * Whether the deployment may uncompress its facts for work that concerns all deployments, and
     * no record is missing in them. If not, that work is asked for again later.
     */
    boolean enter() {
        if (isOutside()) {
            hasPlace = executor.enter(urgent, this::admit);
            if (!hasPlace) {
                refused = true;
                return false;
            }
        }
        if (waiting.isEmpty()) {
            return true;
        }
        // The caller has seen old heartbeats, and would take agents for silent.
        executor.wake();
        admit();
        return false;
    }

    /**
     * Applies a record now, or when the deployment has a place.
     *
     * @param key identifies the record among those of both topics
     */
    void offer(Object key, Entry entry, Runnable apply) {
        if (waits(entry)) {
            waiting.remove(key);
            waiting.put(key, apply);
            return;
        }
        if (entry != Entry.IN_ORDER) {
            occupy();
        }
        applyWaiting();
        apply.run();
    }

    /** Takes a place even if none is free. Work that waited for one is then done, too. */
    void occupy() {
        if (!hasPlace) {
            executor.wake();
            admit();
        }
    }

    /** The facts are compressed again. */
    void leave() {
        if (hasPlace) {
            hasPlace = false;
            executor.leave();
        }
    }

    private boolean waits(Entry entry) {
        return switch (entry) {
            case AT_ONCE -> false;
            case IN_ORDER -> !waiting.isEmpty() && isOutside();
            case WITH_A_PLACE ->
                    isOutside() && (!waiting.isEmpty() || (executor.isCrowded() && !enter()));
        };
    }

    private boolean isOutside() {
        return !hasPlace && mayWait.getAsBoolean();
    }

    private void admit() {
        hasPlace = true;
        applyWaiting();
        if (refused) {
            refused = false;
            admitted.run();
        }
    }

    private void applyWaiting() {
        if (!waiting.isEmpty()) {
            List<Runnable> all = List.copyOf(waiting.values());
            waiting.clear();
            all.forEach(Runnable::run);
        }
    }
}
