package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.crd.Crd;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.tenants.adapter.DeletionEvents;
import io.siterecovery.tenants.adapter.SiteLeftovers;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deployment was removed while its control plane could not release its groups. */
@Tag("onboarding")
class SiteLeftoversIT {

  @TempDir Path dir;

  @Test
  void nothing_of_it_stays_on_a_site_and_groups_say_that_nothing_protects_them() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (KubernetesApiServer server =
        KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("site", dir, 0))) {
      String kubeconfig = server.kubeconfig("account", "system:masters");
      WorkloadPlayers.installCrds(kubeconfig);
      try (KubernetesCluster site =
          KubernetesCluster.of(
              vertx,
              "site",
              KubeconfigReader.read(kubeconfig.getBytes(StandardCharsets.UTF_8)),
              Duration.ofSeconds(30),
              null)) {
        for (Crd crd : Crd.ALL) {
          create(site, ResourceKind.CUSTOM_RESOURCE_DEFINITION, crd.toJson());
        }
        leaveTraces(site);
        get(vertx.deployVerticle(removal(site), onVirtualThread()));
        examine(site);
        int policies = FencePolicy.of("gone", List.of(), "", "cluster1").size();
        soon()
            .untilAsserted(() ->
                assertThat(get(site.list(ResourceKind.EVENT, "default", (String) null)))
                    .hasSize(policies)
                    .allMatch(event ->
                        KubernetesJson.tree(event)
                            .path("message")
                            .asText()
                            .startsWith("Deleted ValidatingAdmissionPolicy")));
        get(vertx.deployVerticle(removal(site), onVirtualThread()));
      }
    } finally {
      get(vertx.close());
    }
  }

  private static void leaveTraces(KubernetesCluster site) throws Exception {
    create(
        site,
        ResourceKind.CONFIG_MAP,
        "{metadata: {name: site-recovery-fence, namespace: default}, data: {web:"
            + " gone/g/3/1, other: present/g/1/1}}");
    create(
        site,
        ResourceKind.VIRTUAL_MACHINE,
        "{metadata: {name: web, namespace: default, annotations:"
            + " {siterecovery.trilio.io/claim: gone/g/3/1}}, spec: {running: false,"
            + " template: {spec: {domain: {devices: {}}}}}}");
    create(
        site,
        ResourceKind.PROTECTION_GROUP,
        "{metadata: {name: g, namespace: default, finalizers:"
            + " [siterecovery.trilio.io/protected]}, spec: {virtualMachines: [{name:"
            + " web}]}}");
    ObjectNode status = KubernetesJson.mapper().createObjectNode();
    status.putObject("status").put("state", "Active").put("replicationHealth", "Healthy");
    get(site.mergePatchStatus(ResourceKind.PROTECTION_GROUP, "default", "g", status));
    for (FencePolicy.PolicyObject policy :
        FencePolicy.of("gone", List.of("default"), "another-account", "cluster1")) {
      create(site, policy.kind(), policy.object());
    }
  }

  private static void examine(KubernetesCluster site) throws Exception {
    for (FencePolicy.PolicyObject policy : FencePolicy.of("gone", List.of(), "", "cluster1")) {
      String name = policy.object().at("/metadata/name").asText();
      assertThat(get(site.get(policy.kind(), "", name))).isEmpty();
    }
    assertThat(read(site, ResourceKind.CONFIG_MAP, ApiGroups.FENCE).path("data").toString())
        .isEqualTo("{\"other\":\"present/g/1/1\"}");
    assertThat(read(site, ResourceKind.VIRTUAL_MACHINE, "web").toString()).doesNotContain("gone/");
    JsonNode group = read(site, ResourceKind.PROTECTION_GROUP, "g");
    assertThat(group.at("/metadata/finalizers")).isEmpty();
    assertThat(group.at("/status/state").asText()).isEqualTo("Failed");
    assertThat(group.at("/status/replicationHealth").asText()).isEqualTo("Unknown");
    assertThat(group.at("/status/conditions/0/message").asText())
        .startsWith("this group is no longer protected");
  }

  private static VerticleBase removal(KubernetesCluster site) {
    return new VerticleBase() {
      @Override
      public Future<?> start() {
        new SiteLeftovers(site, "gone", List.of("default"))
            .remove(Instant.now(), new DeletionEvents(site, "default", Clock.systemUTC()));
        return Future.succeededFuture();
      }
    };
  }

  private static DeploymentOptions onVirtualThread() {
    return new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
  }

  private static JsonNode read(KubernetesCluster site, ResourceKind kind, String name)
      throws Exception {
    return KubernetesJson.tree(get(site.get(kind, "default", name)).orElseThrow());
  }

  private static void create(KubernetesCluster site, ResourceKind kind, String yaml)
      throws Exception {
    TwoSites.apply(site, kind, yaml);
  }

  private static void create(KubernetesCluster site, ResourceKind kind, ObjectNode object)
      throws Exception {
    get(site.create(kind, KubernetesJson.object(object)));
  }
}
