package io.siterecovery.failover.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.model.Availability;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both objects of a group say the same about a VM, and only DRBD can confirm that it works. */
class AvailabilityTest extends GroupScene {

  @BeforeEach
  void the_vm_runs() {
    settled();
    writesAt(Fixtures.SOURCE);
  }

  @Test
  void a_running_vm_is_running_in_the_standby_copy_too() {
    assertShown(Availability.RUNNING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorum", "no-data", "user"})
  void a_vm_whose_io_is_suspended_cannot_write(String why) {
    replication =
        Fixtures.replication(
            Fixtures.with(
                Fixtures.sourceReport(),
                state -> Fixtures.suspended(Fixtures.role(state, Role.PRIMARY), why, false)),
            Fixtures.targetReport());
    assertShown(Availability.CANNOT_WRITE);
  }

  @Test
  void a_vm_whose_node_does_not_report_is_unknown() {
    replication = Fixtures.replication(Fixtures.targetReport());
    assertShown(Availability.UNKNOWN);
  }

  @Test
  void a_vm_at_an_unreachable_site_is_unknown() {
    source.known = false;
    assertShown(Availability.UNKNOWN);
  }

  @Test
  void a_vm_is_down_unless_it_was_stopped_on_purpose() {
    source.instancePhase = "Scheduled";
    assertShown(Availability.DOWN);
    desired = "stopped";
    assertShown(Availability.STOPPED);
    moving(FailoverStep.STOPPING_VMS);
    assertShown(Availability.DOWN);
  }

  private void assertShown(Availability expected) {
    assertThat(statuses())
        .flatMap(write -> Objects.requireNonNull(write.status().virtualMachines()))
        .extracting(MemberStatus::availability)
        .containsOnly(expected);
  }
}
