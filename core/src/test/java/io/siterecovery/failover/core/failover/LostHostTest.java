package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.role;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.SourceInspection;
import io.siterecovery.failover.core.refusal.NodeVerdict;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** One host of the source is dead. The source's API server shows its VMs forever. */
class LostHostTest extends FailoverScene {

  private static final NodeReport DEAD =
      lastWord(new Heartbeat.Received("run-1", NOW.minusSeconds(9), true));
  private static final NodeReport ALONE = alone(ConnectionState.CONNECTING);

  @Test
  void with_force_its_vms_count_as_stopped_once_their_stop_was_requested() {
    world.replication = replication(DEAD, ALONE);
    world.source = left(Set.of("n1"));
    world.inspection = Optional.of(leftOn("n1"));
    StoppingVms stopping = new StoppingVms(emergency(Kind.CONFIRMED_EMERGENCY), LATER);
    assertThat(decide(stopping).next()).isInstanceOf(Proving.class);
    assertThat(decide(new Proving(stopping.accepted(), CLOSED_AT, LATER)).next())
        .isInstanceOfSatisfying(Granting.class, g -> assertThat(g.by()).isEqualTo(Rule.F));
    world.source = left(Set.of());
    assertThat(decide(stopping).next()).isEqualTo(stopping);
  }

  @ParameterizedTest
  @EnumSource(names = {"PLANNED", "PARTIAL", "EMERGENCY"})
  void without_force_they_are_waited_for(Kind kind) {
    world.replication = replication(DEAD, ALONE);
    world.source = left(Set.of("n1"));
    StoppingVms stopping = new StoppingVms(emergency(kind), LATER);
    assertThat(decide(stopping).next()).isEqualTo(stopping);
  }

  @Test
  void vms_left_on_a_live_host_are_awaited() {
    world.replication = replication(DEAD, ALONE);
    world.source = left(Set.of("n1", "n1b"));
    StoppingVms stopping = new StoppingVms(emergency(Kind.CONFIRMED_EMERGENCY), LATER);
    assertThat(decide(stopping).next()).isEqualTo(stopping);
    world.source = left(Set.of("n1"));
    world.inspection = Optional.of(leftOn("n1b"));
    Proving proving = new Proving(stopping.accepted(), CLOSED_AT, LATER);
    assertThat(decide(proving).next()).isEqualTo(proving);
  }

  @Test
  void a_host_with_a_live_agent_or_connection_is_not_lost() {
    assertThat(lost(DEAD, ALONE)).containsExactly("n1");
    assertThat(lost(lastWord(new Heartbeat.Received("run-1", NOW, true)), ALONE)).isEmpty();
    assertThat(lost(DEAD, alone(ConnectionState.CONNECTED))).isEmpty();
    assertThat(lost(DEAD)).isEmpty();
  }

  /** Its agent has ended, and only the link between the sites is cut. */
  @Test
  void a_host_that_its_neighbours_see_is_alive() {
    assertThat(lost(DEAD, ALONE, neighbour(ConnectionState.CONNECTED))).isEmpty();
    assertThat(lost(DEAD, ALONE, neighbour(ConnectionState.CONNECTING))).containsExactly("n1");
  }

  @Test
  void a_host_that_never_reported_the_disks_is_lost_if_its_agent_is_not_reporting() {
    assertThat(neverHeard(new Heartbeat.Missing(), ALONE)).containsExactly("n1");
    assertThat(neverHeard(new Heartbeat.Received("run-1", NOW.minusSeconds(9), true), ALONE))
        .containsExactly("n1");
    assertThat(neverHeard(new Heartbeat.Received("run-1", NOW, true), ALONE)).isEmpty();
    assertThat(neverHeard(new Heartbeat.Missing(), alone(ConnectionState.CONNECTED))).isEmpty();
  }

  /** KubeVirt names no node for a VMI before its guest begins. */
  @Test
  void a_vm_that_was_starting_there_is_where_its_launcher_pods_are() {
    Map<String, String> owners = Map.of("pod", "vm", "pod-2", "vm", "other", "b");
    Map<String, String> hosts = Map.of("vm", "", "pod", "n1", "pod-2", "n2", "other", "n1");
    SourceInspection one =
        new SourceInspection(List.of("vm"), List.of("pod"), List.of(), owners, hosts);
    assertThat(one.withoutHosts(Set.of("n1")).leftovers()).isEmpty();
    SourceInspection two =
        new SourceInspection(List.of("vm"), List.of("pod", "pod-2"), List.of(), owners, hosts);
    assertThat(two.withoutHosts(Set.of("n1")).leftovers()).hasSize(2);
    SourceInspection none =
        new SourceInspection(List.of("vm"), List.of("other"), List.of(), owners, hosts);
    assertThat(none.withoutHosts(Set.of("n1")).leftovers()).hasSize(1);
  }

  /** A user has to act, so half a minute of waiting would not help. */
  @Test
  void a_host_that_just_reported_may_return_but_one_that_is_long_unreachable_does_not() {
    NodeReport lately = lastWord(new Heartbeat.Received("run-1", NOW.minusSeconds(9), true));
    NodeReport longAgo = lastWord(new Heartbeat.Received("run-1", NOW.minusSeconds(11), true));
    assertThat(replication(lately, ALONE).verdicts(NOW).of("n1")).isEqualTo(NodeVerdict.LATE);
    assertThat(replication(longAgo, ALONE).verdicts(NOW).of("n1")).isEqualTo(NodeVerdict.UNREAD);
  }

