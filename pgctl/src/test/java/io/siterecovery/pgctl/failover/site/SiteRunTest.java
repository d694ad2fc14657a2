package io.siterecovery.pgctl.failover.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.FakeClusters;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.Overview;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fake clusters answer every create with 404, as an API server without the CRD does. */
class SiteRunTest {

  @TempDir Path folder;

  @Test
  void without_the_crd_no_group_is_taken_and_nothing_fails() throws IOException {
    assertThat(runsRequested("one", "two"))
        .containsExactly(
            "/three/apis/siterecovery.trilio.io/v1alpha1/namespaces/dr-prod/recoveryruns");
  }

  @Test
  void no_run_is_requested_in_a_deployment_of_other_clusters() throws IOException {
    assertThat(runsRequested("paris", "rome")).isEmpty();
  }

  private List<String> runsRequested(String primary, String dr) throws IOException {
    try (FakeClusters fake = new FakeClusters(folder)) {
      fake.put(
          "three",
          ResourceKind.PROTECTION_ZONE,
          "dr-prod/prod",
          "spec: {primary: {name: %s}, dr: {name: %s}}".formatted(primary, dr));
      fake.put(
          "two", ResourceKind.PROTECTION_GROUP, "web", "spec: {virtualMachines: [{name: vm}]}");
      List<String> requested = new CopyOnWriteArrayList<>();
      fake.beforeWrite = requested::add;
      Connection clusters = fake.connection();
      Overview overview = new Overview(ClusterSurvey.of(clusters, null));
      FailoverOptions options = new FailoverOptions(clusters);
      FailoverRequest request = new FailoverRequest("dr", true, false, false, false, null);
      assertThat(
              new SiteRun(options, SiteCatalog.read(overview, options))
                  .start(Map.of(overview.groups().getFirst(), request)))
          .isEmpty();
      assertThat(fake.printed()).isEmpty();
      return requested.stream().filter(path -> path.endsWith("/recoveryruns")).toList();
    }
  }
}
