package io.siterecovery.platform.kubernetes.transport;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one API server, on which fabric8's transport opens its requests: one for calls
 * and watches, and further ones for the watches that would not leave enough room for calls. An API
 * server permits about a hundred streams on a connection, and a call beyond that would wait until a
 * watch ends. The state is used on the loop only.
 */
final class Connections implements HttpClientAgent {

  /**
   * A connection of a lower age is not replaced. All timeouts that make callers replace a
   * connection are shorter.
   */
  private static final Duration MIN_AGE = Duration.ofSeconds(5);

  private final Context loop;
  private final HttpClientAgent client;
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
      Context loop, HttpClientAgent client, HttpConnectOptions options, ServerAddresses addresses) {
    this.loop = loop;
    this.client = client;
    this.options = options;
    this.addresses = addresses;
  }

  @Override
  public Future<HttpClientRequest> request(RequestOptions request) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getTimeout());
    boolean watch = request.getURI().contains("?watch=true");
    Promise<HttpClientRequest> opened = Promise.promise();
    onLoop(() ->
        (watch ? ifStreamIsFree(present()) : present())
            .compose(to -> open(to, request.setTimeout(-1)))
            .compose(unsent -> until(deadline, unsent))
            .onComplete(opened));
    return opened.future();
  }

  /** A write must not leave after its caller was told that it failed. */
  private static Future<HttpClientRequest> until(long deadline, HttpClientRequest request) {
    // The response reports the failure. Without a handler, it would also be logged.
    request.exceptionHandler(_ -> {});
    long millisLeft = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
    if (millisLeft <= 0) {
      request.cancel();
      return Future.failedFuture(new TimeoutException());
    }
    return Future.succeededFuture(request.idleTimeout(millisLeft));
  }

  /** Opens a request. Without HTTP/2, each request has a connection of its own. */
  Future<HttpClientRequest> open(HttpClientConnection to, RequestOptions request) {
    request.setHost(options.getHost()).setPort(options.getPort());
    if (to.protocolVersion() == HttpVersion.HTTP_2) {
      return to.request(request);
    }
    SocketAddress checked = ServerAddresses.literal(to.remoteAddress().host(), options.getPort());
    return client.request(request.setServer(checked).setProtocolVersion(HttpVersion.HTTP_1_1));
  }

  void onLoop(Runnable work) {
    loop.runOnContext(_ -> work.run());
  }

  private Future<HttpClientConnection> present() {
    Future<HttpClientConnection> present = first;
    if (present == null) {
      present = dial();
      first = present;
    }
    return present;
  }

  /** A connection with room for one more watch. */
  private Future<HttpClientConnection> ifStreamIsFree(Future<HttpClientConnection> candidate) {
    return candidate.compose(to -> hasRoom(to) ? candidate : withFreeStream());
  }

  private Future<HttpClientConnection> withFreeStream() {
    for (Future<HttpClientConnection> each : further) {
      if (!each.isComplete() || (each.succeeded() && hasRoom(each.result()))) {
        return ifStreamIsFree(each);
      }
    }
    Future<HttpClientConnection> next = dial();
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
      next = dial();
      trial = next;
    }
    return next;
  }

  /** Replaces all connections by a candidate if it answered. */
  void tested(Future<HttpClientConnection> candidate, boolean responded) {
    if (!candidate.equals(trial)) {
      return;
    }
    trial = null;
    if (!responded) {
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
  private Future<HttpClientConnection> dial() {
    Promise<HttpClientConnection> promise = Promise.promise();
    Future<HttpClientConnection> made = promise.future();
    addresses
        .lookUp(loop)
        .compose(checked ->
            addresses.firstThatWorks(
                checked, next -> client.connect(new HttpConnectOptions(options).setServer(next))))
        .onSuccess(to -> {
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

  private void forget(Future<HttpClientConnection> gone) {
    if (gone.equals(first)) {
      first = null;
    }
    further.remove(gone);
  }

  @Override
  public Future<Void> shutdown(Duration timeout) {
    return client.shutdown(timeout);
  }

  @Override
  public Future<Boolean> updateSSLOptions(ClientSSLOptions ssl, boolean force) {
    return client.updateSSLOptions(ssl, force);
  }

  @Override
  public Future<HttpClientConnection> connect(HttpConnectOptions unchecked) {
    throw new UnsupportedOperationException("this would bypass the address check");
  }
}
