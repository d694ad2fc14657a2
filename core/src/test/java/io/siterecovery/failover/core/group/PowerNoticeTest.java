package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.group.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.GroupEffect.Power;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PowerNoticeTest extends GroupScene {

    @Test
    void an_event_explains_why_a_vm_stopped_by_hand_starts_again() {
        settled();
        source.down();
        assertThat(told(Power.START))
                .isEqualTo(
                        "StartedByProtectionGroup started: ProtectionGroup "
                                + GROUP
                                + " has desiredState: running. To stop it, change that for the"
                                + " whole group");
    }

    @Test
    void events_of_vms_stopped_by_a_failover_name_it() {
        settled();
        moving("StoppingVMs");
        source.marked(CLOSED).fenced(CLOSED);
        assertThat(told(Power.STOP)).contains("stopped: Failover ", " moves ", "from cluster1 to");
        ownership = Optional.of(AT_TARGET);
        source.up();
        assertThat(told(Power.STOP)).contains("runs on cluster2, and on one site only");
    }

    @Test
    void a_vm_that_was_left_behind_is_told_why_it_may_not_run() {
        settled();
        ownership = Optional.of(CLOSED.grant(TARGET, Set.of("vm")));
        target.up();
        source.down();
        assertThat(told(Power.STOP))
                .contains("it was left behind when ProtectionGroup " + GROUP + " was moved");
    }

    private String told(Power power) {
        GroupObservation seen = observe();
        PatchVm patch =
                GroupPolicy.decide(seen).actions().stream()
                        .filter(PatchVm.class::isInstance)
                        .map(PatchVm.class::cast)
                        .filter(p -> p.power() == power)
                        .findFirst()
                        .orElseThrow();
        PowerNotice notice = PowerNotice.of(seen, patch);
        return notice.reason() + " " + notice.message();
    }
}
