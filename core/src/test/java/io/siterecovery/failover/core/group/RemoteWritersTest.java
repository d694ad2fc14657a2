package io.siterecovery.failover.core.group;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.power.PowerPolicy;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The link has returned after an emergency failover, before the VM was started at the target. */
class RemoteWritersTest extends GroupScene {

  private final SampleReplica own = new SampleReplica(TARGET, "n2", "n1");

  @BeforeEach
  void the_target_is_active() {
    ownership = Optional.of(AT_TARGET);
    source.marked(AT_TARGET).fenced(AT_TARGET);
    target.marked(AT_TARGET).copied = true;
    own.to("n1").role = Role.PRIMARY;
  }

  @Test
  void the_vm_waits_while_its_old_guest_can_write() {
    assertThat(starts()).isFalse();
    assertThat(PowerPolicy.waiting(observe(), observe().site(TARGET).orElseThrow()).turns())
        .containsEntry("vm", Set.of("the guest on n1 to stop"));
  }

  @Test
  void it_starts_once_that_guest_has_closed_the_disk() {
    own.to("n1").role = Role.SECONDARY;
    assertThat(starts()).isTrue();
  }

  @Test
  void it_starts_if_that_guest_is_cut_off_again() {
    own.to("n1").down(CONNECTING);
    assertThat(starts()).isTrue();
  }

  private boolean starts() {
    replication = replication(own.report());
    return actions().stream()
        .anyMatch(effect ->
            on(effect, TARGET) && effect instanceof PatchVm patch && patch.power() == Power.START);
  }
}
