package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Situations that the schedules must keep reaching. Each has a seed, and the trace lines that show
 * the situation. Any change to the control plane's calls changes what a seed does, so a test goes
 * on to the next seeds until one reaches the situation, and fails if none does.
 */
@Tag("safety")
class SimulationSeedsTest {

  private static final int MAX_SEEDS = 200;
  private static final Set<FaultKind> RETURNS = Set.of(FaultKind.RESCUES, FaultKind.RETURNS);

  @Test
  void a_returned_site_starts_no_vm_without_its_agents_and_the_control_plane() {
    holds(
        2,
        RETURNS,
        "all VMs are running on west",
        "is killed",
        "east-node\\d does not start",
        "the start guard holds \\S+@east");
  }

  @Test
  void a_returned_site_starts_no_vm_after_its_agent_has_crashed() {
    holds(3, RETURNS, "all VMs are running on west", "east-node\\d crashes");
  }

  @Test
  void no_vm_is_bound_to_a_node_that_is_still_off_and_looks_ready() {
    holds(
        11,
        RETURNS,
        "the lost site or host is back",
        "east-node1 is back",
        "the start guard holds \\S+@east-node2",
        "east-node2 is back");
  }

  @Test
  void a_vm_restarts_at_its_active_site_after_a_reboot() {
    holds(
        54,
        Set.of(FaultKind.NODES),
        "@west-node1 died with its node",
        "west-node1 is back",
        "@west-node\\d runs");
  }

  @Test
  void vms_of_a_dead_host_are_recovered_although_their_api_server_still_shows_them() {
    holds(
        3,
        Set.of(FaultKind.RESCUES, FaultKind.HALF),
        "RESCUES, HALF",
        "died with its node",
        "all VMs are running on west");
  }

  @Test
  void a_host_that_was_cut_off_does_not_keep_the_others_from_starting_a_vm() {
    holds(
        3,
        Set.of(FaultKind.RESCUES, FaultKind.CABLES),
        "is cut off from all replicas",
        "east is down",
        "all VMs are running on west");
  }

  @Test
  void a_forced_promotion_is_not_reported_as_no_loss() {
    holds(
        1,
        Set.of(FaultKind.RESCUES),
        "user +on \\S+ drbdadm primary --force",
        "Completed: .*Data loss: (unknown|none if|at least|at most the)");
  }

  /** Most faults end before verification gives up, so few other schedules get there. */
  @Test
  void a_planned_failover_is_rolled_back_if_its_data_cannot_be_verified() {
    holds(
        10,
        Set.of(FaultKind.REPLICATION, FaultKind.NODES, FaultKind.STANDALONE),
        "cannot verify that \\S+ has all the data");
  }

  @Test
  void an_emergency_failover_is_refused_if_not_even_force_makes_it_safe() {
    holds(
        5,
        Set.of(FaultKind.SITES, FaultKind.EMERGENCIES, FaultKind.REPLICATION, FaultKind.STANDALONE),
        "Failed: .* cannot start safely on .* even with force");
  }

  @Test
  void a_taint_that_another_group_needs_is_not_removed() {
    holds(3, Set.of(FaultKind.TAINTS), "Failed: .*UNSAFE to remove taints");
  }

  /**
   * @param lines patterns that lines of the trace must match, in this order
   */
  private static void holds(long seed, Set<FaultKind> faults, String... lines) {
    List<Pattern> situation = List.of(lines).stream().map(Pattern::compile).toList();
    Outcome reaching =
        LongStream.range(seed, seed + MAX_SEEDS)
            .mapToObj(next -> run(next, faults))
            .filter(outcome -> reaches(outcome.runTrace(), situation))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no seed reaches " + situation));
    assertThat(reaching.violation()).as("seed " + reaching.seed()).isEmpty();
    if (reaching.seed() != seed) {
      System.out.printf("pin seed %d for %s%n", reaching.seed(), situation);
    }
  }

  private static Outcome run(long seed, Set<FaultKind> faults) {
    List<Outcome> outcomes = new ArrayList<>();
    Workers.ALL.run(
        List.<Job>of(new Job.Seeded(seed, faults, "", true)).iterator(),
        (_, outcome) -> outcomes.add(outcome));
    return outcomes.getFirst();
  }

  private static boolean reaches(List<String> trace, List<Pattern> situation) {
    int reached = 0;
    for (String line : trace) {
      if (reached < situation.size() && situation.get(reached).matcher(line).find()) {
        reached++;
      }
    }
    return reached == situation.size();
  }
}
