package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import io.siterecovery.tests.failover.OnboardingApi.Answer;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The administrator of prod has the shipped role, and shares both clusters with staging. */
@Tag("onboarding")
class TenantIsolationE2E {

  private static final String PROD = "/deployments/prod";
  private static final Pattern ADDRESS = Pattern.compile("(https://127\\.0\\.0\\.1:)(\\d+)");

  @RegisterExtension static final SharedWorld<OnboardedWorld> WORLD = Worlds.onboarded().spoiling();

  private final Vertx vertx = Vertx.vertx();
  private final OnboardedWorld onboarded;
  private final FailoverWorld in;
  private final OnboardingApi platform;
  private final OnboardingApi tenant;

  TenantIsolationE2E(OnboardedWorld shared) {
    onboarded = shared;
    in = shared.in;
    platform = shared.api;
    tenant = platform.as(Objects.requireNonNull(shared.tokens.get("tenant-admin")));
    platform.untilPhase("prod", "Active");
    platform.untilPhase("staging", "Active");
  }

  @AfterEach
  void stopRelays() {
    vertx.close().await();
  }

  @Test
  void only_the_platform_gives_a_deployment_another_namespace() {
    ObjectNode change = JsonNodeFactory.instance.objectNode();
    change.set("namespaces", platform.get(PROD).json().path("namespaces"));
    String own = change.toString();
    change.withArray("namespaces").add("payroll");

    Answer refused = tenant.call("PATCH", PROD, change.toString());
    assertThat(refused.code()).as(refused.text()).isEqualTo(403);
    assertThat(refused.text()).contains("payroll");

    assertThat(platform.call("PATCH", PROD, change.toString()).code()).isEqualTo(200);
    assertThat(tenant.call("PATCH", PROD, own).code()).isEqualTo(200);
  }

  @Test
  void the_port_of_the_api_does_not_name_the_other_deployments() throws Exception {
    assertThat(tenant.get("/deployments").text()).contains("prod").doesNotContain("staging");
    ServiceProcess api = in.world.tenantManager();
    assertThat(PublicOutputs.scrape(api.metricsPort(), "/metrics")).contains("staging");
    for (String path : List.of("/metrics", "/readyz", "/healthz")) {
      assertThat(PublicOutputs.scrape(api.port(), path)).as(path).doesNotContain("staging");
    }
  }

  @Test
  void only_the_platform_moves_a_site_to_another_address() throws IOException {
    String direct = order("unused").at("/clusters/primary/kubeconfig").asText();

    Answer refused = rotate(tenant, throughRelay(direct));
    assertThat(refused.code()).as(refused.text()).isEqualTo(403);
    assertThat(rotate(tenant, direct).code()).isEqualTo(200);

    assertThat(rotate(platform, throughRelay(direct)).code()).isEqualTo(200);
    assertThat(rotate(platform, direct).code()).isEqualTo(200);
  }

  @Test
  void a_server_that_claims_to_be_the_cluster_of_others_learns_nothing_about_it() throws Exception {
    ObjectNode order = order("impostor");
    ObjectNode primary = order.withObject("/clusters/primary");
    String direct = primary.path("kubeconfig").asText();
    primary.put("kubeconfig", throughRelay(direct));
    assertThat(platform.post("/deployments", order.toString()).code()).isEqualTo(202);

    String impostor = "/deployments/impostor";
    await().atMost(TIMEOUT).until(() -> platform.get(impostor).text().contains("PreflightPassed"));
    assertThat(platform.get(impostor).at("/message")).contains("at another address");
    JsonNode findings = platform.get(impostor + "/preflight").json().at("/clusters/0/findings");
    assertThat(findings.toString()).doesNotContain("reporting", "prod", "staging");
    await().atMost(TIMEOUT).until(() -> readiness().contains("has not been verified"));
    assertThat(readiness("/tenants")).doesNotContain("impostor");

    // Without a clusterId, the control plane asks the server itself.
    String withoutId = "{\"spec\": {\"primary\": {\"clusterId\": null}}}";
    in.quorum.ok("patch", "pz", "impostor", "-n", "dr-impostor", "--type=merge", "-p", withoutId);
    await()
        .atMost(TIMEOUT)
        .until(() -> readiness().contains("claims to be a cluster of another deployment"));

    ObjectNode corrected = rotation(direct);
    assertThat(platform.post(impostor + "/credentials:rotate", corrected.toString()).code())
        .isEqualTo(200);
    platform.untilPhase("impostor", "Active");
    await().atMost(TIMEOUT).until(() -> !readiness().contains("another deployment"));
    assertThat(platform.call("DELETE", impostor, null).code()).isEqualTo(202);
    platform.until(impostor, 404);
  }

