package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Schedules that permanently lose a site or one host, combined with other faults. Every recoverable
 * VM must run at the other site, and no VM may run twice or on stale data.
 */
@Tag("rescues")
class RescuesTest {

  private static final Set<FaultKind> FAULTS = FaultKind.ofRescues();

  @Test
  @Tag("critical")
  void every_recoverable_vm_runs_in_100_schedules() {
    run(100);
  }

  @Test
  @Tag("campaign")
  void every_recoverable_vm_runs_in_1000_schedules() {
    run(1_000);
  }

  @Test
  void all_faults_of_rescues_and_of_the_control_plane_in_300_schedules() {
    run(300, FaultKind.mixed());
  }

  @Test
  void every_fault_in_100_schedules() {
    run(100, FaultKind.all());
  }

  @Test
  @Tag("campaign")
  void every_fault_in_2000_schedules() {
    run(2_000, FaultKind.all());
  }

  @Test
  @Tag("campaign")
  void every_recoverable_vm_runs_in_10000_schedules() {
    run(10_000);
  }

  @Test
  @Tag("campaign")
  void all_faults_of_rescues_and_of_the_control_plane_in_5000_schedules() {
    run(5_000, FaultKind.mixed());
  }

  @Test
  @Tag("critical")
  void a_site_that_returns_before_the_control_plane_starts_nothing() {
    run(60, EnumSet.of(FaultKind.RESCUES, FaultKind.RETURNS));
  }

  @Test
  void a_member_of_another_namespace_keeps_no_group_down() {
    run(60, EnumSet.of(FaultKind.RESCUES, FaultKind.NAMESPACES));
  }

  @Test
  void a_group_reports_that_one_of_its_pvcs_is_being_deleted() {
    run(60, EnumSet.of(FaultKind.RESCUES, FaultKind.CLAIMS));
  }

  @Test
  void a_host_that_was_cut_off_before_neither_starts_old_data_nor_blocks_the_others() {
    run(60, EnumSet.of(FaultKind.RESCUES, FaultKind.CABLES, FaultKind.HOSTS));
  }

  @Test
  void a_vm_whose_disks_stopped_replicating_at_different_times_is_named() {
    run(40, EnumSet.of(FaultKind.RESCUES, FaultKind.PORTS, FaultKind.TIMEOUTS));
  }

  @Test
  void the_advice_after_the_loss_of_a_target_recovers_its_vms() {
    run(40, EnumSet.of(FaultKind.RESCUES, FaultKind.MIDWAY, FaultKind.HALF));
  }

  private static void run(int schedules) {
    run(schedules, FAULTS);
  }

  private static void run(int schedules, Set<FaultKind> faults) {
    Tally tally = Workers.check(schedules, faults, "");
    // A schedule without any rescue would break no rule either.
    assertThat(tally.ended("Completed Completed")).isGreaterThan(schedules / 3);
  }
}
