package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.mayPromote;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.Effect.RemoveTaints;
import io.siterecovery.failover.core.failover.Effect.SetDesiredState;
import io.siterecovery.failover.core.failover.Effect.WriteOwnership;
import io.siterecovery.failover.core.failover.FailoverState.Active;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.TaintRemovalRecord;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.failover.core.taint.Taints.Check;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AfterTransferTest extends FailoverScene {

  @Test
  void completes_when_every_vm_is_observed_running() {
    world.ownership = GRANTED;
    StartingVms starting = new StartingVms(accepted(), LATER);
    world.target = side(Power.BETWEEN);
    assertThat(decide(starting).effects()).containsExactly(new SetDesiredState(TARGET, true));
    world.target = side(Power.UP);
    assertThat(decide(starting).next()).isEqualTo(new Completed(accepted()));
  }

  @Test
  void is_not_completed_where_a_vm_runs_from_another_disk_than_was_proven() {
    world.ownership = GRANTED;
    world.target = side(Power.UP);
    world.replication = otherDisk();
    assertThat(decide(new StartingVms(accepted(), LATER)).next())
        .isInstanceOfSatisfying(
            Failed.class,
            f -> {
              assertThat(f.why().reason()).isEqualTo("OtherDisk");
              assertThat(f.why().message()).contains("PVC vm-disk of VM vm is bound to");
            });
    world.ownership = GRANTED.release().lockedBy(retry().lock(), retry().historyEntry());
    assertThat(decide(new StartingVms(retry(), LATER)).next())
        .as("another try proves nothing: the group has the disks that it has")
        .isEqualTo(new Completed(retry()));
  }

  /** It was cut off, or lacks DRBD's module: KubeVirt does not know that. */
  @Test
  void a_vm_on_a_host_that_cannot_open_its_disk_is_named_with_the_command() {
    world.ownership = GRANTED;
    world.target = startingOn("n3");
    NodeReport closed = with(targetReport(), s -> mayPromote(s, false));
    world.replication =
        replication(
            targetReport(),
            new NodeReport(TARGET, "site2", "n3", closed.state(), closed.heartbeat(), 200));
    StartingVms starting = new StartingVms(accepted(), LATER);
    String command = "run on cluster2: kubectl cordon n3 && kubectl delete vmi vm -n production";
    assertThat(BlockingReason.of(starting, world.observe(), "prod")).endsWith(command);
    assertThat(decide(new StartingVms(accepted(), PAST)).next())
        .isInstanceOfSatisfying(Failed.class, f -> assertThat(f.why().message()).contains(command));
    world.target = startingOn("n2");
    assertThat(BlockingReason.of(starting, world.observe(), "prod"))
        .isEqualTo("not running yet: vm");
  }

  @Test
  void a_closed_node_of_the_target_is_named() {
    Side open = startingOn("n2");
    world.target = new Side(true, open.vms(), open.desired(), false, Set.of("n2"));
    assertThat(BlockingReason.of(new StartingVms(accepted(), LATER), world.observe(), "prod"))
        .startsWith("not running yet: vm; node n2 accepts no new VMs")
        .endsWith("kubectl describe node n2");
  }

  @Test
  void vms_get_more_time_to_start_while_a_node_has_the_startup_taint() {
    world.ownership = GRANTED;
    Side open = side(Power.DOWN);
    world.target = new Side(true, open.vms(), open.desired(), false, Set.of("n2"));
    assertThat(decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER)))
        .isEqualTo(Decision.of(new StartingVms(accepted(), NOW.plusSeconds(240))));
  }

  private static Side startingOn(String host) {
    return new Side(
        true,
        List.of(
            new Vm(
                "vm",
                true,
                Power.BETWEEN,
                Optional.of(CLAIM),
                Optional.empty(),
                "",
                Optional.empty(),
                new Remains(Set.of(host), false))));
  }

  @Test
  void after_the_grant_there_is_no_way_back() {
    world.ownership = GRANTED;
    world.target = side(Power.BETWEEN);
    assertThat(decide(new StartingVms(accepted(), PAST)).next())
        .isInstanceOfSatisfying(
            Failed.class, f -> assertThat(f.why().reason()).isEqualTo("TargetDidNotStart"));
    Refusal why = new Refusal("X", "x");
    assertThat(decide(new RollingBack(accepted(), why, LATER)).next())
        .isInstanceOf(StartingVms.class);
  }

  @Test
  void a_group_that_has_lost_its_last_vm_fails_with_that_cause() {
    world.ownership = GRANTED;
    world.target = new Side(true, List.of());
    Failed failed = (Failed) decide(new StartingVms(accepted(), LATER)).next();
    assertThat(Message.of(failed.why().cause()).summary()).endsWith("the group has no VMs there");

    world.target = withOthers(List.of(), List.of(), List.of("again"));
    failed = (Failed) decide(new StartingVms(accepted(), LATER)).next();
    assertThat(failed.why().message())
        .contains("no VM can start there", "again: its disks were not verified");
  }

  @Test
  void vms_of_a_lost_site_are_not_awaited() {
    world.ownership = GRANTED;
    world.target = SILENT.asLost();
    assertThat(decide(new StartingVms(accepted(), LATER)).next()).isInstanceOf(Failed.class);
    world.ownership = CLOSED.grant(SOURCE);
    world.source = SILENT.asLost();
    Refusal why = new Refusal("X", "x");
    assertThat(decide(new RollingBack(accepted(), why, LATER)).next()).isInstanceOf(Failed.class);
  }

  @Test
  void the_next_step_leads_away_from_a_site_that_is_down() {
    String back = "run: pgctl failover web-tier -n production --to cluster1 --emergency";
    world.ownership = GRANTED;
    world.target = SILENT.asLost();
    assertThat(nextStep(new StartingVms(accepted(), LATER)))
        .startsWith("cluster2 is down")
        .endsWith(back);

    world.target = SILENT;
    assertThat(nextStep(new StartingVms(accepted(), PAST)))
        .contains("If cluster2 is down")
        .endsWith(back);

    world.source = SILENT;
    assertThat(nextStep(new StartingVms(accepted(), PAST))).startsWith("neither site is reachable");

    world.ownership = CLOSED.grant(SOURCE);
    world.target = side(Power.DOWN);
    assertThat(nextStep(new RollingBack(accepted(), new Refusal("SourceLost", "x"), PAST)))
        .endsWith("--to cluster2 --emergency");

    world.ownership = GRANTED.release().lockedBy(retry().lock(), retry().historyEntry());
    world.target = SILENT.asLost();
    assertThat(nextStep(new StartingVms(retry(), LATER))).endsWith(back);
  }

  private String nextStep(Active state) {
    return ((Failed) decide(state).next()).why().next();
  }

  @Test
  void another_try_at_the_target_takes_only_the_lock_and_starts() {
    AcceptedFailover retry = retry();
    StartingVms state = new StartingVms(retry, LATER);
    world.ownership = GRANTED.release();
    world.target = side(Power.DOWN);
    Decision decision = decide(state);
    assertThat(decision.next()).isEqualTo(state);
    Ownership next = ((WriteOwnership) decision.effects().getFirst()).next();
    assertThat(next.isLockedBy(retry.uid())).isTrue();
    assertThat(next.epoch()).isEqualTo(GRANTED.epoch());
    assertThat(next.owner()).isEqualTo(new Owner.At(TARGET));
    world.ownership = next;
    assertThat(decide(state).effects()).isEmpty();
    world.target = side(Power.BETWEEN);
    assertThat(decide(state).effects()).containsExactly(new SetDesiredState(TARGET, true));
    world.target = side(Power.UP);
    assertThat(decide(state).next()).isEqualTo(new Completed(retry));
  }

  @Test
  void another_try_never_takes_a_lock_that_is_held_or_that_it_has_lost() {
    StartingVms state = new StartingVms(retry(), LATER);
    world.target = side(Power.DOWN);
    for (Ownership other :
        List.of(
            GRANTED,
            AT_SOURCE,
            GRANTED.release().lockedBy(retry().lock(), retry().historyEntry()).release())) {
      world.ownership = other;
      Decision decision = decide(state);
      assertThat(decision.next()).as("%s", other).isInstanceOf(Failed.class);
      assertThat(decision.effects()).isEmpty();
    }
  }

  @Test
  void taints_are_removed_before_vms_are_started_and_only_once_that_is_on_record() {
    world.ownership = GRANTED;
    world.taints = Taints.observed(List.of(TAINT));
    Decision recorded = decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER));
    TaintRemovalRecord stored = ((RemovingTaints) recorded.next()).work();
    assertThat(stored.until()).isEqualTo(NOW.plusSeconds(30));
    assertThat(stored.removed()).containsExactly(TAINT.toString());
    assertThat(recorded.effects()).isEmpty();
    assertThat(decide((Active) recorded.next()).effects())
        .containsExactly(new RemoveTaints(TARGET, List.of(TAINT), stored));

    world.taints = Taints.NONE;
    assertThat(decide((Active) recorded.next()).next())
        .isEqualTo(new StartingVms(accepted(), Optional.of(stored), NOW.plusSeconds(120)));
  }

  @Test
  void without_a_taint_nothing_is_asked_and_vms_are_started_at_once() {
    world.ownership = GRANTED;
    assertThat(decide(new Granting(accepted(), CLOSED_AT, Rule.P, LATER)))
        .isEqualTo(Decision.of(new StartingVms(accepted(), NOW.plusSeconds(120))));
  }

  @Test
  void after_grant_a_conflict_waits_and_when_the_window_ends_vms_are_started_all_the_same() {
    world.ownership = GRANTED;
    AffectedGroups somebody = new AffectedGroups(Set.of(new GroupId("production", "db")), 0);
    world.taints = Taints.observed(List.of(TAINT)).withCheck(Optional.of(new Check(NOW, somebody)));
    Decision waits = decide(new RemovingTaints(accepted(), TaintRemovalRecord.until(LATER)));
    TaintRemovalRecord work = ((RemovingTaints) waits.next()).work();
    assertThat(work.waitsFor()).contains("db");
    assertThat(decide((Active) waits.next())).isEqualTo(Decision.of((RemovingTaints) waits.next()));

    TaintRemovalRecord over =
        new TaintRemovalRecord(PAST, work.removed(), List.of(), work.waitsFor());
    Active starting = (Active) decide(new RemovingTaints(accepted(), over)).next();
    assertThat(starting)
        .isEqualTo(new StartingVms(accepted(), Optional.of(over), NOW.plusSeconds(120)));
    assertThat(decide(starting)).isEqualTo(Decision.of(starting));
    assertThat(decide(new StartingVms(accepted(), Optional.of(over), PAST)).next())
        .isInstanceOfSatisfying(
            Failed.class, f -> assertThat(f.why().message()).contains(TAINT.toString(), "db"));
  }

  @Test
  void a_taint_that_is_set_again_is_removed_again_within_the_window() {
    world.ownership = GRANTED;
    world.taints = Taints.observed(List.of(TAINT));
    TaintRemovalRecord work =
        new TaintRemovalRecord(LATER, List.of(TAINT.toString()), List.of(), "");
    assertThat(decide(new StartingVms(accepted(), Optional.of(work), LATER)).effects())
        .contains(new RemoveTaints(TARGET, List.of(TAINT), work));
    TaintRemovalRecord begun =
        new TaintRemovalRecord(NOW.plusSeconds(30), List.of(TAINT.toString()), List.of(), "");
    assertThat(decide(new StartingVms(accepted(), LATER)).next())
        .isEqualTo(new RemovingTaints(accepted(), begun));
  }

  @Test
  void each_step_of_the_boot_order_has_its_own_deadline_and_there_is_an_end_of_it() {
    world.ownership = GRANTED;
    Instant again = NOW.plusSeconds(120);
    StartingVms first = new StartingVms(accepted(), LATER);
    world.target = waiting("app", "web");
    StartingVms waits = started(List.of("app", "web"), again);
    assertThat(decide(first)).isEqualTo(Decision.of(waits));
    assertThat(decide(waits).next()).isEqualTo(waits);

    StartingVms late = started(List.of("app", "web"), PAST);
    world.target = waiting("web");
    assertThat(decide(late)).isEqualTo(Decision.of(started(List.of("web"), again)));
    world.target = waiting();
    assertThat(decide(late)).isEqualTo(Decision.of(started(List.of(), again)));

    for (Side stuck : List.of(waiting("app", "web"), waiting("app", "web", "more"))) {
      world.target = stuck;
      assertThat(decide(late).next())
          .isInstanceOfSatisfying(
              Failed.class,
              f ->
                  assertThat(f.why().message())
                      .contains("db, app (waiting for db), web (waiting for db)"));
    }
    world.target = side(Power.BETWEEN);
    assertThat(decide(first).next()).as("nobody ever waited").isEqualTo(first);
    assertThat(decide(started(List.of(), PAST)).next()).isInstanceOf(Failed.class);
  }

  @Test
  void a_step_has_as_long_as_the_slowest_vm_whose_turn_it_is() {
    world.ownership = CLOSED.grant(TARGET);
    world.target =
        new Side(true, List.of(slow("db", "", 600), slow("cache", "", 5), slow("app", "db", 9000)));
    assertThat(decide(started(List.of("app", "web"), PAST)))
        .isEqualTo(Decision.of(started(List.of("app"), NOW.plusSeconds(600))));
  }

  private static AcceptedFailover retry() {
    AcceptedFailover accepted = accepted();
    return new AcceptedFailover(
        "uid-2",
        "again",
        accepted.origin(),
        "again",
        accepted.group(),
        TARGET,
        TARGET,
        accepted.kind(),
        accepted.forced(),
        accepted.startedAt(),
        accepted.limits());
  }

  private static Vm slow(String name, String waitsFor, long seconds) {
    return new Vm(
        name,
        true,
        Power.DOWN,
        Optional.of(CLAIM),
        Optional.of(CLAIM),
        waitsFor,
        Optional.of(Duration.ofSeconds(seconds)),
        Remains.NONE);
  }
}
