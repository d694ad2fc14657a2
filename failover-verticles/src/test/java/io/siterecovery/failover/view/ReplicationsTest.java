package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.state;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicationsTest {

  private static final ObjectMeta META = new ObjectMeta("u", "1", 1, NOW, null, Map.of());

  private final TenantView view = new TenantView(_ -> {});

  @Test
  void a_listed_peer_of_which_neither_site_has_a_node_was_removed() {
    emit(ConnectionState.CONNECTING);
    assertThat(replication().removed()).as("no node was listed yet").isEmpty();
    node(SOURCE, "n3");
    node(TARGET, "n2");
    assertThat(replication().removed()).containsExactly("n1");
    node(SOURCE, "n1");
    assertThat(replication().removed()).isEmpty();
  }

  @Test
  void a_tainted_node_is_out_of_service_only_while_its_reachable_site_shows_it_as_not_ready() {
    List<String> taint = List.of("node.kubernetes.io/out-of-service=nodeshutdown:NoExecute");
    emit(ConnectionState.CONNECTING);
    node(
        SOURCE,
        "n1",
        new NodeFact(META, false, false, List.of("node.kubernetes.io/unreachable:NoExecute")));
    assertThat(replication().nodes()).containsEntry("n1", NodeState.NOT_READY);
    node(SOURCE, "n1", new NodeFact(META, true, false, taint));
    assertThat(replication().nodes()).containsEntry("n1", NodeState.READY);

    node(SOURCE, "n1", new NodeFact(META, false, false, taint));
    assertThat(replication().nodes()).containsEntry("n1", NodeState.OUT_OF_SERVICE);
    assertThat(replication().of(Set.of("vm")).without(Set.of("other")).nodes())
        .containsEntry("n1", NodeState.OUT_OF_SERVICE);

    Site unreachable =
        new Site(
            SOURCE,
            false,
            true,
            Optional.empty(),
            site(SOURCE).members(),
            Optional.empty(),
            Optional.empty());
    assertThat(replication(unreachable).nodes()).doesNotContainKey("n1");
  }

  @Test
  void the_last_report_of_a_node_counts_until_it_is_given_up_and_no_replica_lists_it() {
    view.applyDrbd(
        SOURCE.name(),
        "n1",
        RESOURCE,
        new RoutedDrbdState(SOURCE.name(), "site1", 1, NOW, state("n1", "n2")));
    view.applyHeartbeats(
        new RoutedBeats(
            TARGET.name(), "site2", Map.of("n2", new RoutedBeat(1, NOW, "run-1", 1, true, null))));
    node(TARGET, "n2");
    node(
        SOURCE,
        "n1",
        new NodeFact(META, false, false, List.of("node.kubernetes.io/out-of-service:NoExecute")));
    emit(ConnectionState.CONNECTING);
    assertThat(replication().reportsOf(RESOURCE, SOURCE))
        .as("its peer still waits for it")
        .hasSize(1);

    view.applyDrbd(
        TARGET.name(),
        "n2",
        RESOURCE,
        new RoutedDrbdState(TARGET.name(), "site2", 2, NOW, state("n2", "n3")));
    assertThat(replication().reportsOf(RESOURCE, SOURCE)).isEmpty();

    node(SOURCE, "n1", new NodeFact(META, false, false, List.of()));
    assertThat(replication().reportsOf(RESOURCE, SOURCE))
        .as("it has no out-of-service taint")
        .hasSize(1);
  }

  @Test
  void a_deleted_node_is_retired_only_if_its_site_lists_others_and_its_agent_is_silent() {
    view.applyDrbd(
        SOURCE.name(),
        "n1",
        RESOURCE,
        new RoutedDrbdState(SOURCE.name(), "site1", 1, NOW, state("n1", "n2")));
    view.applyDrbd(
        TARGET.name(),
        "n2",
        RESOURCE,
        new RoutedDrbdState(TARGET.name(), "site2", 2, NOW, state("n2", "n3")));
    beat(SOURCE, "site1", "n1", NOW);
    beat(TARGET, "site2", "n2", NOW.plusSeconds(600));
    node(TARGET, "n2");
    assertThat(replication().reportsOf(RESOURCE, SOURCE))
        .as("the nodes of its site are unknown")
        .hasSize(1);

    node(SOURCE, "n3");
    assertThat(replication().reportsOf(RESOURCE, SOURCE)).isEmpty();

    beat(SOURCE, "site1", "n1", NOW.plusSeconds(600));
    assertThat(replication().reportsOf(RESOURCE, SOURCE))
        .as("it runs without its Node object, and may write")
        .hasSize(1);
  }

  @Test
  void another_disk_shows_that_a_node_with_a_silent_agent_runs() {
    node(SOURCE, "n1");
    beat(SOURCE, "site1", "n1", NOW.minusSeconds(11));
    beat(TARGET, "site2", "n2", NOW);
    emit(ConnectionState.STAND_ALONE);
    assertThat(replication().verdicts(NOW).of("n1").isAlive()).isFalse();
    DrbdResourceState own = state("n2", "n1");
    DrbdResourceState other =
        new DrbdResourceState(
            "n2",
            "pvc-other",
            "run-1",
            1,
            NOW,
            own.role(),
            own.suspended(),
            false,
            true,
            1,
            own.volumes(),
            own.peers());
    view.applyDrbd(
        TARGET.name(),
        "n2",
        "pvc-other",
        new RoutedDrbdState(TARGET.name(), "site2", 2, NOW, other));
    assertThat(replication().verdicts(NOW).of("n1").isAlive()).isTrue();
    assertThat(replication().verdicts(NOW.plusSeconds(11)).of("n1").isAlive())
        .as("the peer is silent too")
        .isFalse();
  }

  @Test
  void a_connected_replica_exists() {
    emit(ConnectionState.CONNECTED);
    node(SOURCE, "n3");
    node(TARGET, "n2");
    assertThat(replication().removed()).isEmpty();
  }

  @Test
  void a_tie_breaker_of_neither_site_that_is_down_exists_too() {
    DrbdResourceState reported = with(targetReport(), s -> peer(s, p -> tieBreaker())).state();
    view.applyDrbd(
        TARGET.name(),
        "n2",
        RESOURCE,
        new RoutedDrbdState(TARGET.name(), "site2", 1, NOW, reported));
    node(SOURCE, "n3");
    node(TARGET, "n2");
    assertThat(replication().removed()).isEmpty();
  }

  @Test
  void a_lost_site_that_was_forgotten_with_kafka_is_unknown_and_not_empty() {
    emit(ConnectionState.CONNECTED);
    node(TARGET, "n2");
    Member unobserved =
        new Member(
            "vm",
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of(
                new Disk(
                    "disk",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of(),
                    Optional.empty(),
                    true)),
            Optional.empty());
    Site lost =
        new Site(
            SOURCE,
            false,
            false,
            Optional.empty(),
            List.of(unobserved),
            Optional.empty(),
            Optional.empty());

    Replication observed =
        new Replications(view, SampleTenant.between(SOURCE.name(), TARGET.name()))
            .of(List.of(lost, site(TARGET)), Optional.empty());

    assertThat(observed.volumes())
        .singleElement()
        .satisfies(volume -> assertThat(volume.resource()).contains(RESOURCE));
    assertThat(observed.reportsOf(RESOURCE, SOURCE))
        .singleElement()
        .satisfies(host -> {
          assertThat(host.node()).isEqualTo("n1");
          assertThat(host.isCurrentAt(NOW, Freshness.REPORT)).isFalse();
          assertThat(host.state().role().is(Role.SECONDARY)).isFalse();
        });
  }

  @Test
  void a_pvc_that_is_bound_to_a_local_volume_is_not_called_unbound() {
    PersistentVolumeClaimFact bound =
        new PersistentVolumeClaimFact(META, "local", "local-db", "Bound", null, null, null, null);
    Site source = site(SOURCE, Optional.of(bound), Optional.empty());

    assertThat(replication(source).volumes())
        .extracting(GroupVolume::fault)
        .contains("its PV local-db is missing, or is not a DRBD volume");
  }

  private static Peer tieBreaker() {
    PeerVolume none =
        new PeerVolume(
            0,
            Word.of(ReplicationState.OFF),
            Word.of(DiskState.DUNKNOWN),
            List.of("no"),
            null,
            0L,
            0L,
            0L,
            true,
            null,
            null,
            null,
            null,
            null,
            null);
    return new Peer(
        "far", 3, Word.of(ConnectionState.CONNECTING), Word.of(Role.UNKNOWN), 0L, List.of(none));
  }

  private void beat(ClusterId cluster, String site, String node, Instant at) {
    view.applyHeartbeats(
        new RoutedBeats(
            cluster.name(), site, Map.of(node, new RoutedBeat(1, at, "run-1", 1, true, null))));
  }

  private void emit(ConnectionState connection) {
    DrbdResourceState reported =
        peer(state("n2", "n1"), p -> peer(p, connection, Role.UNKNOWN, 0L));
    view.applyDrbd(
        TARGET.name(),
        "n2",
        RESOURCE,
        new RoutedDrbdState(TARGET.name(), "site2", 1, NOW, reported));
  }

  private void node(ClusterId cluster, String name) {
    node(cluster, name, new NodeFact(META, true, false, List.of()));
  }

  private void node(ClusterId cluster, String name, NodeFact fact) {
    view.apply(new FactKey(cluster.name(), ResourceKind.NODE.qualified(), "", name), fact);
  }

  private Replication replication() {
    return replication(site(SOURCE));
  }

  private Replication replication(Site source) {
    return new Replications(view, SampleTenant.between(SOURCE.name(), TARGET.name()))
        .of(List.of(source, site(TARGET)), Optional.empty());
  }

  private static Site site(ClusterId cluster) {
    PersistentVolumeFact volume =
        new PersistentVolumeFact(META, "linstor", RESOURCE, "ns", "disk", "Bound", null);
    return site(cluster, Optional.empty(), Optional.of(volume));
  }

  private static Site site(
      ClusterId cluster,
      Optional<PersistentVolumeClaimFact> claim,
      Optional<PersistentVolumeFact> volume) {
    Disk disk =
        new Disk("disk", claim, volume, Optional.empty(), Map.of(), Optional.empty(), false);
    Member vm =
        new Member(
            "vm", Optional.empty(), Optional.empty(), List.of(), List.of(disk), Optional.empty());
    return new Site(
        cluster, true, true, Optional.empty(), List.of(vm), Optional.empty(), Optional.empty());
  }
}
