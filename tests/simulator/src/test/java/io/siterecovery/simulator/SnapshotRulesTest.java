package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.simulator.Interruption.Mode;
import io.siterecovery.simulator.Interruption.Successor;
import io.siterecovery.simulator.SnapshotSchedule.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts VMs from snapshots after a site was lost during a resync. */
@Tag("restore")
class SnapshotRulesTest {

  private static final Map<String, Integer> ALL_FROM_SNAPSHOTS = Map.of("FromSnapshot", 2);

  @Test
  void a_recovery_that_is_interrupted_at_any_write_is_finished() {
    assertThat(run(interruptions(6))).containsOnly(ALL_FROM_SNAPSHOTS);
  }

  @Test
  @Tag("campaign")
  void so_it_is_after_every_kind_of_interruption() {
    assertThat(run(interruptions(1))).containsOnly(ALL_FROM_SNAPSHOTS);
  }

  @Test
  void a_site_that_returns_at_any_write_keeps_its_data_or_stays_off() {
    List<Job> jobs =
        writes()
            .<Job>mapToObj(
                at -> new Job.Restored(Event.RETURN, at, Mode.ENDS_BEFORE, Successor.SAME))
            .toList();
    assertThat(run(jobs))
        .contains(ALL_FROM_SNAPSHOTS, Map.of("FromSnapshot", 1, "FromReplicas", 1));
  }

  @Test
  void the_rules_hold_under_random_faults() {
    Workers.check(40, FaultKind.ofSnapshots(), "");
  }

  /**
   * @param oneOf each write gets this share of the six kinds of interruption, in turn
   */
  private static List<Job> interruptions(int oneOf) {
    List<Job> jobs = new ArrayList<>();
    for (int at : writes().toArray()) {
      int number = at;
      for (Mode how : Mode.values()) {
        for (Successor who : Successor.values()) {
          if (number++ % oneOf == 0) {
            jobs.add(new Job.Restored(Event.INTERRUPTION, at, how, who));
          }
        }
      }
    }
    return jobs;
  }

  private static IntStream writes() {
    List<Outcome> calm = new ArrayList<>();
    Job job = new Job.Restored(Event.INTERRUPTION, 0, Mode.ENDS_BEFORE, Successor.SAME);
    Workers.ALL.run(List.of(job).iterator(), (_, outcome) -> calm.add(outcome));
    assertThat(calm.getFirst().results()).isEqualTo(ALL_FROM_SNAPSHOTS);
    System.out.printf("%d writes%n", calm.getFirst().runTrace().size());
    return IntStream.rangeClosed(1, calm.getFirst().runTrace().size());
  }

  private static List<Map<String, Integer>> run(List<Job> jobs) {
    List<Map<String, Integer>> results = new ArrayList<>();
    List<String> harmed = new ArrayList<>();
    Workers.ALL.run(
        jobs.iterator(),
        (job, outcome) -> {
          results.add(outcome.results());
          outcome.violation().ifPresent(v -> harmed.add(job.written() + ": " + v));
        });
    assertThat(harmed).isEmpty();
    assertThat(results).hasSameSizeAs(jobs);
    return results;
  }
}
