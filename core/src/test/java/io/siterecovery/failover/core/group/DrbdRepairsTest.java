package io.siterecovery.failover.core.group;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.power.DrbdRepairs;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.model.Condition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The DRBD actions that need no confirmation. */
class DrbdRepairsTest extends GroupScene {

  private final SampleReplica one = new SampleReplica(SOURCE, "n1", "n2", "n3");
  private final SampleReplica two = new SampleReplica(TARGET, "n2", "n1", "n3");
  private final SampleReplica three = new SampleReplica(TARGET, "n3", "n1", "n2");

  DrbdRepairsTest() {
    settled();
  }

  @Test
  void a_primary_without_a_vm_is_demoted_unless_auto_promotion_explains_it() {
    assertThat(due()).isEmpty();
    two.role = Role.PRIMARY;
    assertThat(due()).isEmpty();
    two.reportedAt = NOW.minusSeconds(3);
    assertThat(due()).containsExactly("on n2: drbdadm secondary pvc-1");
    two.open = true;
    assertThat(due()).isEmpty();
  }

  @Test
  void a_primary_on_which_a_vm_is_starting_is_kept() {
    one.role = Role.PRIMARY;
    one.reportedAt = NOW.minusSeconds(60);
    assertThat(due()).isEmpty();
    source.down();
    assertThat(due()).containsExactly("on n1: drbdadm secondary pvc-1");
  }

  @Test
  void a_leftover_primary_that_no_agent_demotes_is_refused_in_advance() {
    two.role = Role.PRIMARY;
    two.reportedAt = NOW.minusSeconds(3);
    assertThat(shown("ReadyForFailover").reason()).isNotEqualTo("LeftoverPrimary");
    two.actions = AgentActions.MANUAL;
    assertThat(shown("ReadyForFailover").reason()).isEqualTo("LeftoverPrimary");
    assertThat(shown("ReadyForFailover").message()).contains("on n2: drbdadm secondary pvc-1");
  }

  @Test
  void a_frozen_source_is_released_only_in_an_emergency_and_after_its_vm_is_halted() {
    one.role = Role.PRIMARY;
    one.open = true;
    one.suspended = "quorum";
    source.vmRuns = false;
    assertThat(due()).as("the active site").isEmpty();
    moving(FailoverStep.STOPPING_VMS);
    assertThat(due()).as("a planned failover").isEmpty();
    operation = Optional.of(new Operation("uid-1", FailoverStep.STOPPING_VMS, true));
    assertThat(due()).containsExactly("on n1: drbdadm secondary --force pvc-1");
    source.vmRuns = true;
    assertThat(due()).as("not told to stop").isEmpty();

    source.vmRuns = false;
    ownership = Optional.of(AT_TARGET.release());
    operation = Optional.empty();
    assertThat(due()).as("a site that returns").hasSize(1);
    one.suspended = "user";
    assertThat(due()).as("a snapshot").isEmpty();
  }

  @Test
  void a_stale_link_between_secondaries_is_reconnected_if_no_write_depends_on_it() {
    one.role = Role.PRIMARY;
    one.open = true;
    two.to("n1").role = Role.PRIMARY;
    three.to("n1").role = Role.PRIMARY;
    two.to("n3").outOfSync = 4096;
    three.to("n2").outOfSync = 4096;
    assertThat(due())
        .containsExactly("on n2: drbdadm disconnect pvc-1:n3 && drbdadm connect pvc-1:n3");
    assertThat(shown("Reprotecting").reason()).isEqualTo("Repairing");

    two.actions = AgentActions.MANUAL;
    assertThat(shown("Reprotecting").status()).isEqualTo("False");
    assertThat(shown("ReadyForFailover").message()).contains("drbdadm disconnect pvc-1:n3");

    one.to("n3").down(CONNECTING);
    assertThat(due()).isEmpty();
  }

  @Test
  void blocks_that_drbd_has_forgotten_are_verified_and_then_copied() {
    one.to("n2").outOfSync = 4096;
    one.to("n2").verifyNeeded = true;
    two.to("n1").outOfSync = 4096;
    assertThat(due()).containsExactly("on n1: drbdadm verify --start=0 pvc-1:n2");
    assertThat(shown("ReadyForFailover").status()).isEqualTo("False");

    one.to("n2").replication = ReplicationState.VERIFY_S;
    two.to("n1").replication = ReplicationState.VERIFY_T;
    assertThat(due()).isEmpty();
    assertThat(shown("ReadyForFailover").message()).contains("until an online verify has ended");

    one.to("n2").replication = ReplicationState.ESTABLISHED;
    two.to("n1").replication = ReplicationState.ESTABLISHED;
    one.to("n2").verifyNeeded = false;
    two.to("n1").newer = true;
    assertThat(due())
        .containsExactly("on n2: drbdadm invalidate-remote --reset-bitmap=no pvc-1:n1");

    one.to("n2").newer = true;
    assertThat(shown("ReadyForFailover").message())
        .as("both ends have writes of their own")
        .contains(
            "on n1, only to keep its data: drbdadm invalidate-remote --reset-bitmap=no pvc-1:n2");
    assertThat(new DrbdRepairs(observe()).due()).noneMatch(DrbdCommand::agentCanRun);
  }

