package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy.ScheduledTest;
import io.siterecovery.failover.core.testfailover.ScheduledTestPolicy.Step;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ProtectionGroupSpecTestScheduleBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScheduledTestPolicyTest {

  private static final Instant DUE = Instant.parse("2026-12-01T03:00:00Z");
  private static final GroupId GROUP = new GroupId("default", "web");

  private final List<ScheduledTest> made = new ArrayList<>();
  private Set<String> ended = Set.of();
  private Instant since = Instant.EPOCH;

  @Test
  void a_test_is_made_once_within_its_window() {
    assertThat(at(DUE.minusSeconds(1)).due()).isEmpty();
    assertThat(at(DUE).due()).contains(DUE);
    assertThat(at(DUE.plus(Duration.ofMinutes(59))).due()).contains(DUE);
    assertThat(at(DUE.plus(Duration.ofHours(1))).due()).as("the window is over").isEmpty();
    made.add(new ScheduledTest(ScheduledTestPolicy.name(GROUP, DUE), DUE, false));
    assertThat(at(DUE).due()).isEmpty();
  }

  @Test
  void a_finished_test_that_a_user_deleted_is_not_recreated() {
    ended = Set.of("default.web-20261201-0300");
    assertThat(at(DUE).due()).isEmpty();
  }

  @Test
  void times_before_the_group_was_made_do_not_count() {
    since = DUE.plusSeconds(60);
    assertThat(at(DUE.plusSeconds(61)).due()).isEmpty();
  }

  @Test
  void only_the_last_ones_that_are_over_are_kept() {
    for (int month = 1; month <= 4; month++) {
      made.add(new ScheduledTest("t" + month, DUE.minus(Duration.ofDays(30L * month)), month != 1));
    }
    assertThat(at(DUE).surplus()).containsExactly("t4");
  }

  @Test
  void requeues_at_the_next_scheduled_time_or_after_twelve_hours() {
    assertThat(at(DUE.minusSeconds(60)).until()).isEqualTo(DUE);
    assertThat(at(DUE).until()).isEqualTo(DUE.plus(Duration.ofHours(12)));
  }

  @Test
  void a_window_in_which_no_test_can_begin_is_a_fault() {
    TestSchedule desired =
        ProtectionGroupSpecTestScheduleBuilder.builder().cron("0 3 1 * *").window("0m").build();
    assertThatThrownBy(() -> ScheduledTestPolicy.times(desired))
        .hasMessageStartingWith("window: 0m is too short");
  }

  private Step at(Instant now) {
    TestSchedule desired =
        ProtectionGroupSpecTestScheduleBuilder.builder()
            .cron("0 3 1 * *")
            .window("1h")
            .keep(2)
            .build();
    return ScheduledTestPolicy.next(
        GROUP, desired, CronSchedule.parse(desired.cron(), null), since, ended, made, now);
  }
}
