package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.group.status.TestHistory;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpecTestScheduleBuilder;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TestHistoryTest extends GroupScene {

  @Test
  void a_group_without_tests_or_schedule_has_no_tested_condition() {
    assertThat(tested()).isEmpty();
  }

  @Test
  void a_successful_test_expires() {
    tests = List.of(ended("a", 12, true));
    assertThat(tested()).hasValueSatisfying(is("True", "Proven", "12 days ago (a)"));
    tests = List.of(ended("a", 36, true));
    assertThat(tested()).hasValueSatisfying(is("False", "Old", "36 days ago"));
  }

  @Test
  void a_later_failure_counts_and_the_last_success_is_still_reported() {
    tests = List.of(ended("a", 12, true), ended("b", 1, false));
    assertThat(tested())
        .hasValueSatisfying(is("False", "Failed", "failed 1 day ago: said by b (b)"))
        .hasValueSatisfying(is("False", "Failed", "Last successful test: 12 days ago"));
  }

  /**
   * The TestFailover was deleted and the group has moved. The group's copy at one site still has
   * the result.
   */
  @Test
  void the_groups_copies_remember_the_last_successful_test() {
    target.copied = true;
    target.status = ProtectionGroupStatusBuilder.builder().lastTest(ended("a", 3, true)).build();
    assertThat(tested()).hasValueSatisfying(is("True", "Proven", "3 days ago"));
    assertThat(statuses()).hasSize(2).allMatch(w -> w.status().lastTest() != null);
  }

  @Test
  void the_schedule_determines_when_a_test_is_overdue() {
    schedule =
        ProtectionGroupSpecTestScheduleBuilder.builder().cron("0 * * * *").window("1m").build();
    createdAgo = Duration.ofDays(400);
    tests = List.of(ended("a", 1, true));
    assertThat(tested()).hasValueSatisfying(is("False", "Old", "since the one scheduled for "));
    schedule = ProtectionGroupSpecTestScheduleBuilder.builder().cron("0 0 1 1 *").build();
    tests = List.of(ended("a", 300, true));
    assertThat(tested()).hasValueSatisfying(is("True", "Proven", "300 days ago"));
  }

  @Test
  void a_new_group_has_time_until_its_first_test() {
    schedule = ProtectionGroupSpecTestScheduleBuilder.builder().cron("0 0 1 1 *").build();
    assertThat(tested()).hasValueSatisfying(is("False", "NeverTested", "is scheduled for "));
  }

  @Test
  void an_invalid_schedule_is_reported() {
    schedule = ProtectionGroupSpecTestScheduleBuilder.builder().cron("0 0 31 2 *").build();
    assertThat(tested())
        .hasValueSatisfying(
            is("False", "InvalidSchedule", "testSchedule.cron: the schedule never runs"));
  }

  private Optional<Condition> tested() {
    return new TestHistory(observe()).condition();
  }

  private static Consumer<Condition> is(String status, String reason, String words) {
    return condition -> {
      assertThat(condition.status()).isEqualTo(status);
      assertThat(condition.reason()).isEqualTo(reason);
      assertThat(condition.message()).contains(words);
    };
  }

  private static LastTest ended(String name, int daysAgo, boolean works) {
    Instant at = NOW.minus(Duration.ofDays(daysAgo));
    @Nullable Instant proven = works ? at : null;
    return new LastTest(name, works ? "Succeeded" : "Failed", at, proven, "said by " + name, null);
  }
}
