package io.siterecovery.sitemanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.SecretText;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PfxOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed call to the issuer names its cause, and the setting to check. */
@Tag("console")
class OidcFailuresIT {

  private final Vertx vertx = Vertx.vertx();
  private final List<String> requested = new CopyOnWriteArrayList<>();
  private volatile int status = 200;
  private volatile String body = "";

  @AfterEach
  void stop() throws Exception {
    vertx.close().await(20, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          401 | {"error": "invalid_client", "error_description": "bad\\nsecret"} | Refused | invalid_client (bad secret). Check SITE_RECOVERY_OIDC_CLIENT_ID and
          400 | {"error": "invalid_scope"}                           | Refused | invalid_scope. Check SITE_RECOVERY_OIDC_SCOPES
          400 | {"error": "invalid_grant", "error_description": 7}   | Refused | rejected the login: invalid_grant
          401 | Unauthorized                                         | Refused | oidc.clientSecret
          404 | <html>                                               | Refused | /token (status 404). Check SITE_RECOVERY_OIDC_ISSUER
          200 | <html>                                               | Retry   | did not return an OpenID Connect document
          503 | {"error": "temporarily_unavailable"}                 | Retry   | status 503: temporarily_unavailable
          """)
  void the_issuers_reason_is_shown(int code, String response, String kind, String message)
      throws Exception {
    status = code;
    body = response;
    OidcLogin login = login("http://127.0.0.1:" + serve(new HttpServerOptions()), null);
    assertThatThrownBy(() -> login.refresh(SecretText.of("refresh")))
        .hasMessageContaining(message)
        .isExactlyInstanceOf(
            kind.equals("Retry") ? OidcLogin.Unavailable.class : OidcLogin.Refused.class);
  }

  @Test
  void a_long_reason_is_cut() {
    assertThat(OidcLogin.reason("access_denied", "x".repeat(5_000))).hasSizeLessThan(400);
  }

  @Test
  void an_untrusted_certificate_names_the_setting(@TempDir Path dir) throws Exception {
    String store = dir.resolve("issuer.p12").toString();
    List<String> keytool = new ArrayList<>();
    keytool.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    keytool.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=issuer"));
    keytool.addAll(List.of("-keystore", store, "-storepass", "changeit"));
    assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
    PfxOptions keys = new PfxOptions().setPath(store).setPassword("changeit");
    int port = serve(new HttpServerOptions().setSsl(true).setKeyCertOptions(keys));
    assertThatThrownBy(() -> login("https://127.0.0.1:" + port, null).begin("/back"))
        .hasMessageContaining("127.0.0.1 has a certificate that is not trusted")
        .hasMessageContaining("oidc.caSecret");
  }

  @Test
  void calls_go_through_the_proxy() throws Exception {
    String issuer = "http://127.0.0.1:" + serve(new HttpServerOptions());
    String proxy = "http://127.0.0.1:" + serve(new HttpServerOptions());
    login(issuer, SiteManagerSettings.proxy(proxy)).begin("/back");
    assertThat(requested).containsExactly(issuer + "/.well-known/openid-configuration");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"proxy:3128", "http://proxy", "http://a:secret@proxy:1", "http://a:99999"})
  void a_malformed_proxy_is_refused(String proxy) {
    assertThatThrownBy(() -> SiteManagerSettings.proxy(proxy))
        .hasMessageContaining("SITE_RECOVERY_OIDC_PROXY must have the form")
        .hasMessageNotContaining("secret");
  }

  private OidcLogin login(String issuer, @Nullable URI proxy) {
    return new OidcLogin(
        vertx,
        new OidcLogin.Issuer(URI.create(issuer), "us", null, "openid", null, proxy),
        Clock.systemUTC());
  }

  private int serve(HttpServerOptions options) throws Exception {
    return vertx
        .createHttpServer(options)
        .requestHandler(this::answer)
        .listen(0, "127.0.0.1")
        .await(20, TimeUnit.SECONDS)
        .actualPort();
  }

  private void answer(HttpServerRequest request) {
    requested.add(request.uri());
    if (request.uri().endsWith("/token")) {
      request.response().setStatusCode(status).end(body);
      return;
    }
    String base = "http://" + request.authority();
    request
        .response()
        .end(
            new JsonObject()
                .put("authorization_endpoint", base + "/authorize")
                .put("token_endpoint", base + "/token")
                .encode());
  }
}
