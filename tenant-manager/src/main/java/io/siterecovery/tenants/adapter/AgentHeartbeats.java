package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reads the latest heartbeat of each node agent on a physical cluster. Blocks, so call it on a
 * virtual-thread context.
 *
 * @param clock by which the times of the heartbeats are returned
 */
public record AgentHeartbeats(EventReader reader, InstantSource clock) {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Agents send a heartbeat every second. */
  private static final Duration NEXT_HEARTBEAT = Duration.ofSeconds(2);

  public List<Agent> at(String site) {
    Map<String, ReceivedEvent> last = new TreeMap<>();
    AtomicReference<Promise<Instant>> next = new AtomicReference<>(Promise.promise());
    Subscription reading =
        reader.subscribe(
            Topics.siteDrbd(site),
            null,
            event -> {
              if (event.data() instanceof AgentBeat) {
                last.put(event.key(), event);
                Objects.requireNonNull(next.get()).tryComplete(event.appendedAt());
              } else if (event.data() == null) {
                last.remove(event.key());
              }
            });
    Duration behind = Duration.ZERO;
    try {
      await(reading.caughtUp().timeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
      if (!last.isEmpty()) {
        // A record that follows the end of the topic is new, whatever Kafka's clock says.
        Promise<Instant> live = Promise.promise();
        next.set(live);
        behind = clockBehind(newest(last), live.future());
      }
    } catch (Exception late) {
      // The topic may not exist yet, or be slow. The agents read so far are returned.
    } finally {
      reading.close();
    }
    List<Agent> agents = new ArrayList<>();
    for (ReceivedEvent event : last.values()) {
      if (event.data() instanceof AgentBeat heartbeat) {
        agents.add(agent(heartbeat, event.appendedAt().plus(behind)));
      }
    }
    return agents;
  }

  private static Instant newest(Map<String, ReceivedEvent> last) {
    return last.values().stream()
        .map(ReceivedEvent::appendedAt)
        .max(Instant::compareTo)
        .orElseThrow();
  }

  /** How far Kafka's clock is behind ours. Agents that are silent cannot show that. */
  private Duration clockBehind(Instant newest, Future<Instant> live) {
    if (Duration.between(newest, clock.instant()).abs().compareTo(NEXT_HEARTBEAT) <= 0) {
      return Duration.ZERO;
    }
    return await(
        live.timeout(NEXT_HEARTBEAT.toMillis(), TimeUnit.MILLISECONDS)
            .map(appendedAt -> Duration.between(appendedAt, clock.instant()))
            .otherwise(Duration.ZERO));
  }

  private static Agent agent(AgentBeat heartbeat, Instant at) {
    String drbd =
        switch (heartbeat.stream()) {
          case AgentBeat.FAILING -> Agent.UNREADABLE;
          case AgentBeat.NO_KERNEL_MODULE -> Agent.NOT_LOADED;
          case AgentBeat.OLD_KERNEL_MODULE -> Agent.OLD;
          case null, default -> heartbeat.versions().getOrDefault("drbd-kernel", "unknown");
        };
    return new Agent(
        heartbeat.node(),
        at,
        drbd,
        Optional.ofNullable(heartbeat.actions()).flatMap(Word::known),
        !Boolean.FALSE.equals(heartbeat.startupTaint()),
        Boolean.TRUE.equals(heartbeat.signedModulesOnly()));
  }
}
