package io.siterecovery.sitemanager;

import static io.vertx.core.http.HttpHeaders.AUTHORIZATION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the server with browsers and an onboarding API that ends streams and refuses tokens. */
@Tag("essential")
class SiteManagerIT {

  private static final String GROUP =
      "event: resource\ndata: {\"key\":\"cluster1/%s\",\"cluster\":\"cluster1\","
          + "\"kind\":\"ProtectionGroup\",\"name\":\"%s\",\"object\":{}}\n\n";
  private static final String LISTED = "event: listed\ndata: {}\n\n";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Where a proxy such as Rancher's serves the quorum cluster. */
  private static final String QUORUM = "/k8s/clusters/quorum/";

  private final Vertx vertx = Vertx.vertx();
  private final Set<String> expired = ConcurrentHashMap.newKeySet();
  private final List<HttpServerResponse> upstreams = new CopyOnWriteArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<String> callers = new CopyOnWriteArrayList<>();
  private volatile String nonce = "";
  private volatile String audience = "site-manager";
  private volatile long life = 2;
  private volatile boolean issuerIsDown;

  /** The code with which the quorum cluster refuses; 0: it answers. */
  private volatile int quorumFault;

  private final AtomicInteger tokens = new AtomicInteger();
  private final AtomicInteger droppedRequests = new AtomicInteger();
  private String url = "";
  private List<String> served = List.of();

