package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.ProbeResult;
import io.siterecovery.model.TestFailoverStatus.Report;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TestEvaluationTest {

  private static final Instant NOW = Instant.parse("2026-05-01T03:00:00Z");
  private static final List<ProbeResult> NONE = List.of();

  private Optional<Duration> estimate = Optional.empty();

  /** The second VM waits for the first one. The recovery time ends when the last VM is ready. */
  @Test
  void recovery_lasts_until_the_last_copy_runs() {
    List<Machine> machines = List.of(ran("db", 0, 30), ran("web", 31, 10));
    TestFailoverStatus ended = evaluate(machines, NONE);
    assertThat(ended.message())
        .isEqualTo(
            "2 of 2 VMs passed on cluster2; VMs were ready after 41 s;"
                + " production writes were paused for 0.3 s");
    assertThat(report(ended).recoverySeconds()).isEqualTo(41);
    estimate = Optional.of(Duration.ofSeconds(40));
    assertThat(evaluate(machines, NONE).message())
        .contains("after 41 s, longer than the median failover (40 s)");
    estimate = Optional.of(Duration.ofSeconds(60));
    assertThat(evaluate(machines, NONE).message()).contains("after 41 s (median failover: 60 s)");
    assertThat(report(evaluate(machines, NONE)).estimateSeconds()).isEqualTo(60);
  }

  @Test
  void a_copy_or_a_probe_that_fails_fails_the_test() {
    Machine broken = new Machine("web", "Failed", NOW, null, null, "ran, and then stopped");
    TestFailoverStatus ended = evaluate(List.of(ran("db", 0, 30), broken), NONE);
    assertThat(ended.result()).isEqualTo("Failed");
    assertThat(ended.message()).isEqualTo("1 of 2 VMs failed: VM web ran, and then stopped");
    assertThat(report(ended).recoverySeconds()).isNull();
    ProbeResult shut = new ProbeResult("login", "Failed", "port 80: no answer");
    assertThat(evaluate(List.of(ran("db", 0, 30)), List.of(shut, passed())).message())
        .isEqualTo("1 of 2 probes failed: probe login: port 80: no answer");
    assertThat(evaluate(List.of(ran("db", 0, 30)), List.of(passed())).message())
        .startsWith("1 of 1 VMs passed on cluster2; 1 of 1 probes passed; ");
  }

  @Test
  void either_result_of_a_test_of_an_earlier_time_says_so() {
    for (String state : List.of("Verified", "Failed")) {
      TestFailoverStatus status =
          TestFailoverStatusBuilder.builder()
              .virtualMachines(List.of(new Machine("web", state, NOW, 1L, null, "ran")))
              .earlierData("from last night")
              .build();
      assertThat(TestEvaluation.of(status, estimate, NOW).message()).endsWith("; from last night");
    }
  }

  @Test
  void a_copy_that_never_becomes_ready_is_named_if_others_wait_for_it() {
    List<Machine> machines =
        List.of(
            new Machine("cache", "Running", NOW, 5L, null, null),
            new Machine("db", "Running", NOW, 5L, null, null),
            new Machine("web", "Waiting", null, null, null, null));
    Map<String, Set<String>> waiting = Map.of("web", Set.of("db"));

    assertThat(TestEvaluation.overdue(machines, waiting, NOW.plusSeconds(1))).contains("db");
    assertThat(TestEvaluation.overdue(machines, waiting, NOW)).isEmpty();
    assertThat(TestEvaluation.overdue(machines, Map.of(), NOW.plusSeconds(1))).isEmpty();
  }

  private static ProbeResult passed() {
    return new ProbeResult("page", "Succeeded", null);
  }

  private static Report report(TestFailoverStatus status) {
    return Objects.requireNonNull(status.report());
  }

  private TestFailoverStatus evaluate(List<Machine> machines, List<ProbeResult> probes) {
    return TestEvaluation.of(
        new TestFailoverStatus(
            "VerifyingData",
            null,
            null,
            NOW,
            null,
            null,
            "cluster2",
            new WritePause("us", NOW, NOW, 300L),
            "tf-1",
            List.of(),
            machines,
            "default/web",
            new Report(null, null, null, probes)),
        estimate,
        NOW);
  }

  private static Machine ran(String name, int after, long seconds) {
    @Nullable String nothing = null;
    return new Machine(name, "Verified", NOW.plusSeconds(after), seconds, null, nothing);
  }
}
