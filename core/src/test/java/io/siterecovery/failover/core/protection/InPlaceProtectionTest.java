package io.siterecovery.failover.core.protection;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.protection.ProtectionObservation.Use;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeSpec.Peer;
import io.siterecovery.model.DrbdVolumeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What is special about an operator that puts DRBD underneath the VM's PVC. */
class InPlaceProtectionTest {

  private static final Duration A_WHILE = Duration.ofSeconds(30);

  private final ProtectionModel world = new ProtectionModel(true);

  @Test
  void the_vm_is_back_before_anything_is_synced() {
    world.roundsToSync = 500;
    world.until("Syncing");
    assertThat(world.guest).isTrue();
    assertThat(world.guestUses).isEqualTo(Use.FRONTEND);
    world.pass(Duration.ofSeconds(400));
    assertThat(world.status.phase()).isEqualTo("Syncing");
    assertThat(requireNonNull(world.status.conditions()).getFirst().reason()).isEqualTo("Copying");
    world.settle();
    assertThat(world.status.phase()).isEqualTo("Protected");
    assertThat(world.stops).isOne();
  }

  @Test
  void each_replica_gets_the_endpoint_of_the_other() {
    world.settle();
    DrbdVolumeSpec here = requireNonNull(world.spec);
    DrbdVolumeSpec there = requireNonNull(world.specThere);
    assertThat(here.peer())
        .isEqualTo(new Peer("cluster2", "10.0.2.1:7002", "worker-1", "data-drbd-peer"));
    assertThat(there.peer())
        .isEqualTo(new Peer("cluster1", "10.0.1.1:7001", "worker-1", "data-drbd-peer"));
    assertThat(here.nodeId()).isZero();
    assertThat(there.nodeId()).isOne();
    assertThat(here.backingPVC()).isEqualTo("data");
  }

  @Test
  void replicas_that_need_some_attempts_to_connect_raise_no_alarm() {
    world.connected = false;
    world.hasSecret = false;
    world.until("StartingVM");
    assertThat(world.pass(Duration.ofMinutes(2))).noneMatch(text -> text.contains("check"));
    world.hasSecret = true;
    world.until("Syncing");
    assertThat(world.pass(Duration.ofSeconds(45)))
        .containsExactly("DRBD initial sync in progress for 1 volume");
  }

  @Test
  void a_slow_start_is_blamed_on_the_taint_only_if_the_scheduler_names_it() {
    world.until("StartingVM");
    world.use = Use.FRONTEND;
    world.halted = false;
    world.now = world.now.plus(Duration.ofMinutes(3));
    assertThat(decided()).isEqualTo("the VM is starting on its replicated disks");
    world.problem =
        Optional.of("1 node(s) had untolerated taint {siterecovery.trilio.io/not-ready: }");
    assertThat(decided()).endsWith("until their DRBD resources are connected");
  }

  @Test
  void a_replica_whose_status_was_withdrawn_does_not_count_as_replicating() {
    world.settle();
    DrbdVolumeStatus was = world.reported;
    world.reported =
        new DrbdVolumeStatus(
            was.observedGeneration(),
            "Pending",
            "node worker-1 has restarted",
            was.drbdResource(),
            was.frontendPVC(),
            was.backingPVC(),
            was.nodeName(),
            null,
            null,
            null,
            null,
            was.endpoint());
    assertThat(decided())
        .isEqualTo("the replica on cluster1 is not known to be up: node worker-1 has restarted");
  }

  /** The message once the control plane has nothing left to do, while no one else acts. */
  private String decided() {
    for (int i = 0; i < 5; i++) {
      world.carryOut(world.decide());
    }
    return String.valueOf(world.status.message());
  }

  @Test
  void the_status_advises_keeping_the_original_pvc() {
    world.settle();
    assertThat(world.status.message()).contains("Do not delete the VM's original PVCs");
  }

  @Test
  void the_vm_is_not_stopped_while_the_other_cluster_has_no_space() {
    world.faultThere = "no space left";
    world.pass(A_WHILE);
    assertThat(world.status.phase()).isEqualTo("Failed");
    assertThat(world.status.message()).contains("DRBDVolume data on cluster2: no space left");
    assertThat(world.stops).isZero();
    world.faultThere = null;
    assertThat(world.settle()).startsWith("Failed", "CreatingDRBD").endsWith("Protected");
  }

