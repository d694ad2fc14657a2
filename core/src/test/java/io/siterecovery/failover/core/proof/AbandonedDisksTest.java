package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import io.siterecovery.model.FailoverSpec.RestoredPvc;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a VM may start from a snapshot instead of its replicas. */
class AbandonedDisksTest extends EmergencyScene {

  @BeforeEach
  void the_source_was_lost_during_a_resync() {
    target.disk = DiskState.INCONSISTENT;
    confirmed = true;
  }

  @Test
  void a_lost_disk_is_no_obstacle_and_the_proof_rests_on_the_confirmation() {
    assertThat(evaluate().holds()).isFalse();
    assertThat(fromSnapshot()).isEqualTo(new Evidence(Rule.F, List.of(), List.of()));
    confirmed = false;
    assertThat(fromSnapshot().holds()).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"UP_TO_DATE", "CONSISTENT"})
  void a_complete_replica_wins(DiskState disk) {
    target.disk = disk;
    assertThat(fromSnapshot().missing()).anyMatch(gap -> gap.contains("newer than any snapshot"));
  }

  @Test
  void so_does_a_source_that_has_returned() {
    source.role = Role.SECONDARY;
    source.reportedAt = NOW;
    assertThat(fromSnapshot().missing()).anyMatch(gap -> gap.contains("newer than any snapshot"));
  }

  @Test
  void a_connected_primary_contradicts_the_confirmation() {
    target.connection = ConnectionState.CONNECTED;
    target.peerRole = Role.PRIMARY;
    assertThat(fromSnapshot().holds()).isFalse();
  }

  @Test
  void silence_and_a_report_from_before_the_fence_show_nothing() {
    target.seenThrough = 50;
    assertThat(fromSnapshot().holds()).isFalse();
    target.seenThrough = 200;
    target.reportedAt = NOW.minusSeconds(60);
    assertThat(fromSnapshot().holds()).isFalse();
  }

  private Evidence fromSnapshot() {
    GroupVolume disk = both().volumes().getFirst();
    FromSnapshot vm =
        new FromSnapshot(disk.vm(), NOW, List.of(new RestoredPvc(disk.pvc(), "restored")));
    return EmergencyProof.evaluate(situation(both()).starting(Optional.of(vm)));
  }
}
