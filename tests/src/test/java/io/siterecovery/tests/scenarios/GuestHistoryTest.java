package io.siterecovery.tests.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tests.scenarios.GuestHistory.Source;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuestHistoryTest {

  private static final Source FIRST = new Source(Site.PRIMARY, "vmi-1", "pod-1");
  private static final Source MIGRATED = new Source(Site.PRIMARY, "vmi-1", "pod-2");
  private static final Source SECOND = new Source(Site.DR, "vmi-2", "pod-3");
  private static final Source THIRD = new Source(Site.PRIMARY, "vmi-3", "pod-4");

  private final List<String> news = new ArrayList<>();
  private final GuestHistory history = new GuestHistory(news::add);

  @Test
  void a_start_that_finds_every_write_misses_none() {
    read(FIRST, 0, "SeaBIOS", "found 0 missing 0", "wrote 1", "wrote 2", "stopped 2");
    read(SECOND, 10, "found 2 missing 0", "wrote 3");
    assertThat(history.missing()).isZero();
    assertThat(history.checkedStarts()).isOne();
    assertThat(history.acknowledgedSince(Instant.MIN, Site.PRIMARY)).isEqualTo(2);
    assertThat(history.acknowledgedSince(at(5), Site.PRIMARY)).isZero();
    assertThat(history.acknowledgedSince(at(5), Site.DR)).isOne();
  }

  @Test
  void a_start_from_an_older_disk_misses_the_difference_once() {
    read(FIRST, 0, "found 0 missing 0", "wrote 1", "wrote 2", "wrote 3");
    read(SECOND, 10, "found 1 missing 0");
    read(THIRD, 20, "found 1 missing 0", "wrote 2");
    assertThat(history.missing()).isEqualTo(2);
    assertThat(news)
        .contains("the guest found write 1 on its disk; last acknowledged 3, 2 missing");
  }

  @Test
  void a_hole_below_the_last_write_is_missing() {
    read(FIRST, 0, "found 0 missing 0", "wrote 1", "wrote 2", "wrote 3");
    read(SECOND, 10, "found 3 missing 1");
    assertThat(history.missing()).isOne();
  }

  @Test
  void a_write_that_was_never_acknowledged_may_be_there_or_not() {
    read(FIRST, 0, "found 0 missing 0", "wrote 1");
    read(SECOND, 10, "found 2 missing 0");
    read(THIRD, 20, "found 1 missing 0");
    assertThat(history.missing()).isZero();
  }

  @Test
  void a_log_that_is_read_again_counts_once() {
    String[] log = {"found 0 missing 0", "wrote 1", "failed 2", "found 1 missing 0", "wrote 2"};
    read(FIRST, 0, log);
    read(FIRST, 10, log);
    assertThat(history.acknowledgedSince(Instant.MIN, Site.PRIMARY)).isEqualTo(2);
    assertThat(history.ioErrors()).isOne();
    assertThat(history.checkedStarts()).isOne();
    assertThat(history.missing()).isZero();
  }

  @Test
  void the_writes_after_a_live_migration_must_be_found_too() {
    read(MIGRATED, 0, "wrote 3", "wrote 4");
    read(FIRST, 1, "found 0 missing 0", "wrote 1", "wrote 2");
    assertThat(history.missing()).isZero();
    read(SECOND, 10, "found 2 missing 0");
    assertThat(history.missing()).isEqualTo(2);
  }

  @Test
  void the_late_last_lines_of_a_lost_site_count_but_show_no_second_writer() {
    read(FIRST, 0, "found 0 missing 0", "wrote 1");
    read(SECOND, 10, "found 2 missing 0", "wrote 3");
    read(FIRST, 60, "found 0 missing 0", "wrote 1", "wrote 2", "wrote 3");
    assertThat(history.missing()).isOne();
    assertThat(history.wasWrittenTwice(Instant.MIN)).isFalse();
  }

  @Test
  void a_guest_that_writes_on_beside_its_successor_is_a_second_writer() {
    GuestHistory.Reader old = history.reader(FIRST);
    old.read("found 0 missing 0", at(0));
    read(SECOND, 10, "found 0 missing 0", "wrote 1");
    old.read("wrote 1", at(11));
    old.read("wrote 2", at(15));
    assertThat(history.wasWrittenTwice(Instant.MIN)).isTrue();
    assertThat(history.wasWrittenTwice(at(20))).isFalse();
    assertThat(history.missing()).isEqualTo(2);
  }

  @Test
  void reads_the_console_of_the_linux_guest() {
    read(
        FIRST,
        0,
        "mount: mounting /dev/vdb on /data failed: Invalid argument\r",
        "FORMAT\r",
        "cat: can't open '/data/counter': No such file or directory\r",
        "BOOT (none) A=0 B= mac= uuid=\r",
        "ACK 1\r",
        "ACK 2\r",
        "STOP A=2           B=2          \r");
    read(SECOND, 10, boot(2, 2), "ACK 3\r", "dd: error writing '/counter': Input/output error\r");
    assertThat(history.acknowledgedSince(Instant.MIN, Site.PRIMARY)).isEqualTo(2);
    assertThat(history.acknowledgedSince(Instant.MIN, Site.DR)).isOne();
    assertThat(history.checkedStarts()).isOne();
    assertThat(history.missing()).isZero();
    assertThat(history.ioErrors()).isOne();
    assertThat(history.faultyStarts(Instant.MIN)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    // on disk A, on disk B, in order, missing
    "84, 84, true,  0",
    "85, 84, true,  0",
    "61, 61, true,  23",
    "84, 83, true,  1",
    "61, 84, false, 23",
    "84, 85, false, 0",
    "84, 61, false, 23",
    "84, 0,  false, 84"
  })
  void both_disks_must_be_from_the_same_moment(int a, int b, boolean inOrder, int missing) {
    read(FIRST, 0, boot(0, 0), "ACK 84");
    read(SECOND, 10, boot(a, b));
    assertThat(history.missing()).isEqualTo(missing);
    assertThat(history.faultyStarts(at(5)))
        .hasSize(inOrder ? 0 : 1)
        .allMatch(
            fault -> fault.endsWith("write %d on disk A and write %d on disk B".formatted(a, b)));
    assertThat(history.faultyStarts(at(20))).isEmpty();
  }

  @Test
  void each_boot_that_ends_between_its_first_two_writes_puts_disk_a_further_ahead() {
    read(FIRST, 0, boot(0, 0), "ACK 1");
    read(SECOND, 10, boot(2, 1));
    read(THIRD, 20, boot(3, 1), "ACK 4");
    assertThat(history.faultyStarts(Instant.MIN)).isEmpty();
    assertThat(history.acknowledgedSince(at(15), Site.PRIMARY)).isOne();
  }

  @Test
  void a_start_that_was_not_seen_is_no_pass() {
    read(FIRST, 0, "ACK 7");
    read(SECOND, 10, "ACK 8");
    assertThat(history.faultyStarts(Instant.MIN)).singleElement().asString().contains("unchecked");
  }

  private static String boot(int a, int b) {
    return "BOOT web A=%-11d B=%-11d mac=02:00:00:00:00:01 uuid=1\r".formatted(a, b);
  }

  private void read(Source source, int second, String... lines) {
    GuestHistory.Reader reader = history.reader(source);
    List.of(lines).forEach(line -> reader.read(line, at(second)));
  }

  private static Instant at(int second) {
    return Instant.EPOCH.plusSeconds(second);
  }
}
