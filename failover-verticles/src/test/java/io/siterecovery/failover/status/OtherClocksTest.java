package io.siterecovery.failover.status;

import static io.siterecovery.failover.SampleServices.answering;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One agent, a Kafka and a control plane, each with a clock of its own. */
class OtherClocksTest {

  private static final Duration STEP = Duration.ofMillis(100);

  private record Appended(RoutedBeat heartbeat, Instant at) {}

  private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
  private final TenantView view = new TenantView(_ -> {});
  private final List<Appended> topic = new ArrayList<>();
  private Duration kafkaAhead = Duration.ZERO;
  private Duration nodeAhead = Duration.ZERO;
  private Duration readDelay = Duration.ZERO;
  private boolean agentRuns = true;
  private int steps;
  private int read;

  @ParameterizedTest
  @ValueSource(ints = {-600, -10, -2, 0, 2, 10, 600})
  void a_running_agent_counts_and_a_stopped_one_does_not(int seconds) {
    kafkaAhead = Duration.ofSeconds(seconds);
    start();
    run(5, this::isNotSilent);
    run(20, () -> assertThat(counts()).isTrue());
    agentRuns = false;
    run(6, () -> {});
    assertThat(counts()).isFalse();
    assertThat(isBehind()).isFalse();
  }

  @Test
  void clocks_that_agree_change_no_time() {
    start();
    run(5, () -> {});
    assertThat(view.agents().heartbeat("west", "a")).contains(topic.getLast().heartbeat());
    assertThat(view.agents().clockBehind("west", "a")).isZero();
  }

  /** A heartbeat that is read 10 s late looks new if Kafka's clock is 10 s ahead. */
  @ParameterizedTest
  @ValueSource(ints = {-10, 0, 10, 600})
  void lag_does_not_pass_for_a_difference_of_the_clocks(int seconds) {
    kafkaAhead = Duration.ofSeconds(seconds);
    readDelay = Duration.ofSeconds(10);
    start();
    run(30, this::isNotSilent);
    assertThat(isBehind()).isTrue();
    readDelay = Duration.ZERO;
    run(5, this::isNotSilent);
    assertThat(counts()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {-600, 0, 60, 600})
  void the_last_heartbeat_of_a_lost_site_never_counts_for_a_new_instance(int seconds) {
    kafkaAhead = Duration.ofSeconds(seconds);
    append();
    agentRuns = false;
    time.pass(Duration.ofSeconds(60));
    start();
    run(10, () -> assertThat(counts()).isFalse());
    assertThat(isBehind()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {-600, -10, 10, 600})
  void an_agent_is_not_silent_when_the_clock_of_kafka_is_set(int seconds) {
    start();
    run(5, () -> {});
    kafkaAhead = Duration.ofSeconds(seconds);
    run(8, this::isNotSilent);
    run(20, () -> assertThat(counts()).isTrue());
  }

  @Test
  void a_stopped_agent_does_not_count_again_when_our_clock_is_set_back() {
    start();
    run(5, () -> {});
    agentRuns = false;
    run(10, () -> {});
    Instant earlier = time.instant().minusSeconds(600);
    view.lag().tick(earlier);
    assertThat(
            Freshness.PROOF.isAlive(
                view.agents().heartbeat("west", "a").orElseThrow().appendedAt(), earlier))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, 300", "0, -300", "0, -2", "40, 0", "-40, 300"})
  void the_clock_of_a_node_is_found_through_that_of_kafka(int kafka, int node) {
    kafkaAhead = Duration.ofSeconds(kafka);
    nodeAhead = Duration.ofSeconds(node);
    start();
    run(5, () -> {});
    assertThat(view.agents().clockBehind("west", "a"))
        .isCloseTo(nodeAhead.negated(), Duration.ofSeconds(1));
  }

  private void start() {
    EventWriter kafka =
        answering(
            EventWriter.class,
            (method, _) ->
                method.equals("outage")
                    ? Optional.empty()
                    : Future.succeededFuture((long) topic.size()));
    KubernetesApi cluster = answering(KubernetesApi.class, (_, _) -> null);
    Ports ports =
        new Ports(
            SampleTenant.between("east", "west"), "us", cluster, cluster, cluster, kafka, time);
    new SilenceCheck(new TenantRuntime(ports, time, new Random(1)), view.lag(), kafka)
        .changed(ChangeBatch.EVERYTHING);
  }

  private void run(int seconds, Runnable check) {
    for (int i = 0; i < seconds * 10; i++) {
      time.pass(STEP);
      if (steps++ % 10 == 0 && agentRuns) {
        append();
      }
      while (read < topic.size() && !topic.get(read).at().plus(readDelay).isAfter(time.instant())) {
        RoutedBeats batch =
            new RoutedBeats("west", "0123456789ab", Map.of("a", topic.get(read++).heartbeat()));
        view.applyHeartbeats(batch);
        view.lag().onHeartbeats(batch, time.instant());
      }
      if (counts()) {
        assertThat(Duration.between(topic.get(read - 1).at(), time.instant()))
            .as("the true age of a heartbeat that counts")
            .isLessThanOrEqualTo(Duration.ofMillis(3_100));
      }
      check.run();
    }
  }

  private void append() {
    long offset = topic.size();
    Instant now = time.instant();
    topic.add(
        new Appended(
            new RoutedBeat(
                offset,
                now.plus(kafkaAhead),
                "run",
                1,
                true,
                offset - 1,
                null,
                null,
                null,
                now.plus(nodeAhead)),
            now));
  }

  private void isNotSilent() {
    assertThat(read == 0 || counts() || isBehind())
        .as("the agent is not taken for silent")
        .isTrue();
  }

  private boolean counts() {
    return view.agents()
        .heartbeat("west", "a")
        .filter(last -> Freshness.PROOF.isAlive(last.appendedAt(), time.instant()))
        .isPresent();
  }

  private boolean isBehind() {
    return view.lag().isBehind(time.instant());
  }
}
