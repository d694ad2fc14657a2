package io.siterecovery.failover.failovers;

import static io.vertx.core.Future.await;

import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.failovers.store.Progress;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes the progress of a failover within one step, at most once a second. No step waits for these
 * writes, and a failover that ends within a second has none.
 */
final class ThrottledStatusWriter {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private Instant written = Instant.EPOCH;
    private Future<Void> onItsWay = Future.succeededFuture();

    /** Notes a write of the status for another reason. */
    void writtenAt(Instant now) {
        written = now;
    }

    void tell(
            FailoverStore store,
            Stored stored,
            FailoverState same,
            Supplier<Progress> progress,
            Instant now) {
        if (lookAgainAfter(now).isPresent() || !onItsWay.isComplete()) {
            return;
        }
        Progress seen = progress.get();
        if (store.wouldChange(stored, same, seen)) {
            written = now;
            // A failed write is repeated by the next one.
            onItsWay = store.store(stored, same, seen, now).otherwiseEmpty();
        }
    }

    /** When the next write is possible; empty: now. */
    Optional<Instant> lookAgainAfter(Instant now) {
        return Optional.of(written.plus(PAUSE)).filter(at -> at.isAfter(now));
    }

    /**
     * Waits for a running write. Returns whether there was one; the object was then changed after
     * it was read.
     */
    boolean hasLanded() {
        if (onItsWay.isComplete()) {
            return false;
        }
        await(onItsWay);
        return true;
    }
}
