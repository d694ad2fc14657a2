package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.Fence;
import io.siterecovery.failover.core.group.model.GroupEffect.MakeCopy;
import io.siterecovery.failover.core.group.model.GroupEffect.Means;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupEffect.SetRunning;
import io.siterecovery.failover.core.group.model.GroupEffect.Unfence;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteOwnership;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.power.Fallback;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.taint.NodeTaint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupPolicyTest extends GroupScene {

  @Test
  void a_vm_that_the_active_site_also_has_or_that_was_ever_managed_is_kept_stopped() {
    settled();
    target.up().fencingToken = Optional.empty();
    target.fencedBy = Optional.empty();
    assertThat(actions()).as("a namesake").hasSize(2).allMatch(e -> on(e, TARGET));
    source.exists = false;
    source.instanceRuns = true;
    assertThat(actions()).as("a guest without its definition").hasSize(2);
    source.down();
    target.marked(AT_SOURCE);
    assertThat(actions()).as("under our claim").hasSize(2);
    target.fencingToken = Optional.empty();
    target.fenced(AT_SOURCE);
    assertThat(only(PatchVm.class).power()).as("fenced before").isEqualTo(Power.STOP);
  }

  @Test
  void a_vm_new_to_the_active_site_is_not_started_until_it_is_down_at_the_other() {
    ownership = Optional.of(AT_SOURCE.withMemberNames(Set.of()));
    target.up().marked(AT_SOURCE).fenced(AT_SOURCE).copied = true;
    assertThat(actions()).as("it is told to stop").noneMatch(e -> on(e, SOURCE));
    target.known = false;
    assertThat(actions()).as("it ran when it was last heard of").isEmpty();
    target.down();
    assertThat(actions()).anyMatch(e -> e instanceof PatchVm vm && vm.power() == Power.START);
  }

  @Test
  void is_copied_to_the_other_site_stopped() {
    source.up().marked(AT_SOURCE);
    target.marked(AT_SOURCE).fenced(AT_SOURCE);
    MakeCopy copy = only(MakeCopy.class);
    assertThat(copy.cluster()).isEqualTo(TARGET);
    assertThat(copy.spec().desiredState()).isEqualTo("stopped");
  }

  @Test
  void an_invalid_copy_is_reported_at_both_sites_and_is_not_created_again() {
    source.up().marked(AT_SOURCE);
    target.marked(AT_SOURCE).fenced(AT_SOURCE);
    target.copied = true;
    target.specFault = Optional.of("a typo");

    GroupDecision decision = decision();
    assertThat(decision.actions()).isEmpty();
    assertThat(decision.statuses())
        .extracting(write -> write.status().activeCluster())
        .containsExactly(SOURCE.name(), SOURCE.name());
    assertThat(decision.statuses())
        .flatExtracting(write -> write.status().conditions())
        .filteredOn(condition -> condition.type().equals("ValidationFailed"))
        .extracting(condition -> condition.message())
        .containsExactly("on " + TARGET + ", a typo", "a typo");
  }

  @Test
  void a_rollback_restores_the_desired_state_of_an_object_that_has_become_invalid() {
    Ownership rolledBack = CLOSED.grant(SOURCE).release();
    ownership = Optional.of(rolledBack);
    source.up().marked(rolledBack);
    target.marked(rolledBack).fenced(rolledBack).copied = true;
    desired = "stopped";
    source.specFault = Optional.of("a typo");

    assertThat(only(SetRunning.class).cluster()).isEqualTo(SOURCE);
  }

  @Test
  void the_other_site_is_fenced_and_stopped_for_each_desired_state() {
    source.up().marked(AT_SOURCE);
    target.copied = true;
    target.copyDesires = "running";
    target.vmRuns = true;
    List<GroupEffect> actions = actions();
    assertThat(actions).hasSize(2);
    assertThat(actions.getFirst())
        .isInstanceOfSatisfying(
            Fence.class,
            f -> {
              assertThat(f.cluster()).isEqualTo(TARGET);
              assertThat(f.entries()).containsExactly("vm");
            });
    assertThat(actions.getLast())
        .isInstanceOfSatisfying(PatchVm.class, p -> assertThat(p.power()).isEqualTo(Power.STOP));
  }

  /** A write that was decided while the site was active may still arrive. */
  @Test
  void tokens_of_a_site_that_was_unreachable_during_fencing_are_renewed() {
    ownership = Optional.of(AT_TARGET);
    target.up().marked(AT_TARGET);
    source.marked(CLOSED).fenced(CLOSED).copied = true;
    assertThat(actions()).noneMatch(action -> on(action, SOURCE));
    source.marked(AT_SOURCE).fenced(AT_SOURCE);
    assertThat(actions())
        .filteredOn(action -> on(action, SOURCE))
        .hasSize(2)
        .anyMatch(Fence.class::isInstance)
        .anyMatch(action -> action instanceof PatchVm p && p.power() == Power.AS_IT_IS);
  }

  /** Each write for a VM of the target would delay its start. */
  @Test
  void tokens_of_the_target_are_not_renewed_during_a_failover() {
    target.up().marked(AT_TARGET);
    source.marked(CLOSED).fenced(CLOSED).copied = true;
    operation = Optional.of(new Operation("uid-1", FailoverStep.PROVING));
    ownership =
        Optional.of(
            AT_TARGET
                .release()
                .close(TARGET, SOURCE, accepted().lock(), accepted().historyEntry()));
    assertThat(actions()).noneMatch(action -> on(action, SOURCE));
  }

  @Test
  void a_vm_that_was_created_again_on_the_other_site_is_stamped_and_stopped_in_one_write() {
    settled();
    target.fencingToken = Optional.empty();
    target.vmRuns = true;
    PatchVm patch = only(PatchVm.class);
    assertThat(patch.power()).isEqualTo(Power.STOP);
    assertThat(patch.fencingToken()).isEqualTo(AT_SOURCE.fencingToken("prod", GROUP));
  }

  @Test
  void while_closing_every_source_mark_is_renewed_and_nothing_is_stopped_yet() {
    settled();
    moving(FailoverStep.CLOSING);
    List<GroupEffect> actions = actions();
    assertThat(actions).hasSize(2).allMatch(e -> on(e, SOURCE));
    assertThat(actions)
        .filteredOn(PatchVm.class::isInstance)
        .hasSize(1)
        .allMatch(e -> ((PatchVm) e).power() == Power.AS_IT_IS)
        .allMatch(e -> ((PatchVm) e).fencingToken().equals(CLOSED.fencingToken("prod", GROUP)));
  }

  @Test
  void a_failover_stops_the_source_even_if_its_desired_state_is_running() {
    settled();
    moving(FailoverStep.STOPPING_VMS);
    source.marked(CLOSED).fenced(CLOSED);
    desired = "running";
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.STOP);
  }

  @Test
  void a_guest_is_quiesced_only_if_configured_and_its_agent_is_connected() {
    settled();
    moving(FailoverStep.STOPPING_VMS);
    source.marked(CLOSED).fenced(CLOSED);
    source.agentAnswers = true;
    assertThat(only(PatchVm.class).means()).isEqualTo(Means.SPEC);
    shutdown = "Quiesce";
    assertThat(only(PatchVm.class))
        .matches(p -> p.means() == Means.QUIESCE && p.power() == Power.STOP);
    assertThat(Fallback.of(only(PatchVm.class))).isEmpty();
    source.agentAnswers = false;
    assertThat(only(PatchVm.class).means()).isEqualTo(Means.SHUTDOWN_WITHOUT_AGENT);
    assertThat(Fallback.of(only(PatchVm.class)).orElseThrow().message())
        .startsWith(
            "The guest is shut down instead of quiesced: the guest agent is not connected.");
    source.agentAnswers = true;
    operation = Optional.of(new Operation("uid-1", FailoverStep.STOPPING_VMS, true));
    assertThat(only(PatchVm.class).means()).as("an emergency asks no guest").isEqualTo(Means.SPEC);
  }

  @Test
  void a_group_that_is_only_stopped_has_its_guests_shut_down() {
    settled();
    shutdown = "Quiesce";
    source.agentAnswers = true;
    source.copyDesires = "stopped";
    desired = "stopped";
    assertThat(only(PatchVm.class))
        .matches(p -> p.means() == Means.SPEC && p.power() == Power.STOP);
  }

  @Test
  void starts_nothing_while_the_group_is_moving() {
    settled();
    moving(FailoverStep.PROVING);
    source.marked(CLOSED).fenced(CLOSED).down();
    target.copyDesires = "running";
    assertThat(actions()).isEmpty();
  }

  @Test
  void opens_the_fence_first_and_starts_only_when_it_is_observed_open() {
    settled();
    ownership = Optional.of(AT_TARGET);
    operation = Optional.of(new Operation("uid-1", FailoverStep.STARTING_VMS));
    source.marked(CLOSED).fenced(CLOSED).down();
    assertThat(only(Unfence.class).entries()).containsExactly("vm");
    target.fencedBy = Optional.empty();
    PatchVm start = only(PatchVm.class);
    assertThat(start.power()).isEqualTo(Power.START);
    assertThat(start.cluster()).isEqualTo(TARGET);
    assertThat(start.fencingToken()).isEqualTo(AT_TARGET.fencingToken("prod", GROUP));
  }

  @Test
  void starts_nothing_before_taints_are_out_of_the_way() {
    granted();
    taints = new DrbdTaints(false, Map.of(TARGET, List.of(new NodeTaint("n2", "t"))));
    for (FailoverStep step : List.of(FailoverStep.GRANTING, FailoverStep.REMOVING_TAINTS)) {
      operation = Optional.of(new Operation("uid-1", step));
      assertThat(actions()).isEmpty();
    }
    operation = Optional.of(new Operation("uid-1", FailoverStep.STARTING_VMS));
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.START);
    assertThat(only(PatchVm.class).tolerates()).isEmpty();
    taints = DrbdTaints.NONE;
    operation = Optional.of(new Operation("uid-1", FailoverStep.GRANTING));
    assertThat(only(PatchVm.class).power()).as("no taint, no wait").isEqualTo(Power.START);
  }

  @Test
  void tolerates_the_taints_that_are_there_where_that_is_the_policy() {
    granted();
    operation = Optional.of(new Operation("uid-1", FailoverStep.GRANTING));
    taints = new DrbdTaints(true, Map.of(TARGET, List.of(new NodeTaint("n2", "t"))));
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.START);
    assertThat(only(PatchVm.class).tolerates()).containsExactly("t");
    taints = DrbdTaints.NONE;
    assertThat(only(PatchVm.class).tolerates()).isEmpty();
  }

  /** DRBD's agents may taint the node a moment after the VM was started. */
  @Test
  void in_an_emergency_vms_tolerate_what_may_come() {
    granted();
    operation = Optional.of(new Operation("uid-1", FailoverStep.GRANTING, true));
    taints =
        new DrbdTaints(false, Map.of(TARGET, List.of(new NodeTaint("n2", "t"))))
            .toleratingAll(Set.of("t", "u"));
    assertThat(only(PatchVm.class).power()).as("no wait").isEqualTo(Power.START);
    assertThat(only(PatchVm.class).tolerates()).containsExactly("t", "u");
    taints = DrbdTaints.NONE.toleratingAll(Set.of("u"));
    assertThat(only(PatchVm.class).tolerates()).containsExactly("u");
  }

  @Test
  void desired_state_stopped_applies_at_the_active_site() {
    settled();
    desired = "stopped";
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.STOP);
    paused = true;
    assertThat(actions()).isEmpty();
  }

  /** The backup of the group is from the time before it moved. */
  @Test
  void a_restored_group_stops_nothing_where_it_runs() {
    Ownership atTarget =
        Ownership.unclaimed().takenBy("us").ownedBy(TARGET).withMemberNames(Set.of("vm"));
    ownership = Optional.of(atTarget);
    desired = "stopped";
    source.marked(atTarget).fenced(atTarget);
    target.up().marked(atTarget).copied = false;
    assertThat(only(GroupEffect.MakeCopy.class).spec().desiredState()).isEqualTo("running");
    writtenAt = Optional.empty();
    assertThat(actions()).as("a wish for both sites").hasAtLeastOneElementOfType(PatchVm.class);
  }

  @Test
  void a_vm_stopped_at_the_other_site_is_named_in_the_same_round() {
    settled();
    assertThat(decision().actionsWithUrgentStatuses()).isEmpty();
    target.up();
    writesAt(TARGET);
    assertThat(decision().actionsWithUrgentStatuses())
        .anyMatch(e -> e instanceof PatchVm p && p.power() == Power.STOP)
        .filteredOn(WriteStatus.class::isInstance)
        .hasSize(2)
        .allMatch(e ->
            condition((WriteStatus) e, "SplitBrainSuspected")
                .message()
                .startsWith("vm on " + TARGET));
  }

  @Test
  void where_nothing_ran_elsewhere_statuses_are_in_no_actions_way() {
    settled();
    source.vmRuns = false;
    assertThat(statuses()).isNotEmpty();
    assertThat(decision().actionsWithUrgentStatuses()).singleElement().isInstanceOf(PatchVm.class);
  }

  @Test
  void a_pending_desired_state_is_written_when_the_site_returns_and_its_vms_run_until_then() {
    ownership = Optional.of(AT_TARGET.release());
    source.marked(AT_TARGET).fenced(AT_TARGET);
    target.marked(AT_TARGET).copied = true;
    target.known = false;
    assertThat(actions()).isEmpty();
    target.known = true;
    assertThat(actions())
        .anyMatch(a -> a instanceof PatchVm p && p.power() == Power.START)
        .anyMatch(a -> a instanceof SetRunning running && running.cluster().equals(TARGET));
    target.up().copyDesires = "running";
    assertThat(only(WriteOwnership.class).next()).isEqualTo(AT_TARGET.release().settled());
    ownership = Optional.of(AT_TARGET.release().settled());
    assertThat(actions()).isEmpty();
  }

  @Test
  void a_group_that_was_stopped_on_purpose_is_not_started_by_an_undo() {
    Ownership closed =
        AT_SOURCE.close(
            SOURCE, TARGET, accepted().lock(), accepted().historyEntry(), DesiredPower.STOPPED);
    ownership = Optional.of(closed.grant(SOURCE));
    operation = Optional.of(new Operation("uid-1", FailoverStep.ROLLING_BACK));
    desired = "stopped";
    source.marked(closed.grant(SOURCE));
    target.marked(closed).fenced(closed).copied = true;
    assertThat(actions()).isEmpty();
  }

  private void granted() {
    settled();
    ownership = Optional.of(AT_TARGET);
    source.marked(CLOSED).fenced(CLOSED).down();
    target.fencedBy = Optional.empty();
  }

  @Test
  void unrecovered_vms_stay_fenced_and_stopped_at_the_active_site() {
    ownership = Optional.of(CLOSED.grant(TARGET, Set.of("vm")).release().settled());
    source.down().marked(CLOSED).fenced(CLOSED);
    target.down().marked(CLOSED).fenced(CLOSED).copied = true;
    assertThat(actions()).as("neither unfenced nor started").isEmpty();
    paused = true;
    target.up();
    assertThat(only(PatchVm.class).power()).as("somebody started it").isEqualTo(Power.STOP);
    paused = false;
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.STOP);
    target.down().fencedBy = Optional.empty();
    assertThat(only(Fence.class).entries()).containsExactly("vm");
    assertThat(condition(statuses().getLast(), "LeftBehind").message())
        .contains("vm: to start it, request another failover to cluster2");
    ownership = Optional.of(AT_TARGET);
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.START);
  }

  /**
   * The group failed over when the other site was lost, and the VM was added to the list
   * afterwards.
   */
  @Test
  void a_vm_added_while_the_other_site_is_unreachable_needs_a_verified_failover() {
    Ownership moved = AT_TARGET.release().settled();
    ownership = Optional.of(moved.withMemberNames(Set.of()));
    source.up().known = false;
    target.down().fenced(AT_SOURCE).copied = true;
    target.copyDesires = "running";
    assertThat(actions()).as("it may run over there").isEmpty();
    assertThat(condition(statuses().getFirst(), "LeftBehind").message())
        .contains("vm: to start it, request another failover to cluster2");
    assertThat(leftBehindAsOrdered()).containsExactly("vm");
    ownership = Optional.of(moved);
    assertThat(leftBehindAsOrdered()).as("it came with the group").isEmpty();
  }

  private Set<String> leftBehindAsOrdered() {
    return new GroupReport(observe())
        .preflightInput(Optional.of(TARGET), true)
        .ownership()
        .orElseThrow()
        .notRecovered();
  }

  @Test
  void a_recalled_vm_gets_its_token_at_the_source_before_the_target_is_unfenced() {
    Ownership left = CLOSED.grant(TARGET, Set.of("vm")).release();
    Ownership recalled = left.recall(accepted().lock(), accepted().historyEntry(), Set.of());
    ownership = Optional.of(recalled);
    source.up().marked(left).fenced(left);
    target.down().marked(left).fenced(left).copied = true;
    assertThat(actions()).allMatch(e -> on(e, SOURCE)).hasSize(2);
    assertThat(actions())
        .filteredOn(PatchVm.class::isInstance)
        .singleElement()
        .satisfies(e -> assertThat(((PatchVm) e).power()).isEqualTo(Power.STOP));
    source.down().marked(recalled).fenced(recalled);
    assertThat(actions()).isEmpty();
    ownership = Optional.of(recalled.recalled(Set.of("vm")));
    assertThat(only(Unfence.class).cluster()).isEqualTo(TARGET);
  }
}
