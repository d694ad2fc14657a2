package io.siterecovery.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import io.siterecovery.agent.core.NodeReadiness.Memory;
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
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class NodeReadinessTest {

    private static final Instant T = Instant.parse("2026-11-20T22:50:00Z");
    private static final Instant LIMIT = T.plusSeconds(120);
    private static final Role PRIMARY = Role.PRIMARY;
    private static final Role SECONDARY = Role.SECONDARY;
    private static final ConnectionState CONNECTED = ConnectionState.CONNECTED;
    private static final ConnectionState CONNECTING = ConnectionState.CONNECTING;

    private Role peer = SECONDARY;
    private ReplicationState replication = ReplicationState.ESTABLISHED;
    private final NodeReadiness node = new NodeReadiness("n", T, Duration.ofMinutes(2));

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
        assertThat(node.decide(T))
                .isEqualTo(new DesiredState(false, some(), some(), some(), some(), none()));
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
    void it_stays_closed_until_the_stream_has_told_everything() {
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
        node.nodeRead(new Memory(Set.of(), Set.of(), Set.of(), Set.of()), Set.of());
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.decide(T).tainted()).isTrue();
        look(
                T.plusSeconds(9),
                state("r0", SECONDARY, CONNECTED),
                state("r1", SECONDARY, CONNECTED));
        assertThat(node.decide(T.plusSeconds(10)).tainted()).isTrue();
        assertThat(node.decide(T.plusSeconds(19)).tainted()).isFalse();
    }

    @Test
    void at_the_limit_it_opens_with_a_warning_that_names_what_is_missing() {
        begin(Set.of(), "r0", "r9");
        look(T, state("r0", SECONDARY, CONNECTING));
        assertThat(node.decide(LIMIT.minusMillis(1)).tainted()).isTrue();
        DesiredState wish = node.decide(LIMIT);
        assertThat(wish.tainted()).isFalse();
        assertThat(wish.warning())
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
        node.nodeRead(new Memory(Set.of(), Set.of(), Set.of(), Set.of()), Set.of());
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
    void without_word_from_drbd_it_opens_at_the_limit() {
        begin(Set.of());
        node.observe(false, List.of(), T);
        DesiredState wish = node.decide(LIMIT);
        assertThat(wish.tainted()).isFalse();
        assertThat(wish.warning().orElseThrow().reasons()).containsKey("");
    }

    @Test
    void it_never_opens_by_itself_while_a_former_primary_has_met_no_peer() {
        begin(Set.of("r0"), "r0");
        look(T, state("r0", SECONDARY, CONNECTING));
        DesiredState wish = node.decide(LIMIT);
        assertThat(wish.tainted()).isTrue();
        assertThat(wish.warning())
                .contains(
                        new Warning(
                                WarningReason.PEERS_UNSEEN, Map.of("r0", "bravo is Connecting")));
        assertThat(wish.primaries()).as("remembered further").contains(Set.of("r0"));
        DesiredState later = node.decide(T.plus(Duration.ofDays(30)));
        assertThat(later.tainted()).isTrue();
        assertThat(later.warning()).isEmpty();
        assertThat(node.held()).containsExactly("r0");
    }

    @Test
    void a_former_primary_that_is_not_configured_any_more_is_held_too() {
        begin(Set.of("r0"));
        look(T);
        assertThat(node.decide(LIMIT).tainted()).isTrue();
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
    void a_human_lets_it_go() {
        begin(Set.of("r0", "r1"), "r0", "r1");
        look(T, state("r0", SECONDARY, CONNECTING), state("r1", SECONDARY, CONNECTING));
        node.decide(LIMIT);
        node.nodeRead(new Memory(Set.of("r0", "r1"), Set.of(), Set.of(), Set.of()), Set.of("r0"));
        assertThat(node.decide(LIMIT).tainted()).isTrue();
        assertThat(node.decide(LIMIT).primaries()).contains(Set.of("r1"));
        node.nodeRead(new Memory(Set.of("r1"), Set.of(), Set.of(), Set.of()), Set.of("r1"));
        assertThat(node.decide(LIMIT).tainted()).isFalse();
    }

    @Test
    void all_can_be_let_go_at_once() {
        begin(Set.of("r0", "r1"));
        look(T);
        node.nodeRead(new Memory(Set.of(), Set.of(), Set.of(), Set.of()), Set.of("*"));
        assertThat(node.decide(LIMIT).tainted()).isFalse();
    }

    @Test
    void a_resource_without_any_peer_is_waited_for_only_until_the_limit() {
        begin(Set.of("r0"), "r0");
        look(T, state("r0", SECONDARY));
        assertThat(node.decide(T).tainted()).isTrue();
        assertThat(node.decide(LIMIT).tainted()).isFalse();
    }

    @Test
    void it_remembers_who_is_primary_now_also_when_it_is_open() {
        begin(Set.of(), "r0");
        look(T, state("r0", PRIMARY, CONNECTED));
        assertThat(node.decide(T))
                .isEqualTo(new DesiredState(false, some("r0"), some(), some(), some(), none()));
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.decide(T).primaries()).contains(Set.of());
    }

    @Test
    void a_missing_role_does_not_change_the_remembered_primaries() {
        begin(Set.of(), "r0");
        look(T, state("r0", PRIMARY, CONNECTED));
        DrbdResourceState silent = state("r0", SECONDARY, CONNECTED);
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
                        silent.peers()));
        assertThat(node.decide(T).primaries()).contains(Set.of("r0"));
    }

    @Test
    void nothing_is_decided_before_the_node_was_read() {
        look(T, state("r0", PRIMARY, CONNECTED));
        assertThat(node.decide(LIMIT))
                .isEqualTo(new DesiredState(true, none(), none(), none(), none(), none()));
    }

    @Test
    void a_resource_taken_over_by_the_other_site_keeps_the_taint_until_released() {
        begin(Set.of("r0"), "r0");
        peer = PRIMARY;
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.decide(T))
                .as("an agent that starts again has to know it, too")
                .isEqualTo(new DesiredState(true, some("r0"), some(), some(), some("r0"), none()));
        peer = SECONDARY;
        look(T, state("r0", SECONDARY, CONNECTED));
        DesiredState later = node.decide(T.plus(Duration.ofDays(30)));
        assertThat(later.tainted()).as("its VM is only off for a moment there").isTrue();
        assertThat(later.warning())
                .contains(
                        new Warning(
                                WarningReason.IN_USE_ELSEWHERE,
                                Map.of("r0", "is Primary on bravo")));
        node.nodeRead(new Memory(Set.of(), Set.of(), Set.of(), Set.of()), Set.of("r0"));
        assertThat(node.decide(T))
                .isEqualTo(new DesiredState(false, some(), some(), some(), some(), none()));
    }

    @Test
    void the_agent_reads_earlier_takeovers_from_the_node() {
        node.nodeRead(new Memory(Set.of("r0"), Set.of(), Set.of(), Set.of("r0")), Set.of());
        node.expect(Set.of("r0"));
        node.located(Map.of("bravo", Optional.of(false)));
        look(T, state("r0", SECONDARY, CONNECTING));
        assertThat(node.decide(T))
                .as("the annotation stays")
                .isEqualTo(new DesiredState(true, some("r0"), some(), some(), none(), none()));
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.decide(LIMIT).unreleased()).isEqualTo(some("r0"));
    }

    @Test
    void a_vm_that_was_started_on_another_node_of_this_site_keeps_nothing_closed() {
        begin(Set.of("r0"), "r0");
        peer = PRIMARY;
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.decide(T).tainted()).isTrue();
        node.located(Map.of("bravo", Optional.of(true)));
        assertThat(node.decide(T))
                .isEqualTo(new DesiredState(false, some(), some("r0"), some(), some(), none()));
    }

    @Test
    void a_peer_of_unknown_site_counts_as_one_of_the_other_site() {
        node.nodeRead(new Memory(Set.of("r0"), Set.of(), Set.of(), Set.of()), Set.of());
        node.expect(Set.of("r0"));
        peer = PRIMARY;
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.unknownPeers()).containsExactly("bravo");
        assertThat(node.decide(LIMIT).tainted()).isTrue();
        node.located(Map.of("bravo", Optional.empty()));
        assertThat(node.unknownPeers()).isEmpty();
        assertThat(node.decide(LIMIT).tainted()).isTrue();
    }

    @Test
    void peers_of_this_site_know_nothing_of_what_runs_at_the_other_one() {
        begin(Set.of("r0"), "r0");
        node.located(Map.of("alpha", Optional.of(true)));
        Peer near = peer("alpha", CONNECTED, DiskState.UP_TO_DATE);
        look(T, withPeers("r0", SECONDARY, near, peer("bravo", CONNECTING, DiskState.DUNKNOWN)));
        assertThat(node.decide(T).unreleased()).as("it may connect any moment").isEqualTo(some());
        DesiredState wish = node.decide(LIMIT);
        assertThat(wish.tainted()).isTrue();
        assertThat(wish.unreleased()).isEqualTo(some("r0"));
        assertThat(wish.warning())
                .contains(
                        new Warning(
                                WarningReason.PEERS_UNSEEN, Map.of("r0", "bravo is Connecting")));
        look(T, withPeers("r0", SECONDARY, near, peer("bravo", CONNECTED, DiskState.UP_TO_DATE)));
        assertThat(node.decide(T).tainted()).isFalse();
    }

    @Test
    void one_replica_of_the_other_site_does_not_speak_for_another_one_that_stays_apart() {
        begin(Set.of("a"), "a");
        node.located(Map.of("charlie", Optional.of(false)));
        look(
                T,
                withPeers(
                        "a",
                        Role.SECONDARY,
                        peer("bravo", CONNECTED, DiskState.UP_TO_DATE),
                        peer("charlie", ConnectionState.STAND_ALONE, DiskState.DUNKNOWN)));
        DesiredState late = node.decide(LIMIT);
        assertThat(late.tainted()).isTrue();
        assertThat(late.unreleased()).isEqualTo(some("a"));
    }

    @Test
    void a_tie_breaker_knows_nothing_of_it_either_and_is_not_waited_for() {
        begin(Set.of("r0"), "r0");
        node.located(Map.of("alpha", Optional.of(true), "third", Optional.of(false)));
        Peer near = peer("alpha", CONNECTED, DiskState.UP_TO_DATE);
        Peer third = peer("third", CONNECTED, DiskState.DISKLESS);
        look(
                T,
                withPeers(
                        "r0",
                        SECONDARY,
                        near,
                        third,
                        peer("bravo", CONNECTING, DiskState.DUNKNOWN)));
        assertThat(node.decide(LIMIT).tainted()).isTrue();
        look(T, withPeers("r0", SECONDARY, near, third));
        assertThat(node.decide(T).tainted()).isFalse();
    }

    @Test
    void a_resource_that_was_primary_on_another_node_of_the_site_counts_too() {
        node.nodeRead(new Memory(Set.of(), Set.of("r0", "deleted"), Set.of(), Set.of()), Set.of());
        node.expect(Set.of("r0"));
        node.located(Map.of("alpha", Optional.of(true), "bravo", Optional.of(false)));
        Peer near = peer("alpha", CONNECTED, DiskState.UP_TO_DATE);
        peer = PRIMARY;
        Peer far = peer("bravo", CONNECTED, DiskState.UP_TO_DATE);
        look(T, withPeers("r0", SECONDARY, near, far));
        assertThat(node.decide(T))
                .as("its VM can start on any node")
                .isEqualTo(new DesiredState(true, some(), some("r0"), some(), some("r0"), none()));
        node.nodeRead(new Memory(Set.of(), Set.of(), Set.of(), Set.of()), Set.of("r0"));
        assertThat(node.decide(T).tainted()).isFalse();
    }

    @Test
    void a_site_that_was_shut_down_in_order_is_held_as_one_that_lost_power() {
        begin(Set.of(), "r0", "r1");
        look(T, state("r0", PRIMARY, CONNECTED), state("r1", SECONDARY, CONNECTED));
        assertThat(node.decide(T).tainted()).isFalse();
        look(T, state("r0", SECONDARY, CONNECTED), state("r1", SECONDARY, CONNECTED));
        assertThat(node.decide(T).demoted()).isEqualTo(some("r0"));

        NodeReadiness next = new NodeReadiness("n", T, Duration.ofMinutes(2));
        next.nodeRead(new Memory(Set.of(), Set.of(), Set.of("r0", "gone"), Set.of()), Set.of());
        next.expect(Set.of("r0"));
        next.located(Map.of("bravo", Optional.of(false)));
        next.observe(true, List.of(state("r0", SECONDARY, CONNECTING)), T);
        assertThat(next.decide(T).unreleased()).as("its VM may just be off").isEqualTo(some());
        peer = PRIMARY;
        next.observe(true, List.of(state("r0", SECONDARY, CONNECTED)), T);
        assertThat(next.decide(LIMIT).tainted()).isTrue();
        next.nodeRead(new Memory(Set.of(), Set.of(), Set.of(), Set.of()), Set.of("r0"));
        assertThat(next.decide(T).tainted()).isFalse();
        next.observe(true, List.of(state("r0", SECONDARY, CONNECTED)), T);
        assertThat(next.decide(T).demoted()).as("it is the other site's now").isEqualTo(some());
    }

    @Test
    void it_remembers_what_other_nodes_of_its_site_have_as_primary_and_vanish_with() {
        begin(Set.of(), "r0", "r1");
        node.located(Map.of("alpha", Optional.of(true)));
        Peer near = peer("alpha", CONNECTED, DiskState.UP_TO_DATE);
        peer = PRIMARY;
        Peer nearPrimary = peer("alpha", CONNECTED, DiskState.UP_TO_DATE);
        Peer farPrimary = peer("bravo", CONNECTED, DiskState.UP_TO_DATE);
        look(
                T,
                withPeers("r0", SECONDARY, nearPrimary),
                withPeers("r1", SECONDARY, near, farPrimary));
        assertThat(node.decide(T).nearby()).isEqualTo(some("r0"));
        peer = Role.UNKNOWN;
        look(T, withPeers("r0", SECONDARY, peer("alpha", CONNECTING, DiskState.DUNKNOWN)));
        assertThat(node.decide(T).nearby()).as("the site loses power").isEqualTo(some("r0"));
        look(T, withPeers("r0", SECONDARY, near));
        assertThat(node.decide(T).nearby()).as("its VM was stopped").isEqualTo(some());
    }

    @Test
    void a_resource_that_is_primary_on_this_node_keeps_no_taint() {
        begin(Set.of("r0"), "r0");
        look(T, state("r0", PRIMARY, CONNECTING));
        assertThat(node.decide(LIMIT).tainted()).isFalse();
    }

    @Test
    void a_resource_that_was_never_primary_at_this_site_keeps_no_taint() {
        begin(Set.of(), "r0");
        peer = PRIMARY;
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.decide(T).tainted()).isFalse();
    }

    @Test
    void after_a_reboot_a_vm_that_runs_at_no_site_keeps_the_node_closed_until_it_is_released() {
        begin(Set.of("r0"), "r0");
        node.nodeRebooted();
        look(T, state("r0", SECONDARY, CONNECTED));
        assertThat(node.decide(LIMIT).tainted()).as("before the survey").isTrue();

        node.surveyed(survey(Set.of(), Set.of("r0", "installer-iso")), T);
        DesiredState waiting = node.decide(LIMIT.plusSeconds(3600));
        assertThat(waiting.tainted()).isTrue();
        assertThat(waiting.unreleased()).isEqualTo(some("r0"));
        assertThat(waiting.warning().orElseThrow().kind()).isEqualTo(WarningReason.UNCONFIRMED);

        node.nodeRead(new Memory(Set.of(), Set.of(), Set.of(), Set.of()), Set.of("r0"));
        assertThat(node.decide(LIMIT).tainted()).isFalse();
    }

    @Test
    void a_rebooted_node_without_drbd_waits_for_vms_that_no_running_node_has() {
        begin(Set.of());
        node.nodeRebooted();
        node.moduleIsMissing(true);
        node.observe(false, List.of(), T);
        node.surveyed(survey(Set.of("r1"), Set.of("r0"), Set.of("r1")), T);
        assertThat(node.decide(T).unreleased()).isEqualTo(some("r0"));
        assertThat(node.needsSurvey(T)).isFalse();
        assertThat(node.needsSurvey(LIMIT)).isTrue();

        // The first VM was halted, and another one was started since the reboot.
        node.surveyed(survey(Set.of(), Set.of("r2")), LIMIT);
        assertThat(node.decide(LIMIT).tainted()).isFalse();
    }

    @Test
    void a_rebooted_node_stays_tainted_although_a_scheduled_pod_has_opened_the_disk() {
        begin(Set.of(), "r0");
        node.nodeRebooted();
        node.surveyed(survey(Set.of(), Set.of("r0")), T);
        look(T, state("r0", PRIMARY, CONNECTED));
        assertThat(node.decide(T).tainted()).isTrue();
        assertThat(node.decide(T).unreleased()).isEqualTo(some("r0"));

        node.surveyed(survey(Set.of("r0"), Set.of("r0")), LIMIT);
        assertThat(node.decide(LIMIT).tainted()).as("in use on an untainted node").isFalse();
    }

    @Test
    void the_only_replica_of_a_site_can_be_released_while_the_other_site_is_down() {
        begin(Set.of("r0"), "r0");
        look(T, state("r0", SECONDARY, CONNECTING));
        assertThat(node.decide(T).unreleased()).isEqualTo(some());
        assertThat(node.decide(LIMIT).unreleased()).isEqualTo(some("r0"));

        node.located(Map.of("bravo", Optional.of(true)));
        assertThat(node.decide(LIMIT).unreleased()).as("with a replica nearby").isEqualTo(some());
    }

    private static SiteSurvey survey(Set<String> inUse, Set<?>... vms) {
        List<Set<String>> disks =
                Arrays.stream(vms)
                        .map(vm -> vm.stream().map(String::valueOf).collect(Collectors.toSet()))
                        .toList();
        return new SiteSurvey(disks, inUse, Set.of("r0", "r1", "r2"));
    }

    private void begin(Set<String> primaries, String... expected) {
        node.nodeRead(new Memory(primaries, Set.of(), Set.of(), Set.of()), Set.of());
        node.expect(Set.of(expected));
        node.located(Map.of("bravo", Optional.of(false)));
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

    private static DrbdResourceState withPeers(String name, Role role, Peer... peers) {
        return new DrbdResourceState(
                "n",
                name,
                "i",
                0,
                T,
                Word.of(role),
                List.of(),
                null,
                null,
                null,
                List.of(),
                List.of(peers));
    }

    private Peer peer(String name, ConnectionState connection, DiskState disk) {
        PeerVolume volume =
                new PeerVolume(
                        0, Word.of(replication), Word.of(disk), List.of(), null, null, null, null);
        return new Peer(name, 1, Word.of(connection), Word.of(peer), null, List.of(volume));
    }
}