  @Test
  void a_setting_that_the_api_refuses_is_reported_when_it_comes_from_git() throws Exception {
    String staging = "/deployments/staging";
    Answer refused = platform.call("PATCH", staging, "{\"limits\": {\"group\": 5}}");
    assertThat(refused.at("/detail")).startsWith("limits.group is an unknown field");

    setLimits("{\"group\": 5}");
    await()
        .atMost(TIMEOUT)
        .until(() -> platform.get(staging).at("/message").contains(refused.at("/detail")));
    assertThat(platform.get(staging + "/preflight").text())
        .contains("\"passed\":false", "limits.group");

    setLimits("{\"groups\": 5");
    await().atMost(TIMEOUT).until(() -> platform.get(staging).at("/message").contains("not JSON"));
    assertThat(readiness()).doesNotContain("limits");
    assertThat(readiness("/tenants")).contains("staging");

    setLimits("{\"groups\": 5}");
    await().atMost(TIMEOUT).until(() -> platform.get(staging).at("/message").isEmpty());

    // The control plane enforces only what the annotation sets, so the API neither shows nor adds
    // more.
    assertThat(platform.get(staging).json().path("limits")).hasToString("{\"groups\":5}");
    Answer changed = platform.call("PATCH", staging, "{\"limits\": {\"failoversAtOnce\": 3}}");
    assertThat(changed.json().path("limits")).hasToString("{\"groups\":5,\"failoversAtOnce\":3}");
  }

  private void setLimits(String json) {
    in.quorum.ok(
        "annotate", "ns", "dr-staging", "--overwrite", "siterecovery.trilio.io/limits=" + json);
  }

  private String readiness() throws Exception {
    return readiness("");
  }

  private String readiness(String part) throws Exception {
    return OnboardedWorld.parsed(PublicOutputs.scrape(in.world.controlPlane(), "/readyz"))
        .at(part)
        .toString();
  }

  private ObjectNode order(String name) throws IOException {
    return OnboardedWorld.parsed(onboarded.request(name));
  }

  private static Answer rotate(OnboardingApi caller, String kubeconfig) {
    return caller.post(PROD + "/credentials:rotate", rotation(kubeconfig).toString());
  }

  private static ObjectNode rotation(String kubeconfig) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("credential", "primary-kubeconfig")
        .put("kubeconfig", kubeconfig);
  }

  /**
   * The kubeconfig of a server at another address that gives the same answers as the cluster. No
   * forgery can be more convincing than that.
   */
  private String throughRelay(String kubeconfig) {
    Matcher address = ADDRESS.matcher(kubeconfig);
    assertThat(address.find()).isTrue();
    int target = Integer.parseInt(address.group(2));
    NetClient client = vertx.createNetClient();
    int port =
        vertx
            .createNetServer()
            .connectHandler(caller -> {
              caller.pause();
              client
                  .connect(target, "127.0.0.1")
                  .onSuccess(cluster -> {
                    caller.pipeTo(cluster);
                    cluster.pipeTo(caller);
                  });
            })
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    return address.replaceFirst("$1" + port);
  }
}
