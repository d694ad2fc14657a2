package io.siterecovery.sitemanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.token.DefaultOAuth2TokenCallback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logs in at a running issuer, the only one that the stand-in for the quorum cluster trusts. */
@Tag("console")
class OidcLoginIT {

  private static final String CLIENT = "site-manager";
  private static final String ISSUER = "company";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Set<String> accepted = ConcurrentHashMap.newKeySet();
  private final InetAddress loopback = InetAddress.getLoopbackAddress();
  private MockOAuth2Server issuer = new MockOAuth2Server();
  private JWKSet keys = new JWKSet();
  private String issuerName = "";
  private String url = "";

  @BeforeEach
  void start() throws Exception {
    issuer.start(loopback, 0);
    issuerName = issuer.issuerUrl(ISSUER).toString();
    keys = JWKSet.load(issuer.jwksUrl(ISSUER).url());
    int cluster =
        vertx
            .createHttpServer()
            .requestHandler(this::answer)
            .listen(0, "127.0.0.1")
            .await(20, TimeUnit.SECONDS)
            .actualPort();
    URI address = URI.create("http://127.0.0.1:" + cluster);
    Kubeconfig quorum =
        new Kubeconfig(address, "", new Kubeconfig.Credential.Token(SecretText.of("unused")));
    OidcLogin.Issuer client =
        new OidcLogin.Issuer(
            URI.create(issuerName),
            CLIENT,
            SecretText.of("client-secret"),
            "openid offline_access",
            null,
            null);
    SiteManager manager =
        new SiteManager(
            new SiteManagerSettings(
                address, null, quorum, "127.0.0.1", 0, null, null, client, Map.of()));
    vertx
        .deployVerticle(
            manager, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
        .await(20, TimeUnit.SECONDS);
    url = "http://127.0.0.1:" + manager.port();
  }

  @AfterEach
  void stop() throws Exception {
    vertx.close().await(20, TimeUnit.SECONDS);
    issuer.shutdown();
  }

  /** Plays the onboarding API and the quorum cluster. */
  private void answer(HttpServerRequest request) {
    String token =
        String.valueOf(request.getHeader(HttpHeaders.AUTHORIZATION)).substring("Bearer ".length());
    try {
      JWTClaimsSet claims = verified(token);
      accepted.add(token);
      request
          .response()
          .end(
              new JsonObject()
                  .put(
                      "status",
                      new JsonObject()
                          .put("userInfo", new JsonObject().put("username", claims.getSubject())))
                  .encode());
    } catch (Exception e) {
      request.response().setStatusCode(401).end("{\"detail\":\"" + e.getMessage() + "\"}");
    }
  }

  /**
   * Checks a token like an API server that is configured with the issuer's address and the client's
   * name.
   */
  private JWTClaimsSet verified(String token) throws Exception {
    SignedJWT jwt = SignedJWT.parse(token);
    var key = keys.getKeyByKeyId(jwt.getHeader().getKeyID()).toRSAKey();
    JWTClaimsSet claims = jwt.getJWTClaimsSet();
    if (!jwt.verify(new RSASSAVerifier(key))
        || !claims.getIssuer().equals(issuerName)
        || !claims.getAudience().contains(CLIENT)
        || claims.getExpirationTime().toInstant().isBefore(Instant.now())) {
      throw new IllegalArgumentException("the quorum cluster rejected this token");
    }
    return claims;
  }

  @Test
  void a_login_belongs_to_one_browser_and_outlives_its_first_token() throws Exception {
    tokens(Map.of(), 3);
    Login login = begin();
    assertThat(login.location())
        .startsWith(issuerName + "/authorize?")
        .contains("code_challenge_method=S256", "response_type=code");

    assertThat(get(login.callback(), "").statusCode()).isEqualTo(400);
    HttpResponse<String> entered = get(login.callback(), login.cookie());
    assertThat(entered.statusCode()).as(entered.body()).isEqualTo(303);
    String session =
        entered.headers().allValues("Set-Cookie").stream()
            .filter(one -> one.startsWith("site-manager="))
            .findFirst()
            .orElseThrow();
    assertThat(get("/api/session", session).body()).contains("\"user\":\"ada\"");
    assertThat(get(login.callback(), login.cookie()).statusCode()).isEqualTo(403);

    Set<String> first = Set.copyOf(accepted);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> get("/api/session", session).statusCode() == 200 && !first.containsAll(accepted));
    HttpRequest logOut =
        HttpRequest.newBuilder(URI.create(url + "/api/session"))
            .header("Origin", url)
            .header("Cookie", session.replaceFirst(";.*", ""))
            .DELETE()
            .build();
    assertThat(http.send(logOut, BodyHandlers.ofString()).body())
        .contains(issuerName + "/endsession?client_id=")
        .doesNotContain("id_token");
    assertThat(get("/api/session", session).statusCode()).isEqualTo(401);
  }

