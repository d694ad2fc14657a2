package io.siterecovery.sandbox.quickstart;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits a wait by the time without progress, because a busy machine is slow but gets there. The
 * wait ends at once if a service that it depends on cannot start.
 */
final class ProgressDeadline {
  /** A service that only logs errors looks like progress, so the total is limited too. */
  private static final int MAX_IDLE_LIMITS = 5;

  private static final Duration RETRY = Duration.ofMillis(50);

  private final Duration idleLimit;
  private final List<ServiceProcess> services;
  private final LongSupplier nanoTime;
  private final long begun;
  private long progressed;
  private long loggedBytes;

  ProgressDeadline(Duration idleLimit, List<ServiceProcess> services) {
    this(idleLimit, services, System::nanoTime);
  }

  ProgressDeadline(Duration idleLimit, List<ServiceProcess> services, LongSupplier nanoTime) {
    this.idleLimit = idleLimit;
    this.services = services;
    this.nanoTime = nanoTime;
    this.begun = nanoTime.getAsLong();
    this.progressed = begun;
  }

  void progressed() {
    progressed = nanoTime.getAsLong();
  }

  /**
   * Whether to give up. New output of a service counts as progress.
   *
   * @throws QuickstartFailure if a service is no longer restarted
   */
  boolean hasPassed() {
    services.forEach(ServiceProcess::requireRestartable);
    long logged = services.stream().mapToLong(service -> service.log().toFile().length()).sum();
    if (logged != loggedBytes) {
      loggedBytes = logged;
      progressed();
    }
    return nanoTime.getAsLong() - progressed > idleLimit.toNanos()
        || waited().compareTo(idleLimit.multipliedBy(MAX_IDLE_LIMITS)) > 0;
  }

  /** Asks until there is an answer. */
  <T> T until(String what, Supplier<Optional<T>> condition) {
    while (!hasPassed()) {
      Optional<T> found = condition.get();
      if (found.isPresent()) {
        return found.get();
      }
      new CompletableFuture<@Nullable Void>()
          .completeOnTimeout(null, RETRY.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
    throw new QuickstartFailure(
        "timed out after " + waited().toSeconds() + " s waiting for " + what);
  }

  Duration waited() {
    return Duration.ofNanos(nanoTime.getAsLong() - begun);
  }
}