  @BeforeEach
  void start() throws Exception {
    int api =
        vertx
            .createHttpServer()
            .requestHandler(this::answer)
            .listen(0, "127.0.0.1")
            .await(20, TimeUnit.SECONDS)
            .actualPort();
    URI address = URI.create("http://127.0.0.1:" + api);
    SiteManager manager =
        new SiteManager(
            new SiteManagerSettings(
                address,
                null,
                new Kubeconfig(
                    address.resolve(QUORUM),
                    "",
                    new Kubeconfig.Credential.Token(SecretText.of("unused"))),
                "127.0.0.1",
                0,
                null,
                null,
                new OidcLogin.Issuer(
                    address.resolve("/issuer/"),
                    "site-manager",
                    SecretText.of("client-secret"),
                    "openid",
                    null,
                    null),
                Map.of()));
    vertx
        .deployVerticle(
            manager, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
        .await(20, TimeUnit.SECONDS);
    url = "http://127.0.0.1:" + manager.port();
    served = manager.served();
  }

  @AfterEach
  void stop() throws Exception {
    vertx.close().await(20, TimeUnit.SECONDS);
  }

  /** Plays the onboarding API and the quorum cluster. */
  private void answer(HttpServerRequest request) {
    HttpServerResponse response = request.response();
    callers.add(String.valueOf(request.getHeader(AUTHORIZATION)));
    if (String.valueOf(request.path()).startsWith("/issuer/")) {
      if (issuerIsDown) {
        droppedRequests.incrementAndGet();
        request.connection().close();
      } else {
        issue(request);
      }
    } else if (expired.contains(request.getHeader(AUTHORIZATION))) {
      response.setStatusCode(401).end("{\"detail\":\"expired\"}");
    } else if (quorumFault != 0 && String.valueOf(request.path()).startsWith(QUORUM + "apis/")) {
      response
          .setStatusCode(quorumFault)
          .end("{\"kind\":\"Status\",\"status\":\"Failure\",\"message\":\"as it says\"}");
    } else if (String.valueOf(request.path()).endsWith("/resources")) {
      response.setChunked(true).write(GROUP.formatted("web", "web") + LISTED);
      upstreams.add(response);
    } else {
      response.end("{\"items\":[]}");
    }
  }

  private void issue(HttpServerRequest request) {
    HttpServerResponse response = request.response();
    String issuer = "http://" + request.authority() + "/issuer";
    if (String.valueOf(request.path()).contains(".well-known")) {
      response.end(
          new JsonObject()
              .put("authorization_endpoint", issuer + "/authorize")
              .put("token_endpoint", issuer + "/token")
              .encode());
    } else {
      String claims =
          new JsonObject()
              .put("nonce", nonce)
              .put("aud", audience)
              .put("iat", Instant.now().getEpochSecond())
              .put("exp", Instant.now().getEpochSecond() + life)
              .put("number", tokens.incrementAndGet())
              .encode();
      String token = "e30." + Base64.getUrlEncoder().encodeToString(claims.getBytes(UTF_8));
      response.end(
          new JsonObject()
              .put("id_token", token + ".signature")
              .put("refresh_token", "again")
              .encode());
    }
  }

  /** A login that the issuer has confirmed: where it sends the browser, with its cookie. */
  private record Login(String callback, String cookie) {}

  private Login begin() throws Exception {
    HttpResponse<String> begun = post("/api/login", "{}", url);
    String issuer = new JsonObject(begun.body()).getString("location");
    assertThat(issuer).contains("/issuer/authorize?", "code_challenge_method=S256");
    nonce = issuer.replaceFirst(".*&nonce=([^&]+).*", "$1");
    return new Login(
        "/api/login/callback?code=c&state=" + issuer.replaceFirst(".*&state=([^&]+).*", "$1"),
        begun.headers().firstValue("Set-Cookie").orElseThrow());
  }

  private String refusal() throws Exception {
    Login login = begin();
    HttpResponse<String> response = get(login.callback(), login.cookie());
    assertThat(response.statusCode()).isEqualTo(403);
    return response.body();
  }

  @Test
  void a_token_that_the_quorum_cluster_would_refuse_is_explained() throws Exception {
    audience = "wiki";
    assertThat(refusal())
        .isEqualTo(
            "Login failed: the ID token was issued for client wiki, but"
                + " SITE_RECOVERY_OIDC_CLIENT_ID is site-manager. Return to"
                + " Site Manager and log in again.\n");
    audience = "site-manager";
    life = -60;
    assertThat(refusal())
        .contains("the ID token already expired at 20")
        .contains("; check that the issuer's and Site Manager's clocks");
  }

  @Test
  void token_login_and_sessions_survive_an_issuer_outage() throws Exception {
    Login login = begin();
    String session = session(get(login.callback(), login.cookie()));
    Login late = begin();
    issuerIsDown = true;
    int before = tokens.get();
    assertThat(get(late.callback(), late.cookie()).body())
        .startsWith("Login failed: the issuer 127.0.0.1 is unreachable.");
    HttpResponse<String> refused = post("/api/login", "{}", url);
    assertThat(refused.statusCode()).isEqualTo(502);
    assertThat(refused.body()).contains("the issuer 127.0.0.1 is unreachable; log in with a token");
    assertThat(post("ada", url).statusCode()).isEqualTo(200);

    // Only a renewal of the first token can cause another request.
    int dropped = droppedRequests.get();
    await().atMost(TIMEOUT).until(() -> droppedRequests.get() > dropped);
    assertThat(tokens).hasValue(before);
    issuerIsDown = false;
    await().atMost(TIMEOUT).until(() -> tokens.get() > before);
    assertThat(get("/api/session", session).statusCode()).isEqualTo(200);
  }

  private static String session(HttpResponse<String> entered) {
    assertThat(entered.statusCode()).as(entered.body()).isEqualTo(303);
    return entered.headers().allValues("Set-Cookie").stream()
        .filter(one -> one.startsWith("site-manager="))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void a_login_at_the_issuer_belongs_to_one_browser_and_outlives_its_first_token()
      throws Exception {
    Login login = begin();
    String callback = login.callback();
    String cookie = login.cookie();
    assertThat(get(callback, "").statusCode()).isEqualTo(400);
    String session = session(get(callback, cookie));
    assertThat(get("/api/session", session).statusCode()).isEqualTo(200);
    assertThat(get(callback, cookie).statusCode()).isEqualTo(403);

    String first = callers.getLast();
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          get("/api/session", session);
          return !callers.getLast().equals(first);
        });
  }

