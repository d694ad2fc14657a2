package io.siterecovery.pgctl.guest;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.pgctl.guest.GuestLog.Start;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GuestLogTest {

  @Test
  void reads_a_boot_between_lines_of_the_firmware() {
    GuestLog log =
        GuestLog.of(
            """
            \033[2JBooting from Hard Disk..\r
            Site Recovery test guest\r
            found 30 missing 0\r
            wrote 31
            failed 32
            wrote 32
            stopped 32
            """);

    assertThat(log).isEqualTo(new GuestLog(Optional.of(new Start(30, 0)), 32, 1, false));
    assertThat(log.hasWritten()).isTrue();
  }

  @Test
  void a_failed_write_is_not_acknowledged() {
    GuestLog log = GuestLog.of("found 7 missing 0\nfailed 8\nfailed 8\n");

    assertThat(log.lastWrite()).isEqualTo(7);
    assertThat(log.hasWritten()).isFalse();
  }

  @Test
  void a_truncated_line_reports_no_more_than_was_written() {
    assertThat(GuestLog.of("found 120 missing 0\nwrote 121\nwrote 12").lastWrite()).isEqualTo(121);
    assertThat(GuestLog.of("found 120 miss")).isEqualTo(GuestLog.EMPTY);
    assertThat(GuestLog.of("wrote 99999999999999999999")).isEqualTo(GuestLog.EMPTY);
  }

  @Test
  void a_reset_does_not_hide_what_the_first_boot_found() {
    assertThat(GuestLog.of("found 3 missing 1\nwrote 4\nfound 4 missing 0\n").start())
        .contains(new Start(3, 1));
  }

  @Test
  void a_short_disk_and_a_hole_are_both_losses() {
    assertThat(new Start(30, 0).loss(30)).isEmpty();
    assertThat(new Start(31, 0).loss(30)).isEmpty();
    assertThat(new Start(29, 0).loss(30))
        .contains("the disk ends at write 29, but write 30 was acknowledged");
    assertThat(new Start(30, 2).loss(30))
        .contains("the disk has write 30, but lacks 2 of the writes before it");
  }
}