  @Test
  void two_secondaries_are_verified_only_after_the_primary_has_resynced_them() {
    one.role = Role.PRIMARY;
    one.open = true;
    two.to("n3").outOfSync = 4096;
    two.to("n3").verifyNeeded = true;
    assertThat(due()).containsExactly("on n2: drbdadm verify --start=0 pvc-1:n3");

    one.to("n3").replication = ReplicationState.SYNC_SOURCE;
    assertThat(due()).isEmpty();
    one.to("n3").down(CONNECTING);
    assertThat(due()).isEmpty();
  }

  @Test
  void a_failover_gets_its_disks_verified_until_the_transfer_but_no_link_dropped() {
    moving(FailoverStep.STOPPING_VMS);
    one.to("n2").outOfSync = 4096;
    assertThat(due()).isEmpty();
    one.to("n2").verifyNeeded = true;
    assertThat(due()).containsExactly("on n1: drbdadm verify --start=0 pvc-1:n2");
    ownership = Optional.of(AT_TARGET);
    assertThat(due()).isEmpty();
  }

  @Test
  void a_primary_resyncs_unasked_only_the_writes_that_its_peer_has_missed() {
    one.role = Role.PRIMARY;
    one.open = true;
    two.to("n1").role = Role.PRIMARY;
    two.to("n1").outOfSync = 4096;
    assertThat(due()).isEmpty();
    one.to("n2").outOfSync = 4096;
    assertThat(due()).isEmpty();

    one.to("n2").newer = true;
    two.to("n1").unexplained = true;
    String resync = "on n1: drbdadm invalidate-remote --reset-bitmap=no pvc-1:n2";
    assertThat(due()).containsExactly(resync);
    one.actions = AgentActions.MANUAL;
    assertThat(shown("ReadyForFailover").message()).contains(resync);

    one.to("n2").unexplained = true;
    assertThat(due()).isEmpty();
    one.to("n2").disk = DiskState.OUTDATED;
    assertThat(due()).isEmpty();
  }

  @Test
  void the_status_asks_which_copy_of_differing_blocks_to_keep() {
    one.role = Role.PRIMARY;
    one.open = true;
    two.to("n1").role = Role.PRIMARY;
    one.to("n2").outOfSync = 8192;
    two.to("n1").outOfSync = 8192;
    two.to("n1").replication = ReplicationState.VERIFY_T;
    assertThat(shown("Reprotecting").reason()).isEqualTo("NotSyncing");

    two.to("n1").replication = ReplicationState.ESTABLISHED;
    assertThat(shown("Reprotecting").reason()).isEqualTo("ReplicasDiffer");
    assertThat(shown("Reprotecting").message())
        .contains(
            "between n1, where the VM runs, and n2",
            "may be corrupt",
            "pgctl reprotect",
            "--discard");
    assertThat(shown("ReadyForFailover").message()).contains("see the Reprotecting condition");
    assertThat(shown("SplitBrainSuspected").status()).isEqualTo("False");
    var members = requireNonNull(statuses().getFirst().status().virtualMachines());
    var discarded = requireNonNull(members.getFirst().divergence());
    assertThat(discarded.bytes()).isEqualTo(8192);
    assertThat(discarded.nodes()).containsExactly("n2");
    assertThat(discarded.ids()).hasSize(1);

    one.actions = AgentActions.MANUAL;
    assertThat(shown("Reprotecting").message())
        .contains("on n1: drbdadm invalidate-remote --reset-bitmap=no pvc-1:n2");
  }

  @Test
  void unexplained_differences_between_secondaries_are_neither_copied_nor_cleared() {
    for (SampleReplica.Link end : List.of(one.to("n2"), two.to("n1"))) {
      end.outOfSync = 4096;
      end.unexplained = true;
    }
    for (boolean newer : List.of(false, true)) {
      one.to("n2").newer = newer;
      assertThat(shown("ReplicationHealthy").message())
          .contains("on n1, only to keep its data", "on n2, only to keep its data");
      assertThat(new DrbdRepairs(observe()).due()).noneMatch(DrbdCommand::agentCanRun);
    }
  }

  @Test
  void a_verify_resumes_unless_the_other_end_needs_a_complete_one() {
    one.to("n2").outOfSync = 4096;
    one.to("n2").verifyNeeded = true;
    one.to("n2").verifiedBytes = 1L << 20;
    assertThat(due()).containsExactly("on n1: drbdadm verify --start=2048 pvc-1:n2");
    two.to("n1").verifyNeeded = true;
    assertThat(due()).containsExactly("on n1: drbdadm verify --start=0 pvc-1:n2");
  }

  @Test
  void a_connected_peer_that_the_primary_takes_for_outdated_is_resynced_and_then_verified() {
    one.to("n2").disk = DiskState.OUTDATED;
    one.to("n2").outOfSync = 4096;
    one.to("n2").verifyNeeded = true;
    assertThat(due()).isEmpty();

    one.role = Role.PRIMARY;
    one.open = true;
    assertThat(due())
        .containsExactly("on n1: drbdadm invalidate-remote --reset-bitmap=no pvc-1:n2");

    one.to("n2").disk = DiskState.UP_TO_DATE;
    assertThat(due()).containsExactly("on n1: drbdadm verify --start=0 pvc-1:n2");
  }

