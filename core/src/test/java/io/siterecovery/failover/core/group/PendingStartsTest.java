package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.group.power.PowerConflict;
import io.siterecovery.failover.core.group.power.PowerNotice;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** VMs with a start request in their status, and guests that have crashed. */
class PendingStartsTest extends GroupScene {

  private void pending(World site, String strategy) {
    site.down().runStrategy = strategy;
    site.printableStatus = "Stopped";
    site.startRequested = true;
  }

  @ParameterizedTest
  @CsvSource({"RerunOnFailure,Group", "RerunOnFailure,Owner", "Manual,Group", "Manual,Owner"})
  void a_vm_that_kubevirt_is_about_to_start_is_left_to_kubevirt(String strategy, String owner) {
    vmPower = owner;
    settled();
    pending(source, strategy);
    assertThat(actions()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"RerunOnFailure", "Manual"})
  void a_vm_that_waits_for_its_start_is_started_at_the_target(String strategy) {
    vmPower = "Owner";
    settled();
    pending(source, strategy);
    moving(FailoverStep.STOPPING_VMS);
    source.marked(CLOSED).fenced(CLOSED);
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.STOP);
    assertThat(PowerSwitch.runsByRequestOnly(only(PatchVm.class).observed())).isTrue();

    source.startRequested = false;
    source.recordedPower = "on";
    assertThat(only(PatchVm.class).power())
        .as("interrupted after the request was cancelled")
        .isEqualTo(Power.STOP);
  }

  @Test
  void a_halted_vm_is_stopped_again_while_a_request_is_pending() {
    settled();
    pending(target, "Halted");
    PatchVm atStandby = only(PatchVm.class);
    assertThat(atStandby.cluster()).isEqualTo(target.cluster);
    assertThat(atStandby.halts()).isTrue();
    assertThat(PowerNotice.isDue(atStandby)).as("its stop was reported before").isFalse();

    target.startRequested = false;
    desired = "stopped";
    pending(source, "Halted");
    assertThat(only(PatchVm.class).halts()).isTrue();
  }

  @Test
  void the_crash_of_a_manual_vm_is_no_conflict_with_another_tool() {
    settled();
    source.ended().runStrategy = "Manual";
    source.instancePhase = "Failed";
    source.detached = true;
    source.switchedBack = "3/" + NOW;
    PatchVm start = only(PatchVm.class);
    assertThat(start.power()).isEqualTo(Power.START);
    assertThat(start.switchedBack()).isEmpty();
  }

  @Test
  void a_vm_that_runs_as_desired_at_the_dr_site_is_not_contested() {
    ownership = Optional.of(AT_TARGET);
    desired = "stopped";
    target.copied = true;
    target.copyDesires = "running";
    target.up().marked(AT_TARGET).switchedBack = "3/" + NOW;
    assertThat(observe().definition().filter(Definition::desiresStopped)).isPresent();
    assertThat(PowerConflict.condition(observe())).isEmpty();
    target.down();
    assertThat(PowerConflict.condition(observe())).isPresent();
  }
}
