package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Limits the writes for new groups, because each write costs CPU time on both sides. */
@Tag("groups")
class NewGroupsTest {

  private static final int GROUPS = 40;
  private static final int VMS = 2;

  @Test
  void each_object_is_written_once_and_each_status_when_the_work_has_ended() {
    Map<String, Integer> counts = protect(0);
    assertThat(counts)
        .containsEntry("east merge VirtualMachine", GROUPS * VMS)
        .containsEntry("west create PersistentVolume", GROUPS * VMS)
        .containsEntry("west create PersistentVolumeClaim", GROUPS * VMS)
        .containsEntry("west create VirtualMachine", GROUPS * VMS)
        .containsEntry("west create ProtectionGroup", GROUPS)
        .containsEntry("quorum create GroupOwnership", GROUPS)
        // The members can be recorded only after the fence, which needs the active site.
        .containsEntry("quorum patch GroupOwnership", GROUPS * 2);
    assertThat(statuses(counts)).isLessThan(2.2);
    assertThat(decisions(counts)).isLessThan(12.5);
  }

  @Test
  void a_busy_control_plane_writes_few_intermediate_statuses() {
    Map<String, Integer> counts = protect(20);
    assertThat(statuses(counts)).isLessThan(4.2);
    assertThat(decisions(counts)).isLessThan(20);
  }

  /** Statuses per group, without the write of {@code activeCluster} before its first sync. */
  private static double statuses(Map<String, Integer> counts) {
    return (count(counts, "east patch status of ProtectionGroup")
            + count(counts, "west patch status of ProtectionGroup")
            - GROUPS)
        / (double) GROUPS;
  }

  private static double decisions(Map<String, Integer> counts) {
    return count(counts, NewGroups.DECISIONS) / (double) GROUPS;
  }

  private static int count(Map<String, Integer> counts, String what) {
    return Objects.requireNonNull(counts.get(what), what);
  }

  private static Map<String, Integer> protect(int taskMillis) {
    List<Outcome> outcomes = new ArrayList<>();
    Workers.ALL.run(
        List.<Job>of(new Job.Fresh(GROUPS, VMS, taskMillis)).iterator(),
        (_, outcome) -> outcomes.add(outcome));
    Outcome outcome = outcomes.getFirst();
    assertThat(outcome.violation()).isEmpty();
    return outcome.results();
  }
}
