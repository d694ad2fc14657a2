package io.siterecovery.failover.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.adapter.InMemoryCluster;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RateLimitsTest {

  private final ManualTime time = new ManualTime(Instant.EPOCH);
  private final TenantRuntime runtime =
      SampleServices.of(
              new TenantView(_ -> {}), new InMemoryCluster("east"), new Decisions.Core(), time)
          .runtime();
  private final List<String> reconciled = new ArrayList<>();
  private final ReconcileQueue<String> queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);

  @Test
  void a_steady_stream_of_changes_is_reconciled_once_per_delay() {
    for (int i = 0; i < 6; i++) {
      queue.enqueueAfter("busy", Duration.ofSeconds(3));
      pass(1);
    }

    assertThat(reconciled).containsExactly("busy at 3", "busy at 6");
  }

  @Test
  void a_throttled_key_is_deferred_and_delays_no_other() {
    queue.enqueue("throttled");
    pass(1);
    queue.enqueue("throttled");
    queue.enqueue("other");
    pass(60);

    assertThat(reconciled).containsExactly("throttled at 0", "other at 1", "throttled at 5");
  }

  @Test
  void limits_survive_the_removal_of_idle_loops() {
    queue.enqueue("throttled");
    queue.enqueueAfter("busy", Duration.ofSeconds(3));
    for (int i = 0; i < 200; i++) {
      queue.enqueue("other-" + i);
      pass(0);
    }
    reconciled.clear();
    queue.enqueue("throttled");
    queue.enqueueAfter("busy", Duration.ofSeconds(3));
    pass(60);

    assertThat(reconciled).containsExactly("busy at 3", "throttled at 5");
  }

  @Test
  void nothing_runs_after_the_runtime_is_closed() {
    queue.enqueue("due");
    queue.enqueueAfter("delayed", Duration.ofSeconds(1));
    runtime.loop("loop", () -> reconcile("loop")).enqueue();
    runtime.debouncer(() -> reconciled.add("task")).schedule(Duration.ofSeconds(1));

    runtime.close();
    runtime.loop("late", () -> reconcile("late")).enqueue();
    pass(60);

    assertThat(reconciled).isEmpty();
  }

  private Optional<Instant> reconcile(String key) {
    reconciled.add(key + " at " + time.instant().getEpochSecond());
    if (key.equals("throttled")) {
      queue.throttleUntil(key, time.instant().plusSeconds(5));
    }
    return Optional.empty();
  }

  private void pass(int seconds) {
    time.pass(Duration.ofSeconds(seconds));
  }
}
