package io.siterecovery.failover.core.failover;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest.PeerRef;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.Effect.RequestDrbdActions;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The DRBD commands of a failover: who runs them, and what the failover waits for. */
class AgentActionsTest extends FailoverScene {

  private static final String FORCE =
      "on n2: drbdadm primary --force pvc-1 && drbdadm secondary pvc-1";

  private final SampleReplica source = new SampleReplica(SOURCE, "n1", "n2");
  private final SampleReplica target = new SampleReplica(TARGET, "n2", "n1");

  @Test
  void a_confirmed_promotion_is_requested_only_after_its_step_is_stored() {
    theSiteIsLost();
    Decision first = step(new Proving(of(Kind.CONFIRMED_EMERGENCY), CLOSED_AT, LATER));
    assertThat(first.effects()).isEmpty();
    AwaitingOperator waiting = (AwaitingOperator) first.next();
    assertThat(waiting.commands()).isEmpty();

    assertThat(step(waiting).next()).isEqualTo(waiting);
    assertThat(requested(waiting))
        .singleElement()
        .satisfies(command -> {
          assertThat(command.action()).contains(DrbdAction.REGAIN_QUORUM);
          assertThat(command.replica().node()).isEqualTo("n2");
          assertThat(command.expected().sourceNodes()).containsExactly(new PeerRef("n1", 1));
          assertThat(command.expected().outdatedAllowed()).isFalse();
        });
    assertThat(reason(waiting)).isEmpty();
  }

  @Test
  void no_promotion_is_requested_without_force() {
    target.quorum = false;
    target.to("n1").down(CONNECTING);
    source.to("n2").down(CONNECTING);
    AwaitingOperator waiting = awaiting(Kind.EMERGENCY);
    assertThat(waiting.commands()).containsExactly(FORCE);
    assertThat(requested(waiting)).isEmpty();
    assertThat(reason(waiting)).contains("only for a Failover with force: true");
  }

