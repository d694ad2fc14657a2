package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.ProbeResult;
import io.siterecovery.model.TestFailoverStatus.Report;
import io.siterecovery.model.TestFailoverStatus.WritePause;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import io.siterecovery.model.TestFailoverStatusReportBuilder;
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
    Machine broken =
        TestFailoverStatusMachineBuilder.builder()
            .name("web")
            .state("Failed")
            .since(NOW)
            .message("ran, and then stopped")
            .build();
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
              .virtualMachines(
                  List.of(
                      TestFailoverStatusMachineBuilder.builder()
                          .name("web")
                          .state(state)
                          .since(NOW)
                          .seconds(1L)
                          .message("ran")
                          .build()))
              .earlierData("from last night")
              .build();
      assertThat(TestEvaluation.of(status, estimate, NOW).message()).endsWith("; from last night");
    }
  }

  @Test
  void a_copy_that_never_becomes_ready_is_named_if_others_wait_for_it() {
    List<Machine> machines =
        List.of(
            TestFailoverStatusMachineBuilder.builder()
                .name("cache")
                .state("Running")
                .since(NOW)
                .seconds(5L)
                .build(),
            TestFailoverStatusMachineBuilder.builder()
                .name("db")
                .state("Running")
                .since(NOW)
                .seconds(5L)
                .build(),
            TestFailoverStatusMachineBuilder.builder().name("web").state("Waiting").build());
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
        TestFailoverStatusBuilder.builder()
            .phase("VerifyingData")
            .startedAt(NOW)
            .cluster("cluster2")
            .writePause(new WritePause("us", NOW, NOW, 300L))
            .snapshot("tf-1")
            .disks(List.of())
            .virtualMachines(machines)
            .group("default/web")
            .report(TestFailoverStatusReportBuilder.builder().probes(probes).build())
            .build(),
        estimate,
        NOW);
  }

  private static Machine ran(String name, int after, long seconds) {
    @Nullable String nothing = null;
    return TestFailoverStatusMachineBuilder.builder()
        .name(name)
        .state("Verified")
        .since(NOW.plusSeconds(after))
        .seconds(seconds)
        .message(nothing)
        .build();
  }
}
