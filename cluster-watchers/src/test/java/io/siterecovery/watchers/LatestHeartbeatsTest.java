package io.siterecovery.watchers;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LatestHeartbeatsTest {

  private static final Map<String, RoutedBeat> FIRST = Map.of();

  private final Queue<Runnable> tenant = new ArrayDeque<>();
  private final List<Object> received = new ArrayList<>();
  private final LatestHeartbeats heartbeats = new LatestHeartbeats(tenant::add, received::add);

  @Test
  void of_waiting_heartbeats_only_the_latest_is_delivered() {
    Map<String, RoutedBeat> latest = Map.of("n1", heartbeat(2));
    heartbeats.add(FIRST);
    heartbeats.add(latest);
    run();
    assertThat(received).containsExactly(latest);
    heartbeats.add(FIRST);
    run();
    assertThat(received).containsExactly(latest, FIRST);
  }

  @Test
  void a_heartbeat_does_not_overtake_the_state_that_it_confirms() {
    Map<String, RoutedBeat> confirming = Map.of("n1", heartbeat(2));
    heartbeats.add(FIRST);
    tenant.add(() -> received.add("state"));
    heartbeats.stateFollows();
    heartbeats.add(confirming);
    run();
    assertThat(received).containsExactly(FIRST, "state", confirming);
  }

  private static RoutedBeat heartbeat(long offset) {
    return new RoutedBeat(offset, Instant.EPOCH, "run", offset, true, null, null, null, null);
  }

  private void run() {
    for (Runnable next = tenant.poll(); next != null; next = tenant.poll()) {
      next.run();
    }
  }
}
