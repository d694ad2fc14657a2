package io.siterecovery.failover.core.loss;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.volumes;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatus.DiskMismatch;
import io.siterecovery.model.FailoverStatus.LastContact;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The VM ran on n1 until its site was lost, and now runs on n2. */
class LossMeasurementTest {

  private final SampleReplica source = new SampleReplica(SOURCE, "n1", "n2");
  private final SampleReplica target = new SampleReplica(TARGET, "n2", "n1");
  private final List<SampleReplica> replicas = new ArrayList<>(List.of(source, target));
  private List<String> volumes = List.of("vm-disk (pvc-1): n1 Primary UpToDate (60 s ago)");
  private List<DiskMismatch> mismatches = List.of();
  private long counted;
  private Instant now = NOW;
  private LossMeasurement measurement = LossMeasurement.NEW;

  LossMeasurementTest() {
    source.role = Role.PRIMARY;
    source.heardAt = NOW.minusSeconds(60);
    target.role = Role.PRIMARY;
    target.to("n1").down(ConnectionState.CONNECTING);
  }

  @Test
  void a_replica_that_reconnects_automatically_had_no_writes_of_its_own() {
    assertThat(observe(1)).isEmpty();
    reconnect();
    assertThat(text()).isEqualTo("none (measured after the site returned)");
  }

  @Test
  void disks_that_lost_no_write_are_from_one_instant() {
    mismatches = List.of(new DiskMismatch("vm", DiskMismatch.UNKNOWN, "vm may have"));
    observe(1);
    reconnect();
    assertThat(observe(1).orElseThrow().diskMismatches()).isNull();
  }

  @Test
  void disks_stay_in_doubt_if_their_loss_was_not_measured() {
    mismatches = List.of(new DiskMismatch("vm", DiskMismatch.UNKNOWN, "vm may have"));
    observe(1);
    splitBrain();
    observe(1);
    reconnect();
    assertThat(observe(1).orElseThrow().diskMismatches()).isEqualTo(mismatches);
  }

  @Test
  void a_split_brain_is_measured_once_the_guest_has_stopped() {
    observe(1);
    splitBrain();
    assertThat(observe(1)).isEmpty();
    source.role = Role.SECONDARY;
    source.reportedAt = now;
    assertThat(observe(0)).as("the report of a demotion has old figures").isEmpty();
    source.to("n2").outOfSync = 12_288;
    source.heardAt = now.plusSeconds(1);
    assertThat(text()).startsWith("at most 12 KiB: the writes since ");
  }

  @Test
  void a_repaired_split_brain_is_never_taken_for_no_loss() {
    observe(1);
    splitBrain();
    observe(1);
    reconnect();
    assertMissed();
  }

  @Test
  void a_connection_to_a_replica_that_missed_the_failover_proves_nothing() {
    SampleReplica stale = new SampleReplica(TARGET, "n4", "n1", "n2");
    stale.to("n1").down(ConnectionState.CONNECTING);
    replicas.add(stale);
    observe(0);

    stale.to("n1").connection = ConnectionState.CONNECTED;

    assertThat(observe(0)).isEmpty();
    target.role = Role.SECONDARY;
    assertThat(observe(0)).as("nor while the VM is stopped").isEmpty();
    reconnect();
    assertThat(text()).isEqualTo("none (measured after the site returned)");
  }

  @Test
  void an_unobserved_return_proves_nothing() {
    reconnect();
    assertMissed();
  }

  @Test
  void a_return_during_a_gap_in_the_reports_proves_nothing() {
    observe(1);
    reconnect();
    now = now.plusSeconds(600);
    assertMissed();
  }

  @Test
  void a_second_outage_says_nothing_about_the_first() {
    target.to("n1").lastInSync = NOW.plusSeconds(1);
    assertMissed();
  }

  @Test
  void writes_that_were_counted_do_not_vanish() {
    counted = 8192;
    observe(1);
    reconnect();
    assertMissed();
    assertThat(text()).startsWith("at least 8 KiB");
  }

  @Test
  void every_replica_of_the_source_has_to_return() {
    SampleReplica other = new SampleReplica(SOURCE, "n3", "n2");
    other.heardAt = source.heardAt;
    replicas.add(other);
    target.to("n3").down(ConnectionState.CONNECTING);
    observe(1);
    reconnect();
    assertThat(observe(1)).isEmpty();
    replicas.remove(other);
    measurement = LossMeasurement.NEW;
    assertThat(observe(1)).as("its reports are lost").isEmpty();
  }

  @Test
  void a_disk_that_has_left_the_group_is_not_measured() {
    volumes = List.of(volumes.getFirst(), "other-disk (pvc-2): n1 Primary UpToDate (60 s ago)");
    observe(1);
    reconnect();
    assertThat(observe(1)).isEmpty();
  }

  @Test
  void a_vm_on_a_diskless_node_may_have_lost_its_writes_in_flight() {
    SampleReplica host = new SampleReplica(SOURCE, "n3", "n1", "n2");
    host.disk = DiskState.DISKLESS;
    host.role = Role.PRIMARY;
    host.heardAt = source.heardAt;
    source.role = Role.SECONDARY;
    replicas.add(host);
    observe(1);
    host.role = Role.SECONDARY;
    reconnect();
    assertThat(text()).startsWith("only the writes in flight");
  }

  private void splitBrain() {
    source.heardAt = now;
    source.to("n2").down(ConnectionState.STAND_ALONE).generation = SampleReplica.WROTE_ALONE;
    source.to("n2").outOfSync = 8192;
  }

  private void reconnect() {
    source.role = Role.SECONDARY;
    source.to("n2").connection = ConnectionState.CONNECTED;
    source.to("n2").generation = null;
    target.to("n1").connection = ConnectionState.CONNECTED;
  }

  private void assertMissed() {
    DataLoss loss = observe(1).orElseThrow();
    assertThat(loss.verdict()).isEqualTo("Unknown");
    assertThat(loss.measurement()).isEqualTo(DataLoss.MISSED);
    assertThat(loss.measuredAt()).isNull();
  }

  private String text() {
    return DataLossText.of(observe(1).orElseThrow(), now, false);
  }

  private Optional<DataLoss> observe(int secondsLater) {
    now = now.plusSeconds(secondsLater);
    target.heardAt = now;
    DataLoss estimate =
        new DataLoss(
            "Unknown",
            null,
            NOW.minusSeconds(90),
            volumes,
            counted,
            new LastContact("cluster1", NOW.minusSeconds(60), counted == 0),
            DataLoss.PENDING,
            null,
            mismatches,
            null,
            null);
    Replication replication =
        Fixtures.replication(
            replicas.stream().map(SampleReplica::report).toArray(NodeReport[]::new));
    measurement =
        measurement.observe(
            new LossMeasurement.Subject(estimate, SOURCE, TARGET, NOW), replication, now);
    return measurement.result(estimate, now);
  }
}
