package io.siterecovery.platform.kubernetes.transport;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.RequestOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Requests {@code /version} on each connection to an API server. If one hangs but a new connection
 * responds, the new one replaces them all. TCP alone takes many minutes to detect a black-holed
 * connection.
 */
record ConnectionProbe(Connections connections, String server, RequestHeaders headers) {

    CompletableFuture<Void> send(Duration within, Runnable replaced) {
        return PauseTolerantTimeout.of(within, onEachConnection())
                .exceptionallyCompose(
                        thrown ->
                                ApiResponses.isNotConnected(thrown)
                                        ? CompletableFuture.failedFuture(thrown)
                                        : PauseTolerantTimeout.of(
                                                within, onNewConnection(replaced)))
                .thenAcceptAsync(ApiResponses::requireSuccess, ApiConnection.EXECUTOR);
    }

    private CompletableFuture<RawResponse> onEachConnection() {
        CompletableFuture<RawResponse> answer = new CompletableFuture<>();
        connections.onLoop(
                () -> {
                    List<Future<RawResponse>> all =
                            connections.used().stream().map(to -> ask(to, answer)).toList();
                    Future.all(all)
                            .map(_ -> all.getFirst().result())
                            .onComplete(answer::complete, answer::completeExceptionally);
                });
        return answer;
    }

    private CompletableFuture<RawResponse> onNewConnection(Runnable replaced) {
        CompletableFuture<RawResponse> answer = new CompletableFuture<>();
        connections.onLoop(
                () -> {
                    Future<HttpClientConnection> candidate = connections.candidate();
                    var _ =
                            answer.whenCompleteAsync(
                                    (_, failure) -> {
                                        connections.tested(candidate, failure == null);
                                        if (failure == null) {
                                            replaced.run();
                                        }
                                    },
                                    connections::onLoop);
                    ask(candidate, answer)
                            .onComplete(answer::complete, answer::completeExceptionally);
                });
        return answer;
    }

    private Future<RawResponse> ask(Future<HttpClientConnection> to, CompletableFuture<?> awaited) {
        RequestOptions options = new RequestOptions().setAbsoluteURI(server + "/version");
        headers.addTo(options::putHeader);
        return to.compose(connection -> connections.open(connection, options))
                .compose(request -> RawResponse.to(request, "", awaited));
    }
}
