package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.AgentBeat;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Reads the latest heartbeat of each node agent on a physical cluster. Blocks, so call it on a
 * virtual-thread context.
 */
public record AgentHeartbeats(EventReader reader) {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  public List<Agent> at(String site) {
    Map<String, Agent> agents = new TreeMap<>();
    Subscription reading =
        reader.subscribe(Topics.siteDrbd(site), null, event -> update(event, agents));
    try {
      await(reading.caughtUp().timeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    } catch (Exception late) {
      // The topic may not exist yet, or be slow. The agents read so far are returned.
    } finally {
      reading.close();
    }
    return List.copyOf(agents.values());
  }

  private static void update(ReceivedEvent event, Map<String, Agent> agents) {
    if (event.data() instanceof AgentBeat heartbeat) {
      String drbd =
          switch (heartbeat.stream()) {
            case AgentBeat.FAILING -> Agent.UNREADABLE;
            case AgentBeat.NO_KERNEL_MODULE -> Agent.NOT_LOADED;
            case AgentBeat.OLD_KERNEL_MODULE -> Agent.OLD;
            case null, default -> heartbeat.versions().getOrDefault("drbd-kernel", "unknown");
          };
      agents.put(
          event.key(),
          new Agent(
              heartbeat.node(),
              event.appendedAt(),
              drbd,
              Optional.ofNullable(heartbeat.actions()).flatMap(Word::known),
              !Boolean.FALSE.equals(heartbeat.startupTaint()),
              Boolean.TRUE.equals(heartbeat.signedModulesOnly())));
    } else if (event.data() == null) {
      agents.remove(event.key());
    }
  }
}