  @Test
  void an_agent_in_another_network_than_drbd_still_promotes() {
    theSiteIsLost();
    target.actions = AgentActions.OTHER_NETWORK;
    assertThat(requested(awaiting(Kind.CONFIRMED_EMERGENCY))).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"ENABLED", "OTHER_NETWORK"})
  void the_command_is_printed_with_the_reason_if_the_agent_cannot_act(AgentActions actions) {
    theSiteIsLost();
    target.actions = actions;
    AwaitingOperator waiting = awaiting(Kind.CONFIRMED_EMERGENCY);
    assertThat(waiting.commands()).containsExactly(FORCE);
    assertThat(requested(waiting)).isEmpty();
    assertThat(reason(waiting))
        .contains(
            switch (actions) {
              case MANUAL, ENABLED, OTHER_NETWORK -> "spec.drbdActions: Manual";
              case DISABLED -> "n2: DRBD actions are disabled";
              case NO_ACCESS -> "n2: the node agent cannot read the Kafka topic";
              case UNSUPPORTED -> "n2: the node agent is too old";
            });
  }

  @Test
  void the_command_is_printed_when_the_agent_has_not_succeeded_in_time() {
    theSiteIsLost();
    target.answered("1", DrbdAction.REGAIN_QUORUM, ActionOutcome.FAILED, "exit code 11");
    Instant deadline = awaiting(Kind.CONFIRMED_EMERGENCY).deadline().minusSeconds(31);
    AwaitingOperator late =
        (AwaitingOperator)
            step(new AwaitingOperator(of(Kind.CONFIRMED_EMERGENCY), CLOSED_AT, List.of(), deadline))
                .next();
    assertThat(late.commands()).containsExactly(FORCE);
    assertThat(reason(late)).contains("n2: the node agent could not run the action: exit code 11");
    assertThat(requested(late)).as("the agent is still asked").hasSize(1);
  }

  @Test
  void vms_that_are_ready_wait_for_node_agents_but_not_for_an_administrator() {
    theSiteIsLost();
    SampleReplica quorate = new SampleReplica(TARGET, "n3", "n1");
    quorate.resource = "pvc-2";
    quorate.to("n1").down(CONNECTING);
    world.target = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("web", Power.DOWN, "")));
    Supplier<Replication> disks =
        () ->
            new Replication(
                List.of(
                    new GroupVolume("vm", "vm-disk", Optional.of("pvc-1"), 0, ""),
                    new GroupVolume("web", "web-disk", Optional.of("pvc-2"), 0, "")),
                List.of(source.report(), target.report(), quorate.report()));
    Proving proving = new Proving(of(Kind.CONFIRMED_EMERGENCY), CLOSED_AT, LATER);

    world.replication = disks.get();
    AwaitingOperator waiting = (AwaitingOperator) decide(proving).next();
    assertThat(waiting.accepted().notRecovered()).isEmpty();
    assertThat(decide(waiting).effects()).singleElement().isInstanceOf(RequestDrbdActions.class);

    AwaitingOperator overdue =
        new AwaitingOperator(
            waiting.accepted(), CLOSED_AT, List.of(), waiting.deadline().minusSeconds(31));
    assertThat(((Granting) decide(overdue).next()).accepted().notRecovered())
        .extracting(NotRecovered::vm)
        .containsExactly("vm");

    target.actions = AgentActions.MANUAL;
    world.replication = disks.get();
    assertThat(((Granting) decide(proving).next()).accepted().notRecovered())
        .extracting(NotRecovered::vm)
        .containsExactly("vm");
  }

  @Test
  void ownership_is_transferred_only_when_the_promoted_node_is_secondary_again() {
    theSiteIsLost();
    target.actions = AgentActions.MANUAL;
    AwaitingOperator waiting = awaiting(Kind.CONFIRMED_EMERGENCY);
    target.quorum = true;
    target.role = Role.PRIMARY;
    assertThat(((AwaitingOperator) step(waiting).next()).commands())
        .containsExactly("on n2: drbdadm secondary pvc-1");
    target.role = Role.SECONDARY;
    assertThat(step(waiting).next()).isInstanceOf(Granting.class);
  }

  @Test
  void a_planned_failover_waits_for_the_demotion_of_a_leftover_primary() {
    source.role = Role.PRIMARY;
    source.actions = AgentActions.MANUAL;
    target.to("n1").role = Role.PRIMARY;
    Proving proving = new Proving(accepted(), CLOSED_AT, LATER);
    assertThat(step(proving).next()).as("auto-promotion may still end").isEqualTo(proving);

    source.reportedAt = NOW.minusSeconds(3);
    AwaitingOperator waiting = awaiting(Kind.PLANNED);
    assertThat(waiting.commands()).containsExactly("on n1: drbdadm secondary pvc-1");
    assertThat(waiting.deadline()).as("its VMs are down").isEqualTo(NOW.plusSeconds(300));

    source.role = Role.SECONDARY;
    assertThat(step(waiting).next())
        .as("the other gaps have the usual deadline")
        .isEqualTo(new Proving(accepted(), CLOSED_AT, NOW.plusSeconds(30)));
    target.to("n1").role = Role.SECONDARY;
    assertThat(step(waiting).next()).isInstanceOf(Granting.class);
    world.source = SILENT.asLost();
    assertThat(step(waiting).next()).isInstanceOf(RollingBack.class);
  }

  @Test
  void a_source_with_suspended_io_is_named_as_the_reason_why_vms_do_not_stop() {
    world.source = side(Power.BETWEEN);
    source.role = Role.PRIMARY;
    source.open = true;
    source.suspended = "quorum";
    StoppingVms emergency = new StoppingVms(of(Kind.EMERGENCY), LATER);
    assertThat(reason(emergency))
        .contains("DRBD has lost quorum on cluster1")
        .doesNotContain("drbdadm");
    source.actions = AgentActions.MANUAL;
    assertThat(reason(emergency)).contains("on n1: drbdadm secondary --force pvc-1");
    assertThat(reason(new StoppingVms(accepted(), LATER)))
        .contains("restore the replication link")
        .doesNotContain("drbdadm");
    assertThat(((RollingBack) step(new StoppingVms(accepted(), PAST)).next()).why().message())
        .contains("suspended I/O");
    world.source = side(Power.DOWN);
    assertThat(reason(emergency)).as("no VM to name before it").matches("(?s)\\w.*lost quorum.*");
  }

  @Test
  void an_emergency_returns_to_stopping_if_a_vm_with_suspended_io_joins_the_group() {
    world.source = side(Power.BETWEEN);
    source.role = Role.PRIMARY;
    source.open = true;
    AcceptedFailover emergency = of(Kind.EMERGENCY);
    AwaitingOperator waiting = new AwaitingOperator(emergency, CLOSED_AT, List.of(FORCE), LATER);
    assertThat(step(waiting).next()).isNotInstanceOf(StoppingVms.class);

    source.suspended = "quorum";
    assertThat(step(waiting).next()).isInstanceOf(StoppingVms.class);
    assertThat(step(new Proving(emergency, CLOSED_AT, LATER)).next())
        .isInstanceOf(StoppingVms.class);

    AcceptedFailover overdue = of(Kind.EMERGENCY, NOW.minusSeconds(3600));
    assertThat(step(new AwaitingOperator(overdue, CLOSED_AT, List.of(FORCE), LATER)).next())
        .as("the failover's timeout bounds this")
        .isNotInstanceOf(StoppingVms.class);
  }

  @Test
  void a_vm_that_cannot_open_its_disk_after_the_transfer_gets_the_promotion_too() {
    theSiteIsLost();
    world.ownership = GRANTED;
    StartingVms confirmed = new StartingVms(of(Kind.CONFIRMED_EMERGENCY), NOW.plusSeconds(120));
    assertThat(requested(confirmed)).extracting(DrbdCommand::text).containsExactly(FORCE);
    assertThat(reason(confirmed)).doesNotContain("drbdadm");
    assertThat(requested(new StartingVms(of(Kind.EMERGENCY), LATER))).isEmpty();
  }

  @Test
  void an_unreachable_tie_breaker_that_is_shown_as_outdated_does_not_block_a_failover() {
    for (SampleReplica replica : List.of(source, target)) {
      SampleReplica.Link tieBreaker = replica.to("n9").down(CONNECTING);
      tieBreaker.disk = DiskState.OUTDATED;
      tieBreaker.client = true;
    }
    Proving proving = new Proving(accepted(), CLOSED_AT, LATER);
    assertThat(step(proving).next()).isInstanceOf(Granting.class);
    target.to("n9").client = false;
    assertThat(step(proving).next()).isEqualTo(proving);
  }

  @Test
  void an_older_replica_that_drbd_would_open_is_outdated_before_the_transfer() {
    theSiteIsLost();
    target.quorum = true;
    target.to("n1").lastInSync = NOW.minusSeconds(3600);
    source.to("n2").down(CONNECTING).outOfSync = 4096;
    source.to("n3");
    SampleReplica newer = new SampleReplica(TARGET, "n3");
    newer.quorum = false;
    newer.to("n1").down(CONNECTING).lastInSync = NOW.minusSeconds(60);
    world.replication = replication(source.report(), target.report(), newer.report());

    AwaitingOperator waiting =
        (AwaitingOperator)
            decide(new Proving(of(Kind.CONFIRMED_EMERGENCY), CLOSED_AT, LATER)).next();

    assertThat(waiting.commands()).isEmpty();
    assertThat(((RequestDrbdActions) decide(waiting).effects().getFirst()).commands())
        .extracting(command -> command.action().orElseThrow() + " " + command.replica().node())
        .containsExactly("REGAIN_QUORUM n3", "OUTDATE n2");
  }

  private void theSiteIsLost() {
    world.source = SILENT;
    source.role = Role.PRIMARY;
    source.open = true;
    source.heardAt = NOW.minusSeconds(60);
    target.quorum = false;
    target.to("n1").down(CONNECTING);
  }

  private AwaitingOperator awaiting(Kind kind) {
    return (AwaitingOperator) step(new Proving(of(kind), CLOSED_AT, LATER)).next();
  }

  private List<DrbdCommand> requested(Active state) {
    return step(state).effects().stream()
        .flatMap(e ->
            (e instanceof RequestDrbdActions(var commands) ? commands : List.<DrbdCommand>of())
                .stream())
        .toList();
  }

  private String reason(Active state) {
    world.replication = replication(source.report(), target.report());
    return BlockingReason.of(state, world.observe(), "prod");
  }

  private Decision step(Active state) {
    world.replication = replication(source.report(), target.report());
    return decide(state);
  }

  private static AcceptedFailover of(Kind kind) {
    return of(kind, NOW);
  }

  private static AcceptedFailover of(Kind kind, Instant startedAt) {
    AcceptedFailover accepted = accepted();
    return new AcceptedFailover(
        accepted.uid(),
        accepted.name(),
        accepted.origin(),
        accepted.originName(),
        GROUP,
        SOURCE,
        TARGET,
        kind,
        kind == Kind.CONFIRMED_EMERGENCY,
        startedAt,
        accepted.limits());
  }
}
