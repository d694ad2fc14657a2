package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static io.siterecovery.tests.platform.TwoSites.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.EventType;
import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tests.platform.TwoSites.Reading;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The router passes the reports of node agents to deployments. */
@Tag("watchers")
class DrbdRouterIT extends WatchersScene {

  private long sequence;

  @Test
  void drbd_state_goes_only_to_the_owner_of_the_volume() throws Exception {
    world.deployment("staging", "staging");
    String site = Topics.siteDrbd(world.primary.kubeSystemUid().substring(0, 12));
    volume("pvc-1", "production");
    state(site, "n1", "pvc-1");
    state(site, "n1", "pvc-2");
    heartbeat(site, "n1");
    world.startControlPlane();
    Reading prod = world.read(Topics.drbd("prod"));
    Reading staging = world.read(Topics.drbd("staging"));
    awaitKey(prod, "cluster1/n1/pvc-1");
    soon().until(() -> heartbeatOf(prod) == sequence);
    assertThat(prod.latest()).doesNotContainKey("cluster1/n1/pvc-2");

    volume("pvc-2", "staging");
    awaitKey(staging, "cluster1/n1/pvc-2");
    RoutedDrbdState routed = (RoutedDrbdState) staging.latest().get("cluster1/n1/pvc-2");
    assertThat(routed.offset()).isEqualTo(1);
    assertThat(routed.state().sequence()).isEqualTo(2);

    state(site, "n1", "pvc-2");
    soon()
        .until(() ->
            ((RoutedDrbdState) staging.latest().get("cluster1/n1/pvc-2")).state().sequence()
                == sequence);
    get(world.onPrimary.delete(ResourceKind.PERSISTENT_VOLUME, "", "pvc-2", null));
    soon().until(() -> !staging.latest().containsKey("cluster1/n1/pvc-2"));
    get(
        world
            .events
            .writer()
            .publish(
                site, "n1/pvc-1", null, headers(EventType.DRBD_RESOURCE, "n1/pvc-1", ++sequence)));
    soon().until(() -> !prod.latest().containsKey("cluster1/n1/pvc-1"));
    heartbeat(site, "n1");
    soon().until(() -> heartbeatOf(prod) == sequence);
    assertThat(prod.all()).noneMatch(event -> event.key().contains("pvc-2"));
  }

  @Test
  void a_site_is_listened_to_for_others_when_a_deployment_leaves() throws Exception {
    String site = Topics.siteDrbd(world.primary.kubeSystemUid().substring(0, 12));
    state(site, "n1", "pvc-1");
    heartbeat(site, "n1");
    world.startControlPlane();
    Reading prod = world.read(Topics.drbd("prod"));
    soon().until(() -> heartbeatOf(prod) == sequence);
    world.deployment("staging", "staging");
    Reading staging = world.read(Topics.drbd("staging"));
    soon().until(() -> heartbeatOf(staging) == sequence);

    get(world.onQuorum.delete(ResourceKind.PROTECTION_ZONE, "dr-prod", "prod", null));
    soon()
        .until(() -> {
          state(site, "n1", "pvc-1");
          heartbeat(site, "n1");
          return heartbeatOf(staging) > heartbeatOf(prod) + 20;
        });
  }

  @Test
  void late_events_of_an_earlier_instance_are_corrected() throws Exception {
    String site = Topics.siteDrbd(world.primary.kubeSystemUid().substring(0, 12));
    vm("production", "web");
    volume("pvc-1", "production");
    state(site, "n1", "pvc-1");
    heartbeat(site, "n1");
    world.startControlPlane();
    Reading facts = world.read(Topics.clusters("prod"));
    Reading routed = world.read(Topics.drbd("prod"));
    awaitComplete(facts);
    soon().until(() -> routed.latest().size() == 2);
    Map<String, Record> truth = Map.copyOf(facts.latest());
    Map<String, Record> routedTruth = Map.copyOf(routed.latest());
    int before = facts.all().size();
    int routedBefore = routed.all().size();

    late(Topics.clusters("prod"), VM + "web", null);
    late(Topics.clusters("prod"), VM + "ghost", truth.get(VM + "web"));
    late(Topics.clusters("prod"), "cluster2", reachability(facts, "cluster1"));
    late(Topics.drbd("prod"), "cluster1/n1/pvc-1", null);
    late(Topics.drbd("prod"), "cluster1", new RoutedBeats("cluster1", "x", Map.of()));

    soon().until(() -> facts.all().size() >= before + 6 && facts.latest().equals(truth));
    soon()
        .until(
            () -> routed.all().size() >= routedBefore + 4 && routed.latest().equals(routedTruth));
  }

  /** Sends a record late, like an instance that was paused before the write. */
  private void late(String topic, String key, Record data) throws Exception {
    EventHeaders headers =
        new EventHeaders(
            "0-earlier-1",
            data == null ? EventType.CUSTOM_RESOURCE : EventType.of(data),
            "/test",
            key,
            Instant.EPOCH,
            "prod",
            1L,
            null,
            0L);
    get(world.events.writer().publish(topic, key, data, headers));
  }

  private void state(String topic, String node, String resource) throws Exception {
    DrbdResourceState state =
        new DrbdResourceState(
            node,
            resource,
            "inc",
            ++sequence,
            Instant.EPOCH,
            Word.of(Role.SECONDARY),
            List.of(),
            null,
            null,
            null,
            List.of(),
            List.of());
    String key = node + "/" + resource;
    get(
        world
            .events
            .writer()
            .publish(topic, key, state, headers(EventType.DRBD_RESOURCE, key, sequence)));
  }

  private void heartbeat(String topic, String node) throws Exception {
    AgentBeat heartbeat =
        new AgentBeat(
            node,
            "inc",
            sequence,
            true,
            Instant.EPOCH,
            Map.of(),
            null,
            null,
            null,
            null,
            null,
            null);
    get(
        world
            .events
            .writer()
            .publish(topic, node, heartbeat, headers(EventType.AGENT_BEAT, node, sequence)));
  }

  private static EventHeaders headers(EventType type, String key, long sequence) {
    return new EventHeaders(
        "inc-" + sequence, type, "/test", key, Instant.EPOCH, null, sequence, null);
  }

  private static long heartbeatOf(Reading reading) {
    if (reading.latest().get("cluster1") instanceof RoutedBeats heartbeats) {
      RoutedBeats.RoutedBeat heartbeat = heartbeats.beats().get("n1");
      return heartbeat != null && heartbeat.complete() ? heartbeat.sequence() : -1;
    }
    return -1;
  }
}
