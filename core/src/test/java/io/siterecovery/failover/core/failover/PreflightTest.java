package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.ObservedGroup.Health.State;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership.HistoryEntry;
import io.siterecovery.failover.core.replication.Resync;
import io.siterecovery.model.UnprotectedVm;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Orders that are accepted or refused at once. */
class PreflightTest extends PreflightScene {

  @Test
  void a_request_restored_from_a_backup_without_its_status_changes_nothing() {
    restored = true;
    assertRefused("Stale", "create a new Failover");
  }

  @Test
  void a_cordoned_deployment_takes_on_no_planned_failover() {
    refused = Optional.of("the deployment prod is cordoned (audit)");
    assertRefused("NotTakenOn", "cordoned (audit)");
    missing = List.of(lacks("vm", "PVC disk-2"));
    assertRefused("NotTakenOn", "cordoned (audit)", "PVC disk-2");
  }

  @Test
  void accepts_what_can_be_moved() {
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            Closing.class,
            c -> {
              assertThat(c.accepted().source()).isEqualTo(SOURCE);
              assertThat(c.accepted().target()).isEqualTo(TARGET);
            });
  }

  @Test
  void a_dry_run_says_what_would_be_and_leads_to_no_step() {
    dryRun = true;
    assertThat(evaluate()).isInstanceOf(DryRunPassed.class);
    health = new Health(State.DEGRADED, "volume disk-1: SyncTarget");
    missing = List.of(lacks("vm", "PVC disk-2"));
    failure = Optional.of("VM vm-3 does not exist");
    assertRefused("GroupFailed", "vm-3", "disk-2", "disk-1");
  }

  @Test
  void all_faults_are_listed_not_the_first_only() {
    missing = List.of(lacks("vm", "PVC disk-2"));
    health = new Health(State.DEGRADED, "volume disk-1: SyncTarget");
    assertRefused("DefinitionsMissing", "PVC disk-2", "volume disk-1");
  }

  @Test
  void a_mistyped_name_is_reported_with_the_command_that_corrects_it() {
    missing = List.of(new MissingPrerequisite(Optional.of("wbe"), "VM wbe", true));
    health = new Health(State.DEGRADED, "disk ? of VM wbe");
    failure = Optional.of("VM wbe does not exist");
    assertRefused(
        "GroupFailed",
        "neither site has a VM named wbe; correct or remove the name with kubectl edit pg web-tier -n production");
    Failed refused = (Failed) evaluate();
    assertThat(refused.why().next()).containsOnlyOnce("kubectl describe");
  }

  @Test
  void an_emergency_moves_the_vms_that_can_run_and_names_the_others() {
    type = "emergency";
    target = both(Power.DOWN);
    missing = List.of(new MissingPrerequisite(Optional.of("vm-2"), "VM vm-2", true));
    copying = true;
    assertThat(evaluate())
        .as("what exists nowhere is not waited for")
        .isInstanceOfSatisfying(
            Closing.class,
            c ->
                assertThat(c.accepted().notRecovered())
                    .singleElement()
                    .satisfies(l -> {
                      assertThat(l.vm()).isEqualTo("vm-2");
                      assertThat(l.why()).contains("neither site has", "remove it");
                    }));
    missing = List.of(lacks("vm-2", "PVC disk-2"));
    Pending early = new Pending(NOW.plusSeconds(1));
    assertThat(evaluate(early)).as("it may still be copied").isEqualTo(early);
    copying = false;
    dryRun = true;
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            DryRunPassed.class,
            r ->
                assertThat(r.remarks().getFirst())
                    .contains(
                        "vm-2: cluster2 is missing PVC disk-2", "fail over to cluster2 again"));
    missing = List.of(lacks("vm-2", "PVC disk-2"), lacks("vm", "VM vm"));
    assertRefused("DefinitionsMissing", "is missing VM vm; cluster2 is missing PVC disk-2");
    type = "planned";
    missing = List.of(lacks("vm-2", "PVC disk-2"));
    assertRefused("DefinitionsMissing", "PVC disk-2");
  }

  @Test
  void a_waiting_failover_names_the_vm_that_it_would_leave() {
    target = both(Power.DOWN);
    missing = List.of(lacks("vm-2", "PVC disk-2"));
    partial = "Allow";
    assertThat(BlockingReason.of(request(), preflightInput())).startsWith("waiting: vm-2: ");
  }

  @Test
  void a_planned_move_goes_whole_unless_it_may_leave_vms_behind() {
    target = both(Power.DOWN);
    missing = List.of(lacks("vm-2", "PVC disk-2"));
    assertRefused("DefinitionsMissing", "leave vm-2 stopped at both sites", "partial: Allow");
    partial = "Refuse";
    assertRefused("DefinitionsMissing", "PVC disk-2");
    partial = "Allow";
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            Closing.class,
            c -> {
              assertThat(c.accepted().isEmergency()).isFalse();
              assertThat(NotRecovered.names(c.accepted().notRecovered())).containsExactly("vm-2");
            });
    refused = Optional.of("cordoned");
    assertRefused("NotTakenOn", "cordoned");
  }

  @Test
  void a_request_for_the_active_site_recovers_the_unrecovered_vms() {
    ownership =
        AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST).grant(TARGET, Set.of("vm-2")).release();
    source = both(Power.DOWN);
    target = side(Power.UP);
    missing = List.of(lacks("vm-2", "PVC disk-2"));
    assertRefused("DefinitionsMissing", "PVC disk-2");
    missing = List.of();
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            Closing.class,
            c -> {
              assertThat(c.accepted().source()).isEqualTo(SOURCE);
              assertThat(c.accepted().recalled()).containsExactly("vm-2");
            });
    missing = List.of(lacks("vm-2", "PVC disk-2"));
    target = side(Power.DOWN);
    assertThat(evaluate())
        .as("another one does not run")
        .isInstanceOfSatisfying(
            StartingVms.class, s -> assertThat(s.accepted().isRecall()).isFalse());
  }

  @Test
  void a_group_in_its_initial_sync_gets_the_remaining_time() {
    Resync resync = new Resync(3L << 29, Optional.of(Duration.ofSeconds(40)));
    health = new Health(State.DEGRADED, "volume disk-1: SyncTarget", Optional.of(resync));
    assertRefused("Reprotecting", "volume disk-1", "1.5 GiB left, about 40 s");
  }

  @Test
  void an_unreachable_site_does_not_hide_other_problems() {
    target = SILENT;
    missing = List.of(lacks("vm", "PVC disk-2"));
    health = new Health(State.DEGRADED, "volume disk-1: Connecting");
    assertWaitsThenRefused("NotAnswering");
    assertThat(evaluate(new Pending(NOW.minusSeconds(1))))
        .isInstanceOfSatisfying(
            Failed.class,
            f ->
                assertThat(f.why().message())
                    .contains("volume disk-1: Connecting")
                    .doesNotContain("disk-2"));
    failure = Optional.of("VM vm-3 does not exist");
    assertRefused("GroupFailed", "vm-3", TARGET + " is unreachable", "volume disk-1");
  }

  @Test
  void known_faults_are_refused_at_once() {
    subject = Optional.of(new Subject.Unknown());
    assertRefused("UnknownGroup", "ProtectionGroup web-tier not found", "kubectl get pg -A");
    subject = Optional.of(new Subject.Unknown(List.of(new GroupId("production", "web-tear"))));
    assertRefused("UnknownGroup", "web-tier not found; did you mean production/web-tear?");
    subject = Optional.of(new Subject.Ambiguous(List.of(GROUP, new GroupId("b", "web-tier"))));
    assertRefused("AmbiguousGroup", GROUP.toString(), "b/web-tier");
    subject = Optional.empty();
    requestedAt = NOW.minusSeconds(301);
    assertRefused("Stale", "create a new Failover");
    requestedAt = NOW;
    cancel = true;
    assertRefused("Cancelled", "nothing was changed");
  }

  @Test
  void a_refusal_names_the_owner_of_the_lock() {
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST);
    assertRefused("LockHeld", "failover-controller-other (Failover production/other)");
  }

  @Test
  void a_frozen_group_refuses_every_kind_of_failover() {
    frozen = Optional.of("vm carries prod/web/99/1");
    for (String each : List.of("planned", "emergency")) {
      type = each;
      force = true;
      assertWaitsThenRefused("Frozen");
    }
  }

  @Test
  void a_name_is_not_carried_out_twice() {
    HistoryEntry before =
        new HistoryEntry(accepted().origin(), accepted().originName(), "an-earlier-uid");
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, before).grant(TARGET).release();
    assertRefused("NameUsed", "use another name");
  }

  @Test
  void at_its_target_it_is_refused_only_while_all_of_it_runs_there() {
    wanted = SOURCE;
    assertRefused("AlreadyThere", "is already running on");
    source = side(Power.BETWEEN);
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            StartingVms.class, s -> assertThat(s.accepted().isRetry()).isTrue());
    source = SILENT;
    assertWaitsThenRefused("NotAnswering");
  }

  @Test
  void a_retry_that_could_start_no_vm_is_refused() {
    wanted = SOURCE;
    source = new Side(true, List.of());
    assertWaitsThenRefused("TargetDidNotStart");
  }

  @Test
  void a_listed_vm_at_the_other_site_gets_an_outcome_although_all_members_are_there() {
    wanted = SOURCE;
    UnprotectedVm late = new UnprotectedVm("late", UnprotectedVm.NO_GROUP, "it runs elsewhere");
    source = FailoverScene.withOthers(source.vms(), List.of(late), List.of());

    assertThat(evaluate())
        .isInstanceOfSatisfying(
            StartingVms.class, s -> assertThat(s.accepted().isRetry()).isTrue());
  }
}
