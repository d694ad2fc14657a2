package io.siterecovery.platform.flowcontrol;

import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits concurrent calls to one physical API server across all deployments in this process. {@link
 * FairQueue} gives each deployment a fair share. Excess calls queue here rather than in the server,
 * so that urgent ones can go first.
 *
 * <p>Calls stay queued as long as the server responds. If a call fails and its deployment has had
 * no response since it was sent, all of that deployment's queued calls fail too, rather than wait
 * for an unreachable server.
 */
final class ClusterCallLimiter {

  /**
   * Enough to saturate a server that responds within 0.1 s. The slowest part of the write path is
   * KubeVirt's webhooks, at 200 requests per second, which handle this many calls well within the
   * deadline.
   */
  private static final int MAX_CONCURRENT_CALLS = 32;

  private static final int MAX_QUEUED_CALLS = 2_000;

  private final FairQueue<Call<?>> queue;
  private final Map<String, Long> lastResponses = new HashMap<>();

  ClusterCallLimiter() {
    this(MAX_CONCURRENT_CALLS, MAX_QUEUED_CALLS);
  }

  /**
   * Limits the calls.
   *
   * @param parallel concurrent calls of all tenants
   * @param waiting waiting calls of each tenant; further ones fail
   */
  ClusterCallLimiter(int parallel, int waiting) {
    queue = new FairQueue<>(parallel, waiting);
  }

  /**
   * Sends a call as soon as the limit permits it.
   *
   * @param tenant uses its share of the limit
   * @return completes like the call; a call that is cancelled while it waits is never sent
   */
  <T> CompletableFuture<T> submit(
      String tenant, Urgency urgency, Supplier<CompletableFuture<T>> make) {
    Call<T> call = new Call<>(tenant, make);
    List<Call<?>> next;
    synchronized (queue) {
      if (queue.isFull(tenant, urgency)) {
        return CompletableFuture.failedFuture(notSent("too many calls are waiting"));
      }
      next = queue.add(tenant, urgency, call);
    }
    next.forEach(Call::send);
    return call.result;
  }

  private static KubernetesFailure notSent(String why) {
    return new KubernetesFailure(KubernetesFailure.Reason.UNREACHABLE, 0, "not sent: " + why);
  }

  private final class Call<T> {

    private final String tenant;
    private final Supplier<CompletableFuture<T>> make;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private long sent;

    Call(String tenant, Supplier<CompletableFuture<T>> make) {
      this.tenant = tenant;
      this.make = make;
    }

    void send() {
      sent = System.nanoTime();
      if (result.isDone()) {
        leave(Outcome.CANCELLED);
        return;
      }
      CompletableFuture<T> started;
      try {
        started = make.get();
      } catch (RuntimeException e) {
        started = CompletableFuture.failedFuture(e);
      }
      CompletableFuture<T> running = started;
      var _ = result.whenComplete((_, _) -> running.cancel(false));
      var _ =
          running.whenComplete((value, failure) -> {
            leave(Outcome.of(failure));
            if (failure == null) {
              result.complete(value);
            } else {
              result.completeExceptionally(failure);
            }
          });
    }

    private void leave(Outcome outcome) {
      List<Call<?>> failed;
      List<Call<?>> next;
      synchronized (queue) {
        failed = failed(outcome);
        next = queue.release(tenant);
      }
      next.forEach(Call::send);
      failed.forEach(
          call -> call.result.completeExceptionally(notSent("the API server is unreachable")));
    }

    private List<Call<?>> failed(Outcome outcome) {
      if (outcome == Outcome.ANSWERED) {
        lastResponses.put(tenant, System.nanoTime());
      }
      return outcome == Outcome.FAILED && isUnresponsive()
          ? queue.removeWaiting(tenant)
          : List.of();
    }

    private boolean isUnresponsive() {
      Long last = lastResponses.get(tenant);
      return last == null || last < sent;
    }
  }

  private enum Outcome {
    ANSWERED,
    FAILED,
    /** The caller cancelled the call. This says nothing about the server. */
    CANCELLED;

    static Outcome of(@Nullable Throwable failure) {
      return failure == null
          ? ANSWERED
          : failure instanceof CancellationException ? CANCELLED : FAILED;
    }
  }
}
