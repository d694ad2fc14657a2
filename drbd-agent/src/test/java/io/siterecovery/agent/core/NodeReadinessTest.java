package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import io.siterecovery.agent.core.NodeReadiness.Warning;
import io.siterecovery.agent.core.NodeReadiness.WarningReason;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeReadinessTest {

  private static final Instant T = Instant.parse("2026-11-20T22:50:00Z");
  private static final Instant LIMIT = T.plusSeconds(120);
  private static final Role PRIMARY = Role.PRIMARY;
  private static final Role SECONDARY = Role.SECONDARY;
  private static final ConnectionState CONNECTED = ConnectionState.CONNECTED;
  private static final ConnectionState CONNECTING = ConnectionState.CONNECTING;

  private ReplicationState replication = ReplicationState.ESTABLISHED;
  private @Nullable Boolean mayPromote;
  private final NodeReadiness node = new NodeReadiness(T, Duration.ofMinutes(2));

  @Test
  void it_is_closed_from_the_first_moment() {
    assertThat(node.decide(T).tainted()).isTrue();
    assertThat(node.decide(T).primaries()).as("nothing is known yet").isEmpty();
  }

  @Test
  void it_opens_when_every_resource_is_connected() {
    begin(Set.of(), "r0", "r1");
    look(T, state("r0", SECONDARY, CONNECTED), state("r1", SECONDARY, CONNECTING));
    assertThat(node.decide(T).tainted()).isTrue();
    look(T, state("r0", SECONDARY, CONNECTED), state("r1", SECONDARY, CONNECTED));
    assertThat(node.decide(T)).isEqualTo(new DesiredState(false, some(), some(), none()));
  }

  @Test
  void it_stays_closed_until_a_resync_has_begun() {
    begin(Set.of(), "r0");
    replication = ReplicationState.WFBIT_MAP_T;
    look(T, state("r0", SECONDARY, CONNECTED));
    assertThat(node.decide(T).tainted()).isTrue();
    replication = ReplicationState.SYNC_TARGET;
    look(T, state("r0", SECONDARY, CONNECTED));
    assertThat(node.decide(T).tainted()).isFalse();
  }

  @Test
  void it_stays_closed_until_the_stream_has_reported_everything() {
    begin(Set.of(), "r0");
    node.observe(false, List.of(), T);
    assertThat(node.decide(T).tainted()).isTrue();
  }

  @Test
  void a_resource_that_is_still_to_come_up_is_waited_for() {
    begin(Set.of(), "r0", "r1");
    look(T, state("r0", SECONDARY, CONNECTED));
    assertThat(node.decide(T.plusSeconds(60)).tainted()).isTrue();
  }

  @Test
  void without_a_memory_of_what_was_there_it_waits_until_nothing_appears_any_more() {
    node.nodeRead(Set.of());
    look(T, state("r0", SECONDARY, CONNECTED));
    assertThat(node.decide(T).tainted()).isTrue();
    look(T.plusSeconds(9), state("r0", SECONDARY, CONNECTED), state("r1", SECONDARY, CONNECTED));
    assertThat(node.decide(T.plusSeconds(10)).tainted()).isTrue();
    assertThat(node.decide(T.plusSeconds(19)).tainted()).isFalse();
  }

  @Test
  void at_the_limit_it_opens_with_a_warning_that_names_what_is_missing() {
    begin(Set.of(), "r0", "r9");
    look(T, state("r0", SECONDARY, CONNECTING));
    assertThat(node.decide(LIMIT.minusMillis(1)).tainted()).isTrue();
    DesiredState desired = node.decide(LIMIT);
    assertThat(desired.tainted()).isFalse();
    assertThat(desired.warning())
        .contains(
            new Warning(
                WarningReason.OPENED,
                Map.of(
                    "r0", "bravo is Connecting",
                    "r9", "is not configured")));
    assertThat(node.decide(LIMIT).warning()).as("said once").isEmpty();
  }

  /** Satellites of LINSTOR do not run on every node, and only they load the module. */
  @Test
  void a_node_that_never_had_drbd_opens_at_once() {
    node.nodeRead(Set.of());
    node.moduleIsMissing(true);
    node.observe(false, List.of(), T);
    assertThat(node.decide(T).tainted()).as("its past is not known yet").isTrue();
    node.expect(Set.of());
    assertThat(node.decide(T).tainted()).isFalse();
    assertThat(node.decide(LIMIT).warning()).isEmpty();
  }

  @Test
  void a_node_that_had_drbd_waits_until_its_module_is_loaded() {
    begin(Set.of(), "r0");
    node.moduleIsMissing(true);
    node.observe(false, List.of(), T);
    assertThat(node.decide(T.plusSeconds(60)).tainted()).isTrue();
  }

  @Test
  void without_output_from_drbd_it_opens_at_the_limit() {
    begin(Set.of());
    node.observe(false, List.of(), T);
    DesiredState desired = node.decide(LIMIT);
    assertThat(desired.tainted()).isFalse();
    assertThat(desired.warning().orElseThrow().reasons()).containsKey("");
  }

  @Test
  void it_never_opens_automatically_while_a_former_primary_has_met_no_peer() {
    begin(Set.of("r0"), "r0");
    look(T, state("r0", SECONDARY, CONNECTING));
    DesiredState desired = node.decide(LIMIT);
    assertThat(desired.tainted()).isTrue();
    assertThat(desired.warning())
        .contains(new Warning(WarningReason.PEERS_UNSEEN, Map.of("r0", "bravo is Connecting")));
    assertThat(desired.primaries()).as("remembered further").contains(Set.of("r0"));
    DesiredState later = node.decide(T.plus(Duration.ofDays(30)));
    assertThat(later.tainted()).isTrue();
    assertThat(later.warning()).isEmpty();
    assertThat(node.awaitsRelease()).isTrue();
  }

  @Test
  void a_former_primary_that_was_deleted_is_waited_for_only_until_the_limit() {
    begin(Set.of("r0"), "r0");
    look(T);
    assertThat(node.decide(T).tainted()).isTrue();
    assertThat(node.decide(LIMIT).tainted()).isFalse();
  }

  @Test
  void a_peer_that_was_met_lets_it_go_even_if_it_is_gone_again() {
    begin(Set.of("r0"), "r0");
    look(T, state("r0", SECONDARY, CONNECTED));
    look(T, state("r0", SECONDARY, CONNECTING));
    assertThat(node.decide(T).tainted()).isTrue();
    assertThat(node.decide(T).primaries()).contains(Set.of());
    assertThat(node.decide(LIMIT).tainted()).isFalse();
  }

  @Test
  void a_manual_release_removes_the_taint() {
    begin(Set.of("r0", "r1"), "r0", "r1");
    look(T, state("r0", SECONDARY, CONNECTING), state("r1", SECONDARY, CONNECTING));
    node.decide(LIMIT);
    node.release(Set.of("r0"));
    assertThat(node.decide(LIMIT).tainted()).isTrue();
    assertThat(node.decide(LIMIT).primaries()).contains(Set.of("r1"));
    node.release(Set.of("r1"));
    assertThat(node.decide(LIMIT).tainted()).isFalse();
  }

  @Test
  void all_can_be_let_go_at_once() {
    begin(Set.of("r0", "r1"));
    look(T, state("r0", SECONDARY, CONNECTING), state("r1", SECONDARY, CONNECTING));
    node.release(Set.of("*"));
    assertThat(node.decide(LIMIT).tainted()).isFalse();
  }

  @Test
  void it_records_the_current_primaries_even_when_it_is_open() {
    begin(Set.of(), "r0");
    look(T, state("r0", PRIMARY, CONNECTED));
    assertThat(node.decide(T)).isEqualTo(new DesiredState(false, some("r0"), some(), none()));
    look(T, state("r0", SECONDARY, CONNECTED));
    assertThat(node.decide(T).primaries()).contains(Set.of());
  }

  @Test
  void a_missing_role_does_not_change_the_remembered_primaries() {
    begin(Set.of(), "r0");
    look(T, state("r0", PRIMARY, CONNECTED));
    DrbdResourceState notReporting = state("r0", SECONDARY, CONNECTED);
    look(
        T,
        new DrbdResourceState(
            "n",
            "r0",
            "i",
            0,
            T,
            new Word.NotSaid<>(),
            List.of(),
            null,
            null,
            null,
            List.of(),
            notReporting.peers()));
    assertThat(node.decide(T).primaries()).contains(Set.of("r0"));
  }

  @Test
  void nothing_is_decided_before_the_node_was_read() {
    look(T, state("r0", PRIMARY, CONNECTED));
    assertThat(node.decide(LIMIT)).isEqualTo(new DesiredState(true, none(), none(), none()));
  }

  @Test
  void a_former_primary_that_drbd_refuses_to_open_keeps_no_taint() {
    begin(Set.of("r0"), "r0");
    mayPromote = false;
    look(T, state("r0", SECONDARY, CONNECTING));

    assertThat(node.decide(LIMIT).tainted()).isFalse();
  }

  @Test
  void a_resource_that_is_primary_on_this_node_keeps_no_taint() {
    begin(Set.of("r0"), "r0");
    look(T, state("r0", PRIMARY, CONNECTING));
    assertThat(node.decide(LIMIT).tainted()).isFalse();
  }

  @Test
  void the_only_replica_of_a_site_keeps_no_taint_while_the_other_site_is_down() {
    node.nodeRead(Set.of("r0"));
    look(T, state("r0", SECONDARY, CONNECTING));
    assertThat(node.unknownPeers()).containsExactly("bravo");
    node.located(Map.of("bravo", Optional.empty()));
    assertThat(node.unknownPeers()).isEmpty();
    assertThat(node.decide(LIMIT).tainted()).as("the peer may be of this site").isTrue();
    node.located(Map.of("bravo", Optional.of(false)));
    assertThat(node.decide(LIMIT).tainted()).isFalse();
  }

  @Test
  void a_disk_is_dual_primary_only_with_a_peer_that_is_known_to_be_at_the_other_site() {
    begin(Set.of());
    look(
        T,
        besides("r0", "bravo", PRIMARY),
        besides("r1", "far", PRIMARY),
        besides("r2", "far", SECONDARY));
    assertThat(node.unknownPeers()).containsExactly("far");
    assertThat(node.decide(T).dualPrimaries()).isEqualTo(some());
    node.located(Map.of("far", Optional.of(false)));
    assertThat(node.dualPrimaries().unresolved()).containsExactly("r1");

    node.observe(false, List.of(), T);
    assertThat(node.decide(T).dualPrimaries()).as("the stream has restarted").isEmpty();
  }

  @Test
  void all_pvcs_count_as_dual_primary_until_those_of_the_disk_are_known() {
    begin(Set.of());
    node.located(Map.of("far", Optional.of(false)));
    look(T, besides("r0", "far", PRIMARY), besides("no-volume", "far", PRIMARY));
    assertThat(node.decide(T).dualPrimaries()).isEqualTo(some("*"));
    node.dualPrimaries().resolved(Map.of("r0", Set.of("shop/a", "shop/b"), "no-volume", Set.of()));
    assertThat(node.decide(T).dualPrimaries()).isEqualTo(some("shop/a", "shop/b"));

    look(T, besides("r0", "far", SECONDARY));
    assertThat(node.decide(T).dualPrimaries()).isEqualTo(some());
    look(T, besides("r0", "far", PRIMARY));
    assertThat(node.decide(T).dualPrimaries()).as("it may have another PVC").isEqualTo(some("*"));
  }

  private DrbdResourceState besides(String resource, String peer, Role role) {
    return withPeers(
        resource, PRIMARY, new Peer(peer, 1, Word.of(CONNECTED), Word.of(role), null, List.of()));
  }

  /** The peer bravo is another node of this site. */
  private void begin(Set<String> primaries, String... expected) {
    node.nodeRead(primaries);
    node.expect(Set.of(expected));
    node.located(Map.of("bravo", Optional.of(true)));
  }

  private void look(Instant now, DrbdResourceState... states) {
    node.observe(true, List.of(states), now);
  }

  private static Optional<Set<String>> some(String... names) {
    return Optional.of(Set.of(names));
  }

  private static <T> Optional<T> none() {
    return Optional.empty();
  }

  private DrbdResourceState state(String name, Role role, ConnectionState... peers) {
    return withPeers(
        name,
        role,
        Arrays.stream(peers)
            .map(connection -> peer("bravo", connection, DiskState.UP_TO_DATE))
            .toArray(Peer[]::new));
  }

  private DrbdResourceState withPeers(String name, Role role, Peer... peers) {
    return new DrbdResourceState(
        "n",
        name,
        "i",
        0,
        T,
        Word.of(role),
        List.of(),
        null,
        mayPromote,
        null,
        List.of(),
        List.of(peers));
  }

  private Peer peer(String name, ConnectionState connection, DiskState disk) {
    PeerVolume volume =
        new PeerVolume(0, Word.of(replication), Word.of(disk), List.of(), null, null, null, null);
    return new Peer(name, 1, Word.of(connection), Word.of(SECONDARY), null, List.of(volume));
  }
}
