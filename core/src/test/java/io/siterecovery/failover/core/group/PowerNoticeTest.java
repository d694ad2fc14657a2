package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.power.PowerNotice;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PowerNoticeTest extends GroupScene {

  @Test
  void an_event_explains_why_a_vm_stopped_by_hand_starts_again() {
    settled();
    source.down();
    assertThat(reported(Power.START))
        .isEqualTo(
            "StartedByProtectionGroup started: ProtectionGroup "
                + GROUP
                + " has desiredState: running. To stop this VM, change the group's desiredState");
  }

  @Test
  void events_of_vms_stopped_by_a_failover_name_it() {
    settled();
    moving(FailoverStep.STOPPING_VMS);
    source.marked(CLOSED).fenced(CLOSED);
    assertThat(reported(Power.STOP))
        .contains("stopped: Failover ", " is failing over ", "from cluster1 to");
    ownership = Optional.of(AT_TARGET);
    source.up();
    assertThat(reported(Power.STOP)).contains("is active on cluster2 and can run at only one site");
  }

  @Test
  void an_event_explains_why_an_unrecovered_vm_may_not_run() {
    settled();
    ownership = Optional.of(CLOSED.grant(TARGET, Set.of("vm")));
    target.up();
    source.down();
    assertThat(reported(Power.STOP))
        .contains("this VM was not recovered when ProtectionGroup " + GROUP + " failed over");
  }

  private String reported(Power power) {
    GroupObservation observed = observe();
    PatchVm patch =
        GroupPolicy.decide(observed).actions().stream()
            .filter(PatchVm.class::isInstance)
            .map(PatchVm.class::cast)
            .filter(p -> p.power() == power)
            .findFirst()
            .orElseThrow();
    PowerNotice notice = PowerNotice.of(observed, patch);
    return notice.reason() + " " + notice.message();
  }
}
