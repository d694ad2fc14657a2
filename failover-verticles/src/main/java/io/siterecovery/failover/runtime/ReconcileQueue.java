package io.siterecovery.failover.runtime;

import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Has a reconcile loop for each subject of one kind. A loop is created when its subject is woken
 * first.
 */
public final class ReconcileQueue<K> {

    /** One step for one subject. */
    public interface Step<K> {
        Optional<Instant> run(K key) throws Exception;
    }

    private static final int FEWEST_TO_SWEEP = 64;

    private final Map<K, ReconcileLoop> queue = new LinkedHashMap<>();
    private final BiFunction<String, ReconcileLoop.Step, ReconcileLoop> newLoop;
    private final Function<K, Urgency> urgency;
    private final Step<K> step;
    private int sweepAt = FEWEST_TO_SWEEP;
    private boolean closed;

    /**
     * @param newLoop creates the loop of a subject
     * @param urgency of the calls to API servers in a step
     */
    ReconcileQueue(
            BiFunction<String, ReconcileLoop.Step, ReconcileLoop> newLoop,
            Function<K, Urgency> urgency,
            Step<K> step) {
        this.newLoop = newLoop;
        this.urgency = urgency;
        this.step = step;
    }

    public void wake(K key) {
        if (closed) {
            return;
        }
        if (queue.size() >= sweepAt && !queue.containsKey(key)) {
            removeIdle();
        }
        queue.computeIfAbsent(key, k -> newLoop.apply(k.toString(), () -> look(k))).wake();
    }

    /**
     * Removes loops without work, which are created again when they are woken. The loops of deleted
     * subjects would otherwise stay as long as the process.
     */
    private void removeIdle() {
        queue.values().removeIf(ReconcileLoop::isIdle);
        sweepAt = Math.max(FEWEST_TO_SWEEP, 2 * queue.size());
    }

    private Optional<Instant> look(K key) throws Exception {
        return urgency.apply(key).during(() -> step.run(key));
    }

    /** Removes the loops of all other subjects. */
    public void keepOnly(Set<K> keys) {
        queue.entrySet()
                .removeIf(
                        e -> {
                            if (keys.contains(e.getKey())) {
                                return false;
                            }
                            e.getValue().close();
                            return true;
                        });
    }

    /** Stops all loops. Steps that still run cannot create new ones. */
    public void close() {
        closed = true;
        keepOnly(Set.of());
    }
}
