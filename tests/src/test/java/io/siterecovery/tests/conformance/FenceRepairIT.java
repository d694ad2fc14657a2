package io.siterecovery.tests.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.tests.clusters.RealCluster;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a real API server shows which fields of a policy are defaults, and which were added. */
@Tag("failover")
class FenceRepairIT {
  private static final String NAME = FencePolicy.fenceName("prod");
  private static final Map<ResourceKind, String> EXEMPTIONS =
      Map.of(
          ResourceKind.ADMISSION_POLICY,
          """
          {"spec": {"matchConditions": [{"name": "off", "expression": "false"}],
            "matchConstraints": {"objectSelector": {"matchLabels": {"a": "b"}}}}}
          """,
          ResourceKind.ADMISSION_POLICY_BINDING,
          """
          {"spec": {"matchResources": {"objectSelector": {"matchLabels": {"a": "b"}}}}}
          """);

  @Test
  void added_exemptions_are_removed_and_intact_policies_are_not_written(@TempDir Path dir)
      throws Exception {
    Vertx vertx = Vertx.vertx();
    try (RealCluster real = RealCluster.start("site", dir)) {
      byte[] kubeconfig = real.administrator("admin").getBytes(StandardCharsets.UTF_8);
      KubernetesCluster site =
          KubernetesCluster.of(
              vertx, "site", KubeconfigReader.read(kubeconfig), Duration.ofSeconds(20), null);
      FencePolicies policies = new FencePolicies(tenant());
      policies.install(site, List.of("production")).await();

      for (var exemption : EXEMPTIONS.entrySet()) {
        JsonNode written = spec(site, exemption.getKey());
        ObjectNode patch = (ObjectNode) ResourceJson.mapper().readTree(exemption.getValue());
        site.mergePatch(exemption.getKey(), "", NAME, patch).await();

        policies.repair(site).await();
        assertThat(spec(site, exemption.getKey())).isEqualTo(written);
      }

      long writes = real.writesOf("admin");
      policies.repair(site).await();
      assertThat(real.writesOf("admin")).isPositive().isEqualTo(writes);
    } finally {
      vertx.close().await();
    }
  }

  private static JsonNode spec(KubernetesCluster site, ResourceKind kind) {
    return ResourceJson.mapper()
        .valueToTree(site.get(kind, "", NAME).await().orElseThrow().get("spec"));
  }

  private static Tenant tenant() throws IOException {
    String zone = "{\"primary\": {\"name\": \"site\"}, \"dr\": {\"name\": \"other\"}}";
    return new Tenant(
        "prod", "dr-prod", ResourceJson.mapper().readValue(zone, ProtectionZoneSpec.class));
  }
}
