package io.siterecovery.failover.status;

import static io.siterecovery.failover.SampleServices.answering;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.state;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks which verdicts on the site {@code east} are written while heartbeats come and go. */
class ZonesTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final ManualTime time = new ManualTime(START);
  private final TenantView view = new TenantView(_ -> {});
  private final List<String> verdicts = new ArrayList<>();
  private int version = 1;
  private Map<String, String> stored = Map.of();
  private boolean isListed = true;

  @Test
  void agents_that_resume_reporting_are_noticed_after_all_had_stopped() {
    start(true);
    heartbeatFor(2, "east", "west");
    heartbeatFor(20);
    assertThat(verdicts).endsWith("AgentsDown");

    heartbeatFor(4, "east", "west");

    assertThat(verdicts).endsWith("AgentsDown", "Healthy");
  }

  @Test
  void a_lost_site_becomes_unknown_only_if_the_other_site_stops_reporting() {
    cut();
    start(false);
    heartbeatFor(10, "west");
    assertThat(verdicts).endsWith("SiteDown");

    heartbeatFor(4);
    heartbeatFor(10, "west");
    assertThat(verdicts).containsExactly("Healthy", "Unknown", "SiteDown");

    heartbeatFor(10);
    assertThat(verdicts).endsWith("SiteDown", "Unknown");
  }

  @Test
  void a_new_instance_leaves_the_status_alone_while_it_lists_a_site_but_not_for_long() {
    stored = Map.of("reportedAt", START.toString());
    isListed = false;
    start(true);
    heartbeatFor(8, "east", "west");
    assertThat(verdicts).isEmpty();
    heartbeatFor(6, "east", "west");
    assertThat(verdicts).containsExactly("Healthy");
  }

  private void start(boolean eastReachable) {
    view.apply(
        new FactKey(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE.qualified(), "dr-prod", "prod"),
        ResponseFacts.customResource(zone(stored)));
    view.apply(
        FactKey.reachability("east"),
        new ReachabilityFact(eastReachable, isListed, START, "east", ""));
    view.apply(FactKey.reachability("west"), new ReachabilityFact(true, true, START, "west", ""));
    heartbeatFor(1, "east", "west");
    KubernetesApi quorum =
        answering(
            KubernetesApi.class,
            (method, arguments) ->
                switch (method) {
                  case "patchStatus" -> accept((JsonPatch) arguments[3]);
                  case "credentialExpiry" -> Optional.empty();
                  default -> Future.succeededFuture();
                });
    new Zones(SampleServices.of(view, quorum, new Decisions.Core(), time))
        .changed(ChangeBatch.EVERYTHING);
  }

  private void cut() {
    DrbdResourceState reported =
        peer(state("west", "east"), p -> peer(p, ConnectionState.CONNECTING, Role.UNKNOWN, 0L));
    view.applyDrbd(
        "west",
        "west",
        reported.resource(),
        new RoutedDrbdState("west", "west", 1, START, reported));
  }

  /** Each site has one node, of the same name. */
  private void heartbeatFor(int seconds, String... sites) {
    for (int i = 0; i < seconds; i++) {
      for (String site : sites) {
        RoutedBeat heartbeat = new RoutedBeat(1, time.instant(), "run-1", 1, true, null);
        view.applyHeartbeats(new RoutedBeats(site, site, Map.of(site, heartbeat)));
      }
      time.pass(Duration.ofSeconds(1));
    }
  }

  private Future<GenericKubernetesResource> accept(JsonPatch patch) {
    JsonNode status = patch.toJson().at("/1/value");
    String verdict = status.at("/sites/0/verdict").asText();
    if (verdicts.isEmpty() || !verdicts.getLast().equals(verdict)) {
      verdicts.add(verdict);
    }
    return Future.succeededFuture(zone(ResourceJson.mapper().convertValue(status, Map.class)));
  }

  private GenericKubernetesResource zone(Map<?, ?> status) {
    GenericKubernetesResource zone = new GenericKubernetesResource();
    zone.setMetadata(
        new ObjectMetaBuilder()
            .withUid("uid")
            .withResourceVersion(String.valueOf(++version))
            .withGeneration(1L)
            .withCreationTimestamp(START.toString())
            .build());
    zone.setAdditionalProperty("status", status);
    return zone;
  }
}
