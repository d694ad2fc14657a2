package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import io.siterecovery.tests.failover.OnboardingApi.Answer;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Deployments that are ordered, changed and removed while others continue. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("onboarding")
class OnboardedDeploymentsE2E {

  private static final String HAS = "jsonpath={.status.namespaces}";

  @RegisterExtension static final SharedWorld<OnboardedWorld> WORLD = Worlds.onboarded();

  private final OnboardedWorld onboarded;
  private final FailoverWorld in;
  private final OnboardingApi api;

  OnboardedDeploymentsE2E(OnboardedWorld shared) {
    onboarded = shared;
    in = shared.in;
    api = shared.api;
  }

  @Test
  @Order(1)
  void whenever_the_tenant_manager_is_killed_the_end_is_the_same() throws Exception {
    comesAndGoes(1);
  }

  @Test
  @Order(2)
  @Tag("campaign")
  void however_often_it_is_killed() throws Exception {
    for (int round = 0; round < 5; round++) {
      comesAndGoes(5);
    }
  }

  /** Kills the processes repeatedly while a deployment is created and removed. */
  private void comesAndGoes(int kills) throws Exception {
    String request = onboarded.request("third");
    assertThat(api.post("/deployments", request, "Idempotency-Key", "k1").code()).isEqualTo(202);
    for (int kill = 0; kill < kills; kill++) {
      killTenantManager(() -> api.get("/deployments/third").at("/phase").equals("Active"));
    }
    api.untilPhase("third", "Active");
    assertThat(api.post("/deployments", request, "Idempotency-Key", "k1").code()).isEqualTo(202);
    assertThat(
            api.post("/deployments", onboarded.request("fourth"), "Idempotency-Key", "k1").code())
        .isEqualTo(422);
    assertThat(onboarded.kafka("dr-third.")).anyMatch(name -> name.startsWith("topic dr-third."));

    assertThat(api.call("DELETE", "/deployments/third", null).code()).isEqualTo(202);
    for (int kill = 0; kill < kills; kill++) {
      killTenantManager(() -> api.get("/deployments/third").code() == 404);
    }
    api.until("/deployments/third", 404);
    await()
        .atMost(TIMEOUT)
        .until(() -> in.quorum.ok("get", "ns", "dr-third", "--ignore-not-found").isEmpty());
    assertThat(onboarded.kafka("dr-third.")).isEmpty();
  }

  /** No claim, copy, fence or admission policy of the first deployment may obstruct the second. */
  @Test
  @Order(3)
  void a_namespace_that_changes_hands_is_protected_by_its_new_deployment() {
    in.primary.apply(group(CANONICAL, "staging", "web-tier", "web-vm-1", "web-vm-2"));
    healthy(in.primary, "staging", "web-tier");
    hasOnly("other");
    for (Kubectl site : List.of(in.primary, in.dr)) {
      assertThat(site.ok("get", "vm", "-n", "staging", "-o", "yaml"))
          .doesNotContain("claim: staging/");
      assertThat(site.ok("get", "validatingadmissionpolicy", "-o", "yaml"))
          .doesNotContain("- staging\n");
    }
    String request = onboarded.request("heir").replace("[\"heir\"]", "[\"staging\"]");
    assertThat(api.post("/deployments", request).code()).isEqualTo(202);
    api.untilPhase("heir", "Active");
    await()
        .atMost(TIMEOUT)
        .until(() ->
            in.primary
                .ok("get", "vm", "web-vm-1", "-n", "staging", "-o", "yaml")
                .contains("claim: heir/"));
    healthy(in.primary, "staging", "web-tier");
    in.primary.apply(failover(CANONICAL, "staging", "heirs-move", "web-tier", "dr"));
    completes(in.primary, "staging", "heirs-move");
    in.primary.apply(failover(CANONICAL, "staging", "heirs-return", "web-tier", "primary"));
    completes(in.primary, "staging", "heirs-return");
    assertThat(api.call("DELETE", "/deployments/heir", null).code()).isEqualTo(202);
    api.until("/deployments/heir", 404);
    hasOnly("staging");
  }

