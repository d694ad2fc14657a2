package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.role;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.model.UnprotectedVm;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** VMs that are left behind, and failovers that fetch them later. */
class NotRecoveredTest extends FailoverScene {

  @Test
  void the_target_is_granted_the_group_without_those_that_stay_behind() {
    AcceptedFailover accepted =
        accepted().withNotRecovered(List.of(new NotRecovered("typo", "exists nowhere")));
    world.source = new Side(true, List.of(vm("vm", Power.DOWN, ""), nowhere("typo")));
    world.target = world.source;
    world.replication =
        new Replication(
            Stream.concat(
                    world.replication.volumes().stream(),
                    Stream.of(new GroupVolume("typo", "?", Optional.empty(), 0, "?")))
                .toList(),
            world.replication.reports());
    assertThat(decide(new Proving(accepted(), CLOSED_AT, LATER)).next())
        .as("whole")
        .isInstanceOf(Proving.class);
    assertThat(decide(new Proving(accepted, CLOSED_AT, LATER)).next()).isInstanceOf(Granting.class);
    Decision decision = decide(new Granting(accepted, CLOSED_AT, Rule.P, LATER));
    world.ownership = ((WriteOwnership) decision.effects().getFirst()).next();
    assertThat(world.ownership.notRecoveredAt(TARGET)).containsExactly("typo");
    world.target = new Side(true, List.of(vm("vm", Power.UP, ""), nowhere("typo")));
    assertThat(decide(new StartingVms(accepted, LATER)).next()).isEqualTo(new Completed(accepted));
  }