  @Test
  void a_fault_of_the_other_cluster_does_not_cost_a_second_restart() {
    world.until("StoppingVM");
    world.faultThere = "no space left";
    world.pass(A_WHILE);
    assertThat(world.status.message()).contains("no space left");
    assertThat(world.guest).isTrue();
    world.faultThere = null;
    assertThat(world.settle()).startsWith("Failed", "Syncing").endsWith("Protected");
    assertThat(world.stops).isOne();
  }

  @Test
  void a_disk_that_fills_up_later_is_reported() {
    world.settle();
    world.faultThere = "no space left";
    world.pass(A_WHILE);
    assertThat(world.status.message())
        .startsWith("replication is interrupted: DRBDVolume data on cluster2: no space");
  }

  @Test
  void a_request_can_be_deleted_during_the_initial_sync() {
    world.connected = false;
    world.until("Syncing");
    world.deleting = true;
    world.pass(A_WHILE);
    assertThat(world.gone).isTrue();
    assertThat(world.guest).isTrue();
    assertThat(world.guestUses).isEqualTo(Use.OWN);
  }

  @Test
  void a_vm_does_not_return_to_a_pvc_that_is_still_being_resynced() {
    world.settle();
    world.diskHere = "Inconsistent";
    world.operatorActs();
    world.deleting = true;
    world.pass(A_WHILE);
    assertThat(world.status.message()).startsWith("a disk on cluster1 is Inconsistent");
    assertThat(world.stops).isOne();

    world.diskHere = "UpToDate";
    world.until("StoppingVM");
    world.diskHere = "Inconsistent";
    world.pass(A_WHILE);
    assertThat(world.open).isTrue();

    world.diskHere = "UpToDate";
    world.pass(A_WHILE);
    assertThat(world.gone).isTrue();
  }

  @Test
  void a_reverted_spec_is_harmless_until_the_vm_restarts() {
    world.settle();
    world.use = Use.OWN;
    world.pass(A_WHILE);
    assertThat(world.status.message()).contains("without replication", "data-drbd instead of");
    world.use = Use.FRONTEND;
    world.pass(A_WHILE);
    assertThat(world.status.message()).startsWith("all writes are replicated");
  }

  @Test
  void a_vm_that_ran_underneath_drbd_is_never_reported_as_protected_again() {
    world.settle();
    restartOn(Use.OWN);
    restartOn(Use.FRONTEND);
    assertThat(world.status.phase()).isEqualTo("Failed");
    assertThat(world.status.message()).contains("no longer valid", "cannot fail over");
    assertThat(world.toldThere.phase()).isEqualTo("Prepared");
    assertThat(world.guest).isTrue();
    world.deleting = true;
    world.pass(A_WHILE);
    assertThat(world.gone).isTrue();
  }

  @Test
  void a_vm_with_a_reverted_spec_is_restarted_to_remove_drbd() {
    world.settle();
    world.use = Use.OWN;
    world.deleting = true;
    world.pass(A_WHILE);
    assertThat(world.gone).isTrue();
    assertThat(world.guest).isTrue();
    assertThat(world.guestUses).isEqualTo(Use.OWN);
  }

  @Test
  void a_disk_that_was_added_later_is_reported_as_not_replicated() {
    world.settle();
    world.added = Set.of("data-drbd", "logs");
    assertThat(decided()).startsWith("disks that were added").contains("not replicated: logs.");
    world.added = Set.of("data-drbd");
    assertThat(decided()).startsWith("all writes are replicated");
  }

  @Test
  void a_vm_does_not_return_to_a_pvc_that_is_being_deleted() {
    world.settle();
    world.terminatingHere = List.of("data");
    assertThat(decided()).startsWith("PVC data on cluster1 is being deleted");
    world.deleting = true;
    world.pass(A_WHILE);
    assertThat(world.gone).isFalse();
    assertThat(world.stops).isOne();
  }

  @Test
  void a_vm_is_started_again_if_its_pvc_is_deleted_while_it_is_stopped() {
    world.settle();
    world.deleting = true;
    world.until("Releasing");
    world.terminatingHere = List.of("data");
    world.pass(A_WHILE);
    assertThat(world.gone).isFalse();
    assertThat(world.guest).isTrue();
    assertThat(world.guestUses).isEqualTo(Use.FRONTEND);
  }

  @Test
  void a_vm_needs_no_metadata_to_return_to_its_pvc() {
    world.settle();
    world.terminatingHere = List.of("drbdvol-1-metadata");
    world.deleting = true;
    world.pass(A_WHILE);
    assertThat(world.gone).isTrue();
  }

  private void restartOn(Use disks) {
    world.use = disks;
    world.guest = false;
    world.pass(A_WHILE);
  }
}
