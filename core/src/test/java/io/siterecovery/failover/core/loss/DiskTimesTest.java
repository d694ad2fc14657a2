package io.siterecovery.failover.core.loss;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DrbdResourceState.Interruption;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.DataLossText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A VM with the disks log and data, whose site has lost power. */
class DiskTimesTest {

  private static final Instant POWER_OFF = NOW.minusSeconds(20);

  private final Layout log = disk("log");
  private final Layout data = disk("data");
  private final List<GroupVolume> volumes =
      new ArrayList<>(List.of(volume("db", "log", "log", 0), volume("db", "data", "data", 0)));
  private Predicate<NodeReport> isStored = _ -> true;

  @Test
  void synchronous_disks_that_stopped_together_get_no_warning() {
    assertThat(doubts()).isEmpty();
  }

  @Test
  void a_disk_that_stopped_earlier_is_named_with_both_times() {
    cut(log, 74);

    assertThat(doubts())
        .singleElement()
        .extracting(DiskTimes::reported)
        .satisfies(vm -> {
          assertThat(vm.reason()).isEqualTo("Different");
          assertThat(vm.message())
              .startsWith("db has disks from different times")
              .endsWith(
                  "log at %s, data at %s"
                      .formatted(
                          DataLossText.time(POWER_OFF.minusSeconds(74)),
                          DataLossText.time(POWER_OFF)));
        });
  }

  @Test
  void it_is_only_a_possibility_unless_the_source_has_counted_missed_writes() {
    cut(log, 74).outOfSync = 0L;

    assertThat(doubts().getFirst().finding()).startsWith("may have disks from different times");
  }

  @ParameterizedTest
  @CsvSource({"300, 280", "280, 300", "300, 200"})
  void drbd_notices_one_cut_at_different_times(int logBefore, int dataBefore) {
    cut(log, logBefore, 305);
    cut(data, dataBefore, 305);

    assertThat(doubts()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"a1", "b1"})
  void one_write_after_the_loss_of_the_other_disk_is_enough_at_either_end(String node) {
    cut(log, 300, 310);
    cut(data, 290, 310);
    data.interruptions.put(node, interruption(290, 299));

    assertThat(doubts()).extracting(DiskTimes::reason).containsExactly("Different");
  }

  @Test
  void a_disk_that_the_source_lost_just_before_its_power_is_behind() {
    cut(log, 1, 12);

    assertThat(doubts()).extracting(DiskTimes::reason).containsExactly("Different");

    data.interruptions.put("b1", interruption(-10, 12));
    assertThat(doubts()).as("the other link was dead, too").isEmpty();
  }

  @Test
  void without_the_last_writes_nothing_is_known() {
    data.interruptions.clear();

    assertThat(doubts()).extracting(DiskTimes::reason).containsExactly("Unknown");
  }

  @Test
  void a_source_that_wrote_after_its_last_report_may_have_lost_any_disk() {
    log.powerOff(POWER_OFF.minusSeconds(60));
    data.powerOff(POWER_OFF.minusSeconds(60));

    assertThat(doubts()).extracting(DiskTimes::reason).containsExactly("Unknown");
  }

  @Test
  void a_busy_asynchronous_disk_is_not_old_but_its_order_is_not_guaranteed() {
    log.protocol = "A";
    log.lastInSync = NOW.minusSeconds(3600);

    assertThat(doubts()).extracting(DiskTimes::reason).containsExactly("NotGuaranteed");
    assertThat(doubts().getFirst().finding()).endsWith("It applies to log");
  }

  @Test
  void volumes_of_one_resource_always_match() {
    log.protocol = "A";
    cut(log, 74);
    volumes.set(1, volume("db", "data", "log", 1));

    assertThat(doubts()).isEmpty();
  }

  @Test
  void the_disks_of_different_vms_are_not_compared() {
    cut(log, 74);
    volumes.set(1, volume("web", "data", "data", 0));

    assertThat(doubts()).isEmpty();
  }

  @Test
  void the_target_knows_the_times_if_the_reports_of_the_source_are_lost() {
    cut(log, 74);
    isStored = report -> report.cluster().equals(TARGET);
    assertThat(doubts()).extracting(DiskTimes::reason).containsExactly("Different");

    log.lastInSync = null;
    log.interruptions.clear();
    assertThat(doubts()).extracting(DiskTimes::reason).containsExactly("Unknown");
    assertThat(doubts().getFirst().finding()).contains("log at an unknown time");
  }

  @Test
  void a_clock_that_is_ahead_makes_no_difference() {
    data.clockAhead = Duration.ofMinutes(5);

    assertThat(doubts()).isEmpty();
  }

  @Test
  void disks_that_have_every_write_match_whatever_their_protocol() {
    for (Layout disk : List.of(log, data)) {
      disk.protocol = "A";
      disk.primary = "";
      disk.cut.clear();
      disk.heartbeats.clear();
    }

    assertThat(LossEstimate.of(Rule.R, replication(), SOURCE, TARGET, NOW).mismatches()).isEmpty();
    assertThat(LossEstimate.afterPromotion(Rule.R, replication(), SOURCE, TARGET, NOW).mismatches())
        .as("the target may have overwritten the source")
        .extracting(DiskTimes::reason)
        .containsExactly("Unknown");
  }

  @Test
  void the_newest_snapshot_is_named() {
    cut(log, 74);
    Instant night = Instant.parse("2027-01-09T03:00:04Z");

    assertThat(finding(List.of(night, night.minusSeconds(86_400))))
        .endsWith(". Its newest snapshot is from 2027-01-09 03:00:04 UTC");
    assertThat(finding(List.of())).endsWith(". It has no scheduled snapshot");
  }

  private String finding(List<Instant> snapshots) {
    return estimate().withSnapshots(_ -> snapshots).mismatches().getFirst().finding();
  }

  private List<DiskTimes> doubts() {
    return estimate().mismatches();
  }

  private LossEstimate estimate() {
    return LossEstimate.of(Rule.F, replication(), SOURCE, TARGET, NOW);
  }

  private Replication replication() {
    return new Replication(
        volumes,
        Stream.of(log, data)
            .flatMap(disk -> disk.replication().reports().stream())
            .filter(isStored)
            .toList());
  }

  private static Layout cut(Layout disk, int noticed) {
    return cut(disk, noticed, noticed + 10);
  }

  /** Both times are in seconds before the loss of power. */
  private static Layout cut(Layout disk, int noticed, int lastWrite) {
    disk.lastInSync = POWER_OFF.minusSeconds(noticed);
    disk.interruptions.put("a1", interruption(noticed, lastWrite));
    disk.interruptions.put("b1", interruption(noticed, lastWrite));
    return disk.cut();
  }

  private static Interruption interruption(int noticed, int lastWrite) {
    Instant after = POWER_OFF.minusSeconds(lastWrite);
    return new Interruption(POWER_OFF.minusSeconds(noticed), after, after.plusSeconds(5));
  }

  private static Layout disk(String resource) {
    Layout disk = new Layout("a1 b1").powerOff(POWER_OFF);
    disk.resource = resource;
    disk.quorum = "off";
    disk.lastInSync = POWER_OFF;
    disk.interruptions.put("b1", interruption(-10, 2));
    return disk;
  }

  private static GroupVolume volume(String vm, String pvc, String resource, int number) {
    return new GroupVolume(vm, pvc, Optional.of(resource), number, "");
  }
}
