package io.siterecovery.tenants.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.vertx.core.Future;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentHeartbeatsTest {

  /** A TimeoutException is no RuntimeException, although awaiting a future can throw it. */
  @Test
  void a_topic_that_is_not_read_in_time_yields_no_heartbeats() {
    Subscription late = new Reading(Future.failedFuture(new TimeoutException("late")));
    assertThat(
            new AgentHeartbeats((topic, tenant, handler) -> late, InstantSource.system())
                .at("a-site"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "Following,       9.3.3",
    ",                9.3.3",
    "NoKernelModule,  not loaded",
    "OldKernelModule, 8.4",
    "Failing,         unreadable"
  })
  void the_state_of_the_stream_overrules_the_last_version(String stream, String drbd) {
    Map<String, String> versions = Map.of("drbd-kernel", "9.3.3");
    AgentBeat heartbeat =
        new AgentBeat(
            "n1", "run", 0, false, Instant.EPOCH, versions, null, stream, null, null, null, null);
    EventReader reader =
        (topic, _, handler) -> {
          handler.handle(new ReceivedEvent(topic, "n1", 0, Instant.EPOCH, heartbeat, Map.of(), 0));
          return new Reading(Future.succeededFuture());
        };
    assertThat(new AgentHeartbeats(reader, InstantSource.fixed(Instant.EPOCH)).at("0123456789ab"))
        .extracting(Agent::drbd)
        .containsExactly(drbd);
  }

  @Test
  void a_heartbeat_after_the_end_of_the_topic_is_new_whatever_the_clock_of_kafka_says() {
    Instant now = Instant.EPOCH.plusSeconds(600);
    AgentBeat heartbeat =
        new AgentBeat(
            "n1", "run", 0, false, Instant.EPOCH, Map.of(), null, null, null, null, null, null);
    List<Runnable> agent = new ArrayList<>();
    EventReader reader =
        (topic, _, handler) -> {
          agent.add(() ->
              handler.handle(
                  new ReceivedEvent(topic, "n1", 0, Instant.EPOCH, heartbeat, Map.of(), 0)));
          agent.forEach(Runnable::run);
          return new Reading(Future.succeededFuture());
        };
    // The clock is first read once the topic has been read to its end.
    InstantSource clock =
        () -> {
          agent.forEach(Runnable::run);
          return now;
        };
    assertThat(new AgentHeartbeats(reader, clock).at("0123456789ab"))
        .extracting(Agent::lastHeartbeat)
        .containsExactly(now);
  }

  private record Reading(Future<Void> caughtUp) implements Subscription {
    @Override
    public long position() {
      return 0;
    }

    @Override
    public void close() {}
  }
}
