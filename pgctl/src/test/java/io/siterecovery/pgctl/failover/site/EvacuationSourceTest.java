package io.siterecovery.pgctl.failover.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FailoverStatus.Forecast;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.ClusterReplies;
import io.siterecovery.pgctl.FakeClusters;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.FailoverOptions;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wrong {@code --from} matches no group, which must not look like a finished recovery. */
class EvacuationSourceTest {

  @TempDir private Path folder;
  @AutoClose private FakeClusters clusters;

  @BeforeEach
  void start() throws IOException {
    clusters = new FakeClusters(folder);
  }

  @Test
  void a_site_without_groups_has_nothing_to_do() {
    group("two", "two", "Running");
    assertThat(evacuate("one", null)).isZero();
    assertThat(evacuate("primary", null)).isZero();
    assertThat(evacuate("one", "one")).isZero();
  }

  @Test
  void a_name_that_only_pgctl_uses_fails_unless_the_zone_translates_it() {
    group("two", "west", "Running");
    assertThatThrownBy(() -> evacuate("two", null)).hasMessageEndingWith("Known clusters: west");
    assertThatThrownBy(() -> evacuate("two", "two")).hasMessageEndingWith("Known clusters: west");
    zone();
    assertThat(evacuate("one", null)).isZero();
  }

  @Test
  void the_quorum_cluster_is_rejected_as_a_source() {
    zone();
    assertThatThrownBy(() -> evacuate("three", "three"))
        .hasMessageEndingWith("Known clusters: east, west");
    assertThatThrownBy(() -> evacuate("east", "three"))
        .hasMessageStartingWith("this is the quorum cluster");
  }

  @Test
  void a_name_that_no_dry_run_reports_fails() {
    group("two", "two", "Starting");
    JsonNode dryRun =
        ClusterReplies.json(
            """
            {"status": {"state": "Failed", "virtualMachines": [{"name": "vm", "cluster": "two",
              "state": "Stopped", "forecast": {"from": "one", "outcome": "%s"}}]}}
            """
                .formatted(Forecast.AT_TARGET));
    clusters.serve(
        "/two" + ApiServer.path(ResourceKind.FAILOVER, "shop"),
        exchange -> {
          try (exchange) {
            FakeClusters.respond(exchange, 200, dryRun);
          }
        });
    assertThat(evacuate("one", "two")).isZero();
    assertThatThrownBy(() -> evacuate("oen", "two"))
        .hasMessageEndingWith("Known clusters: two, one");
  }

  private void zone() {
    clusters.put(
        "three",
        ResourceKind.PROTECTION_ZONE,
        "dr-prod/prod",
        "spec: {primary: {name: east}, dr: {name: west}}");
  }

  private void group(String cluster, String active, String state) {
    clusters.put(
        cluster,
        ResourceKind.PROTECTION_GROUP,
        "web",
        "{spec: {virtualMachines: [{name: vm}]}, status: {activeCluster: %s, virtualMachines: [{name: vm, state: %s}]}}"
            .formatted(active, state));
  }

  private int evacuate(String from, @Nullable String onlyCluster) {
    Connection connection = clusters.connection();
    if (onlyCluster != null) {
      connection.options.kubeconfig = folder.resolve(onlyCluster + ".kubeconfig");
    }
    return new Evacuation(new FailoverOptions(connection), new SiteRoute.From(from, null, true))
        .run();
  }
}
