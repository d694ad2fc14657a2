package io.siterecovery.platform.compact;

import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * State that is {@linkplain CompactSnapshot compressed} while it is not read. Most deployments are
 * idle most of the time, and their state is large. For one thread at a time.
 *
 * @param <T> type of the uncompressed state
 */
public final class HibernatingState<T> {

    /** Decompressing this many entries takes some milliseconds. */
    private static final int ENTRIES_PER_IDLE_CALL = 1_000;

    private final ToIntFunction<T> size;
    private final Function<T, Object> toValues;
    private final Function<Object, T> fromValues;
    private @Nullable T state;

    /** The compressed state; absent once the state may have changed. */
    private @Nullable CompactSnapshot snapshot;

    private boolean wasRead;

    /** Number of consecutive calls of {@link #rest} without a read in between. */
    private int idleCalls;

    /**
     * Starts with uncompressed state.
     *
     * @param first the initial state
     * @param size counts the entries of a state
     * @param toValues converts the state to values that can be compressed
     * @param fromValues converts them back
     */
    public HibernatingState(
            T first,
            ToIntFunction<T> size,
            Function<T, Object> toValues,
            Function<Object, T> fromValues) {
        this.state = first;
        this.size = size;
        this.toValues = toValues;
        this.fromValues = fromValues;
    }

    public T read() {
        wasRead = true;
        T current = state;
        if (current == null) {
            current = fromValues.apply(Objects.requireNonNull(snapshot).value());
            state = current;
        }
        return current;
    }

    /** The state for a modification. */
    public T write() {
        T current = read();
        snapshot = null;
        return current;
    }

    public boolean isPacked() {
        return state == null;
    }

    /**
     * Compresses the state if it was not read since the last call; returns whether it is
     * compressed. Large states need one more idle call for each 1,000 entries, because
     * decompressing them delays the next reader.
     */
    public boolean rest() {
        T current = state;
        idleCalls = isIdle() ? idleCalls + 1 : 0;
        if (current != null && idleCalls > size.applyAsInt(current) / ENTRIES_PER_IDLE_CALL) {
            snapshot = snapshot == null ? CompactSnapshot.of(toValues.apply(current)) : snapshot;
            state = null;
        }
        return state == null;
    }

    /** Whether the state was not read since the last call of this method or of {@link #rest}. */
    public boolean isIdle() {
        boolean idle = !wasRead;
        wasRead = false;
        return idle;
    }
}
