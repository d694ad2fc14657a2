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
 * Reads which node agents of a physical cluster have sent heartbeats, and when. Call it on a
 * virtual-thread context, because it waits.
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
        if (event.data() instanceof AgentBeat beat) {
            String drbd =
                    AgentBeat.FAILING.equals(beat.stream())
                            ? Agent.UNREADABLE
                            : beat.versions().getOrDefault("drbd-kernel", "unknown");
            agents.put(
                    event.key(),
                    new Agent(
                            beat.node(),
                            event.appendedAt(),
                            drbd,
                            Optional.ofNullable(beat.actions()).flatMap(Word::known),
                            !Boolean.FALSE.equals(beat.startupTaint())));
        } else if (event.data() == null) {
            agents.remove(event.key());
        }
    }
}
