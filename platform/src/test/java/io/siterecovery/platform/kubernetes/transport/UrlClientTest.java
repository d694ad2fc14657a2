package io.siterecovery.platform.kubernetes.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.AddressRules.Cidr;
import io.siterecovery.platform.Kubeconfig.Credential;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.ServiceClient.Endpoint;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls servers of its own on the loopback address. */
class UrlClientTest {

  private static final List<Cidr> LOOPBACK =
      List.of(Cidr.parse("127.0.0.0/8"), Cidr.parse("::1/128"));
  private static final AddressRules GRANTED = new AddressRules(List.of(), LOOPBACK);

  private final Vertx vertx = Vertx.vertx();
  private final List<String> received = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void credentials_go_only_to_a_server_that_the_authority_vouches_for(@TempDir Path dir)
      throws Exception {
    TestAuthority authority = new TestAuthority(dir);
    String pem = authority.certificatePem();
    int port =
        serve(
            new HttpServerOptions()
                .setSsl(true)
                .setClientAuth(ClientAuth.REQUIRED)
                .setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(pem)))
                .setKeyCertOptions(
                    new PemKeyCertOptions()
                        .setCertValue(Buffer.buffer(pem))
                        .setKeyValue(Buffer.buffer(authority.keyPem()))));
    URI url = URI.create("https://localhost:" + port);
    Credential both =
        new Credential.ClientCertificate(
            pem, SecretText.of(authority.keyPem()), SecretText.of("t"));

    assertThatThrownBy(() -> put(new Endpoint(url, "", both), GRANTED, "/v1"))
        .hasMessageContaining("certificate is not trusted");
    assertThatThrownBy(() -> put(new Endpoint(url, "no PEM", both), GRANTED, "/v1"))
        .hasMessageContaining("not valid PEM");
    assertThat(received).isEmpty();

    assertThat(put(new Endpoint(url, pem, both), GRANTED, "/v1?a=b").body().isArray()).isTrue();
    assertThat(received).containsExactly("PUT /v1?a=b Bearer t {}");
  }

  @Test
  void the_address_rules_of_sites_apply() {
    Endpoint plain = plain();

    assertThatThrownBy(() -> put(plain, new AddressRules(List.of(), List.of()), "/v1"))
        .hasMessageContaining("loopback");
    assertThatThrownBy(() -> put(plain, new AddressRules(LOOPBACK, LOOPBACK), "/v1"))
        .hasMessageContaining("forbidden for all deployments");
    assertThat(received).isEmpty();
  }

  @Test
  void a_redirect_is_a_response_and_is_not_followed() {
    assertThat(put(plain(), GRANTED, "/moved").code()).isEqualTo(307);
    assertThat(received).containsExactly("PUT /moved null {}");
  }

  @Test
  void a_call_that_hangs_ends_at_its_deadline_and_holds_up_no_other() {
    try (ServiceClient client = new UrlClient(vertx, plain(), GRANTED)) {
      var patient = client.call("GET", "/hangs", null, Duration.ofMinutes(5));

      assertThatThrownBy(() -> client.call("GET", "/hangs", null, Duration.ofMillis(50)).await())
          .hasMessage("timed out waiting for a response");
      assertThat(client.call("GET", "/v1", null, Duration.ofMinutes(1)).await().code())
          .isEqualTo(200);
      assertThat(patient.isComplete()).isFalse();
    }
  }

  private Endpoint plain() {
    return new Endpoint(URI.create("http://127.0.0.1:" + serve(new HttpServerOptions())), "", null);
  }

  private ServiceAnswer put(Endpoint endpoint, AddressRules rules, String path) {
    try (ServiceClient client = new UrlClient(vertx, endpoint, rules)) {
      return client
          .call("PUT", path, KubernetesJson.mapper().createObjectNode(), Duration.ofMinutes(1))
          .await();
    }
  }

  private int serve(HttpServerOptions options) {
    return vertx
        .createHttpServer(options)
        .requestHandler(request ->
            request
                .body()
                .onSuccess(body -> {
                  received.add(
                      "%s %s %s %s"
                          .formatted(
                              request.method(),
                              request.uri(),
                              request.getHeader("Authorization"),
                              body));
                  switch (request.uri()) {
                    case "/hangs" -> {}
                    case "/moved" ->
                        request.response().setStatusCode(307).putHeader("Location", "/v1").end();
                    default -> request.response().end("[]");
                  }
                }))
        .listen(0, "127.0.0.1")
        .await()
        .actualPort();
  }
}
