package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronScheduleTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 1 * *         | UTC           | 2026-12-01T03:00:00Z | 2027-01-01T03:00:00Z
          0 3 * * SUN       | UTC           | 2026-12-20T03:00:00Z | 2026-12-27T03:00:00Z
          0 3 * * 7         | UTC           | 2026-12-20T03:00:00Z | 2026-12-27T03:00:00Z
          30 22 * * MON-FRI | UTC           | 2026-12-21T22:30:00Z | 2026-12-22T22:30:00Z
          */20 9-10,12 * * *| UTC           | 2026-12-22T10:40:00Z | 2026-12-22T12:00:00Z
          0 0 13 * FRI      | UTC           | 2026-12-18T00:00:00Z | 2026-12-25T00:00:00Z
          0 0 */10 * TUE    | UTC           | 2026-12-01T00:00:00Z | 2027-05-11T00:00:00Z
          0 12 22 dec *     | UTC           | 2026-12-22T12:00:00Z | 2027-12-22T12:00:00Z
          0 3 1 */3 *       | Europe/Berlin | 2026-10-01T01:00:00Z | 2027-01-01T02:00:00Z
          5/30 12 * * *     | UTC           | 2026-12-21T12:35:00Z | 2026-12-22T12:05:00Z
          """)
  void times_are_those_of_cron(String cron, String zone, Instant latest, Instant next) {
    CronSchedule schedule = CronSchedule.parse(cron, zone);
    Instant noon = Instant.parse("2026-12-22T12:00:00Z");
    Instant now = latest.equals(noon) ? noon : noon.minusSeconds(1);
    if (cron.startsWith("5/30")) {
      now = noon;
    }
    assertThat(schedule.latest(now)).contains(latest);
    assertThat(schedule.next(now)).contains(next);
  }

  @Test
  void daylight_saving_time_neither_skips_nor_repeats_a_run() {
    CronSchedule schedule = CronSchedule.parse("30 2 * * *", "Europe/Berlin");
    assertThat(schedule.next(Instant.parse("2026-03-28T12:00:00Z")))
        .contains(Instant.parse("2026-03-29T01:30:00Z"));
    Instant first = Instant.parse("2026-10-25T00:30:00Z");
    assertThat(schedule.next(first.minusSeconds(60))).contains(first);
    assertThat(schedule.next(first)).contains(Instant.parse("2026-10-26T01:30:00Z"));
  }

  @Test
  void the_29th_of_february_is_found_across_a_century() {
    assertThat(CronSchedule.parse("0 0 29 2 *", null).next(Instant.parse("2096-03-01T00:00:00Z")))
        .contains(Instant.parse("2104-02-29T00:00:00Z"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 1 *      | UTC            | cron has 4 fields, expected 5
          60 3 1 * *   | UTC            | cron: "60" is not a valid minute; use 0 to 59
          0 25 1 * *   | UTC            | cron: "25" is not a valid hour; use 0 to 23
          0 3 0 * *    | UTC            | cron: "0" is not a valid day of the month; use 1 to 31
          0 3 1 13 *   | UTC            | cron: "13" is not a valid month; use 1 to 12
          0 3 1 * MOO  | UTC            | cron: "MOO" is not a valid day of the week; use 0 to 7
          0 5-3 1 * *  | UTC            | cron: "5-3" is not a valid hour
          */0 3 1 * *  | UTC            | cron: "*/0" is not a valid minute
          0 1,,2 1 * * | UTC            | cron: "" is not a valid hour
          0 1-2-3 1 * *| UTC            | cron: "1-2-3" is not a valid hour
          0 3 30 2 *   | UTC            | cron: the schedule never runs, because day "30" does not occur in month "2"
          0 3 1 * *    | Europe/Berln   | timeZone: unknown time zone "Europe/Berln"
          """)
  void a_fault_is_named_with_what_the_field_takes(String cron, String zone, String fault) {
    assertThatThrownBy(() -> CronSchedule.parse(cron, zone))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(fault);
  }
}