  @ParameterizedTest
  @CsvSource({
    "0, CONNECTING, OUT_OF_SERVICE, REPORTING",
    "11, CONNECTED, READY, AGENT_DOWN",
    "11, CONNECTED, OUT_OF_SERVICE, ONLY_DRBD",
    "9, CONNECTING, NOT_READY, LATE",
    "11, CONNECTING, READY, SUSPECTED",
    "11, STAND_ALONE, READY, SILENT",
    "11, CONNECTING, NOT_READY, DEAD",
    "11, CONNECTING, OUT_OF_SERVICE, OUT_OF_SERVICE"
  })
  void a_sign_of_life_outranks_the_node(
      int silence, ConnectionState link, NodeState state, NodeVerdict expected) {
    NodeReport last = lastWord(new Heartbeat.Received("run-1", NOW.minusSeconds(silence), true));
    assertThat(replication(last, alone(link)).withNodes(Map.of("n1", state)).verdicts(NOW).of("n1"))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @EnumSource(names = {"PLANNED", "PARTIAL", "EMERGENCY"})
  void once_the_host_is_dead_the_failover_ends_with_the_command_that_recovers_it(Kind kind) {
    StoppingVms stopping = new StoppingVms(emergency(kind), LATER);
    world.source = on(Power.BETWEEN, NodeVerdict.SUSPECTED);
    assertThat(decide(stopping).next()).isEqualTo(stopping);

    world.replication = replication(DEAD, ALONE);
    world.source = on(Power.BETWEEN, NodeVerdict.DEAD);
    RollingBack back = (RollingBack) decide(stopping).next();
    world.ownership = CLOSED.grant(SOURCE);

    Failed failed = (Failed) decide(back).next();
    assertThat(failed.rolledBack()).isTrue();
    assertThat(failed.why().reason()).isEqualTo("HostLost");
    assertThat(failed.why().summary()).contains("vm (node n1 is down)");
    assertThat(failed.why().next()).endsWith("run: pgctl node recover n1");
  }

  @Test
  void a_vm_on_a_dead_host_of_the_target_is_awaited_only_if_kubernetes_restarts_it() {
    world.ownership = GRANTED;
    StartingVms starting = new StartingVms(accepted(), LATER);
    for (NodeVerdict verdict : List.of(NodeVerdict.SUSPECTED, NodeVerdict.OUT_OF_SERVICE)) {
      world.target = on(Power.UNKNOWN, verdict);
      assertThat(decide(starting).next()).isEqualTo(starting);
    }
    world.target = on(Power.UNKNOWN, NodeVerdict.DEAD);
    assertThat(((Failed) decide(starting).next()).why().next())
        .endsWith("run: pgctl node recover n1");
  }

  private static Side on(Power power, NodeVerdict verdict) {
    Remains remains = new Remains(Set.of("n1"), true, "", Map.of("n1", verdict));
    return new Side(
        true,
        List.of(
            new Vm(
                "vm",
                true,
                power,
                Optional.of(CLAIM),
                Optional.of(CLAIM),
                "",
                Optional.empty(),
                remains)));
  }

  private static Set<String> neverHeard(Heartbeat heartbeat, NodeReport observer) {
    Replication observed = replication(observer);
    Replication with =
        new Replication(
            observed.volumes(),
            observed.reports(),
            Set.of(),
            List.of(new Replication.Host(SOURCE, "n1", heartbeat)));
    return with.verdicts(NOW).unreachableAt(SOURCE);
  }

  @Test
  void it_is_named_with_its_vms_and_the_command_before_anything_is_stopped() {
    StopObstacles stuck =
        new StopObstacles(
            Map.of("n1", Set.of("db", "web")), List.of(), List.of(), List.of(), false);
    Refusal refusal = stuck.onLostHosts(GROUP, SOURCE, TARGET).orElseThrow();
    assertThat(refusal.message())
        .startsWith("db, web cannot be stopped on cluster1 because node n1 is unreachable\n")
        .contains("make sure that node n1 is powered off")
        .contains("--emergency --force");
  }

  private static Set<String> lost(NodeReport... reports) {
    return replication(reports).verdicts(NOW).unreachableAt(SOURCE);
  }

  private static NodeReport lastWord(Heartbeat heartbeat) {
    NodeReport at = with(sourceReport(), s -> role(s, Role.PRIMARY));
    return new NodeReport(SOURCE, "site1", "n1", at.state(), heartbeat, 50);
  }

  private static NodeReport neighbour(ConnectionState connection) {
    NodeReport observed = alone(connection);
    return new NodeReport(SOURCE, "site1", "n1b", observed.state(), observed.heartbeat(), 50);
  }

  private static NodeReport alone(ConnectionState connection) {
    return with(targetReport(), s -> peer(s, p -> peer(p, connection, Role.UNKNOWN, 0L)));
  }

  private static Side left(Set<String> hosts) {
    return new Side(
        true,
        List.of(
            new Vm(
                "vm",
                true,
                Power.BETWEEN,
                Optional.of(CLAIM),
                Optional.of(CLAIM),
                "",
                Optional.empty(),
                new Remains(hosts, true))));
  }

  private static SourceInspection leftOn(String host) {
    return new SourceInspection(List.of("vm"), List.of(), List.of(), Map.of(), Map.of("vm", host));
  }

  private static AcceptedFailover emergency(Kind kind) {
    return new AcceptedFailover(
        accepted().uid(),
        accepted().name(),
        accepted().origin(),
        accepted().originName(),
        GROUP,
        SOURCE,
        TARGET,
        kind,
        kind == Kind.CONFIRMED_EMERGENCY,
        NOW,
        accepted().limits());
  }
}
