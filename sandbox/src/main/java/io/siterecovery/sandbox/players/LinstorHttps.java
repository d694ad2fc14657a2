package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves LINSTOR's REST API on a loopback port with TLS. */
public final class LinstorHttps implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The limit of LINSTOR's HTTP server. */
  private static final int MAX_HEADER_BYTES = 8 << 10;

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final CertificateAuthority authority;
  private final LinstorRest controller;
  private final @Nullable String token;
  private final int port;

  /** Requires a bearer token, as version 1.34 can. */
  public LinstorHttps(LinstorRest controller, String token) {
    this(
        controller,
        new CertificateAuthority("linstor", false),
        CertificateAuthority::server,
        token);
  }

  /**
   * @param token null: a client certificate of the authority is required instead
   */
  LinstorHttps(
      LinstorRest controller,
      CertificateAuthority authority,
      Function<CertificateAuthority, CertificateAuthority.Credential> certificate,
      @Nullable String token) {
    this.controller = controller;
    this.authority = authority;
    this.token = token;
    CertificateAuthority.Credential own = certificate.apply(authority);
    HttpServerOptions options =
        new HttpServerOptions()
            .setSsl(true)
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .setCertValue(Buffer.buffer(own.certificatePem()))
                    .setKeyValue(Buffer.buffer(own.keyPem())))
            .setTrustOptions(
                new PemTrustOptions().addCertValue(Buffer.buffer(authority.certificatePem())))
            .setClientAuth(token == null ? ClientAuth.REQUIRED : ClientAuth.NONE)
            .setMaxInitialLineLength(MAX_HEADER_BYTES);
    this.port =
        vertx
            .createHttpServer(options)
            .requestHandler(this::serve)
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
  }

  int port() {
    return port;
  }

  public String url() {
    return "https://127.0.0.1:" + port;
  }

  public String certificateAuthority() {
    return authority.certificatePem();
  }

  private void serve(HttpServerRequest request) {
    if (token != null && !("Bearer " + token).equals(request.getHeader("Authorization"))) {
      request.response().setStatusCode(401).end();
      return;
    }
    request
        .body()
        .compose(body ->
            // Calls that hang must not hold up the others.
            Future.fromCompletionStage(
                CompletableFuture.supplyAsync(
                    () -> respond(request, body), Thread::startVirtualThread),
                vertx.getOrCreateContext()))
        .onComplete(
            response -> send(request, response), _ -> request.response().setStatusCode(500).end());
  }

  /** No proxy answers for a controller that is dead. */
  private static void send(HttpServerRequest request, ProxiedService.Response response) {
    if (response.equals(LinstorReplies.LOST) || response.equals(LinstorReplies.NO_ENDPOINTS)) {
      request.connection().close();
    } else {
      request.response().setStatusCode(response.code()).end(response.body().toString());
    }
  }

  private ProxiedService.Response respond(HttpServerRequest request, Buffer body) {
    List<String> path = List.of(URI.create(request.uri()).getPath().substring(1).split("/", -1));
    return controller.respond(
        new ProxiedService.Request(
            request.method().name(),
            path,
            request.params().getAll(controller.parameter(path)),
            json(body)));
  }

  private static JsonNode json(Buffer body) {
    try {
      return JSON.readTree(body.toString());
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
