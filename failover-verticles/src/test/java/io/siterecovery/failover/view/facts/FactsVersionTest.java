package io.siterecovery.failover.view.facts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Cached observations are valid while the version of the facts stays the same. */
class FactsVersionTest {

  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  @Test
  void the_facts_version_follows_objects_and_reachability_but_not_heartbeats() {
    TenantView view = new TenantView(_ -> {});
    FactKey site = FactKey.reachability("cluster1");
    view.apply(site, new ReachabilityFact(true, false, NOON, "site", ""));
    long first = view.factsVersion();
    view.apply(site, new ReachabilityFact(true, true, NOON, "site", ""));
    view.applyHeartbeats(new RoutedBeats("cluster1", "site", Map.of()));
    assertThat(view.factsVersion()).isEqualTo(first);

    view.apply(site, new ReachabilityFact(false, true, NOON, "site", ""));
    view.applyDrbd("cluster1", "n1", "r0", null);
    view.apply(
        new FactKey("cluster1", ResourceKind.SECRET.qualified(), "shop", "s"),
        new ConfigurationFact(new ObjectMeta("u", "1", 1, NOON, null, Map.of())));
    assertThat(view.factsVersion()).isEqualTo(first + 3);
  }

  @Test
  void a_renewed_status_of_the_zone_keeps_the_observations_but_a_new_condition_does_not() {
    TenantView view = new TenantView(_ -> {});
    FactKey zone =
        new FactKey(FactKey.QUORUM, ResourceKind.PROTECTION_ZONE.qualified(), "dr-prod", "prod");
    view.apply(zone, zone("1", "reportedAt"));
    long first = view.factsVersion();

    view.apply(zone, zone("2", "reportedAt"));
    assertThat(view.factsVersion()).isEqualTo(first);
    view.apply(zone, zone("3", "conditions"));
    assertThat(view.factsVersion()).isGreaterThan(first);
  }

  private static CustomResourceFact zone(String version, String statusField) {
    return new CustomResourceFact(
        new ObjectMeta("u", version, 1, NOON, null, Map.of()),
        List.of(),
        JsonNodeFactory.instance.objectNode(),
        JsonNodeFactory.instance.objectNode().put(statusField, version));
  }
}
