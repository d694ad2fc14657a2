package io.siterecovery.failover.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.Urgency;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReconcileQueueTest {

  private final List<String> created = new ArrayList<>();
  private final List<String> reconciles = new ArrayList<>();
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<Runnable> timers = new ArrayList<>();

  @Test
  void loops_of_past_subjects_are_removed_and_those_that_wait_stay() {
    ReconcileQueue<String> queue =
        new ReconcileQueue<>(this::loop, _ -> Urgency.NORMAL, this::look);
    queue.enqueue("waits");
    queue.enqueue("past");
    work();
    for (int i = 0; i < 1_000; i++) {
      queue.enqueue("test-" + i);
      work();
    }
    queue.enqueue("past");
    queue.enqueue("waits");
    work();
    assertThat(Collections.frequency(created, "past")).isEqualTo(2);
    assertThat(Collections.frequency(created, "waits")).isEqualTo(1);
    assertThat(reconciles).endsWith("past", "waits");
  }

  /** No task has run yet, so none of these loops may be replaced. */
  @Test
  void no_subject_has_two_loops() {
    ReconcileQueue<String> queue =
        new ReconcileQueue<>(this::loop, _ -> Urgency.NORMAL, this::look);
    for (int i = 0; i < 2_000; i++) {
      queue.enqueue("group-" + i % 1_000);
    }
    work();
    assertThat(created).hasSize(1_000).doesNotHaveDuplicates();
    assertThat(reconciles).hasSize(1_000);
  }

  private Optional<Instant> look(String subject) {
    reconciles.add(subject);
    return subject.equals("waits")
        ? Optional.of(Instant.now().plus(Duration.ofHours(1)))
        : Optional.empty();
  }

  private void work() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private ReconcileLoop loop(String subject, ReconcileLoop.Step step) {
    created.add(subject);
    TenantExecutor executor =
        new TenantExecutor() {
          @Override
          public void execute(Runnable work) {
            tasks.add(work);
          }

          @Override
          public Timer after(Duration delay, Runnable work) {
            timers.add(work);
            return () -> timers.remove(work);
          }
        };
    return new ReconcileLoop(
        executor,
        Clock.systemUTC(),
        new Random(1),
        new ReconcileErrors("prod", Counters.NONE),
        subject,
        step);
  }
}
