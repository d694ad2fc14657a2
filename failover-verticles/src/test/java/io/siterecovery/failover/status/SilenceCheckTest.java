package io.siterecovery.failover.status;

import static io.siterecovery.failover.SampleServices.answering;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.ViewLag;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KafkaOutage;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SilenceCheckTest {
  private final ManualTime time = new ManualTime(Instant.parse("2026-01-01T00:00:00Z"));
  private final ViewLag lag = new TenantView(_ -> {}).lag();
  private long offset;
  private Supplier<Future<Long>> end = () -> Future.succeededFuture(offset);
  private Optional<KafkaOutage> outage = Optional.empty();
  private int requests;
  private Instant measuredAt = Instant.EPOCH;

  @BeforeEach
  void start() {
    EventWriter kafka =
        answering(EventWriter.class, (method, _) -> method.equals("outage") ? outage : ask());
    KubernetesApi cluster = answering(KubernetesApi.class, (_, _) -> null);
    Ports ports =
        new Ports(
            SampleTenant.between("east", "west"), "us", cluster, cluster, cluster, kafka, time);
    hear();
    new SilenceCheck(new TenantRuntime(ports, time, new Random(1)), lag, kafka)
        .changed(ChangeBatch.EVERYTHING);
    for (int i = 0; i < 3; i++) {
      time.pass(Duration.ofSeconds(1));
      hear();
    }
    assertThat(lag.isMeasuring()).isFalse();
    requests = 0;
    measuredAt = time.instant();
  }

  @Test
  void reporting_agents_cost_no_request_and_a_lost_site_costs_one() {
    for (int i = 0; i < 60; i++) {
      time.pass(Duration.ofSeconds(1));
      hear();
    }
    assertThat(requests).isZero();

    time.pass(Duration.ofHours(1));
    assertThat(requests).isOne();
    assertThat(lag.lostSince(measuredAt, time.instant())).hasMillis(1);
  }

  @Test
  void an_outage_of_kafka_is_not_lag() {
    outage = Optional.of(new KafkaOutage("no broker responds", false));
    time.pass(Duration.ofSeconds(4));

    assertThat(lag.isBehind(time.instant())).isFalse();
  }

  @Test
  void a_topic_that_grows_disproves_an_outage() {
    end = () -> Future.succeededFuture(10L + requests);
    time.pass(Duration.ofSeconds(4));
    outage = Optional.of(new KafkaOutage("no broker responds", false));
    time.pass(Duration.ofSeconds(20));

    assertThat(lag.isOverloaded(time.instant())).isTrue();
  }

  @Test
  void a_topic_that_cannot_be_read_does_not_block_failovers() {
    end = () -> Future.failedFuture("not authorized");
    time.pass(Duration.ofSeconds(5));
    assertThat(lag.isBehind(time.instant())).isTrue();

    time.pass(Duration.ofSeconds(2));
    assertThat(lag.isBehind(time.instant())).isFalse();
  }

  private Future<Long> ask() {
    requests++;
    return end.get();
  }

  private void hear() {
    RoutedBeat heartbeat = new RoutedBeat(offset++, time.instant(), "run", 1, true, null);
    lag.onHeartbeats(
        new RoutedBeats("west", "0123456789ab", Map.of("a", heartbeat)), time.instant());
  }
}
