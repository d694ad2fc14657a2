package io.siterecovery.platform.kubernetes.http;

import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.OurAddresses;
import io.siterecovery.platform.kubernetes.kubeconfig.Tls;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.internal.VertxInternal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/2 requests to one API server with one credential. Requests are sent once, without retries
 * and redirects. Settings in environment variables or in a kubeconfig file have no effect.
 */
public final class ApiConnection implements AutoCloseable {

    /** Maximum size of an answer. A page of 500 large objects fits. */
    private static final int MAX_ANSWER_BYTES = 64 << 20;

    /** Larger answers are decoded on another thread, because they would block the event loop. */
    private static final int LARGE_ANSWER_BYTES = 64 << 10;

    /** Shared by all clusters. Its virtual threads are cheap, but a thousand pools would not be. */
    static final ExecutorService EXECUTOR =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("kubernetes-", 0).factory());

    public record Answer(int code, String body) {}

    public record Body(String method, String contentType, String content) {}

    /** An answer that continues until one side ends it. */
    public interface Stream {

        int code();

        /** Completes when the server ends it; fails when it breaks. */
        CompletableFuture<Void> ended();

        /** Stops reading. Further data waits, in the end at the server. */
        void pause();

        void resume();

        void cancel();
    }

    private final Context loop;
    private final TlsClient client;
    private final String identity;
    private final String verifiedName;
    private final int port;
    private final String path;
    private final Authorization authorization;
    private final Connections connections;

    /**
     * Prepares the connection; it is opened with the first request.
     *
     * @param rules checked each time it is opened; null: all addresses are allowed
     */
    public ApiConnection(Vertx vertx, Kubeconfig kubeconfig, @Nullable AddressRules rules) {
        this.loop = ((VertxInternal) vertx).createEventLoopContext();
        URI server = kubeconfig.server();
        this.identity = identity(kubeconfig);
        this.port = OurAddresses.port(server);
        this.path = server.getRawPath().replaceAll("/+$", "");
        this.authorization = Authorization.of(kubeconfig.credential(), EXECUTOR);
        this.verifiedName = kubeconfig.verifiedName();
        try {
            this.client = new TlsClient(vertx, Tls.of(kubeconfig));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("a certificate or key is not readable", e);
        }
        this.connections =
                new Connections(
                        loop,
                        client,
                        new ServerAddresses(server, rules),
                        new HttpConnectOptions().setHost(verifiedName).setPort(port));
    }

    /**
     * Sends a request and returns the answer with any status code. The caller sets the deadline:
     * when the future fails, the request is cancelled.
     */
    public CompletableFuture<Answer> send(ApiPath path, @Nullable Body body) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        loop.runOnContext(now -> send(connections.present(), path, body, answer));
        return answer;
    }

    /**
     * Opens a stream; completes when the response begins. The reader is called on an event loop and
     * must return quickly.
     */
    CompletableFuture<Stream> stream(ApiPath path, Consumer<byte[]> reader) {
        CompletableFuture<Stream> opened = new CompletableFuture<>();
        loop.runOnContext(
                now ->
                        request(connections.forWatch(), path, null, opened)
                                .onComplete(
                                        response -> opened.complete(Streaming.of(response, reader)),
                                        opened::completeExceptionally));
        return opened;
    }

    /**
     * Sends a request on each connection that watches use. It is answered if all of them answer.
     */
    public CompletableFuture<Answer> sendOnEach(ApiPath path) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        loop.runOnContext(
                now -> {
                    List<CompletableFuture<Answer>> all =
                            connections.used().stream().map(to -> send(to, path, answer)).toList();
                    var _ =
                            CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                                    .thenRun(() -> answer.complete(all.getFirst().join()));
                });
        return answer;
    }

    /** Sends a part of a request. The first failure is that of the whole request. */
    private CompletableFuture<Answer> send(
            Future<HttpClientConnection> to, ApiPath path, CompletableFuture<Answer> whole) {
        CompletableFuture<Answer> part = new CompletableFuture<>();
        var _ = whole.exceptionally(failure -> fail(part, failure));
        var _ = part.exceptionally(failure -> fail(whole, failure));
        send(to, path, null, part);
        return part;
    }

    private static @Nullable Answer fail(CompletableFuture<Answer> other, Throwable failure) {
        other.completeExceptionally(failure);
        return null;
    }

    /**
     * Sends a request on a new connection. If it is answered, all later requests use that
     * connection. This replaces a connection that loses all data while the network works, which TCP
     * alone notices after many minutes.
     */
    public CompletableFuture<Answer> sendOnNewConnection(ApiPath path) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        loop.runOnContext(
                now -> {
                    Future<HttpClientConnection> candidate = connections.candidate();
                    var _ =
                            answer.whenComplete(
                                    (got, failure) ->
                                            loop.runOnContext(
                                                    then ->
                                                            connections.tested(
                                                                    candidate, failure == null)));
                    send(candidate, path, null, answer);
                });
        return answer;
    }

    /** Identifies the server by its address and certificate authority. */
    public String identity() {
        return identity;
    }

    private static String identity(Kubeconfig kubeconfig) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(kubeconfig.certificateAuthority().getBytes(StandardCharsets.UTF_8));
            return kubeconfig.server() + "#" + HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    public ExecutorService executor() {
        return EXECUTOR;
    }

    @Override
    public void close() {
        client.close();
    }

    private void send(
            Future<HttpClientConnection> to,
            ApiPath path,
            @Nullable Body body,
            CompletableFuture<Answer> answer) {
        request(to, path, body, answer)
                .onComplete(response -> collect(response, answer), answer::completeExceptionally);
    }

    static void collect(HttpClientResponse response, CompletableFuture<Answer> answer) {
        Buffer bytes = Buffer.buffer();
        response.handler(
                chunk -> {
                    if (bytes.length() + chunk.length() > MAX_ANSWER_BYTES) {
                        answer.completeExceptionally(
                                new KubernetesFailure(
                                        KubernetesFailure.Reason.OTHER,
                                        0,
                                        "the answer is larger than "
                                                + MAX_ANSWER_BYTES
                                                + " bytes"));
                    } else {
                        bytes.appendBuffer(chunk);
                    }
                });
        response.exceptionHandler(answer::completeExceptionally);
        response.endHandler(
                end -> {
                    int code = response.statusCode();
                    if (bytes.length() > LARGE_ANSWER_BYTES) {
                        EXECUTOR.execute(() -> answer.complete(new Answer(code, bytes.toString())));
                    } else {
                        answer.complete(new Answer(code, bytes.toString()));
                    }
                });
    }

    /** Sends a request. It is cancelled when its future fails. */
    private Future<HttpClientResponse> request(
            Future<HttpClientConnection> to,
            ApiPath path,
            @Nullable Body body,
            CompletableFuture<?> awaited) {
        return to.compose(present -> open(present, options(path, body)))
                .compose(
                        request -> {
                            if (awaited.isDone()) {
                                request.cancel();
                                return Future.failedFuture("the call has ended");
                            }
                            // The future reports the failure. Without a handler, it would also be
                            // logged.
                            request.exceptionHandler(failure -> {});
                            var _ =
                                    awaited.whenComplete(
                                            (answer, failure) -> {
                                                if (failure != null) {
                                                    request.cancel();
                                                }
                                            });
                            return body == null
                                    ? request.send()
                                    : request.send(Buffer.buffer(body.content()));
                        });
    }

    /** Opens a request. Without HTTP/2, each request has a connection of its own. */
    private Future<HttpClientRequest> open(HttpClientConnection to, RequestOptions options) {
        return to.protocolVersion() == HttpVersion.HTTP_2
                ? to.request(options)
                : client.request(
                        options.setServer(ServerAddresses.literal(to.remoteAddress().host(), port))
                                .setHost(verifiedName)
                                .setPort(port)
                                .setProtocolVersion(HttpVersion.HTTP_1_1));
    }

    private RequestOptions options(ApiPath path, @Nullable Body body) {
        RequestOptions options =
                new RequestOptions()
                        .setURI(this.path + path)
                        .setMethod(
                                body == null ? HttpMethod.GET : HttpMethod.valueOf(body.method()))
                        .putHeader(HttpHeaders.ACCEPT, path.accept())
                        .putHeader(HttpHeaders.USER_AGENT, "site-recovery");
        String credential = authorization.header();
        if (credential != null) {
            options.putHeader(HttpHeaders.AUTHORIZATION, credential);
        }
        if (body != null) {
            options.putHeader(HttpHeaders.CONTENT_TYPE, body.contentType());
        }
        return options;
    }

    private record Streaming(HttpClientResponse response, CompletableFuture<Void> ended)
            implements Stream {

        static Streaming of(HttpClientResponse response, Consumer<byte[]> reader) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            response.handler(chunk -> reader.accept(chunk.getBytes()));
            response.endHandler(end -> ended.complete(null));
            response.exceptionHandler(ended::completeExceptionally);
            return new Streaming(response, ended);
        }

        @Override
        public int code() {
            return response.statusCode();
        }

        @Override
        public void pause() {
            response.pause();
        }

        @Override
        public void resume() {
            response.resume();
        }

        @Override
        public void cancel() {
            response.request().cancel();
        }
    }
}
