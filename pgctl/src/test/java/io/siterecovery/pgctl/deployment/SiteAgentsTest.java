package io.siterecovery.pgctl.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.FakeClusters;
import io.siterecovery.pgctl.cluster.ApiServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteAgentsTest {

  private static final String SITE = "aaaaaaaaaaaa";

  @Test
  void only_the_cluster_at_the_known_address_gets_its_agents_credential(@TempDir Path folder)
      throws IOException {
    try (FakeClusters clusters = new FakeClusters(folder)) {
      clusters.put(
          "three",
          ResourceKind.SECRET,
          "site-recovery/site-" + SITE + "-agents",
          "data: {user: eA==}");
      assertThat(credentialFor(clusters, "two").at("/data/user").asText()).isEqualTo("eA==");

      clusters
          .put("three", ResourceKind.NAMESPACE, "dr-prod", "{}")
          .withObject("/metadata/annotations")
          .put(ApiGroups.REPLACED_SITES, ReplacedSites.NONE.identified("dr", SITE).annotation());
      String kubeconfig =
          "clusters: [{cluster: {server: '%s/'}}]".formatted(api(clusters, "one").address());
      clusters.put(
          "three",
          ResourceKind.SECRET,
          "dr-prod/dr-kubeconfig",
          "data: {kubeconfig: %s}"
              .formatted(Base64.getEncoder().encodeToString(kubeconfig.getBytes(UTF_8))));

      assertThat(credentialFor(clusters, "one").at("/data/user").asText()).isEqualTo("eA==");
      assertThatThrownBy(() -> credentialFor(clusters, "two")).hasMessageContaining("claims to be");
    }
  }

  private static JsonNode credentialFor(FakeClusters clusters, String cluster) {
    clusters.put(
        cluster,
        Installation.DAEMON_SET,
        "site-recovery/drbd-agent",
        "spec: {template: {spec: {containers: [{env: [{name: SITE_ID, value: %s}]}]}}}"
            .formatted(SITE));
    return SiteAgents.at(api(clusters, cluster))
        .credentialFrom(Installation.ofControlPlane(api(clusters, "three")), Duration.ZERO);
  }

  private static ApiServer api(FakeClusters clusters, String cluster) {
    return clusters.connection().site(cluster).orElseThrow().api();
  }
}
