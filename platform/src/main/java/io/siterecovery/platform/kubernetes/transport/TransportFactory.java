package io.siterecovery.platform.kubernetes.transport;

import io.fabric8.kubernetes.client.vertx5.Vertx5HttpClientFactory;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.OurAddresses;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Creates fabric8's Vert.x transport on top of {@link Connections}. By default the transport opens
 * a socket for each watch, ignores {@code tls-server-name}, and has no hook between the lookup of a
 * name and the connection to its address.
 */
final class TransportFactory extends Vertx5HttpClientFactory {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** Flow-control window of a connection. It leaves room for answers while watches are paused. */
  private static final int CONNECTION_WINDOW_BYTES = 32 << 20;

  private static final int STREAM_WINDOW_BYTES = 256 << 10;

  /**
   * For a server that only supports HTTP/1.1: concurrent calls and watches. Watches stay open, so a
   * call would wait for minutes if they had taken all.
   */
  private static final int CONNECTIONS_WITHOUT_HTTP2 = 1_000;

  /** Without HTTP/2, dozens of handshakes run at once. The deadline of a call still applies. */
  private static final Duration HANDSHAKE_TIMEOUT_WITHOUT_HTTP2 = Duration.ofSeconds(20);

  TransportFactory(Vertx vertx, Kubeconfig kubeconfig, @Nullable AddressRules rules) {
    super(
        new VertxWrapper((VertxInternal) vertx) {
          @Override
          public HttpClientAgent createHttpClient(HttpClientOptions options, PoolOptions pool) {
            return new Connections(
                delegate.createEventLoopContext(),
                delegate.createHttpClient(withHttp2(options), pool()),
                dialOptions(kubeconfig, options),
                new ServerAddresses(kubeconfig.server(), rules));
          }
        });
  }

  private static HttpClientOptions withHttp2(HttpClientOptions options) {
    return options
        .setUseAlpn(true)
        .setProtocolVersion(HttpVersion.HTTP_2)
        .setConnectTimeout((int) CONNECT_TIMEOUT.toMillis())
        .setSslHandshakeTimeout(HANDSHAKE_TIMEOUT_WITHOUT_HTTP2.toSeconds())
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
        .setInitialSettings(new Http2Settings().setInitialWindowSize(STREAM_WINDOW_BYTES));
  }

  private static HttpConnectOptions dialOptions(Kubeconfig server, HttpClientOptions options) {
    return new HttpConnectOptions()
        .setHost(server.verifiedName())
        .setPort(OurAddresses.port(server.server()))
        .setSslOptions(
            options
                .getSslOptions()
                .copy()
                .setHostnameVerificationAlgorithm("HTTPS")
                .setSslHandshakeTimeout(CONNECT_TIMEOUT.toSeconds()));
  }

  private static PoolOptions pool() {
    // Without a cleaner, Vert.x cancels the first timer of the process when the client closes.
    return new PoolOptions()
        .setHttp1MaxSize(CONNECTIONS_WITHOUT_HTTP2)
        .setCleanerPeriod((int) Duration.ofMinutes(1).toMillis());
  }
}
