package io.siterecovery.failover.pools;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.status.PoolReading;
import io.siterecovery.failover.metrics.PoolMetrics;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.ServiceAnswer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each site has one node of the same name, which also has another tenant's pool. */
class StoragePoolsTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final List<String> SITES = List.of("east", "west");

  private final ManualTime time = new ManualTime(START);
  private final TenantView view = new TenantView(_ -> {});
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final List<String> calls = new ArrayList<>();
  private final Set<String> nodes = new HashSet<>(SITES);
  private final StoragePools pools;
  private List<PoolReading> readings = List.of();
  private long free = 500;
  private long total = 1000;
  private String metadataUsed = "25.00";
  private boolean isDown;

  StoragePoolsTest() {
    InMemoryCluster quorum = new InMemoryCluster("quorum");
    quorum.answer(request -> linstor(request.path()));
    DeploymentServices services = SampleServices.of(view, quorum, new Decisions.Core(), time);
    PoolMetrics metrics =
        new PoolMetrics(
            services.tenant(), new Meters(registry, Map.of(Metric.Label.TENANT, "prod")));
    pools =
        new StoragePools(
            services,
            now -> {
              readings = now;
              metrics.update(now);
            });
    for (String site : SITES) {
      view.applyDrbd(
          site,
          site,
          Fixtures.RESOURCE,
          new RoutedDrbdState(site, site, 1, START, Fixtures.state(site, "peer")));
    }
  }

  @Test
  void only_the_pools_of_the_own_replicas_are_reported_at_both_sites() {
    pass(11);
    assertThat(series())
        .containsOnly(
            Map.entry("primary east mine data", 0.5),
            Map.entry("primary east mine metadata", 0.75),
            Map.entry("dr west mine data", 0.5),
            Map.entry("dr west mine metadata", 0.75));
  }

  @Test
  void pools_with_room_cost_one_request_in_five_minutes_and_low_ones_one_a_minute() {
    pass(11);
    calls.clear();
    pass(600);
    assertThat(calls).hasSize(2).containsOnly("/v1/view/storage-pools?nodes=east&nodes=west");

    metadataUsed = "81,50";
    pass(300);
    calls.clear();
    pass(180);
    assertThat(calls).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"controller", "satellite"})
  void a_failed_read_is_unknown_and_keeps_the_last_figures(String what) {
    free = 30;
    pass(11);
    isDown = what.equals("controller");
    free = 0;
    total = 0;
    pass(180);
    assertThat(series().values()).hasSize(4).allMatch(ratio -> ratio.isNaN());
    assertThat(readings)
        .hasSize(2)
        .allMatch(pool -> pool.space().orElseThrow().freeKib() == 30)
        .allMatch(pool -> pool.failure().orElseThrow().since().equals(START.plusSeconds(70)));
  }

  @Test
  void metadata_that_is_not_reported_is_unknown_beside_known_data() {
    metadataUsed = "";
    pass(11);
    assertThat(readings).hasSize(2).allMatch(pool -> pool.failure().isPresent());
    assertThat(series())
        .containsEntry("dr west mine data", 0.5)
        .containsEntry("dr west mine metadata", Double.NaN);
  }

  @Test
  void a_controller_that_was_never_reached_leaves_each_node_unknown() {
    isDown = true;
    pass(11);
    assertThat(readings)
        .allMatch(pool -> pool.failure().isPresent())
        .extracting(PoolReading::id)
        .containsExactly("east", "west");
  }

  @Test
  void a_node_that_linstor_has_removed_does_not_hide_the_others() {
    pass(11);
    nodes.remove("west");
    free = 100;
    pass(300);
    assertThat(series())
        .containsOnly(
            Map.entry("primary east mine data", 0.1),
            Map.entry("primary east mine metadata", 0.75));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      for (String node : nodes) {
        RoutedBeat heartbeat = new RoutedBeat(1, time.instant(), "run-1", 1, true, null);
        view.applyHeartbeats(new RoutedBeats(node, node, Map.of(node, heartbeat)));
      }
      pools.changed(ChangeBatch.EVERYTHING);
      time.pass(Duration.ofSeconds(1));
    }
  }

  private Map<String, Double> series() {
    return registry.find(Metric.POOL_FREE_RATIO.meterName()).gauges().stream()
        .collect(
            Collectors.toMap(
                gauge ->
                    List.of("site", "node", "pool", "space").stream()
                        .map(gauge.getId()::getTag)
                        .collect(Collectors.joining(" ")),
                gauge -> gauge.value()));
  }

  private ServiceAnswer linstor(String path) {
    calls.add(path);
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    if (isDown || (path.contains("nodes=west") && !nodes.contains("west"))) {
      return new ServiceAnswer(isDown ? 503 : 404, all);
    }
    for (String node : nodes) {
      if (path.startsWith("/v1/view/resources")) {
        ObjectNode replica = all.addObject().put("name", Fixtures.RESOURCE).put("node_name", node);
        replica.putArray("volumes").addObject().put("storage_pool_name", "mine");
      } else {
        List.of("mine", "theirs").forEach(name -> addPool(all, node, name));
      }
    }
    return new ServiceAnswer(200, all);
  }

  private void addPool(ArrayNode all, String node, String name) {
    all.addObject()
        .put("storage_pool_name", name)
        .put("node_name", node)
        .put("provider_kind", "LVM_THIN")
        .put("supports_snapshots", true)
        .put("free_capacity", free)
        .put("total_capacity", total)
        .putObject("props")
        .put("StorDriver/StorPoolName", "vg/" + name)
        .put("StorDriver/internal/lvmthin/thinPoolMetadataPercent", metadataUsed);
  }
}