  @Test
  void a_forced_promotion_is_advised_only_if_all_replicas_are_outdated_and_equal() {
    List.of(one, two, three).forEach(replica -> replica.disk = DiskState.OUTDATED);
    one.to("n2").disk = DiskState.OUTDATED;
    assertThat(shown("ReplicationHealthy").message()).doesNotContain("--force");

    one.to("n3").disk = DiskState.OUTDATED;
    assertThat(shown("ReplicationHealthy").message())
        .contains("stop the group and run on n1: drbdadm primary --force pvc-1");
    assertThat(due()).isEmpty();

    one.to("n3").outOfSync = 4096;
    assertThat(shown("ReplicationHealthy").message()).doesNotContain("--force");

    one.to("n3").outOfSync = 0;
    one.to("n3").connection = ConnectionState.CONNECTING;
    assertThat(shown("ReplicationHealthy").message()).doesNotContain("--force");
  }

  @Test
  void a_resync_that_only_one_end_has_started_is_ended_by_a_reconnect() {
    two.to("n3").replication = ReplicationState.WFBIT_MAP_S;
    assertThat(due())
        .containsExactly("on n2: drbdadm disconnect pvc-1:n3 && drbdadm connect pvc-1:n3");

    three.to("n2").replication = ReplicationState.WFBIT_MAP_T;
    assertThat(due()).isEmpty();
  }

  @Test
  void an_outdated_disk_that_waits_alone_for_its_resync_is_reconnected() {
    one.role = Role.PRIMARY;
    one.open = true;
    one.to("n2").disk = DiskState.OUTDATED;
    three.to("n2").disk = DiskState.OUTDATED;
    two.to("n3").replication = ReplicationState.WFBIT_MAP_T;
    assertThat(due())
        .containsExactly("on n2: drbdadm disconnect pvc-1:n3 && drbdadm connect pvc-1:n3");

    three.to("n2").replication = ReplicationState.WFBIT_MAP_S;
    assertThat(due()).isEmpty();
  }

  @Test
  void a_stalled_resync_is_restarted_before_another_link_is_verified() {
    one.to("n2").outOfSync = 4096;
    one.to("n2").verifyNeeded = true;
    three.to("n2").replication = ReplicationState.WFBIT_MAP_S;
    three.to("n2").disk = DiskState.CONSISTENT;
    assertThat(due())
        .containsExactly("on n3: drbdadm disconnect pvc-1:n2 && drbdadm connect pvc-1:n2");
  }

  @Test
  void a_late_heartbeat_does_not_drop_a_repair() {
    two.to("n3").outOfSync = 4096;
    two.heardAt = NOW.minusSeconds(4);
    assertThat(due()).hasSize(1);
    two.heardAt = NOW.minusSeconds(11);
    assertThat(due()).isEmpty();
  }

  @Test
  void nothing_is_repaired_while_the_group_is_paused_or_frozen() {
    two.to("n3").outOfSync = 4096;
    assertThat(due()).hasSize(1);
    paused = true;
    assertThat(due()).isEmpty();
    paused = false;
    source.marked(AT_TARGET);
    assertThat(due()).isEmpty();
  }

  @Test
  void a_link_that_was_dropped_over_allow_two_primaries_is_connected_if_no_write_is_at_stake() {
    one.role = Role.PRIMARY;
    one.open = true;
    SampleReplica.Link out = one.to("n2").down(ConnectionState.STAND_ALONE);
    SampleReplica.Link back = two.to("n1").down(CONNECTING);
    out.generation = SampleReplica.WROTE_AFTER_FAILOVER;
    back.generation = SampleReplica.WROTE_NOTHING;
    assertThat(due()).as("an administrator may have disconnected it").isEmpty();
    out.twoPrimaries = true;
    assertThat(due()).as("the options still differ").isEmpty();
    back.twoPrimaries = true;
    assertThat(due()).containsExactly("on n1: drbdadm connect pvc-1:n2");
    back.connection = ConnectionState.STAND_ALONE;
    assertThat(due())
        .containsExactly("on n2: drbdadm connect pvc-1:n1", "on n1: drbdadm connect pvc-1:n2");

    back.generation = SampleReplica.WROTE_ALONE;
    assertThat(due()).as("the standby replica has writes of its own").isEmpty();
    back.generation = null;
    assertThat(due()).as("it may have").isEmpty();
    back.generation = SampleReplica.WROTE_NOTHING;
    two.role = Role.PRIMARY;
    two.open = true;
    assertThat(due()).as("it would be a second Primary").isEmpty();
  }

  private List<String> due() {
    replication = replication(one.report(), two.report(), three.report());
    return new DrbdRepairs(observe()).due().stream().map(DrbdCommand::text).toList();
  }

  private Condition shown(String type) {
    replication = replication(one.report(), two.report(), three.report());
    return condition(statuses().getFirst(), type);
  }
}
