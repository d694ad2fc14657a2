package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.tests.failover.OnboardingApi.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The onboarding API as each role sees it, until the removal of a deployment. */
@Stepwise
@Tag("onboarding")
class OnboardingE2E {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PROD = "/deployments/prod";

  /** An unknown token. */
  private static final String MARKER = "marker-of-an-unknown-token";

  @RegisterExtension static final SharedWorld<OnboardedWorld> WORLD = Worlds.onboarded().spoiling();

  private OnboardedWorld onboarded;
  private FailoverWorld in;
  private OnboardingApi api;

  @BeforeAll
  void start(OnboardedWorld shared) {
    onboarded = shared;
    in = shared.in;
    api = shared.api;
  }

  @Test
  @Order(1)
  void a_new_deployment_passes_preflight_and_is_shown_without_credentials() throws Exception {
    api.untilPhase("prod", "Active");
    Answer shown = api.get(PROD);
    assertThat(shown.code()).isEqualTo(200);
    assertThat(shown.at("/clusters/primary/name")).isEqualTo("cluster1");
    assertThat(shown.at("/isolation")).isEqualTo("pooled");
    Answer preflight = api.get(PROD + "/preflight");
    assertThat(preflight.json().at("/passed").asBoolean()).as(preflight.text()).isTrue();
    assertThat(preflight.text()).contains("3 reporting", "DRBD 9.3.3 can lose", "KubeVirt");
    Answer page = api.get("/deployments?limit=1");
    assertThat(page.at("/items/0/name")).isEqualTo("prod");
    Answer next = api.get("/deployments?limit=1&continue=" + page.at("/continue"));
    assertThat(next.at("/items/0/name")).isEqualTo("staging");
    assertThat(next.json().has("continue")).isFalse();
    assertThat(passwordAges())
        .anyMatch(line -> line.contains("kafka-reader") && line.contains("\"prod\""))
        .anyMatch(line -> line.contains("-agents"));
    assertThat(api.get("/openapi.yaml").text()).contains("openapi: 3.1.0");
    assertThat(api.get("/asyncapi.yaml").text()).contains("asyncapi: \"3.0.0\"");
  }

  @Test
  @Order(2)
  void each_role_may_do_what_it_may_and_sees_no_other_deployment() throws IOException {
    List<String> wrong = new ApiRights(api, onboarded.tokens, onboarded.request("prod")).faults();
    assertThat(wrong).isEmpty();
    Answer again = api.post(PROD + "/credentials:rotate", "{\"credential\": \"kafka-reader\"}");
    assertThat(again.code()).as(again.text()).isEqualTo(409);
    assertThat(again.text()).contains("/problems/too-soon", "next rotation is possible at ");
    String agents = "{\"credential\": \"primary-agents\"}";
    assertThat(as("tenant-admin").post(PROD + "/credentials:rotate", agents).code()).isEqualTo(403);
    assertThat(api.post(PROD + "/credentials:rotate", agents).code()).isEqualTo(200);
    assertThat(names(as("viewer"))).containsExactly("prod");
    assertThat(names(as("stranger"))).isEmpty();
    assertThat(as("tenant-admin").post("/deployments", onboarded.request("mine")).code())
        .isEqualTo(403);
    assertThat(as("tenant-admin").call("DELETE", PROD, null).code()).isEqualTo(403);
    assertThat(api.as(MARKER).get(PROD).code()).isEqualTo(401);
  }

  @Test
  @Order(3)
  void a_caller_above_the_rate_limit_gets_429_and_delays_no_other() {
    assertThat(as("stranger").getAtOnce(PROD, 400))
        .filteredOn(response -> response.code() == 429)
        .isNotEmpty()
        .allMatch(response -> response.type().equals("application/problem+json"))
        .allMatch(response -> response.text().contains("/problems/too-often"));
    assertThat(api.heard()).anyMatch(response -> response.matches("(?is).*retry-after=\\[1].*"));
    assertThat(as("viewer").get(PROD).code()).isEqualTo(200);
  }

  @Test
  @Order(4)
  void a_cordoned_deployment_takes_on_no_planned_failover_and_every_emergency() {
    in.primary.apply(group(CANONICAL, "production", "group-1", "group-1-vm-1"));
    healthy(in.primary, "production", "group-1");
    assertThat(
            api.post(PROD + ":cordon", "{\"cordoned\": true, \"reason\": \"audit\"}")
                .at("/cordoned"))
        .isEqualTo("audit");
    cordonIsSeen(true);
    in.primary.apply(failover(CANONICAL, "production", "planned-1", "group-1", "dr"));
    assertThat(refusal(in.primary, "production", "planned-1")).contains("cordoned (audit)");
    assertThat(api.call("DELETE", PROD + "?force=maybe", null).code()).isEqualTo(400);
    assertThat(api.post(PROD + ":cordon", "{\"cordoned\": false}").json().has("cordoned"))
        .isFalse();
    cordonIsSeen(false);
    in.primary.apply(failover(CANONICAL, "production", "planned-2", "group-1", "dr"));
    completes(in.primary, "production", "planned-2");
    await().atMost(TIMEOUT).until(() -> api.get(PROD).at("/use/groups").equals("1"));
    Answer refused = api.call("DELETE", PROD, null);
    assertThat(refused.code()).isEqualTo(409);
    assertThat(refused.text()).contains("production/group-1 is failed over to cluster2");
  }

