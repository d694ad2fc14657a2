package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.PemKeyCertOptions;
import java.net.URI;
import java.util.List;

/**
 * Serves LINSTOR's REST API on a loopback port with TLS and a bearer token, as version 1.34 can.
 */
public final class LinstorHttps implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final CertificateAuthority authority = new CertificateAuthority("linstor", false);
  private final Vertx vertx = Vertx.vertx();
  private final LinstorRest controller;
  private final String token;
  private final int port;

  public LinstorHttps(LinstorRest controller, String token) {
    this.controller = controller;
    this.token = token;
    CertificateAuthority.Credential own = authority.server();
    PemKeyCertOptions keys =
        new PemKeyCertOptions()
            .setCertValue(Buffer.buffer(own.certificatePem()))
            .setKeyValue(Buffer.buffer(own.keyPem()));
    this.port =
        vertx
            .createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(keys))
            .requestHandler(this::serve)
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
  }

  public String url() {
    return "https://127.0.0.1:" + port;
  }

  public String certificateAuthority() {
    return authority.certificatePem();
  }

  private void serve(HttpServerRequest request) {
    if (!("Bearer " + token).equals(request.getHeader("Authorization"))) {
      request.response().setStatusCode(401).end();
      return;
    }
    request
        .body()
        .compose(body -> vertx.executeBlocking(() -> respond(request, body), false))
        .onComplete(
            response ->
                request.response().setStatusCode(response.code()).end(response.body().toString()),
            _ -> request.response().setStatusCode(500).end());
  }

  private ProxiedService.Response respond(HttpServerRequest request, Buffer body)
      throws JsonProcessingException {
    List<String> path = List.of(URI.create(request.uri()).getPath().substring(1).split("/", -1));
    return controller.respond(
        new ProxiedService.Request(
            request.method().name(),
            path,
            request.params().getAll(controller.parameter(path)),
            JSON.readTree(body.toString())));
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
