package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Emergencies that a person has confirmed with {@code force}. */
class ConfirmedEmergencyTest extends FailoverScene {

  @Test
  void a_confirmation_is_stored_before_ownership_is_transferred() {
    AcceptedFailover accepted = confirmed();
    world.source = new Side(false, List.of());
    Granting byQuorum = new Granting(accepted, CLOSED_AT, Rule.Q, LATER);
    Granting onHisWord = new Granting(accepted, CLOSED_AT, Rule.F, LATER);
    assertThat(decide(new Proving(accepted, CLOSED_AT, LATER)).next()).isEqualTo(onHisWord);
    assertThat(decide(byQuorum)).isEqualTo(Decision.of(onHisWord));
    assertThat(decide(onHisWord).effects()).singleElement().isInstanceOf(WriteOwnership.class);
  }

  /** VMs join their group, and hosts fail, while a user types the printed commands. */
  @Test
  void the_commands_for_the_operator_follow_the_observation() {
    world.source = SILENT;
    world.target = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("b", Power.DOWN, "")));
    AwaitingOperator asked =
        new AwaitingOperator(confirmed(), CLOSED_AT, List.of("on n9: what it was"), LATER);
    world.replication = replication(sourceReport(), with(targetReport(), s -> unsure(s)));
    AwaitingOperator now = (AwaitingOperator) decide(asked).next();
    assertThat(now.commands()).singleElement().asString().contains("primary --force");
    assertThat(now.deadline()).isEqualTo(LATER);
    assertThat(decide(now).next()).isEqualTo(now);
    assertThat(BlockingReason.of(now, world.observe(), "prod"))
        .isEqualTo(
            "node agents cannot run these commands: the deployment has spec.drbdActions: Manual");
    world.replication = replication(sourceReport());
    assertThat(decide(now).next()).isEqualTo(now);
    assertThat(BlockingReason.of(now, world.observe(), "prod"))
        .as("it was typed, and something else is lacking")
        .contains("waiting: cannot verify")
        .contains("no node of cluster2 has reported a replica");
    world.replication =
        new Replication(
            List.of(
                world.replication.volumes().getFirst(),
                new GroupVolume("b", "disk-b", Optional.of("other"), 0, "")),
            List.of(sourceReport(), targetReport()));
    assertThat(decide(now).next())
        .as("nothing is left to type, and one VM is proven")
        .isEqualTo(new Proving(confirmed(), CLOSED_AT, NOW.plusSeconds(30)));
  }

  @Test
  void a_vm_whose_proof_may_still_arrive_is_not_skipped_while_users_run_commands() {
    world.source = SILENT;
    world.target = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("b", Power.DOWN, "")));
    world.replication =
        new Replication(
            List.of(
                replication().volumes().getFirst(),
                new GroupVolume("b", "disk-b", Optional.of("other"), 0, "")),
            List.of(sourceReport(), with(targetReport(), s -> unsure(s))));
    AwaitingOperator forBoth =
        new AwaitingOperator(confirmed(), CLOSED_AT, List.of("for vm", "for b"), LATER);
    assertThat(decide(forBoth).next())
        .isEqualTo(new Proving(confirmed(), CLOSED_AT, NOW.plusSeconds(30)));
  }

  @Test
  void a_vm_that_its_owner_keeps_off_moves_without_a_command() {
    world.source = SILENT;
    world.replication = replication(sourceReport(), with(targetReport(), s -> unsure(s)));
    Proving late = new Proving(confirmed(), CLOSED_AT, NOW.minusSeconds(1));
    assertThat(decide(late).next()).isInstanceOf(AwaitingOperator.class);
    world.target = new Side(true, List.of(resting("vm")));
    assertThat(decide(late).next())
        .isInstanceOfSatisfying(
            Granting.class, next -> assertThat(next.accepted().notRecovered()).isEmpty());
  }

  private static Vm resting(String name) {
    return new Vm(
        name,
        true,
        Power.DOWN,
        Optional.empty(),
        Optional.empty(),
        "",
        Optional.empty(),
        Remains.NONE,
        true,
        List.of());
  }

  @Test
  void an_emergency_that_is_rolled_back_can_soon_be_requested_again() {
    world.cancelled = true;
    assertThat(decide(new Proving(confirmed(), CLOSED_AT, LATER)).next())
        .isInstanceOfSatisfying(
            RollingBack.class,
            undone -> assertThat(undone.deadline()).isEqualTo(NOW.plusSeconds(30)));
    assertThat(decide(new Proving(accepted(), CLOSED_AT, LATER)).next())
        .isInstanceOfSatisfying(
            RollingBack.class,
            undone -> assertThat(undone.deadline()).isEqualTo(NOW.plusSeconds(120)));
  }

  @Test
  void a_confirmed_failover_follows_the_heartbeats_until_its_vms_run() {
    Decision confirmed =
        Decision.of(new FailoverState.StartingVms(confirmed(), Optional.empty(), LATER));
    Decision planned =
        Decision.of(new FailoverState.StartingVms(accepted(), Optional.empty(), LATER));
    world.source = side(Power.DOWN);

    assertThat(confirmed.awaitsHeartbeats(world.observe())).isTrue();
    assertThat(planned.awaitsHeartbeats(world.observe())).isFalse();
    world.source = SILENT;
    assertThat(planned.awaitsHeartbeats(world.observe())).as("a lost source").isFalse();
  }

  static AcceptedFailover confirmed() {
    return new AcceptedFailover(
        accepted().uid(),
        accepted().name(),
        accepted().origin(),
        accepted().originName(),
        accepted().group(),
        SOURCE,
        TARGET,
        AcceptedFailover.Kind.CONFIRMED_EMERGENCY,
        true,
        accepted().startedAt(),
        accepted().limits());
  }

  private static DrbdResourceState unsure(DrbdResourceState s) {
    Volume unsure = new Volume(0, Word.of(DiskState.CONSISTENT), false, false, 1L << 30, 0L);
    DrbdResourceState alone =
        Fixtures.peer(s, p -> Fixtures.peer(p, ConnectionState.CONNECTING, Role.UNKNOWN, 0L));
    return Fixtures.volume(Fixtures.mayPromote(alone, false), unsure);
  }
}
