package io.siterecovery.failover.adapter;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesEvent;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class KubernetesEventsTest {

  @Test
  void steps_of_one_second_are_listed_in_their_order() {
    List<GenericKubernetesResource> reported =
        List.of(
            event("Closing", NOW, 9),
            event("StoppingVMs", NOW.plusMillis(20), 10),
            event("Proving", NOW.plusMillis(20), 11),
            event("Granting", NOW.plusMillis(300), 12));
    assertThat(reported.stream().map(e -> e.getMetadata().getName())).isSorted();
    assertThat(reported.stream().map(e -> InMemoryCluster.text(e, "/eventTime")))
        .startsWith("2026-11-21T10:00:00.000000Z", "2026-11-21T10:00:00.020000Z");
  }

  @Test
  void an_event_with_a_long_message_has_no_exact_time() {
    String all = "é".repeat(600);
    GenericKubernetesResource event = event(all, NOW, 1);
    assertThat(InMemoryCluster.text(event, "/message")).isEqualTo(all);
    assertThat(InMemoryCluster.text(event, "/eventTime")).isEmpty();
    assertThat(InMemoryCluster.text(event, "/lastTimestamp")).isEqualTo(NOW.toString());
  }

  @Test
  void a_long_name_leaves_room_for_the_time() {
    String longest = "x".repeat(253);
    assertThat(about(longest, "").object(NOW, "us", 1).getMetadata().getName()).hasSize(253);
  }

  @Test
  void events_of_different_writers_about_one_object_at_one_time_are_all_kept() {
    InMemoryCluster cluster = new InMemoryCluster("east");
    Ports ports =
        new Ports(
            SampleTenant.between("east", "west"),
            "us",
            cluster,
            cluster,
            cluster,
            SampleServices.answering(EventWriter.class, (_, _) -> null),
            new ManualTime(NOW));
    var zone =
        new KubernetesEvents.InvolvedObject(ResourceKind.PROTECTION_ZONE, "dr-prod", "prod", "uid");

    new KubernetesEvents(ports).write(cluster, zone, "AgentsDown", "east", true, NOW);
    new KubernetesEvents(ports).write(cluster, zone, "AgentsDown", "west", true, NOW);

    assertThat(cluster.list(ResourceKind.EVENT, "dr-prod", (String) null).result())
        .map(event -> InMemoryCluster.text(event, "/message"))
        .containsExactly("east", "west");
  }

  private static GenericKubernetesResource event(String message, Instant at, long count) {
    return about("web", message).object(at, "us", count);
  }

  private static KubernetesEvent about(String name, String message) {
    return new KubernetesEvent(
        ResourceKind.FAILOVER, "dr-prod", name, "uid", "Step", message, false);
  }
}
