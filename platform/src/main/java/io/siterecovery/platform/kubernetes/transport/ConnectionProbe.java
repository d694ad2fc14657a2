package io.siterecovery.platform.kubernetes.transport;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.RequestOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Requests {@code /version} on each connection to an API server. If one hangs but a new connection
 * responds, the new one replaces them all. TCP alone takes many minutes to detect a black-holed
 * connection.
 *
 * <p>A server that answers calls while the probe times out is busy, or we are. Reporting it as
 * unreachable would fail failovers, and reconnecting would add the lists of all watches to the
 * load.
 *
 * @param successes the number of calls that the server has answered successfully
 */
record ConnectionProbe(
    Connections connections, String server, RequestHeaders headers, LongSupplier successes) {

  CompletableFuture<Void> send(Duration within, Runnable replaced) {
    // Calls use the first connection, and prove nothing about the others.
    AtomicBoolean single = new AtomicBoolean(true);
    return check(within, onEachConnection(single), single::get)
        .exceptionallyCompose(thrown ->
            ApiResponses.isNotConnected(thrown)
                ? CompletableFuture.failedFuture(thrown)
                : check(within, onNewConnection(replaced), () -> true))
        .thenAcceptAsync(
            response -> response.ifPresent(ApiResponses::requireAlive), ApiConnection.EXECUTOR);
  }

  /** The probe's response; empty if the responses to calls stand in for it. */
  private CompletableFuture<Optional<RawResponse>> check(
      Duration within, CompletableFuture<RawResponse> response, BooleanSupplier callsCount) {
    long before = successes.getAsLong();
    return PauseTolerantTimeout.of(within, response)
        .thenApply(Optional::of)
        .exceptionallyCompose(thrown ->
            thrown.getCause() instanceof TimeoutException
                    && callsCount.getAsBoolean()
                    && successes.getAsLong() > before
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(thrown));
  }

  private CompletableFuture<RawResponse> onEachConnection(AtomicBoolean single) {
    CompletableFuture<RawResponse> response = new CompletableFuture<>();
    connections.onLoop(() -> {
      List<Future<RawResponse>> all =
          connections.used().stream().map(to -> ask(to, response)).toList();
      single.set(all.size() == 1);
      Future.all(all)
          .map(_ -> all.getFirst().result())
          .onComplete(response::complete, response::completeExceptionally);
    });
    return response;
  }

  private CompletableFuture<RawResponse> onNewConnection(Runnable replaced) {
    CompletableFuture<RawResponse> response = new CompletableFuture<>();
    connections.onLoop(() -> {
      Future<HttpClientConnection> candidate = connections.candidate();
      var _ =
          response.whenCompleteAsync(
              (_, failure) -> {
                connections.tested(candidate, failure == null);
                if (failure == null) {
                  replaced.run();
                }
              },
              connections::onLoop);
      ask(candidate, response).onComplete(response::complete, response::completeExceptionally);
    });
    return response;
  }

  private Future<RawResponse> ask(Future<HttpClientConnection> to, CompletableFuture<?> awaited) {
    RequestOptions options = new RequestOptions().setAbsoluteURI(server + "/version");
    headers.addTo(options::putHeader);
    return to.compose(connection -> connections.open(connection, options))
        .compose(request -> RawResponse.to(request, "", awaited));
  }
}