  @Test
  void a_browser_reads_why_its_login_failed_on_the_login_page() throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(URI.create(url + "/api/login/callback?state=x"))
                .header("Accept", "text/html")
                .build(),
            BodyHandlers.ofString());
    assertThat(response.headers().firstValue("Location")).contains("/");
    assertThat(get("/api/login", response.headers().firstValue("Set-Cookie").orElseThrow()).body())
        .contains("not started in this browser");
  }

  @Test
  void a_token_for_another_client_is_refused_with_its_name() throws Exception {
    tokens(Map.of("aud", "wiki"), 60);
    assertThat(refusal())
        .startsWith("Login failed: the ID token was issued for client ")
        .contains("wiki", ", but SITE_RECOVERY_OIDC_CLIENT_ID is site-manager");
  }

  @Test
  void a_refusal_at_the_issuer_is_shown_to_the_browser_that_began_the_login() throws Exception {
    Login login = begin();
    String refused =
        login
            .callback()
            .replaceFirst("code=[^&]*", "error=invalid_scope&error_description=no+groups");
    assertThat(get(refused, login.cookie()).body())
        .contains("invalid_scope (no groups). Check SITE_RECOVERY_OIDC_SCOPES");
    assertThat(get(refused, "").body()).doesNotContain("no groups");
  }

  @Test
  void an_expired_token_suggests_checking_the_clocks() throws Exception {
    tokens(Map.of(), -60);
    assertThat(refusal())
        .contains("the ID token already expired at 20")
        .contains("; check that the issuer's and Site Manager's clocks");
  }

  @Test
  void users_log_in_with_a_token_while_the_issuer_is_down() throws Exception {
    String token = issuer.issueToken(ISSUER, "ada", CLIENT).serialize();
    Login begun = begin();
    issuer.shutdown();
    assertThat(get(begun.callback(), begun.cookie()).body())
        .startsWith("Login failed: the issuer " + loopback.getCanonicalHostName())
        .contains("is unreachable");
    HttpResponse<String> refused = post("/api/login", "{}");
    assertThat(refused.statusCode()).isEqualTo(502);
    assertThat(refused.body()).contains("is unreachable; log in with a token");
    assertThat(post("/api/session", "{\"token\":\"" + token + "\"}").statusCode()).isEqualTo(200);
  }

  /**
   * A login that has gone to the issuer and come back.
   *
   * @param callback where the issuer has sent the browser, with its code
   */
  private record Login(String location, String callback, String cookie) {}

  private Login begin() throws Exception {
    HttpResponse<String> begun = post("/api/login", "{}");
    String location = new JsonObject(begun.body()).getString("location");
    HttpResponse<String> issued =
        http.send(HttpRequest.newBuilder(URI.create(location)).build(), BodyHandlers.ofString());
    String back = issued.headers().firstValue("Location").orElseThrow();
    assertThat(back).startsWith(url + "/api/login/callback?");
    return new Login(
        location,
        back.substring(url.length()),
        begun.headers().firstValue("Set-Cookie").orElseThrow());
  }

  private String refusal() throws Exception {
    Login login = begin();
    HttpResponse<String> response = get(login.callback(), login.cookie());
    assertThat(response.statusCode()).isEqualTo(403);
    return response.body();
  }

  /** Sets the claims and the lifetime of the issuer's next tokens. */
  private void tokens(Map<String, Object> claims, long seconds) {
    issuer.enqueueCallback(
        new DefaultOAuth2TokenCallback(ISSUER, "ada", "JWT", List.of(CLIENT), claims, seconds));
  }

  private HttpResponse<String> get(String path, String cookie) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path));
    if (!cookie.isEmpty()) {
      request.header("Cookie", cookie.replaceFirst(";.*", ""));
    }
    return http.send(request.build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> post(String path, String body) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(url + path))
            .header("Origin", url)
            .POST(BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }
}
