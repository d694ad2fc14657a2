package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.testfailover.TestObservation.Request;
import io.siterecovery.failover.core.testfailover.TestObservation.Writes;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TestFailoverPolicyTest {

  private static final Instant NOW = Instant.parse("2026-05-01T03:00:00Z");
  private static final Request NOT_OURS = new Request.Unknown();
  private static final Request DONE = new Request.Succeeded();

  private boolean deleting;
  private boolean restored;
  private boolean automatic;
  private Optional<String> givesWay = Optional.empty();
  private Optional<Instant> resumed = Optional.empty();
  private Instant now = NOW;

  @Test
  void another_instances_snapshot_is_undone_first_of_all() {
    for (boolean gone : List.of(false, true)) {
      deleting = gone;
      assertThat(next(frozen(), NOT_OURS, Writes.UNKNOWN)).isEqualTo(new TestStep.ResumeWrites());
      assertThat(next(frozen(), NOT_OURS, Writes.SUSPENDED)).isEqualTo(new TestStep.ResumeWrites());
    }
  }

  @Test
  void a_failed_request_ends_only_when_the_agents_confirm_that_writes_resumed() {
    Request failed = new Request.Failed("no space");
    assertThat(next(frozen(), failed, Writes.SUSPENDED)).isEqualTo(new TestStep.ResumeWrites());
    TestFailoverStatus after = entered(next(frozen(), failed, Writes.RUNNING));
    assertThat(after.phase()).isEqualTo("CleaningUp");
    assertThat(after.result()).isEqualTo("Failed");
    assertThat(after.message()).isEqualTo("no space");
    assertThat(pause(after).until()).isEqualTo(NOW);
  }

  /** LINSTOR also reports success when it has left a disk suspended. */
  @Test
  void linstors_success_is_not_believed_while_writes_are_suspended() {
    assertThat(next(frozen(), DONE, Writes.SUSPENDED)).isEqualTo(new TestStep.ResumeWrites());
    assertThat(next(frozen(), DONE, Writes.UNKNOWN)).isInstanceOf(TestStep.Wait.class);
    assertThat(entered(next(frozen(), DONE, Writes.RUNNING)).phase()).isEqualTo("CreatingVolumes");
    now = NOW.plusSeconds(6);
    assertThat(next(frozen(), DONE, Writes.UNKNOWN)).isEqualTo(new TestStep.ResumeWrites());
  }

  @Test
  void agents_get_time_to_report_before_writes_are_resumed_again() {
    resumed = Optional.of(NOW.minusSeconds(1));
    assertThat(next(frozen(), NOT_OURS, Writes.UNKNOWN)).isInstanceOf(TestStep.Wait.class);
    assertThat(next(frozen(), NOT_OURS, Writes.SUSPENDED)).isEqualTo(new TestStep.ResumeWrites());
  }

  @Test
  void a_failover_does_not_wait_for_a_snapshot() {
    Request inProgress = new Request.UnderWay();
    assertThat(next(frozen(), inProgress, Writes.SUSPENDED)).isInstanceOf(TestStep.Wait.class);
    givesWay = Optional.of("a failover has begun");
    assertThat(next(frozen(), inProgress, Writes.SUSPENDED)).isEqualTo(new TestStep.ResumeWrites());
  }

  @Test
  void production_does_not_wait_longer_than_its_guests_can() {
    now = NOW.plusSeconds(21);
    assertThat(next(frozen(), new Request.UnderWay(), Writes.SUSPENDED))
        .isEqualTo(new TestStep.ResumeWrites());
    assertThat(next(frozen(), new Request.UnderWay(), Writes.UNKNOWN))
        .as("the agents say nothing")
        .isEqualTo(new TestStep.ResumeWrites());
  }

  @ParameterizedTest
  @ValueSource(strings = {"CreatingSnapshots", "CreatingVolumes", "CreatingVMs", "VerifyingData"})
  void a_failover_ends_a_test_in_every_phase(String phase) {
    givesWay = Optional.of("a failover has begun");
    TestFailoverStatus after = entered(next(in(phase, null), DONE, Writes.RUNNING));
    assertThat(after.phase()).isEqualTo("CleaningUp");
    assertThat(after.message()).isEqualTo("a failover has begun");
  }

  /** A wrong namespace, a failover or a restart does not show that the group cannot move. */
  @Test
  void a_test_that_ends_early_is_inconclusive() {
    TestFailoverStatus waiting = in("CreatingSnapshots", null);
    assertThat(isInconclusive(TestFailoverPolicy.notBegun(waiting, "no", NOW))).isTrue();
    assertThat(isInconclusive(TestFailoverPolicy.refused(waiting, "no", NOW))).isFalse();
    assertThat(isInconclusive(entered(next(frozen(), NOT_OURS, Writes.RUNNING)))).isTrue();
    givesWay = Optional.of("a failover has begun");
    assertThat(isInconclusive(entered(next(waiting, DONE, Writes.RUNNING)))).isTrue();
  }

  /** Velero leaves out the status of what it restores. */
  @Test
  void a_restored_test_does_not_run_again() {
    TestFailoverStatus none = in(null, null);
    assertThat(entered(next(none, NOT_OURS, Writes.RUNNING)).phase())
        .isEqualTo("CreatingSnapshots");
    restored = true;
    TestFailoverStatus after = entered(next(none, NOT_OURS, Writes.RUNNING));
    assertThat(after.result()).isEqualTo("Failed");
    assertThat(after.phase()).isEqualTo("CleaningUp");
    assertThat(isInconclusive(after)).isTrue();
    deleting = true;
    assertThat(next(none, NOT_OURS, Writes.RUNNING)).isEqualTo(new TestStep.RemoveFinalizer());
  }

  @Test
  void the_isolation_check_follows_the_volumes() {
    TestFailoverStatus volumes = in("CreatingVolumes", null);

    assertThat(next(volumes, DONE, Writes.RUNNING)).isEqualTo(new TestStep.CreateVolumes());
    assertThat(next(IsolationCheck.begin(volumes), DONE, Writes.RUNNING))
        .isEqualTo(new TestStep.CheckIsolation());
  }

  private static boolean isInconclusive(TestFailoverStatus status) {
    return status.report() != null && Boolean.TRUE.equals(status.report().inconclusive());
  }

  @Test
  void early_cleanup_reports_its_reason() {
    givesWay = Optional.of("no space");
    TestFailoverStatus after = entered(next(in("Succeeded", "Succeeded"), DONE, Writes.RUNNING));
    assertThat(after.result()).isEqualTo("Succeeded");
    assertThat(after.message()).isEqualTo("at work; copies removed: no space");
  }

  @Test
  void copies_stay_until_their_time_is_over_or_nothing_is_left_to_see() {
    TestFailoverStatus over = in("Succeeded", "Succeeded");
    assertThat(next(over, DONE, Writes.RUNNING))
        .isEqualTo(new TestStep.Wait(NOW.plus(Duration.ofHours(2))));
    now = NOW.plus(Duration.ofHours(2));
    assertThat(entered(next(over, DONE, Writes.RUNNING)).phase()).isEqualTo("CleaningUp");
    now = NOW;
    automatic = true;
    assertThat(entered(next(over, DONE, Writes.RUNNING)).phase()).isEqualTo("CleaningUp");
  }

  @Test
  void an_object_goes_only_after_everything_it_made() {
    deleting = true;
    TestFailoverStatus over = in("Succeeded", "Succeeded");
    TestFailoverStatus cleaning = entered(next(over, DONE, Writes.RUNNING));
    assertThat(next(cleaning, DONE, Writes.RUNNING)).isEqualTo(new TestStep.Remove());
    assertThat(next(cleaning.removed(NOW), DONE, Writes.RUNNING))
        .isEqualTo(new TestStep.RemoveFinalizer());
  }

  @Test
  void a_test_that_exceeds_its_limit_fails_with_its_last_step() {
    now = NOW.plus(TestFailoverPolicy.MAX_DURATION).plusSeconds(1);
    TestFailoverStatus after = entered(next(in("CreatingVMs", null), DONE, Writes.RUNNING));
    assertThat(after.result()).isEqualTo("Failed");
    assertThat(after.message()).endsWith("last status: at work");
  }

  /** Twenty groups in one namespace together take longer than the limit of one test. */
  @Test
  void time_counts_from_the_tests_own_turn() {
    now = NOW.plus(Duration.ofHours(3));
    assertThat(next(in("CreatingSnapshots", null), DONE, Writes.RUNNING))
        .isEqualTo(new TestStep.TakeSnapshots());
    TestFailoverStatus late =
        in("CreatingVMs", null).with(new WritePause("instance-1", now.minusSeconds(60), now, 300L));
    assertThat(next(late, DONE, Writes.RUNNING)).isEqualTo(new TestStep.StartMachines());
    now = NOW.plus(Duration.ofHours(25));
    assertThat(entered(next(in("CreatingSnapshots", null), DONE, Writes.RUNNING)).result())
        .isEqualTo("Failed");
  }

  private TestStep next(TestFailoverStatus status, Request request, Writes writes) {
    return TestFailoverPolicy.next(
        status,
        new TestObservation(
            now,
            deleting,
            restored,
            givesWay,
            request,
            writes,
            300L,
            resumed,
            automatic,
            RetentionTime.parse("2h"),
            TestObservation.Sharing.NONE));
  }

  private static TestFailoverStatus entered(TestStep step) {
    assertThat(step).isInstanceOf(TestStep.Enter.class);
    return ((TestStep.Enter) step).next();
  }

  private static WritePause pause(TestFailoverStatus status) {
    return Objects.requireNonNull(status.writePause());
  }

  private static TestFailoverStatus frozen() {
    return in("CreatingSnapshots", null).with(new WritePause("instance-1", NOW, null, null));
  }

  private static TestFailoverStatus in(@Nullable String phase, @Nullable String result) {
    return TestFailoverStatusBuilder.builder()
        .phase(phase)
        .result(result)
        .message("at work")
        .startedAt(NOW)
        .finishedAt(result == null ? null : NOW)
        .cluster("cluster2")
        .snapshot("tf-1")
        .disks(List.of())
        .virtualMachines(List.of())
        .build();
  }
}
