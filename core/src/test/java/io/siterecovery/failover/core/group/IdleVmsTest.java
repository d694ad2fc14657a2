package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.failover.Observation.Remains;
import io.siterecovery.failover.core.group.model.GroupEffect.Fence;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteOwnership;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.power.PowerConflict;
import io.siterecovery.failover.core.group.power.Sides;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IdleVmsTest extends GroupScene {

  private static Member other(boolean exists) {
    VirtualMachineFact vm =
        new VirtualMachineFact(
            meta("other", Map.of()), null, "Halted", List.of(), List.of(), null, null);
    return new Member(
        "other",
        exists ? Optional.of(vm) : Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  @Test
  void a_vm_that_never_ran_or_does_not_exist_keeps_no_other_one_unprotected() {
    target.copied = true;
    for (boolean exists : List.of(true, false)) {
      ownership = Optional.of(Ownership.unclaimed());
      source.up().fencingToken = Optional.empty();
      source.others = List.of(other(exists));
      target.others = List.of(other(false));
      assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(source.cluster));

      ownership = Optional.of(AT_SOURCE);
      source.marked(AT_SOURCE);
      assertThat(actions()).as("the others are fenced").anyMatch(Fence.class::isInstance);
      assertThat(actions()).noneMatch(e -> e instanceof PatchVm p && p.name().equals("other"));
      assertThat(statuses().getFirst().status().state()).isEqualTo("Failed");
      assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
          .contains(
              exists
                  ? "VM other is not running on cluster1, so it is not protected"
                  : "VM other does not exist on cluster1");
    }
  }

  @Test
  void a_vm_that_its_owner_stops_stays_stopped_across_a_failover() {
    vmPower = "Owner";
    settled();
    source.down();
    assertThat(actions())
        .as("noted on both sites, for the day on which this one is lost")
        .hasSize(2)
        .allMatch(e -> ((PatchVm) e).power() == Power.KEPT_OFF);
    source.recordedPower = "off";
    target.recordedPower = "off";
    assertThat(actions()).isEmpty();
    assertThat(condition(statuses().getFirst(), "ValidationFailed").status()).isEqualTo("False");

    ownership = Optional.of(AT_SOURCE.grant(TARGET));
    target.fencedBy = Optional.empty();
    assertThat(actions()).noneMatch(e -> e instanceof PatchVm p && p.power() == Power.START);
    assertThat(new Sides(observe()).of(observe().site(TARGET).orElseThrow()).allRunning())
        .as("nothing is waited for")
        .isTrue();
    target.up();
    assertThat(actions())
        .as("its owner starts it there")
        .anyMatch(e -> e instanceof PatchVm p && p.power() == Power.AS_BEFORE);
  }

  @Test
  void a_finished_once_vm_stays_stopped_across_failovers() {
    for (String move : List.of("planned", "emergency", "undone")) {
      settled();
      ownership = Optional.of(AT_SOURCE);
      source.fencedBy = Optional.empty();
      source.recordedPower = "";
      target.recordedPower = "";
      source.ended().runStrategy = "Once";
      target.down().runStrategy = "Halted";
      assertThat(actions())
          .as("noted on both sites, for the day on which this one is lost")
          .hasSize(2)
          .allMatch(e -> ((PatchVm) e).power() == Power.KEPT_FINISHED);
      source.recordedPower = "finished";
      target.recordedPower = "finished";
      assertThat(actions()).isEmpty();
      if (!move.equals("emergency")) {
        moving(FailoverStep.STOPPING_VMS);
        source.marked(CLOSED).fenced(CLOSED);
        actions().forEach(effect -> source.apply((PatchVm) effect));
        assertThat(source.runStrategy).isEqualTo("Halted");
        source.down();
      }
      operation = Optional.empty();
      Ownership from = move.equals("emergency") ? AT_SOURCE : CLOSED;
      World end = move.equals("undone") ? source : target;
      ownership = Optional.of(from.grant(end.cluster));
      source.fencedBy = Optional.empty();
      target.fencedBy = Optional.empty();
      assertThat(actions())
          .as(move)
          .noneMatch(e -> e instanceof PatchVm p && p.power() == Power.START);
      assertThat(new Sides(observe()).of(observe().site(end.cluster).orElseThrow()).allRunning())
          .as("nothing is waited for")
          .isTrue();
    }
    target.up().runStrategy = "Always";
    ownership = Optional.of(AT_TARGET);
    assertThat(actions())
        .as("its owner lets it run again")
        .anyMatch(e -> e instanceof PatchVm p && p.power() == Power.AS_BEFORE);
  }

  @Test
  void a_once_vm_that_failed_is_started_by_a_failover() {
    settled();
    source.ended().runStrategy = "Once";
    source.instancePhase = "Failed";
    moving(FailoverStep.STOPPING_VMS);
    source.marked(CLOSED).fenced(CLOSED);
    assertThat(actions()).anyMatch(e -> e instanceof PatchVm p && p.power() == Power.STOP);
  }

  @Test
  void a_vm_that_another_tool_keeps_switching_off_is_started_after_a_growing_delay() {
    settled();
    source.down();
    for (int i = 1; i <= PowerConflict.LIMIT; i++) {
      PatchVm start = only(PatchVm.class);
      assertThat(start.power()).isEqualTo(Power.START);
      assertThat(start.switchedBack()).isEqualTo(i + "/" + NOW);
      source.switchedBack = start.switchedBack();
    }
    assertThat(actions()).isEmpty();
    assertThat(condition(statuses().getFirst(), "PowerContested").message())
        .contains("only after a delay, which grows to an hour: vm. Remove runStrategy");
    Map.of(3, 10, 4, 20, 7, 160, 12, 3600, 99, 3600)
        .forEach((resets, seconds) -> {
          source.switchedBack = resets + "/" + NOW.minusSeconds(seconds - 1);
          assertThat(actions()).isEmpty();
          assertThat(PowerConflict.nextDue(observe())).contains(NOW.plusSeconds(1));
          source.switchedBack = resets + "/" + NOW.minusSeconds(seconds);
          assertThat(only(PatchVm.class).switchedBack()).isEqualTo((resets + 1) + "/" + NOW);
        });
    source.switchedBack = "3/" + NOW;
    source.recordedPower = "on";
    assertThat(only(PatchVm.class).power()).as("the group stopped it").isEqualTo(Power.START);

    desired = "stopped";
    source.up();
    assertThat(actions()).as("the same where it is switched on").isEmpty();
    source.switchedBack = "3/" + NOW.minus(Duration.ofDays(2));
    assertThat(only(PatchVm.class).power()).as("a day later").isEqualTo(Power.STOP);
  }

  @Test
  void a_failover_starts_the_vms_it_stopped_although_owners_control_power() {
    vmPower = "Owner";
    settled();
    source.down().recordedPower = "on";
    assertThat(only(PatchVm.class).power()).as("undone").isEqualTo(Power.START);

    ownership = Optional.of(CLOSED.grant(TARGET));
    source.marked(CLOSED);
    target.fencedBy = Optional.empty();
    target.recordedPower = "off";
    assertThat(actions())
        .as("what was seen at Close counts, not what was noted before")
        .anyMatch(e -> e instanceof PatchVm p && p.power() == Power.START);
  }

  @Test
  void a_vm_that_was_not_recovered_at_first_is_not_taken_for_switched_off() {
    vmPower = "Owner";
    settled();
    source.known = false;
    Ownership partial = CLOSED.grant(TARGET, Set.of("vm")).release().settled();
    ownership = Optional.of(partial);
    target.fenced(partial);
    target.apply(only(PatchVm.class));
    target.marked(partial);
    assertThat(actions()).isEmpty();

    ownership = Optional.of(AT_TARGET);
    target.fencedBy = Optional.empty();
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.START);
  }

  @Test
  void a_vm_that_was_migrated_to_another_cluster_is_started_at_neither_site() {
    settled();
    source.down().migratedBy = "away";
    assertThat(actions()).isEmpty();
    assertThat(condition(statuses().getFirst(), "MigratedAway").message()).contains(": vm.");
    ownership = Optional.of(AT_SOURCE.grant(TARGET));
    target.fencedBy = Optional.empty();
    assertThat(actions()).noneMatch(e -> e instanceof PatchVm p && p.power() == Power.START);
    assertThat(new Sides(observe()).of(observe().site(TARGET).orElseThrow()).allRunning()).isTrue();
    source.up();
    ownership = Optional.of(AT_SOURCE);
    assertThat(actions())
        .as("its owner starts it here again")
        .anyMatch(e -> e instanceof PatchVm p && p.power() == Power.AS_BEFORE);
  }

  @Test
  void the_kubevirt_status_of_a_vm_that_does_not_start_is_shown() {
    ownership = Optional.of(AT_TARGET);
    target.vmRuns = true;
    target.printableStatus = "ErrorUnschedulable";
    assertThat(
            new Sides(observe())
                .of(observe().site(TARGET).orElseThrow())
                .vms()
                .getFirst()
                .remains())
        .extracting(Remains::problem)
        .isEqualTo("ErrorUnschedulable");
  }
}
