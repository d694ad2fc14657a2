package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.volumes;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.repair.DrbdCommands;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules Q, F, R and N for one host at each site; {@link UnreachableHostsTest} has more hosts. */
class EmergencyProofTest extends EmergencyScene {

  @Test
  void a_quorum_at_the_target_proves_that_no_other_site_writes() {
    assertThat(evaluate()).isEqualTo(new Evidence(Rule.Q, List.of(), List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"majority", "all", "2", "3"})
  void any_majority_will_do(String quorum) {
    target.quorumOption = quorum;
    assertThat(evaluate().holds()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "1", "0", "tiebreaker", ""})
  void a_quorum_option_without_majority_proves_nothing(String quorum) {
    target.quorumOption = quorum;
    assertMissing("quorum is " + quorum);
  }

  @Test
  void a_quorum_that_is_lost_or_was_forced_or_is_not_known_proves_nothing() {
    target.quorum = false;
    assertMissing("has no quorum");
    target.quorum = true;
    target.mayPromote = false;
    assertMissing("does not allow n2 to be promoted");
    target.mayPromote = true;
    target.quorumWithoutPeer = true;
    assertMissing("was forced, so it does not rule out");
    target.quorumWithoutPeer = null;
    assertMissing("cannot tell whether quorum on n2 was forced");
    target.quorumWithoutPeer = false;
    target.quorumOption = null;
    assertMissing("the quorum setting on n2 is unknown");
  }

  @Test
  void a_majority_proves_nothing_while_the_source_may_have_a_forced_quorum() {
    source.quorumWithoutPeer = true;
    assertMissing("quorum on n1 was forced");
    source.quorumWithoutPeer = null;
    assertMissing("cannot tell whether quorum on n1 was forced");
    confirmed = true;
    assertThat(evaluate()).isEqualTo(new Evidence(Rule.F, List.of(), List.of()));
    confirmed = false;
    source.quorum = false;
    assertThat(evaluate()).isEqualTo(new Evidence(Rule.Q, List.of(), List.of()));
  }

  @Test
  void a_confirmation_replaces_the_quorum_and_nothing_else() {
    target.quorumOption = "off";
    confirmed = true;
    assertThat(evaluate()).isEqualTo(new Evidence(Rule.F, List.of(), List.of()));
    source.reportedAt = NOW;
    assertMissing("is still in use on n1");
    source.role = Role.SECONDARY;
    source.open = true;
    assertMissing("is still in use on n1");
    source.open = false;
    assertThat(evaluate().holds()).isTrue();
  }

  @Test
  void a_user_must_promote_a_disk_that_drbd_refuses_to_write() {
    target.quorum = false;
    target.mayPromote = false;
    confirmed = true;
    assertThat(evaluate().rule()).isEqualTo(Rule.F);
    assertThat(evaluate().gaps()).isEmpty();
    assertThat(DrbdCommands.texts(evaluate().commands()))
        .containsExactly("on n2: drbdadm primary --force pvc-1 && drbdadm secondary pvc-1");
    target.role = Role.PRIMARY;
    target.quorum = true;
    assertThat(DrbdCommands.texts(evaluate().commands()))
        .containsExactly("on n2: drbdadm secondary pvc-1");
    target.role = Role.SECONDARY;
    target.mayPromote = true;
    assertThat(evaluate().holds()).isTrue();
  }

  @Test
  void a_disk_that_is_in_doubt_without_a_quorum_may_be_forced_after_a_confirmation() {
    target.disk = DiskState.CONSISTENT;
    target.quorum = false;
    target.mayPromote = false;
    assertMissing("has no UpToDate disk");
    confirmed = true;
    assertThat(evaluate().missing()).isEmpty();
    assertThat(evaluate().commands()).hasSize(1);
    sourceReachable = true;
    source.reportedAt = NOW;
    assertMissing("has no UpToDate disk");
  }

  /** After the last Primary has vanished, DRBD keeps the other replicas Consistent for a moment. */
  @Test
  void a_disk_that_may_still_become_sure_is_waited_for_before_a_human_has_to_type() {
    target.disk = DiskState.CONSISTENT;
    target.mayPromote = false;
    confirmed = true;
    assertThat(evaluate().gaps())
        .singleElement()
        .satisfies(gap -> assertThat(gap.isTransient()).isTrue());
    waited = true;
    assertThat(evaluate().missing()).isEmpty();
    assertThat(evaluate().commands()).hasSize(1);
    confirmed = false;
    assertMissing("has no UpToDate disk");
  }

  @Test
  void a_number_is_a_majority_of_the_replicas_with_a_disk() {
    target.quorumOption = "2";
    target.morePeers = 1;
    assertThat(evaluate().holds()).as("2 of 3").isTrue();
    target.morePeers = 2;
    assertMissing("quorum is 2");
    target.clients = true;
    assertThat(evaluate().holds()).as("2 of 2, and two without a disk").isTrue();
  }

  @Test
  void a_quorum_that_is_shared_with_an_unreachable_source_proves_nothing() {
    target.connection = ConnectionState.CONNECTED;
    assertMissing("is connected to");
    confirmed = true;
    assertThat(evaluate().rule()).isEqualTo(Rule.F);
  }

  @Test
  void nothing_makes_a_second_writer_or_old_data_right() {
    confirmed = true;
    target.connection = ConnectionState.CONNECTED;
    target.peerRole = Role.PRIMARY;
    assertNever("is connected to n1, which is Primary");
    target.connection = ConnectionState.STAND_ALONE;
    target.peerRole = Role.UNKNOWN;
    assertNever("split brain suspected");
    source.role = Role.SECONDARY;
    assertThat(evaluate().holds()).isTrue();
    target.disk = DiskState.OUTDATED;
    assertNever("Outdated");
    target.disk = DiskState.INCONSISTENT;
    assertNever("Inconsistent");
    target.disk = DiskState.UP_TO_DATE;
    for (String why : List.of("user", "no-data", "fencing")) {
      target.suspended = why;
      assertNever("suspended (" + why);
    }
    target.suspended = "quorum";
    assertThat(evaluate().holds()).isTrue();
    target.suspended = "no";
    target.ioFailures = true;
    assertNever("I/O failures are forced");
  }

  @ParameterizedTest
  @EnumSource(
      value = DiskState.class,
      names = {"UP_TO_DATE", "DISKLESS"},
      mode = EnumSource.Mode.EXCLUDE)
  void no_start_without_a_complete_disk(DiskState disk) {
    target.disk = disk;
    confirmed = true;
    assertThat(evaluate().missing()).isNotEmpty();
  }

  /** The runbook's way out if the newer data are lost for good. */
  @Test
  void a_vm_starts_on_older_data_once_a_user_has_promoted_it() {
    confirmed = true;
    target.disk = DiskState.OUTDATED;
    target.quorum = false;
    target.mayPromote = false;
    assertNever("Outdated");
    // What DRBD reports after primary --force and secondary.
    target.disk = DiskState.UP_TO_DATE;
    target.quorum = true;
    target.quorumWithoutPeer = true;
    target.mayPromote = true;
    assertThat(evaluate()).isEqualTo(new Evidence(Rule.F, List.of(), List.of()));
    confirmed = false;
    assertMissing("was forced, so it does not rule out");
  }

  /** DRBD has given up the disk after an I/O error, for example because its pool is full. */
  @Test
  void a_disk_that_has_failed_is_named() {
    target.disk = DiskState.DISKLESS;
    target.client = false;
    assertMissing("the disk on n2 has failed");
    target.client = true;
    assertMissing("no node of cluster2 has reported a replica");
  }

  /** The other disk of the VM is complete, and DRBD has a quorum. */
  @Test
  void a_node_that_has_lost_one_of_several_disks_has_not_the_data() {
    confirmed = true;
    waited = true;
    Replication two = both();
    GroupVolume data = new GroupVolume("vm", "vm-data", Optional.of(RESOURCE), 1, "");
    NodeReport whole = target.report("n2", "n1", TARGET);
    Volume failed = new Volume(1, Word.of(DiskState.DISKLESS), true, false, 0L, 0L, false);
    NodeReport half = with(whole, s -> volumes(s, List.of(s.volumes().getFirst(), failed)));
    assertThat(
            evaluate(
                    new Replication(
                        List.of(two.volumes().getFirst(), data),
                        List.of(two.reports().getFirst(), half)))
                .missing())
        .anyMatch(missing ->
            missing.contains(
                "the disk of volume 1 on n2 has failed and no connected peer" + " has the data"));
  }

  @Test
  void missing_and_stale_reports_prove_nothing() {
    target.reportedAt = NOW.minusSeconds(4);
    assertMissing("the node agent on n2 is not reporting");
    target.reportedAt = NOW;
    target.seenThrough = 199;
    assertMissing("has not reported since the source was fenced");
    target.seenThrough = 200;
    assertThat(evaluate(replication(source.report("n1", "n2", SOURCE))).missing())
        .contains(
            "disk vm-disk of VM vm: no node of cluster2 has reported a replica (DRBD" + " pvc-1)");
    assertThat(evaluate(new Replication(List.of(), List.of())).missing())
        .containsExactly(
            "the VMs have no disks, so DRBD cannot tell whether they are running on cluster1");
    GroupVolume lost = new GroupVolume("vm", "disk", Optional.empty(), 0, "no PVC");
    assertThat(evaluate(new Replication(List.of(lost), List.of())).missing())
        .contains("disk disk of VM vm: no PVC");
  }

  @Test
  void a_reachable_source_is_stopped_as_in_a_planned_failover() {
    sourceReachable = true;
    target.connection = ConnectionState.CONNECTED;
    target.peerRole = Role.PRIMARY;
    source.connection = ConnectionState.CONNECTED;
    source.reportedAt = NOW;
    source.seenThrough = 100;
    assertMissing("has not been checked for running VMs yet");
    assertThat(EmergencyProof.vetoes(situation(both()))).isEmpty();
    inspection = Optional.of(GONE);
    assertMissing("n1 is Primary");
    source.role = Role.SECONDARY;
    target.peerRole = Role.SECONDARY;
    assertThat(evaluate()).isEqualTo(new Evidence(Rule.R, List.of(), List.of()));
    inspection = Optional.of(new SourceInspection(List.of("vm"), List.of(), List.of()));
    assertMissing("VMI vm still exists");
  }

  @Test
  void the_api_server_of_the_source_suffices_when_replication_is_cut() {
    sourceReachable = true;
    inspection = Optional.of(GONE);
    target.quorumOption = "off";
    assertThat(evaluate()).isEqualTo(new Evidence(Rule.R, List.of(), List.of()));
    inspection = Optional.empty();
    assertMissing("has not been checked");
  }
}