  private HttpResponse<String> get(String path, String cookie) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path));
    if (!cookie.isEmpty()) {
      request.header("Cookie", cookie.replaceFirst(";.*", ""));
    }
    return http.send(request.build(), BodyHandlers.ofString());
  }

  @Test
  void all_browsers_of_a_deployment_share_one_stream() throws Exception {
    String session = logIn("ada", url);
    List<List<String>> browsers = new ArrayList<>();
    for (int browser = 0; browser < 20; browser++) {
      browsers.add(follow(session));
    }
    await()
        .atMost(TIMEOUT)
        .until(() -> browsers.stream().allMatch(received -> received.contains("event: state")));
    upstreams.getFirst().write(GROUP.formatted("shop", "shop"));
    await()
        .atMost(TIMEOUT)
        .until(() -> browsers.stream().allMatch(received -> received.toString().contains("shop")));
    assertThat(upstreams).hasSize(1);
  }

  @Test
  void a_user_whose_token_has_expired_is_notified_and_others_are_unaffected() throws Exception {
    List<String> ada = follow(logIn("ada", url));
    await().atMost(TIMEOUT).until(() -> ada.contains("event: state"));
    List<String> bob = follow(logIn("bob", url));
    await().atMost(TIMEOUT).until(() -> bob.contains("event: state"));
    assertThat(upstreams).hasSize(1);

    expired.add("Bearer ada");
    upstreams.getFirst().end();
    await().atMost(TIMEOUT).until(() -> ada.contains("event: ended"));
    assertThat(ada.toString()).contains("Your token has expired. Log in again.");
    await().atMost(TIMEOUT).until(() -> upstreams.size() == 2);
    upstreams.getLast().write(GROUP.formatted("shop", "shop"));
    await().atMost(TIMEOUT).until(() -> bob.toString().contains("shop"));
    assertThat(ada.toString()).doesNotContain("shop");
    assertThat(bob).doesNotContain("event: ended");
  }

  @Test
  void the_cookie_is_out_of_reach_of_scripts_and_of_plain_http_behind_tls() throws Exception {
    assertThat(logIn("ada", url)).contains("HTTPOnly", "SameSite=Lax").doesNotContain("Secure");
    assertThat(logIn("ada", url.replace("http:", "https:"))).contains("Secure");
    assertThat(post("ada", "https://elsewhere.example").statusCode()).isEqualTo(403);
  }

  /** The quorum cluster grants no right. */
  @Test
  void nothing_is_created_for_an_unauthorized_user() throws Exception {
    String cookie = logIn("ada", url).replaceFirst(";.*", "");
    for (DeploymentRoute route : DeploymentRoute.values()) {
      if (route.isReading()) {
        continue;
      }
      String path =
          route
              .path()
              .replace(":kind", "recoveryplans")
              .replaceAll(":[a-z]+", "a-dry-run-000000-000000000");
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(URI.create(url + "/api/deployments/prod" + path))
                  .header("Origin", url)
                  .header("Cookie", cookie)
                  .method(route.method(), BodyPublishers.ofString("{\"group\":\"web\"}"))
                  .build(),
              BodyHandlers.ofString());
      assertThat(response.statusCode()).as(route.name()).isEqualTo(403);
      assertThat(response.body()).contains("you do not have permission to");
    }
  }

  @Test
  void rights_are_checked_before_the_size_of_a_body() throws Exception {
    String large = " ".repeat(RequestBodies.MAX_BYTES + 1);
    HttpRequest.Builder failover =
        HttpRequest.newBuilder(URI.create(url + "/api/deployments/prod/failovers"))
            .header("Origin", url)
            .POST(BodyPublishers.ofString(large));

    assertThat(http.send(failover.build(), BodyHandlers.ofString()).statusCode()).isEqualTo(401);
    failover.header("Cookie", logIn("ada", url).replaceFirst(";.*", ""));
    assertThat(http.send(failover.build(), BodyHandlers.ofString()).statusCode()).isEqualTo(403);
    HttpResponse<String> login = post("/api/session", large, url);
    assertThat(login.statusCode()).isEqualTo(413);
    assertThat(login.body()).contains("must not exceed 65536 bytes");
    assertThat(post("/api/session", "[]", url).statusCode()).isEqualTo(400);
  }

  @Test
  void a_malformed_url_is_refused_with_its_cause() throws Exception {
    for (String path : List.of("/%zz", "/api/deployments/%zz", "/assets/%zz")) {
      assertThat(getRaw(path))
          .startsWith("HTTP/1.1 400")
          .contains("{\"message\":\"the URL is malformed");
    }
  }

  /** Otherwise the page would show no buttons, and would not ask again. */
  @Test
  void a_failed_access_review_is_not_treated_as_a_denial() throws Exception {
    String cookie = logIn("ada", url).replaceFirst(";.*", "");
    assertThat(get("/api/deployments/prod", cookie).body()).contains("\"order\":false");
    for (int fault : List.of(401, 503)) {
      quorumFault = fault;
      HttpResponse<String> shown = get("/api/deployments/prod", cookie);
      assertThat(shown.statusCode()).isEqualTo(fault);
      HttpResponse<String> requested =
          http.send(
              HttpRequest.newBuilder(URI.create(url + "/api/deployments/prod/failovers"))
                  .header("Origin", url)
                  .header("Cookie", cookie)
                  .POST(BodyPublishers.ofString("{\"group\":\"web\"}"))
                  .build(),
              BodyHandlers.ofString());
      assertThat(requested.statusCode()).isEqualTo(fault);
      assertThat(requested.body()).contains("as it says");
    }
  }

  /** Tests of rights go through that list. */
  @Test
  void no_route_of_a_deployment_is_missing_in_the_list_of_them() {
    assertThat(served)
        .filteredOn(route -> route.contains("/api/deployments"))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(DeploymentRoute.values())
                .map(
                    route -> "[" + route.method() + "] /api/deployments/:deployment" + route.path())
                .toList());
  }

  @Test
  void behind_a_proxy_that_holds_streams_back_a_browser_gets_the_state_and_an_end()
      throws Exception {
    String cookie = logIn("ada", url);
    assertThat(get("/api/deployments/prod/feed?brief=true", cookie).body())
        .startsWith("retry: ")
        .contains("event: state\ndata: [[", "\"web\"", "event: history");
  }

  @Test
  void a_browser_that_polls_keeps_the_stream_open_beyond_the_linger_time() throws Exception {
    String cookie = logIn("ada", url);
    await()
        .during(Duration.ofMillis(DeploymentFeed.LINGER_MS).plusSeconds(1))
        .atMost(TIMEOUT)
        .until(() -> get("/api/deployments/prod/feed?brief=true", cookie).statusCode() == 200);
    assertThat(upstreams).hasSize(1);
  }

  @Test
  void a_browser_that_takes_it_gets_the_state_compressed() throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/api/deployments/prod/feed?brief=true"))
            .header("Cookie", logIn("ada", url).replaceFirst(";.*", ""))
            .header("Accept-Encoding", "gzip, deflate, br")
            .build();
    HttpResponse<InputStream> response = http.send(request, BodyHandlers.ofInputStream());
    assertThat(response.headers().firstValue("Content-Encoding")).hasValue("gzip");
    try (InputStream in = new GZIPInputStream(response.body())) {
      assertThat(new String(in.readAllBytes(), UTF_8)).contains("event: beat", "\"web\"");
    }
  }

  private String logIn(String token, String origin) throws Exception {
    return post(token, origin).headers().firstValue("Set-Cookie").orElseThrow();
  }

  private HttpResponse<String> post(String token, String origin) throws Exception {
    return post("/api/session", "{\"token\":\"" + token + "\"}", origin);
  }

  private HttpResponse<String> post(String path, String body, String origin) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(url + path))
            .header("Origin", origin)
            .POST(BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  /** The lines of a feed. The list grows. */
  private List<String> follow(String cookie) {
    List<String> received = new CopyOnWriteArrayList<>();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/api/deployments/prod/feed"))
            .header("Cookie", cookie.replaceFirst(";.*", ""))
            .build();
    var _ =
        http.sendAsync(request, BodyHandlers.ofLines())
            .thenAcceptAsync(response -> response.body().forEach(received::add));
    return received;
  }

  /** Sends a path that Java's HTTP client would refuse. */
  private String getRaw(String path) throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), URI.create(url).getPort())) {
      socket.setSoTimeout(30_000);
      String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
