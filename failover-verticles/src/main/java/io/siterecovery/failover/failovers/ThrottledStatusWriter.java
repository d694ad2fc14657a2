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
 * Writes a failover's progress within a step, at most once per second. No step waits for these
 * writes, and a failover that finishes within a second makes none.
 */
final class ThrottledStatusWriter {

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  private Instant written = Instant.EPOCH;
  private Future<Void> inFlight = Future.succeededFuture();

  /** Records a status write that was made elsewhere. */
  void writtenAt(Instant now) {
    written = now;
  }

  void write(
      FailoverStore store,
      Stored stored,
      FailoverState same,
      Supplier<Progress> progress,
      Instant now) {
    if (nextWriteAfter(now).isPresent() || !inFlight.isComplete()) {
      return;
    }
    Progress observed = progress.get();
    if (store.wouldChange(stored, same, observed)) {
      written = now;
      // A failed write is superseded by the next one.
      inFlight = store.store(stored, same, observed, now).otherwiseEmpty();
    }
  }

  /** When the next write is allowed; empty if it is allowed now. */
  Optional<Instant> nextWriteAfter(Instant now) {
    return Optional.of(written.plus(MIN_INTERVAL)).filter(at -> at.isAfter(now));
  }

  /**
   * Waits for an in-flight write. Returns true if there was one, which makes the caller's copy of
   * the object stale.
   */
  boolean awaitInFlight() {
    if (inFlight.isComplete()) {
      return false;
    }
    await(inFlight);
    return true;
  }
}
