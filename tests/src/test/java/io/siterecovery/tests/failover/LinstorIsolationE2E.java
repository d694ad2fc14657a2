package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The disks of prod and staging are on the platform's LINSTOR controller. */
@Tag("linstor")
class LinstorIsolationE2E {

  @RegisterExtension static final SharedWorld<OnboardedWorld> WORLD = Worlds.onboarded().spoiling();

  private final OnboardedWorld onboarded;
  private final FailoverWorld in;
  private final OnboardingApi platform;

  LinstorIsolationE2E(OnboardedWorld shared) {
    onboarded = shared;
    in = shared.in;
    platform = shared.api;
    platform.untilPhase("prod", "Active");
    platform.untilPhase("staging", "Active");
  }

  /** The tenant's own API server claims a node of prod, as it could claim a volume. */
  @Test
  void a_deployment_with_a_cluster_of_its_own_learns_nothing_from_the_controller(@TempDir Path dir)
      throws Exception {
    Vertx vertx = Vertx.vertx();
    try (KubernetesApiServer server =
        KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("own", dir, 0))) {
      String kubeconfig = server.kubeconfig("tenant", "system:masters");
      Kubectl own = new Kubectl(Files.writeString(dir.resolve("own.kubeconfig"), kubeconfig));
      String node = in.primary.ok("get", "nodes", "-o", "jsonpath={.items[0].metadata.name}");
      own.apply(
          "---\n{apiVersion: v1, kind: Node, metadata: {name: %1$s, labels: {linbit.com/hostname: %1$s}}}"
              .formatted(node.strip()));
      own.apply(Files.readString(Path.of("../deploy/linstor/two-sites/storage-class.yaml")));
      ObjectNode order = OnboardedWorld.parsed(onboarded.request("guest"));
      order.withObject("/clusters/primary").put("kubeconfig", kubeconfig);
      assertThat(platform.post("/deployments", order.toString()).code()).isEqualTo(202);
      await()
          .atMost(TIMEOUT)
          .until(() -> platform.get("/deployments/guest").text().contains("PreflightPassed"));

      assertThat(platform.get("/deployments/guest/preflight").text())
          .contains("placement")
          .doesNotContain("1 online");
      assertThat(grant("guest")).isEqualTo("unverified");

      grant("guest", "true");
      assertThat(platform.get("/deployments/guest/preflight").text()).contains("1 online");
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void only_the_platform_lets_a_deployment_copy_disks_there() throws Exception {
    for (String deployment : List.of("prod", "staging")) {
      await().atMost(TIMEOUT).until(() -> grant(deployment).equals("true"));
    }
    grant("prod", "false");
    onboarded.protectGroup();

    in.dr.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: TestFailover
        metadata: {name: denied, namespace: production}
        spec: {protectionGroupRef: {name: group-1}}
        """);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.dr.ok("get", "testfailover", "denied", "-n", "production", "-oyaml"))
                .contains("may not use"));
    assertThat(in.world.linstor().pauses().all()).isEmpty();
    grant("prod", "true");
  }

  private String grant(String deployment) throws Exception {
    return OnboardedWorld.parsed(in.quorum.ok("get", "ns", "dr-" + deployment, "-ojson"))
        .at("/metadata/annotations")
        .path(ApiGroups.PLATFORM_LINSTOR)
        .asText();
  }

  private void grant(String deployment, String value) {
    in.quorum.ok(
        "annotate",
        "ns",
        "dr-" + deployment,
        "--overwrite",
        ApiGroups.PLATFORM_LINSTOR + "=" + value);
  }
}
