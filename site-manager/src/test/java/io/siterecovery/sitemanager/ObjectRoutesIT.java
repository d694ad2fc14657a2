package io.siterecovery.sitemanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Writes of groups and nodes: which token goes to which cluster, and what an edit may overwrite.
 */
@Tag("console")
class ObjectRoutesIT {

  private static final String GROUPS = "/api/deployments/prod/objects/protectiongroups";
  private static final String DEPLOYMENT =
      """
      {"clusters": {"primary": {"name": "east", "clusterId": "id-east"},
                    "dr": {"name": "west", "clusterId": "id-west"}}}\
      """;
  private static final String STORED =
      """
      {"metadata": {"uid": "u", "generation": 2, "resourceVersion": "7",
                    "labels": {"tier": "web"}}, "spec": {"priority": 3}}\
      """;

  private record Call(String server, String method, String token, String body) {}

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Call> calls = new CopyOnWriteArrayList<>();

  /** The bodies of further paths. An empty one is forbidden. */
  private final Map<String, String> bodies = new ConcurrentHashMap<>();

  /** How many more requests for groups are refused as too many. */
  private final AtomicInteger throttled = new AtomicInteger();

  private String url = "";

  @BeforeEach
  void start() throws Exception {
    int port =
        vertx
            .createHttpServer()
            .requestHandler(this::answer)
            .listen(0, "127.0.0.1")
            .await(20, TimeUnit.SECONDS)
            .actualPort();
    URI address = URI.create("http://127.0.0.1:" + port);
    Kubeconfig quorum =
        new Kubeconfig(
            address.resolve("/quorum/"),
            "",
            new Kubeconfig.Credential.Token(SecretText.of("unused")));
    Map<String, SiteAddress> sites =
        Map.of("id-east", new SiteAddress(address.resolve("/east/"), ""));
    SiteManager manager =
        new SiteManager(
            new SiteManagerSettings(
                address, null, quorum, "127.0.0.1", 0, null, null, null, sites));
    vertx
        .deployVerticle(
            manager, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
        .await(20, TimeUnit.SECONDS);
    url = "http://127.0.0.1:" + manager.port();
  }

  @AfterEach
  void stop() throws Exception {
    vertx.close().await(20, TimeUnit.SECONDS);
  }

  /** Plays the onboarding API, the quorum cluster and the site east. */
  private void answer(HttpServerRequest request) {
    String path = String.valueOf(request.path());
    String token = String.valueOf(request.getHeader("Authorization")).replace("Bearer ", "");
    request
        .body()
        .onSuccess(body -> {
          calls.add(
              new Call(path.split("/", -1)[1], request.method().name(), token, body.toString()));
          if (token.equals("expired")) {
            request.response().setStatusCode(401).end("{}");
          } else if (path.endsWith("/protectiongroups") && throttled.getAndDecrement() > 0) {
            request.response().setStatusCode(429).putHeader("Retry-After", "1").end();
          } else if (bodies.containsKey(path)) {
            String known = bodies.getOrDefault(path, "");
            request.response().setStatusCode(known.isEmpty() ? 403 : 200).end(known);
          } else if (path.endsWith("accessreviews")) {
            request.response().end("{\"status\": {\"allowed\": true}}");
          } else {
            request.response().end(path.endsWith("/prod") ? DEPLOYMENT : STORED);
          }
        });
  }

  @Test
  void a_site_gets_only_the_token_that_the_same_user_entered_for_it() throws Exception {
    String ada = logIn("ada-quorum");
    String atEast = GROUPS + "?site=east&namespace=shop";
    assertThat(send("POST", atEast, "{}", ada).statusCode()).isEqualTo(428);

    assertThat(logInAtSite("east", "ada-east", ada)).isEqualTo(200);
    assertThat(send("POST", atEast, "{}", ada).statusCode()).isEqualTo(201);
    assertThat(send("POST", atEast, "{}", logIn("bob-quorum")).statusCode()).isEqualTo(428);

    assertThat(calls)
        .allSatisfy(call ->
            assertThat(call.server().equals("east")).isEqualTo(call.token().equals("ada-east")));
  }

  @Test
  void a_throttled_call_is_sent_again_when_the_server_asks_but_not_for_ever() throws Exception {
    String ada = logIn("ada-quorum");
    throttled.set(1);
    long start = System.nanoTime();
    assertThat(send("POST", GROUPS, "{}", ada).statusCode()).isEqualTo(201);
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(1));

    throttled.set(10);
    assertThat(send("POST", GROUPS, "{}", ada).statusCode()).isGreaterThanOrEqualTo(400);
    assertThat(throttled).hasValue(7);
  }

  @Test
  void a_token_that_a_site_rejects_does_not_end_the_session() throws Exception {
    String ada = logIn("ada-quorum");

    assertThat(logInAtSite("east", "expired", ada)).isEqualTo(428);
    assertThat(send("POST", GROUPS, "{}", ada).statusCode()).isEqualTo(201);
  }

  @Test
  void a_token_for_a_site_without_a_configured_address_is_sent_nowhere() throws Exception {
    String ada = logIn("ada-quorum");

    assertThat(logInAtSite("west", "ada-west", ada)).isEqualTo(501);
    assertThat(logInAtSite("north", "ada-west", ada)).isEqualTo(404);
    assertThat(calls).extracting(Call::token).containsOnly("ada-quorum");
  }

