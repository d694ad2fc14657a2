package io.siterecovery.sandbox.kubernetes.faults;

import io.siterecovery.sandbox.kubernetes.api.ApiError;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The active faults of one API server, which tests set. */
public final class Faults {
  /**
   * Selects the requests that a fault affects.
   *
   * @param verb get, list, watch, create, update, patch, delete, deletecollection; "" for all
   * @param resource plural, as {@code virtualmachines} or {@code nodes/status}; "" for all
   */
  public record Match(String verb, String resource) {
    public static final Match ALL = new Match("", "");

    boolean takes(String wantedVerb, String wantedResource) {
      return (verb.isEmpty() || verb.equals(wantedVerb))
          && (resource.isEmpty() || resource.equals(wantedResource));
    }
  }

  /** Chooses a fault for each request; null: none. */
  public interface Evaluator {
    @Nullable Fault evaluate(String user, String verb, String resource);
  }

  /** A fault that is active until it is closed, or has occurred as often as it should. */
  public final class Active implements AutoCloseable {
    private final Match match;
    private final Fault fault;
    private final AtomicInteger left;

    private Active(Match match, Fault fault, int times) {
      this.match = match;
      this.fault = fault;
      left = new AtomicInteger(times);
    }

    @Override
    public void close() {
      active.remove(this);
    }

    private boolean strikes() {
      int before = left.getAndUpdate(n -> Math.max(0, n - 1));
      if (before <= 1) {
        close();
      }
      return before > 0;
    }
  }

  private static final int NO_END = Integer.MAX_VALUE;

  private static final Evaluator LENIENT = (_, _, _) -> null;

  private final List<Active> active = new CopyOnWriteArrayList<>();
  private volatile Evaluator evaluator = LENIENT;
  private final Consumer<String> dropWatches;
  private final Runnable holeEnds;
  private volatile boolean blackHole;
  private volatile boolean stale;
  private final Consumer<Boolean> freezeLists;

  /**
   * @param dropWatches cuts the open watches on a resource, all for ""
   * @param holeEnds carries out the requests that waited in the black hole
   * @param freezeLists keeps the current state for cached lists, or releases it
   */
  public Faults(Consumer<String> dropWatches, Runnable holeEnds, Consumer<Boolean> freezeLists) {
    this.dropWatches = dropWatches;
    this.holeEnds = holeEnds;
    this.freezeLists = freezeLists;
  }

  /** Activates a fault until it is closed. */
  public Active add(Match match, Fault fault) {
    return add(match, fault, NO_END);
  }

  public Active add(Match match, Fault fault, int times) {
    Active added = new Active(match, fault, times);
    active.add(added);
    return added;
  }

  /** Adds a function that chooses a fault for each request. */
  public void evaluatedBy(Evaluator next) {
    evaluator = next;
  }

  /** Closes every open watch on the resource ("" for all) without an error. */
  public void dropWatches(String resource) {
    dropWatches.accept(resource);
  }

  /**
   * Lists and gets that accept a cached response ({@code resourceVersion=0}, or a version that the
   * cache has) return the state of this moment. Requests without a version return the present
   * state.
   */
  public void staleLists(boolean on) {
    stale = on;
    freezeLists.accept(on);
  }

  /**
   * Connections stay open without responses. Requests from this time are carried out when it ends.
   */
  public void blackHole(boolean on) {
    blackHole = on;
    if (!on) {
      holeEnds.run();
    }
  }

  /** Ends all faults. */
  public void clear() {
    active.clear();
    evaluator = LENIENT;
    if (stale) {
      staleLists(false);
    }
    if (blackHole) {
      blackHole(false);
    }
  }

  public boolean isBlackHole() {
    return blackHole;
  }

  /** The fault for a request; null if there is none. Waits for the injected latency. */
  public @Nullable Fault strike(String user, String verb, String resource) {
    for (Active candidate : active) {
      if (candidate.match.takes(verb, resource) && candidate.strikes()) {
        if (candidate.fault instanceof Fault.Latency latency) {
          park(latency.delay().toNanos());
        } else {
          return candidate.fault;
        }
      }
    }
    return evaluator.evaluate(user, verb, resource);
  }

  /** The error that a real API server would return to the client. */
  public static ApiError error(Fault fault) {
    return switch (fault) {
      case Fault.Latency latency -> throw new IllegalArgumentException("no refusal");
      case Fault.TimeoutBefore before -> timeout();
      case Fault.TimeoutAfter after -> timeout();
      case Fault.Gone gone -> ApiError.expired("too old resource version: 1 (2)");
      case Fault.Refusal refusal -> refusal(refusal.code());
    };
  }

  private static ApiError refusal(int code) {
    ApiError error =
        switch (code) {
          case 429 ->
              new ApiError(429, "TooManyRequests", "Too many requests, please try again later.");
          case 503 ->
              new ApiError(
                  503,
                  "ServiceUnavailable",
                  "the server is currently unable to handle the request");
          default -> new ApiError(500, "InternalError", "Internal error occurred: on demand");
        };
    if (code != 500) {
      error.details().put("retryAfterSeconds", 1);
    }
    return error;
  }

  private static ApiError timeout() {
    return new ApiError(
        504,
        "Timeout",
        "Timeout: request did not complete within requested timeout - context deadline"
            + " exceeded");
  }

  private static void park(long nanos) {
    long until = System.nanoTime() + nanos;
    for (long left = nanos; left > 0; left = until - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
