package io.siterecovery.pgctl.deployment.verify;

import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Waits for a state that spans several objects and clusters. A known obstacle ends the wait long
 * before the timeout, which has to allow for slow machines.
 */
final class VerifyWait {

  /** An obstacle may last for the timeout divided by this. */
  static final int OBSTACLE_SHARE = 5;

  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final Terminal terminal;
  private final Duration timeout;
  private volatile boolean cancelled;

  VerifyWait(Terminal terminal, Duration timeout) {
    this.terminal = terminal;
    this.timeout = timeout;
  }

  Duration timeout() {
    return timeout;
  }

  /** Makes the current wait and all later ones fail. */
  void cancel() {
    cancelled = true;
  }

  boolean isCancelled() {
    return cancelled;
  }

  /**
   * @throws Failure with the cause, unless the state becomes {@code Done} in time
   */
  void until(Supplier<VerifyState> observation) {
    Duration patience = timeout.dividedBy(OBSTACLE_SHARE);
    long began = System.nanoTime();
    long unblocked = began;
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "")) {
      while (!cancelled) {
        String text;
        switch (observe(observation)) {
          case VerifyState.Done _ -> {
            return;
          }
          case VerifyState.Failed(String cause) -> throw failure(cause);
          case VerifyState.Waiting(String on) -> {
            text = on;
            unblocked = System.nanoTime();
          }
          case VerifyState.Blocked(String cause) -> text = cause;
        }
        if (System.nanoTime() - unblocked > patience.toNanos()) {
          throw failure("no progress for " + patience.toSeconds() + " s: " + text);
        }
        if (System.nanoTime() - began > timeout.toNanos()) {
          throw failure("timed out after " + timeout.toSeconds() + " s: " + text);
        }
        printer.update(text);
        LockSupport.parkNanos(INTERVAL.toNanos());
      }
    }
    throw failure("interrupted");
  }

  private static VerifyState observe(Supplier<VerifyState> observation) {
    try {
      return observation.get();
    } catch (Failure e) {
      return e.kind() == Failure.Kind.UNREACHABLE || e.kind() == Failure.Kind.REFUSED
          ? new VerifyState.Blocked(e.sentence())
          : new VerifyState.Failed(e.sentence());
    }
  }

  static Failure failure(String cause) {
    return new Failure(Failure.Kind.REFUSED, cause);
  }
}