  /** Waits until the deployment staging has only this namespace. */
  private void hasOnly(String namespace) {
    String change = "{\"namespaces\": [\"" + namespace + "\"]}";
    Answer given = api.call("PATCH", "/deployments/staging", change);
    assertThat(given.code()).as(given.text()).isEqualTo(200);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            in.quorum
                .ok("get", "pz", "staging", "-n", "dr-staging", "-o", HAS)
                .matches("\\[\"[^/]*/" + namespace + "\",\"[^/]*/" + namespace + "\"]"));
  }

  @Test
  @Order(4)
  void a_deployment_that_is_made_of_objects_is_one_like_any_other() {
    in.quorum.apply(
        """
        apiVersion: v1
        kind: Namespace
        metadata:
          name: dr-git
          labels: {siterecovery.trilio.io/deployment: git}
          annotations: {siterecovery.trilio.io/allowed-cidrs: 127.0.0.0/8}
        """);
    for (String secret : List.of("primary-kubeconfig", "dr-kubeconfig")) {
      in.quorum.apply(
          in.quorum
              .ok("get", "secret", secret, "-n", "dr-prod", "-o", "yaml")
              .replace("namespace: dr-prod", "namespace: dr-git")
              .replaceAll("(?m)^  (uid|resourceVersion|creationTimestamp): .*$", ""));
    }
    in.quorum.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: ProtectionZone
        metadata: {name: git, namespace: dr-git}
        spec:
          primary: {name: here}
          dr: {name: there}
          namespaces: [git]
        """);
    await()
        .atMost(TIMEOUT)
        .until(() -> api.get("/deployments/git").text().contains("PreflightPassed"));
    assertThat(api.get("/deployments/git").at("/phase")).isEqualTo("Observing");
    assertThat(api.get("/deployments/git").at("/message"))
        .contains("here: drbd: DRBD 9.3.3 can lose acknowledged writes", "acceptedDrbdVersions");
    assertThat(
            api.call("PATCH", "/deployments/git", "{\"acceptedDrbdVersions\": [\"any\"]}").text())
        .contains("such as 9.3.3");
    assertThat(
            api.call("PATCH", "/deployments/git", "{\"acceptedDrbdVersions\": [\"9.3.3\"]}")
                .at("/acceptedDrbdVersions/0"))
        .isEqualTo("9.3.3");
    api.untilPhase("git", "Active");
    asksForWhatIsAnothers();
    in.quorum.ok("delete", "pz", "git", "-n", "dr-git", "--timeout=300s");
    api.until("/deployments/git", 404);
    assertThat(in.quorum.ok("get", "ns", "dr-git", "-o", "name")).contains("dr-git");
    assertThat(in.quorum.ok("get", "secret", "-n", "dr-git", "-o", "name"))
        .doesNotContain("kafka-");
    await().atMost(TIMEOUT).until(() -> onboarded.kafka("dr-git.").isEmpty());
  }

  /**
   * Requests objects of another deployment by the API and by kubectl. The refusal must not reveal
   * its name.
   */
  private void asksForWhatIsAnothers() {
    // The control plane grants namespaces after the deployment is Active.
    await().atMost(TIMEOUT).until(() -> grantedToGit().contains("/git"));
    String greedy = "{\"namespaces\": [\"git\", \"production\"]}";
    Answer refused = api.call("PATCH", "/deployments/git", greedy);
    assertThat(refused.code()).isEqualTo(422);
    assertThat(refused.text()).contains("namespace production of cluster here");
    String desired = "{\"spec\": " + greedy + "}";
    in.quorum.ok("patch", "pz", "git", "-n", "dr-git", "--type=merge", "-p", desired);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            api.get("/deployments/git")
                .at("/message")
                .contains("namespace production of cluster here"));
    assertThat(grantedToGit()).contains("/git").doesNotContain("/production");
  }

  private String grantedToGit() {
    String granted = "jsonpath={.status.namespaces}";
    return in.quorum.ok("get", "pz", "git", "-n", "dr-git", "-o", granted);
  }

  /**
   * The dedicated control plane has the credentials that onboarding created for it, and the rights
   * of deploy/ for its kind.
   */
  @Test
  @Order(5)
  void a_control_plane_of_ones_own_runs_that_deployment_and_no_other() throws Exception {
    in.primary.apply(group(CANONICAL, "staging", "web-tier", "web-vm-1", "web-vm-2"));
    healthy(in.primary, "staging", "web-tier");
    assertThat(runs(in.world.controlPlane())).contains("prod", "staging");
    in.quorum.apply(
        Files.readString(Path.of("..", "deploy", "rbac-dedicated.yaml"))
            .replace("dr-prod", "dr-staging"));
    in.quorum.apply(
        """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: dr-staging, namespace: piraeus-datastore}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: siterecovery-linstor}
        subjects: [{kind: ServiceAccount, name: siterecovery-control-plane, namespace: dr-staging}]
        """);
    ServiceProcess own = in.world.controlPlaneOf("staging", ownCredentials("staging"));
    isolation("staging", "dedicated");
    await().atMost(TIMEOUT).until(() -> runs(own).equals(List.of("staging")));
    assertThat(runs(in.world.controlPlane())).contains("prod").doesNotContain("staging");
    in.primary.apply(failover(CANONICAL, "staging", "by-its-own", "web-tier", "dr"));
    completes(in.primary, "staging", "by-its-own");

    isolation("staging", "pooled");
    await()
        .atMost(TIMEOUT)
        .until(() -> runs(in.world.controlPlane()).containsAll(List.of("prod", "staging")));
    await().atMost(TIMEOUT).until(() -> runs(own).isEmpty());
    own.close();
  }

  private void isolation(String deployment, String word) {
    String change = "{\"isolation\": \"" + word + "\"}";
    assertThat(api.call("PATCH", "/deployments/" + deployment, change).code()).isEqualTo(200);
  }

  /** The deployments that a control plane reports as running; empty while it does not answer. */
  private static List<String> runs(ServiceProcess controlPlane) throws Exception {
    try {
      JsonNode tenants =
          OnboardedWorld.parsed(PublicOutputs.scrape(controlPlane, "/readyz")).path("tenants");
      return tenants.valueStream().map(JsonNode::asText).toList();
    } catch (ConnectException notYet) {
      return List.of();
    }
  }

  private Map<String, String> ownCredentials(String deployment) throws IOException {
    String namespace = "dr-" + deployment;
    String account = "system:serviceaccount:" + namespace + ":siterecovery-control-plane";
    Path kubeconfig = in.world.kubeconfig("cluster3").resolveSibling(namespace + ".kubeconfig");
    Files.writeString(
        kubeconfig, in.world.apiServer("cluster3").kubeconfig(account, "system:serviceaccounts"));
    JsonNode login =
        OnboardedWorld.parsed(
                in.quorum.ok("get", "secret", "kafka-controller", "-n", namespace, "-ojson"))
            .path("data");
    return Map.of(
        "SITE_RECOVERY_QUORUM_KUBECONFIG",
        kubeconfig.toString(),
        "SITE_RECOVERY_KAFKA_USER",
        OnboardedWorld.decoded(login.path("user").asText()),
        "SITE_RECOVERY_KAFKA_PASSWORD",
        OnboardedWorld.decoded(login.path("password").asText()));
  }

  /**
   * Kills it after the next write to the quorum cluster, so that each kill interrupts another step.
   */
  private void killTenantManager(BooleanSupplier finished) {
    long pid = in.world.tenantManager().pid();
    KubernetesApiServer quorum = in.world.apiServer("cluster3");
    long since = System.nanoTime();
    await()
        .atMost(TIMEOUT)
        .until(() -> quorum.history().getLast().nanoTime() > since || finished.getAsBoolean());
    ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    await().atMost(TIMEOUT).until(() -> in.world.tenantManager().pid() != pid);
    await().atMost(TIMEOUT).until(() -> api.get("/deployments").code() == 200);
  }
}
