package io.siterecovery.pgctl.failover.site;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.FakeClusters;
import io.siterecovery.pgctl.SharedCases;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.Overview;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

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

  static Stream<Named<JsonNode>> creation() {
    return SharedCases.of("site-runs.json", "/creation");
  }

  @ParameterizedTest
  @MethodSource("creation")
  void a_failed_request_is_handled_as_in_the_console(JsonNode one) throws IOException {
    try (FakeClusters fake = new FakeClusters(folder)) {
      fake.put(
          "three",
          ResourceKind.PROTECTION_ZONE,
          "dr-prod/prod",
          "spec: {primary: {name: one}, dr: {name: two}}");
      fake.put(
          "two", ResourceKind.PROTECTION_GROUP, "web", "spec: {virtualMachines: [{name: vm}]}");
      Connection clusters = fake.connection();
      Overview overview = new Overview(ClusterSurvey.of(clusters, null));
      FailoverOptions options = new FailoverOptions(clusters);
      SiteCatalog catalog = SiteCatalog.read(overview, options);
      if (one.get("hasPlans").asBoolean()) {
        catalog.add(
            fake.put(
                "three",
                ResourceKind.RECOVERY_PLAN,
                "dr-prod/shop",
                "status: {siteRecovery: {stages: [{name: a, groups: [shop/web]}], approvals: []}}"));
      }
      List<String> names = new CopyOnWriteArrayList<>();
      fake.serve(
          "/three" + ApiServer.path(ResourceKind.RECOVERY_RUN, "dr-prod"),
          exchange -> answer(exchange, one, names));

      SiteRun.Started started =
          new SiteRun(options, catalog)
              .start(
                  Map.of(
                      overview.groups().getFirst(),
                      new FailoverRequest("dr", true, false, false, false, null)));

      assertThat(
              !started.runs().isEmpty()
                  ? "Created"
                  : started.uncertain().isEmpty() ? "SingleFailovers" : "Uncertain")
          .isEqualTo(one.get("outcome").asText());
      assertThat(names).hasSize(one.get("creates").size()).containsOnly(names.getFirst());
    }
  }

  private static void answer(HttpExchange exchange, JsonNode one, List<String> names)
      throws IOException {
    try (exchange) {
      int code = one.get("read").asInt();
      if (exchange.getRequestMethod().equals("POST")) {
        code = one.get("creates").path(names.size()).asInt();
        names.add(
            ResourceJson.mapper()
                .readTree(exchange.getRequestBody())
                .at("/metadata/name")
                .asText());
      }
      if (code != 0) {
        FakeClusters.respond(
            exchange,
            code,
            ResourceJson.mapper()
                .createObjectNode()
                .put("message", code == 409 ? "it already exists" : "failed"));
      }
    }
  }

  static Stream<Named<JsonNode>> splitting() {
    return SharedCases.of("site-runs.json", "/splitting");
  }

  @ParameterizedTest
  @MethodSource("splitting")
  void a_large_site_is_split_as_in_the_console(JsonNode one) {
    List<Optional<String>> plans = new ArrayList<>();
    for (JsonNode some : one.get("groups")) {
      int count = some.path("plans").asInt();
      for (int i = 0; i < some.get("count").asInt(); i++) {
        plans.add(count == 0 ? Optional.empty() : Optional.of("plan-" + i % count));
      }
    }
    assertThat(SiteRun.split(IntStream.range(0, plans.size()).boxed().toList(), plans::get))
        .map(List::size)
        .containsExactlyElementsOf(one.get("runs").valueStream().map(JsonNode::asInt).toList());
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
      fake.acceptsCreates = false;
      Connection clusters = fake.connection();
      Overview overview = new Overview(ClusterSurvey.of(clusters, null));
      FailoverOptions options = new FailoverOptions(clusters);
      FailoverRequest request = new FailoverRequest("dr", true, false, false, false, null);
      assertThat(
              new SiteRun(options, SiteCatalog.read(overview, options))
                  .start(Map.of(overview.groups().getFirst(), request)))
          .isEqualTo(new SiteRun.Started(Map.of(), List.of()));
      assertThat(fake.printed()).isEmpty();
      return requested.stream().filter(path -> path.endsWith("/recoveryruns")).toList();
    }
  }
}
