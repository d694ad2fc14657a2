package io.siterecovery.failover.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect.Means;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.power.PowerNotice;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** VMs with the run strategy {@code Manual}. */
class ManualVmsTest extends GroupScene {

  @Test
  void only_a_manual_vm_is_started_by_a_request() {
    settled();
    source.down().runStrategy = "Halted";
    source.recordedStrategy = "Manual";
    source.recordedPower = "on";
    assertThat(only(PatchVm.class).means()).isEqualTo(Means.START_REQUEST);
    source.recordedStrategy = "RerunOnFailure";
    assertThat(only(PatchVm.class).means()).isEqualTo(Means.SPEC);
  }

  @Test
  void a_lost_start_request_is_repeated_and_is_not_mistaken_for_an_owner_stop() {
    requested();
    PatchVm again = only(PatchVm.class);
    assertThat(again.power()).isEqualTo(Power.START);
    assertThat(again.switchedBack()).as("no other tool has stopped it").isEmpty();
    assertThat(PowerNotice.isDue(again)).as("the VM has its Event").isFalse();
    source.up();
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.AS_BEFORE);
  }

  @Test
  void a_vm_that_fails_over_with_a_pending_start_request_starts_at_the_target() {
    requested();
    moving(FailoverStep.STOPPING_VMS);
    source.marked(CLOSED).fenced(CLOSED);
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.STOP);
  }

  private void requested() {
    vmPower = "Owner";
    settled();
    source.down().runStrategy = "Manual";
    source.recordedPower = "on";
  }

  @Test
  void without_a_policy_it_starts_with_always_and_gets_its_strategy_back_once_it_runs() {
    settled();
    source.fenceHolds = Optional.of(false);
    source.runStrategy = "Manual";
    assertThat(actions()).as("it runs").isEmpty();
    source.down();
    assertThat(only(PatchVm.class).power()).as("KubeVirt starts none").isEqualTo(Power.START);
    source.runStrategy = "Always";
    source.recordedStrategy = "Manual";
    assertThat(actions()).as("it is starting").isEmpty();
    source.up();
    assertThat(only(PatchVm.class).power()).isEqualTo(Power.AS_BEFORE);
    source.recordedStrategy = "Once";
    assertThat(actions()).as("its owner started it with Always").isEmpty();
  }
}