  @Test
  void a_member_that_is_not_listed_at_the_transfer_stays_stopped_if_it_is_listed_again() {
    world.ownership = world.ownership.withMemberNames(Set.of("vm", "unlisted"));

    Decision granting = decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER));

    assertThat(((WriteOwnership) granting.effects().getFirst()).next().notRecovered())
        .containsExactly("unlisted");
  }

  @Test
  void a_planned_failover_transfers_no_group_that_has_lost_its_last_member() {
    Granting granting = new Granting(accepted(), CLOSED_AT, Rule.P, LATER);
    world.source = new Side(true, List.of());
    world.target = world.source;
    assertThat(decide(granting).next())
        .isInstanceOfSatisfying(
            FailoverState.RollingBack.class,
            undo -> assertThat(undo.why().reason()).isEqualTo("NoMembers"));

    world.source = withOthers(List.of(), List.of(), List.of("returning"));
    assertThat(decide(granting).effects()).singleElement().isInstanceOf(WriteOwnership.class);
  }

  @Test
  void an_emergency_leaves_an_unproven_vm_behind_and_starts_the_others() {
    world.source = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("b", Power.DOWN, "")));
    world.replication =
        new Replication(
            List.of(
                world.replication.volumes().getFirst(),
                new GroupVolume("b", "disk-b", Optional.of("other"), 0, "")),
            world.replication.reports());
    AcceptedFailover accepted = emergency();
    Proving early = new Proving(accepted, CLOSED_AT, LATER);
    assertThat(decide(early).next()).as("it may still be said").isEqualTo(early);
    assertThat(BlockingReason.of(early, world.observe(), "prod"))
        .contains("waiting: b: disk disk-b of VM b");
    assertThat(decide(new Proving(accepted, CLOSED_AT, PAST)).next())
        .isInstanceOfSatisfying(
            Granting.class,
            g -> {
              assertThat(NotRecovered.names(g.accepted().notRecovered())).containsExactly("b");
              assertThat(g.by()).isEqualTo(Rule.R);
            });
    assertThat(decide(new Granting(accepted, CLOSED_AT, Rule.R, PAST)).next())
        .as("it was proven a moment ago")
        .isInstanceOfSatisfying(
            Granting.class, g -> assertThat(g.accepted().notRecovered()).hasSize(1));
    assertThat(decide(new Proving(accepted(), CLOSED_AT, PAST)).next())
        .as("a planned move stays whole")
        .isInstanceOf(RollingBack.class);
  }

  @Test
  void an_emergency_leaves_behind_a_vm_that_joined_without_its_pvc() {
    Vm joined =
        new Vm(
            "b",
            true,
            Power.DOWN,
            Optional.empty(),
            Optional.empty(),
            "",
            Optional.empty(),
            Observation.Remains.NONE,
            false,
            List.of("disk-b"));
    world.source = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("b", Power.DOWN, "")));
    world.target = new Side(true, List.of(vm("vm", Power.DOWN, ""), joined));
    GroupVolume first = world.replication.volumes().getFirst();
    world.replication =
        new Replication(
            List.of(first, new GroupVolume("b", "disk-b", first.resource(), 0, "")),
            world.replication.reports());

    Proving early = new Proving(emergency(), CLOSED_AT, LATER);
    assertThat(decide(early).next()).as("a copy may be on its way").isEqualTo(early);

    Granting granting = (Granting) decide(new Proving(emergency(), CLOSED_AT, PAST)).next();
    assertThat(NotRecovered.names(granting.accepted().notRecovered())).containsExactly("b");
    assertThat(NotRecovered.describe(granting.accepted().notRecovered()))
        .contains("is missing PVC disk-b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void no_failover_transfers_a_vm_that_joined_too_late_to_be_synced(boolean hasDisk) {
    world.source = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("b", Power.DOWN, "")));
    world.target = new Side(true, List.of(vm("vm", Power.DOWN, ""), nowhere("b")));
    if (hasDisk) {
      GroupVolume first = world.replication.volumes().getFirst();
      world.replication =
          new Replication(
              List.of(first, new GroupVolume("b", "disk-b", first.resource(), 0, "")),
              world.replication.reports());
    }

    Granting emergency = (Granting) decide(new Proving(emergency(), CLOSED_AT, PAST)).next();
    assertThat(NotRecovered.describe(emergency.accepted().notRecovered()))
        .startsWith("b: cluster2 is missing VM b");

    assertThat(decide(new Proving(accepted(), CLOSED_AT, PAST)).next())
        .isInstanceOfSatisfying(
            RollingBack.class,
            planned -> assertThat(planned.why().message()).contains("is missing VM b"));
  }

  @Test
  void an_emergency_does_not_wait_for_an_administrator_if_its_only_vm_is_missing() {
    world.target = new Side(true, List.of(nowhere("vm")));

    FailoverState next =
        decide(new AwaitingOperator(emergency(), CLOSED_AT, List.of(), LATER)).next();

    assertThat(next).isInstanceOf(Proving.class);
  }

  @Test
  void a_member_that_is_listed_again_after_the_transfer_is_named_at_the_end() {
    world.ownership = GRANTED;
    world.target = withOthers(List.of(vm("vm", Power.UP, "")), List.of(), List.of("again"));

    Completed completed = (Completed) decide(new StartingVms(accepted(), LATER)).next();

    assertThat(completed.accepted().notRecovered())
        .singleElement()
        .satisfies(vm ->
            assertThat(vm.vm() + ": " + vm.why()).startsWith("again: its disks were not verified"));
  }

  @Test
  void a_vm_that_has_not_joined_is_named_at_the_end() {
    world.ownership = GRANTED;
    world.target =
        withOthers(
            List.of(vm("vm", Power.UP, "")),
            List.of(new UnprotectedVm("new", UnprotectedVm.NO_GROUP, "it is late")),
            List.of());

    Completed completed = (Completed) decide(new StartingVms(accepted(), LATER)).next();

    assertThat(completed.unjoined())
        .hasValue("VMs that have not joined the group were not failed over: new");
    assertThat(completed.accepted().notRecovered())
        .singleElement()
        .satisfies(
            vm -> assertThat(vm.vm() + ": " + vm.why()).startsWith("new: ").contains("it is late"));
  }

  @Test
  void an_emergency_leaves_behind_what_does_not_stop() {
    world.source = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("hung", Power.BETWEEN, "")));
    StoppingVms over = new StoppingVms(emergency(), PAST);
    assertThat(decide(over).next())
        .isInstanceOfSatisfying(
            StoppingVms.class,
            s ->
                assertThat(NotRecovered.names(s.accepted().notRecovered()))
                    .containsExactly("hung"));
    world.source = side(Power.BETWEEN);
    assertThat(decide(over).next()).isInstanceOf(RollingBack.class);
  }

  @Test
  void an_unrecovered_vm_follows_with_its_own_proof_and_affects_no_other() {
    AcceptedFailover accepted = accepted().recalling(Set.of("vm"));
    Ownership left =
        AT_SOURCE
            .close(
                SOURCE,
                TARGET,
                new Lock("earlier", "fo-1"),
                new Ownership.HistoryEntry("cluster1/production", "fo-1", "earlier"))
            .grant(TARGET, Set.of("vm"))
            .release();
    world.ownership = left;
    world.source = new Side(true, List.of(vm("vm", Power.DOWN, ""), vm("b", Power.DOWN, "")));
    world.target = new Side(true, List.of(vm("b", Power.UP, "")));
    Ownership closed = written(decide(new Closing(accepted, LATER)));
    assertThat(closed)
        .isEqualTo(left.recall(accepted.lock(), accepted.historyEntry(), accepted.recalled()));
    world.ownership = closed;
    assertThat(decide(new Closing(accepted, LATER)).next())
        .as("its mark is from before")
        .isInstanceOf(Closing.class);
    FencingToken token = closed.fencingToken("prod", GROUP);
    world.source =
        new Side(
            true,
            List.of(
                new Vm("vm", true, Power.DOWN, Optional.of(token), Optional.of(token)),
                vm("b", Power.DOWN, "")));
    assertThat(decide(new Closing(accepted, LATER)).next()).isInstanceOf(StoppingVms.class);
    Granting granting = new Granting(accepted, CLOSED_AT, Rule.P, LATER);
    Ownership granted = written(decide(granting));
    assertThat(granted).isEqualTo(closed.recalled(Set.of("vm")));
    world.ownership = granted;
    assertThat(decide(granting).next()).isInstanceOf(StartingVms.class);
    world.ownership = closed;
    Side listed = world.source;
    world.source = new Side(true, List.of(vm("b", Power.DOWN, "")));
    assertThat(decide(granting).effects()).as("a VM that is not listed stays behind").isEmpty();
    world.source = listed;
    world.replication =
        replication(with(sourceReport(), s -> role(s, Role.PRIMARY)), targetReport());
    assertThat(decide(new Proving(accepted, CLOSED_AT, PAST)).next())
        .isInstanceOfSatisfying(
            Failed.class, f -> assertThat(f.why().message()).contains("still not recovered", "vm"));
  }

  private static AcceptedFailover emergency() {
    return new AcceptedFailover(
        accepted().uid(),
        accepted().name(),
        accepted().origin(),
        accepted().originName(),
        GROUP,
        SOURCE,
        TARGET,
        AcceptedFailover.Kind.EMERGENCY,
        false,
        NOW,
        FailoverTimeouts.DEFAULT);
  }

  private static Ownership written(Decision decision) {
    return ((WriteOwnership) decision.effects().getFirst()).next();
  }
}
