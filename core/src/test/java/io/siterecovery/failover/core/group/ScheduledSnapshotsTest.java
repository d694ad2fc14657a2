package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.testfailover.LinstorObjects.diskful;
import static io.siterecovery.failover.core.testfailover.LinstorObjects.storagePool;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.SnapshotObservation;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.group.model.SnapshotObservation.State;
import io.siterecovery.failover.core.group.power.StuckVms;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.snapshot.SnapshotManifests;
import io.siterecovery.failover.core.snapshot.SnapshotPolicy;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupSpec.SnapshotSchedule;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus.Machine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduledSnapshotsTest extends SnapshotScene {

  @Test
  void a_vm_gets_one_attempt_for_each_time_at_whichever_site() {
    has(SOURCE, 1, State.READY);
    assertThat(policy().due()).hasSize(1);
    assertThat(policy().holdup()).isEmpty();
    assertThat(policy().holdup(policy().due().getFirst().vm())).isEmpty();
    has(TARGET, 0, State.FAILED);
    assertThat(policy().due()).isEmpty();
  }

  @Test
  void only_the_first_snapshot_is_taken_outside_the_window() {
    dailyAt(Duration.ofHours(5));
    assertThat(policy().due()).hasSize(1);
    has(SOURCE, 1, State.READY);
    assertThat(policy().due()).isEmpty();
  }

  @Test
  void keep_counts_the_good_snapshots_of_both_sites() {
    has(SOURCE, 0, State.READY);
    has(TARGET, 1, State.READY);
    Snapshot failed = has(SOURCE, 2, State.FAILED);
    Snapshot oldest = has(TARGET, 3, State.READY);
    assertThat(policy().surplus()).containsExactly(failed, oldest);
    assertThat(policy(1).surplus()).hasSize(3);
  }

  @Test
  void an_expired_snapshot_stays_for_as_long_as_a_test_has_copies_of_it() {
    has(SOURCE, 0, State.READY);
    has(SOURCE, 1, State.READY);
    Snapshot clean = has(SOURCE, 2, State.READY);
    Snapshot oldest = has(TARGET, 3, State.READY);
    tested.add(
        new Machine("vm", "Verified", null, null, null, null, clean.requested(), null, null));
    tested.add(
        new Machine("other", "Verified", null, null, null, null, oldest.requested(), null, null));
    assertThat(policy().surplus()).containsExactly(oldest);
    tested.clear();
    assertThat(policy().surplus()).containsExactly(clean, oldest);
  }

  @Test
  void failures_never_displace_the_last_good_snapshot() {
    has(SOURCE, 0, State.FAILED);
    has(SOURCE, 1, State.EMPTY);
    Snapshot third = has(SOURCE, 2, State.EMPTY);
    has(SOURCE, 3, State.READY);
    assertThat(policy().surplus()).containsExactly(third);
  }

  @Test
  void nothing_is_taken_or_deleted_while_a_site_is_lost_or_the_limit_is_zero() {
    IntStream.range(1, 5).forEach(day -> has(SOURCE, day, State.READY));
    assertThat(policy(0).holdup()).get().asString().contains("snapshotsPerVm");
    assertThat(policy(0).surplus()).isEmpty();
    target.known = false;
    assertThat(policy().holdup()).contains(TARGET + " cannot be read");
    assertThat(policy().surplus()).isEmpty();
  }

  @Test
  void a_vm_waits_for_its_replicas_and_for_another_lock() {
    source.lockedBy = "VirtualMachineSnapshot velero";
    assertThat(policy().holdup(vm())).get().asString().contains("velero");
    source.lockedBy = null;
    replication = new Replication(replication.volumes(), replication.reports().subList(0, 1));
    assertThat(policy().holdup(vm())).get().asString().contains("not in sync");
  }

  @ParameterizedTest
  @CsvSource({"true, 100, ''", "true, 99, less than 10% free", "false, 100, not up to date"})
  void linstor_needs_room_and_current_replicas(boolean upToDate, long free, String holdup) {
    Linstor linstor =
        new Linstor(
            Set.of("n1"),
            List.of(diskful("r", "n1", "thin", upToDate, false, 1)),
            Map.of("n1/thin", storagePool(true, free, 1000)),
            Set.of(),
            Map.of());
    assertThat(SnapshotPolicy.holdup(linstor).orElse(""))
        .contains(holdup)
        .matches(text -> text.isEmpty() == holdup.isEmpty());
  }

  @Test
  void our_own_snapshot_blocks_no_failover_and_is_abandoned_for_one() {
    Snapshot taking = has(SOURCE, 0, State.TAKING);
    source.lockedBy = "VirtualMachineSnapshot " + taking.name();
    assertThat(StuckVms.of(observe(), TARGET).locked()).isEmpty();
    assertThat(policy().abandoned()).isEmpty();
    moving(FailoverStep.STOPPING_VMS);
    assertThat(policy().abandoned()).containsExactly(taking);
    assertThat(policy().holdup()).isPresent();
  }

  @Test
  void a_snapshot_is_overdue_once_its_window_has_closed() {
    assertThat(condition().reason()).isEqualTo("Pending");
    has(SOURCE, 1, State.READY);
    assertThat(condition().reason()).isEqualTo("Current");
    dailyAt(Duration.ofHours(3));
    snapshots = snapshots.withObstacle(Optional.of("the pool is full"));
    assertThat(condition().reason()).isEqualTo("Overdue");
    assertThat(statuses().getFirst().status().findings())
        .filteredOn(finding -> finding.reason().equals("NoRecentSnapshot"))
        .flatExtracting(Finding::details)
        .singleElement()
        .asString()
        .contains("no snapshot of vm", "the pool is full");
  }

  @Test
  void the_last_attempt_decides_the_condition_and_only_good_ones_are_listed() {
    Snapshot good = has(SOURCE, 2, State.READY);
    has(SOURCE, 1, State.EMPTY);
    assertThat(condition().reason()).isEqualTo("Empty");
    has(SOURCE, 0, State.FAILED);
    assertThat(condition().reason()).isEqualTo("Failed");
    assertThat(statuses().getFirst().status().lastSnapshot()).isEqualTo(good.at());
  }

  @Test
  void the_times_outlast_a_lost_site_and_a_restart_of_the_control_plane() {
    Snapshot good = has(SOURCE, 0, State.READY);
    target.status = statuses().getFirst().status();
    source.known = false;
    snapshots = SnapshotObservation.NONE.with(TARGET, List.of());
    assertThat(times()).containsExactly(good.at());
    readLinstor();
    assertThat(times()).containsExactly(good.at());
    loseNode("n2");
    assertThat(times()).as("only the lost site has it").isEmpty();
  }

  @Test
  void an_invalid_schedule_and_the_drbd_operator_are_reported() {
    snapshotSchedule = new SnapshotSchedule("0 25 * * *", null, null, null);
    assertThat(condition().message()).contains("snapshots.cron", "not a valid hour");
    dailyAt(Duration.ZERO);
    driver = PersistentVolumeFact.DRBD_OPERATOR;
    assertThat(condition().reason()).isEqualTo("Unsupported");
    assertThat(policy().due()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'phase':'Succeeded','readyToUse':true,'snapshotVolumes':{'includedVolumes':['root'],'excludedVolumes':['cloudinit']}} | 0 | READY",
        "{'phase':'Succeeded','readyToUse':true,'snapshotVolumes':{'excludedVolumes':['root']}} | 0 | EMPTY",
        "{'phase':'Succeeded','readyToUse':true,'snapshotVolumes':{'includedVolumes':['iso'],'excludedVolumes':['root']}} | 0 | EMPTY",
        "{'phase':'Succeeded','readyToUse':false} | 0 | TAKING",
        "{'phase':'Succeeded','readyToUse':false,'error':{'message':'missing'}} | 9 | FAILED",
        "{'phase':'Failed'} | 0 | FAILED",
        "{} | 4 | TAKING",
        "{} | 6 | FAILED"
      })
  void kubevirts_status_is_read(String status, int minutes, State state) throws Exception {
    ObjectNode object = manifest();
    object.withObject("/metadata").put("creationTimestamp", NOW.toString());
    object.set("status", ResourceJson.mapper().readTree(status.replace('\'', '"')));
    Instant now = NOW.plusSeconds(60L * minutes);
    assertThat(SnapshotManifests.read(SOURCE, ResourceKind.VM_SNAPSHOT, object, now, Duration.ZERO))
        .map(Snapshot::state)
        .contains(state);

    object.withObject("/metadata").put("name", "my-own-copy");
    assertThat(SnapshotManifests.read(SOURCE, ResourceKind.VM_SNAPSHOT, object, now, Duration.ZERO))
        .isEmpty();
  }

  @Test
  void the_times_of_a_snapshot_do_not_depend_on_its_sites_clock() {
    Duration ahead = Duration.ofHours(-2);
    ObjectNode object = manifest();
    object.withObject("/metadata").put("creationTimestamp", NOW.plus(ahead).toString());
    object.putObject("status").put("creationTime", NOW.plus(ahead).plusSeconds(3).toString());

    assertThat(SnapshotManifests.read(SOURCE, ResourceKind.VM_SNAPSHOT, object, NOW, ahead))
        .get()
        .extracting(Snapshot::state, Snapshot::requested, Snapshot::at)
        .containsExactly(State.TAKING, NOW, NOW.plusSeconds(3));
  }

  @Test
  void a_pvc_that_is_not_bound_is_named_instead_of_the_snapshot_controller() {
    source.claimPhase = "Pending";
    assertThat(policy().holdup(vm())).get().asString().contains("PVC vm-disk of VM vm is Pending");

    ObjectNode object = manifest();
    object.putObject("status").put("phase", "Failed");
    has(
        SnapshotManifests.read(SOURCE, ResourceKind.VM_SNAPSHOT, object, NOW, Duration.ZERO)
            .orElseThrow());
    assertThat(condition().message()).contains("KubeVirt did not start it", "PVCs are bound");
  }

  @Test
  void a_consistency_group_gets_snapshots_only_if_its_label_selects_all_disks() {
    source.volumeHandle = "pvc-1/1";
    assertThat(condition().reason()).isEqualTo("Unsupported");
    assertThat(condition().message()).contains("consistency group", "vm-disk");
    assertThat(policy().due()).isEmpty();

    source.consistencyGroup = "db";
    assertThat(policy().due()).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "2 | 'indications':['NoGuestAgent','Online'] | NotFrozen",
        "2 | 'sourceIndications':[{'indication':'QuiesceTimeout'}] | NotFrozen",
        "2 | 'indications':['GuestAgent','Online'] | Current",
        "2 | 'indications':['NoGuestAgent','Online','Paused'] | Current",
        "2 | 'indications':[] | Current",
        "1 | 'indications':['GuestAgent','Online','QuiesceTimeout'] | NotFrozen",
        "1 | 'indications':['NoGuestAgent','Online'] | Current"
      },
      quoteCharacter = '"')
  void several_disks_match_only_if_the_guest_wrote_nothing(
      int disks, String indications, String reason) throws Exception {
    ObjectNode object = manifest();
    object.withObject("/metadata/annotations").put("siterecovery.trilio.io/disks", "" + disks);
    String status =
        "{'phase':'Succeeded','readyToUse':true,'snapshotVolumes':{'includedVolumes':['root','b']},%s}"
            .formatted(indications);
    object.set("status", ResourceJson.mapper().readTree(status.replace('\'', '"')));
    has(
        SnapshotManifests.read(SOURCE, ResourceKind.VM_SNAPSHOT, object, NOW, Duration.ZERO)
            .orElseThrow());

    assertThat(condition().reason()).isEqualTo(reason);
    assertThat(condition().status()).isEqualTo("True");
  }

  @Test
  void a_vm_stays_off_for_pgctl_restore_until_the_epoch_changes() {
    source.down().recordedPower = "on";
    source.vmAnnotations.put(Restores.HOLD, Long.toString(AT_SOURCE.epoch()));
    assertThat(actions()).isEmpty();
    assertThat(
            Objects.requireNonNull(statuses().getFirst().status().virtualMachines())
                .getFirst()
                .reason())
        .contains("pgctl restore");

    source.vmAnnotations.put(Restores.HOLD, Long.toString(AT_SOURCE.epoch() - 1));
    assertThat(only(GroupEffect.PatchVm.class).power()).isEqualTo(GroupEffect.Power.START);
  }
}
