package io.siterecovery.platform.kubernetes.http;

import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.siterecovery.platform.kubernetes.kubeconfig.Tls;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.TrustOptions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client of one API server and one credential. It uses BoringSSL where that can be loaded,
 * because the JDK's cryptography is slow without the second compiler. After a failed handshake it
 * uses the JDK, which knows more kinds of certificates and names a fault more clearly.
 */
final class TlsClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Flow-control window of the connection. It is large enough for answers while watches are
     * paused.
     */
    private static final int CONNECTION_WINDOW_BYTES = 32 << 20;

    private static final int STREAM_WINDOW_BYTES = 256 << 10;

    /**
     * For a server that only supports HTTP/1.1: concurrent calls and watches. Watches stay open, so
     * a call would wait for minutes if they had taken all.
     */
    private static final int CONNECTIONS_WITHOUT_HTTP2 = 1_000;

    private static final List<String> JDK_CIPHERS = jdkCiphers();

    private final Vertx vertx;
    private final Tls tls;
    private final HttpClientAgent first;
    private final boolean isFirstNative;
    private @Nullable HttpClientAgent fallback;
    private boolean closed;

    TlsClient(Vertx vertx, Tls tls) {
        this.vertx = vertx;
        this.tls = tls;
        this.isFirstNative = OpenSSLEngineOptions.isAvailable() && hasUsualKey(tls);
        this.first = newClient(isFirstNative);
    }

    Future<HttpClientConnection> connect(HttpConnectOptions options) {
        HttpClientAgent client = present();
        return client.connect(options)
                .recover(
                        failure ->
                                isFirstNative && client.equals(first) && isRefusal(failure)
                                        ? fallBack().connect(options)
                                        : Future.failedFuture(failure));
    }

    Future<HttpClientRequest> request(RequestOptions options) {
        return present().request(options);
    }

    synchronized void close() {
        closed = true;
        first.close();
        if (fallback != null) {
            fallback.close();
        }
    }

    private synchronized HttpClientAgent present() {
        return fallback == null ? first : fallback;
    }

    private synchronized HttpClientAgent fallBack() {
        if (fallback == null && !closed) {
            fallback = newClient(false);
        }
        return present();
    }

    /** With another key, Netty would send no certificate, and the handshake would succeed. */
    private static boolean hasUsualKey(Tls tls) {
        return tls.keyManagers().stream()
                .map(X509KeyManager.class::cast)
                .allMatch(
                        keys ->
                                keys.getClientAliases("RSA", null) != null
                                        || keys.getClientAliases("EC", null) != null);
    }

    /** A server that is silent would be silent for the JDK, too. */
    private static boolean isRefusal(Throwable failure) {
        return failure instanceof SSLHandshakeException
                && !(failure.getCause() instanceof SslHandshakeTimeoutException);
    }

    private HttpClientAgent newClient(boolean isNative) {
        HttpClientOptions options =
                new HttpClientOptions()
                        .setSsl(true)
                        .setUseAlpn(true)
                        .setProtocolVersion(HttpVersion.HTTP_2)
                        .setTrustOptions(TrustOptions.wrap(tls.trustManagers().getFirst()))
                        .setConnectTimeout((int) CONNECT_TIMEOUT.toMillis())
                        .setSslHandshakeTimeout(CONNECT_TIMEOUT.toSeconds())
                        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
                        .setInitialSettings(
                                new Http2Settings().setInitialWindowSize(STREAM_WINDOW_BYTES));
        if (isNative) {
            options.setSslEngineOptions(new OpenSSLEngineOptions());
        } else {
            JDK_CIPHERS.forEach(options::addEnabledCipherSuite);
        }
        if (!tls.keyManagers().isEmpty()) {
            options.setKeyCertOptions(
                    KeyCertOptions.wrap((X509KeyManager) tls.keyManagers().getFirst()));
        }
        // Without this timer, Vert.x cancels the first timer of the process when the client closes.
        return vertx.createHttpClient(
                options,
                new PoolOptions()
                        .setHttp1MaxSize(CONNECTIONS_WITHOUT_HTTP2)
                        .setCleanerPeriod((int) Duration.ofMinutes(1).toMillis()));
    }

    /** The cipher suites in the order of this JVM, because the client would use another order. */
    private static List<String> jdkCiphers() {
        try {
            // The default context would keep all public authorities in memory.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            return List.of(context.createSSLEngine().getEnabledCipherSuites());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