  @Test
  void an_edit_replaces_only_the_spec_and_only_of_the_version_that_the_user_saw() throws Exception {
    String ada = logIn("ada-quorum");
    String edit =
        "{\"metadata\": {\"uid\": \"%s\", \"generation\": %d}, \"spec\": {\"priority\": 1}}";

    assertThat(send("PUT", GROUPS + "/web", edit.formatted("u", 1), ada).statusCode())
        .isEqualTo(409);
    assertThat(send("PUT", GROUPS + "/web", edit.formatted("other", 2), ada).statusCode())
        .isEqualTo(409);
    assertThat(send("PUT", GROUPS + "/web", edit.formatted("u", 2), ada).statusCode())
        .isEqualTo(200);

    assertThat(calls)
        .filteredOn(call -> call.method().equals("PUT"))
        .extracting(call -> new JsonObject(call.body()).encode())
        .containsExactly(new JsonObject(STORED).put("spec", JsonObject.of("priority", 1)).encode());
  }

  @Test
  void a_node_is_tainted_only_if_no_deployment_and_no_replica_can_lose_data() throws Exception {
    String ada = logIn("ada-quorum");
    assertThat(logInAtSite("east", "ada-east", ada)).isEqualTo(200);
    String taint = "/api/deployments/prod/sites/east/nodes/n1/out-of-service";
    String groups = "/east/apis/siterecovery.trilio.io/v1alpha1/protectiongroups";
    String satellite = "/east/apis/piraeus.io/v1/linstorsatellites/n1";
    String left = "{\"failedOver\": [\"staging/db\"]}";

    bodies.put(groups, "");
    assertThat(send("POST", taint, left, ada).body()).contains("you may not list");
    bodies.put(
        groups,
        """
        {"items": [{"metadata": {"namespace": "staging", "name": "db"}, "status": {"findings": [
          {"reason": "HostLost", "about": {"name": "n1"}, "action": {"name": "east", "target": "west"}}]}}]}\
        """);
    assertThat(send("POST", taint, "{}", ada).body()).contains("staging/db cannot restart");
    String list =
        "{\"items\": [{\"metadata\": {\"namespace\": \"staging\", \"name\": \"%s\"}, %s}]}";
    bodies.put(
        groups, list.formatted("db", "\"spec\": {\"virtualMachines\": [{\"name\": \"vm\"}]}"));
    bodies.put(
        "/east/apis/kubevirt.io/v1/virtualmachines",
        list.formatted("vm", "\"spec\": {\"runStrategy\": \"Always\"}"));
    bodies.put(
        "/east/apis/kubevirt.io/v1/virtualmachineinstances",
        list.formatted("vm", "\"status\": {\"phase\": \"Running\", \"nodeName\": \"n1\"}"));
    assertThat(send("POST", taint, "{}", ada).body()).contains("staging/db has no current status");
    bodies.put(satellite, "{\"spec\": {\"deletionPolicy\": \"Delete\"}}");
    assertThat(send("POST", taint, left, ada).body()).contains("the deletionPolicy Delete");
    assertThat(send("POST", taint, "{\"failedOver\": [1]}", ada).statusCode()).isEqualTo(400);
    assertThat(calls).extracting(Call::method).doesNotContain("PUT");

    bodies.put(satellite, "{\"spec\": {\"deletionPolicy\": \"Retain\"}}");
    assertThat(send("POST", taint, left, ada).statusCode()).isEqualTo(200);
    assertThat(calls.getLast().body()).contains("node.kubernetes.io/out-of-service");
  }

  @Test
  void history_and_other_kinds_cannot_be_deleted() throws Exception {
    String ada = logIn("ada-quorum");

    for (String kind : List.of("failovers", "recoveryruns", "groupownerships", "secrets")) {
      String path = "/api/deployments/prod/objects/" + kind + "/x?uid=u";
      assertThat(send("DELETE", path, "", ada).statusCode()).as(kind).isEqualTo(400);
    }
    assertThat(calls).extracting(Call::method).doesNotContain("DELETE");
  }

  @Test
  void the_address_of_a_site_must_use_https() {
    String setting = "[{\"clusterId\": \"a\", \"server\": \"%s://east.example:6443\"}]";

    assertThat(SiteAddress.parse(setting.formatted("https"))).containsOnlyKeys("a");
    for (String wrong : List.of(setting.formatted("http"), "{}", "[1]", "east")) {
      assertThatThrownBy(() -> SiteAddress.parse(wrong)).hasMessageContaining(SiteAddress.SETTING);
    }
  }

  private int logInAtSite(String site, String token, String cookie) throws Exception {
    String body = JsonObject.of("token", token).encode();
    return send("POST", "/api/deployments/prod/sites/" + site + "/session", body, cookie)
        .statusCode();
  }

  private String logIn(String token) throws Exception {
    return send("POST", "/api/session", JsonObject.of("token", token).encode(), "none=")
        .headers()
        .firstValue("Set-Cookie")
        .orElseThrow()
        .replaceFirst(";.*", "");
  }

  private HttpResponse<String> send(String method, String path, String body, String cookie)
      throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(url + path))
            .header("Origin", url)
            .header("Cookie", cookie)
            .method(method, BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }
}