  @Test
  @Order(5)
  @Timeout(120)
  void events_resume_after_the_last_one_received() {
    List<String> ids;
    try (Stream<String> lines = api.follow(PROD + "/events?from=beginning")) {
      ids = lines.filter(line -> line.startsWith("id: ")).limit(3).toList();
    }
    try (Stream<String> lines =
        api.follow(PROD + "/events", "Last-Event-ID", ids.get(1).replace("id: ", ""))) {
      assertThat(lines.filter(line -> line.startsWith("id: ")).findFirst()).contains(ids.get(2));
    }
    assertThat(as("stranger").get(PROD + "/events").code()).isEqualTo(404);
  }

  @Test
  @Order(6)
  void a_new_kubeconfig_is_tested_before_it_replaces_the_old_one() throws IOException {
    JsonNode clusters = OnboardedWorld.parsed(onboarded.request("any")).path("clusters");
    String primary = clusters.at("/primary/kubeconfig").asText();
    String dr = clusters.at("/dr/kubeconfig").asText();
    Answer wrongCluster = rotate("primary-kubeconfig", dr);
    assertThat(wrongCluster.code()).isEqualTo(422);
    assertThat(wrongCluster.text()).contains("not to the cluster recorded in the ProtectionZone");
    Answer wrongKey =
        rotate("primary-kubeconfig", withUser(primary, "client-certificate-data", "AAAA"));
    assertThat(wrongKey.code()).isEqualTo(422);
    Answer unknown = rotate("primary-kubeconfig", withUser(primary, "token", MARKER));
    assertThat(unknown.text()).contains("rejected the credential");
    assertThat(rotate("primary-kubeconfig", primary).code()).isEqualTo(200);
    in.primary.apply(failover(CANONICAL, "production", "back-again", "group-1", "primary"));
    completes(in.primary, "production", "back-again");
  }

  @Test
  @Order(6)
  @Tag("campaign")
  void without_changes_nothing_is_written_for_ten_minutes() {
    in.isLeftAlone(Duration.ofMinutes(10));
  }

  /** The removal deletes claims, copies and fences of the deployment's groups. Its VMs continue. */
  @Test
  @Order(7)
  void a_deployment_that_is_removed_lets_its_groups_go() throws Exception {
    Stream<String> events = api.follow(PROD + "/events");
    CompletableFuture<String> lastWord =
        CompletableFuture.supplyAsync(
            () -> events.filter(line -> line.startsWith(":")).reduce((_, next) -> next).orElse(""));
    assertThat(api.call("DELETE", PROD, null).code()).isEqualTo(202);
    api.until(PROD, 404);
    assertThat(lastWord)
        .succeedsWithin(TIMEOUT)
        .asString()
        .contains("deployment prod does not exist");
    assertThat(onboarded.kafka("dr-prod.")).isEmpty();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          assertThat(passwordAges()).noneMatch(line -> line.contains("\"prod\""));
          assertThat(PublicOutputs.scrape(in.world.controlPlane(), "/metrics"))
              .doesNotContain("\"prod\"")
              .contains("\"staging\"");
        });
    assertThat(in.quorum.ok("get", "groupownerships", "-A", "-o", "name"))
        .doesNotContain("production");
    String vm = in.primary.ok("get", "vm", "group-1-vm-1", "-n", "production", "-o", "yaml");
    assertThat(vm).doesNotContain("siterecovery.trilio.io/claim");
    assertThat(FailoverWorld.phase(in.primary, "production", "group-1-vm-1")).isEqualTo("Running");
    assertThat(in.dr.ok("get", "vm", "group-1-vm-1", "-n", "production", "--ignore-not-found"))
        .isEmpty();
  }

  /** No metric, event, status, topic, log or answer may contain a credential. */
  @Test
  @Order(8)
  void no_credential_is_shown_anywhere_but_in_secrets() throws Exception {
    Set<String> secrets = PublicOutputs.secrets(in.world);
    assertThat(secrets).hasSizeGreaterThan(15);
    secrets.add(MARKER);
    onboarded.tokens.values().stream().filter(token -> !token.isEmpty()).forEach(secrets::add);
    assertThat(api.heard()).hasSizeGreaterThan(100);
    assertThat(PublicOutputs.thatShow(secrets, in.world, api.heard()))
        .as("searched as well, to see that what is there is found")
        .containsExactly("cluster3 secrets");
  }

  private List<String> passwordAges() throws Exception {
    return PublicOutputs.scrape(in.world.tenantManager(), "/metrics")
        .lines()
        .filter(line -> line.startsWith("site_recovery_kafka_credential_age_seconds{"))
        .toList();
  }

  /** The control plane learns of a cordon by another watch than of an order. */
  private void cordonIsSeen(boolean cordoned) {
    String ready = "{.status.conditions[?(@.type==\"ReadyForFailover\")].message}";
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.primary.field("pg", "group-1", "production", ready),
            message ->
                message.contains(cordoned ? "cordoned (audit)" : "ready for a planned failover"));
  }

  private OnboardingApi as(String role) {
    return api.as(onboarded.tokens.getOrDefault(role, ""));
  }

  /** The same kubeconfig with only this credential. */
  private static String withUser(String kubeconfig, String key, String value) throws IOException {
    JsonNode changed = OnboardedWorld.parsed(kubeconfig);
    ((ObjectNode) changed.at("/users/0/user")).removeAll().put(key, value);
    return changed.toString();
  }

  private Answer rotate(String credential, String kubeconfig) throws IOException {
    ObjectNode body = JSON.createObjectNode();
    body.put("credential", credential).put("kubeconfig", kubeconfig);
    return api.post(PROD + "/credentials:rotate", JSON.writeValueAsString(body));
  }

  private List<String> names(OnboardingApi caller) {
    List<String> names = new ArrayList<>();
    caller
        .get("/deployments")
        .json()
        .path("items")
        .forEach(item -> names.add(item.path("name").asText()));
    return names;
  }
}
