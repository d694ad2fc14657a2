package io.siterecovery.platform.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneSpecBuilder;
import io.siterecovery.model.ReplacedSites;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class VerifiedClustersTest {

  private static final String EAST = "eeeeeeeeeeee";
  private static final String WEST = "wwwwwwwwwwww";
  private static final String OWN = "oooooooooooo";

  private final VerifiedClusters clusters = new VerifiedClusters();

  @Test
  void the_cluster_of_another_deployment_is_shared_only_after_a_verification() {
    record("dr-first", EAST, WEST);
    record("dr-second", OWN, "");
    assertThatThrownBy(() -> clusters.foreignTo("dr-second", zone(OWN, WEST + "-rest")))
        .hasMessageStartingWith("west has the clusterId of another deployment's cluster");
    assertThat(clusters.foreignTo("dr-second", zone(OWN, null)))
        .containsExactlyInAnyOrder(EAST, WEST);

    assertThat(record("dr-second", OWN, WEST)).isTrue();
    assertThat(clusters.foreignTo("dr-second", zone(OWN, WEST))).isEmpty();
  }

  @Test
  void deployments_that_are_restored_while_a_shared_site_is_down_still_run() {
    record("dr-first", "", WEST);
    record("dr-second", "", WEST);
    assertThat(clusters.foreignTo("dr-second", zone(EAST, WEST))).isEmpty();
    assertThat(clusters.foreignTo("dr-second", zone(null, WEST))).isEmpty();
  }

  @Test
  void a_removed_deployment_leaves_its_clusters_to_others() {
    record("dr-first", EAST, WEST);
    assertThat(clusters.update("dr-first", null)).isTrue();
    assertThat(clusters.foreignTo("dr-second", zone(EAST, null))).isEmpty();
  }

  private boolean record(String namespace, String primary, String dr) {
    return clusters.update(namespace, new ReplacedSites(primary, dr, List.of()).annotation());
  }

  private static ProtectionZoneSpec zone(@Nullable String primary, @Nullable String dr) {
    return ProtectionZoneSpecBuilder.builder()
        .primary(new ProtectionZoneSpec.Site("east", null, primary))
        .dr(new ProtectionZoneSpec.Site("west", null, dr))
        .build();
  }
}
