package io.siterecovery.platform.kubernetes.http;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one API server: one for calls and watches, and further ones for the watches
 * that would not leave enough room for calls. An API server permits about a hundred streams on a
 * connection, and a call beyond that would wait until a watch ends. Used on the loop only.
 */
final class Connections {

    /**
     * A connection of a lower age is not replaced. All timeouts that make callers replace a
     * connection are shorter.
     */
    private static final Duration MIN_AGE = Duration.ofSeconds(5);

    private final Context loop;
    private final TlsClient client;
    private final ServerAddresses addresses;
    private final HttpConnectOptions options;

    /** Opened when it is needed, and opened again after it closed. */
    private @Nullable Future<HttpClientConnection> first;

    /** For watches. The server closes those that are no longer used. */
    private final List<Future<HttpClientConnection>> further = new ArrayList<>();

    /** A new connection that is being tested, because the first one does not answer. */
    private @Nullable Future<HttpClientConnection> trial;

    /** When the first connection was last replaced, as {@link System#nanoTime}. */
    private long replacedAt = System.nanoTime() - MIN_AGE.toNanos();

    /** Prepares the connections; the first is opened with the first request. */
    Connections(
            Context loop, TlsClient client, ServerAddresses addresses, HttpConnectOptions options) {
        this.loop = loop;
        this.client = client;
        this.addresses = addresses;
        this.options = options;
    }

    Future<HttpClientConnection> present() {
        Future<HttpClientConnection> present = first;
        if (present == null) {
            present = connect();
            first = present;
        }
        return present;
    }

    /** A connection with room for one more watch. */
    Future<HttpClientConnection> forWatch() {
        return ifStreamIsFree(present());
    }

    private Future<HttpClientConnection> ifStreamIsFree(Future<HttpClientConnection> candidate) {
        return candidate.compose(to -> hasRoom(to) ? candidate : withFreeStream());
    }

    private Future<HttpClientConnection> withFreeStream() {
        for (Future<HttpClientConnection> each : further) {
            if (!each.isComplete() || (each.succeeded() && hasRoom(each.result()))) {
                return ifStreamIsFree(each);
            }
        }
        Future<HttpClientConnection> next = connect();
        further.add(next);
        return ifStreamIsFree(next);
    }

    /** Half of the streams are left for calls. Without HTTP/2, each request has a connection. */
    private static boolean hasRoom(HttpClientConnection to) {
        return to.protocolVersion() != HttpVersion.HTTP_2
                || to.activeStreams() <= to.maxActiveStreams() / 2;
    }

    /** The first connection, and all others with watches. */
    List<Future<HttpClientConnection>> used() {
        List<Future<HttpClientConnection>> used = new ArrayList<>(List.of(present()));
        further.stream()
                .filter(each -> each.succeeded() && each.result().activeStreams() > 0)
                .forEach(used::add);
        return used;
    }

    /**
     * A new connection. Concurrent callers share it. Callers whose failed request used an earlier
     * connection get the present one.
     */
    Future<HttpClientConnection> candidate() {
        Future<HttpClientConnection> present = first;
        if (present != null && System.nanoTime() - replacedAt < MIN_AGE.toNanos()) {
            return present;
        }
        Future<HttpClientConnection> next = trial;
        if (next == null) {
            next = connect();
            trial = next;
        }
        return next;
    }

    /** Replaces all connections by a candidate if it answered. */
    void tested(Future<HttpClientConnection> candidate, boolean answered) {
        if (!candidate.equals(trial)) {
            return;
        }
        trial = null;
        if (!answered) {
            close(candidate);
            return;
        }
        List<Future<HttpClientConnection>> obsolete = new ArrayList<>(further);
        if (first != null) {
            obsolete.add(first);
        }
        further.clear();
        first = candidate;
        replacedAt = System.nanoTime();
        obsolete.forEach(Connections::close);
    }

    private static void close(Future<HttpClientConnection> obsolete) {
        obsolete.onSuccess(HttpClientConnection::close);
    }

    /**
     * Opens a connection. The name is looked up each time, and its address is checked before it is
     * used.
     */
    private Future<HttpClientConnection> connect() {
        Promise<HttpClientConnection> promise = Promise.promise();
        Future<HttpClientConnection> made = promise.future();
        Future.fromCompletionStage(
                        CompletableFuture.supplyAsync(addresses::lookUp, ApiConnection.EXECUTOR),
                        loop)
                .compose(this::connect)
                .onSuccess(
                        to -> {
                            to.closeHandler(closed -> forget(made));
                            // Each request reports the failure. Without a handler, it would also be
                            // logged.
                            to.exceptionHandler(failure -> {});
                            if (to.protocolVersion() == HttpVersion.HTTP_2) {
                                to.goAwayHandler(leaving -> forget(made));
                            }
                        })
                .onFailure(failure -> forget(made))
                .onComplete(promise);
        return made;
    }

    /** Tries one address after the other. */
    private Future<HttpClientConnection> connect(List<SocketAddress> left) {
        SocketAddress next = left.getFirst();
        return client.connect(new HttpConnectOptions(options).setServer(next))
                .onSuccess(_ -> addresses.connected(next))
                .recover(
                        failure ->
                                left.size() == 1
                                        ? Future.failedFuture(failure)
                                        : connect(left.subList(1, left.size())));
    }

    private void forget(Future<HttpClientConnection> gone) {
        if (gone.equals(first)) {
            first = null;
        }
        further.remove(gone);
    }
}
