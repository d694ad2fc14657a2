package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.power.Sides;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.Availability;
import io.siterecovery.model.Condition;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a group reports about a node that is down, and about a guest that does no work. */
class DownNodesTest extends GroupScene {

  private static final Instant DEATH = NOW.minusSeconds(11);

  private final Layout layout = new Layout("a1 b1");
  private UnaryOperator<Replication> adjust = UnaryOperator.identity();

  DownNodesTest() {
    settled();
    source.host = "a1";
    source.attachedTo = "a1";
    layout.quorum = "off";
    source.nodes = nodes(Map.of("a1", false, "a2", true));
    target.nodes = nodes(Map.of("b1", true));
  }

  @Test
  void a_dead_node_is_named_with_its_vms_and_nothing_else_is_blamed() {
    layout.powerOff(DEATH);
    assertThat(problems())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.severity() + " " + finding.message())
              .isEqualTo("Critical a1 is down, with 1 VM: production/vm");
          assertThat(Objects.requireNonNull(finding.action()).target()).isEqualTo("cluster1");
        });
    assertThat(availability()).isEqualTo(Availability.DOWN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_failover_does_not_count_a_vmi_on_a_node_that_is_down_as_running(boolean isReady) {
    replication = layout.replication();
    assertThat(new Sides(observe()).of(observe().sites().getFirst()).allRunning()).isTrue();

    layout.powerOff(DEATH);
    source.nodes = nodes(Map.of("a1", isReady));
    replication = layout.replication();
    assertThat(new Sides(observe()).of(observe().sites().getFirst()).allRunning()).isFalse();
  }

  @Test
  void the_status_is_renewed_only_while_a_vm_is_down_with_a_node() {
    layout.powerOff(DEATH);
    assertThat(status().reportedAt()).isEqualTo(NOW);
    source.status =
        ProtectionGroupStatusBuilder.builder(NO_STATUS).reportedAt(NOW.minusSeconds(19)).build();
    assertThat(status().reportedAt()).isEqualTo(NOW.minusSeconds(19));
    source.status =
        ProtectionGroupStatusBuilder.builder(NO_STATUS).reportedAt(NOW.minusSeconds(20)).build();
    assertThat(status().reportedAt()).isEqualTo(NOW);
    source.clockAhead = Duration.ofHours(1);
    assertThat(status().reportedAt()).as("by the site's clock").isEqualTo(NOW.plusSeconds(3600));
    source.nodes = nodes(Map.of("a1", true, "a2", false));
    assertThat(status().reportedAt()).isNull();
  }

  @Test
  void it_is_reported_before_kubernetes_agrees_but_its_vms_are_not_said_to_be_down() {
    layout.powerOff(DEATH);
    source.nodes = nodes(Map.of("a1", true, "a2", true));
    assertThat(problems())
        .extracting(Finding::message)
        .containsExactly("a1 has stopped answering, with 1 VM: production/vm");
    assertThat(availability()).isEqualTo(Availability.UNKNOWN);
    assertThat(problems().getFirst().action()).as("the node is Ready").isNull();
  }

  @Test
  void a_restarting_agent_does_not_turn_a_split_brain_into_a_dead_node() {
    source.nodes = nodes(Map.of("a1", true));
    splitBrainWithSilentSource();
    assertThat(problems())
        .extracting(Finding::reason)
        .contains("StandAlone")
        .doesNotContain("HostLost");
    assertThat(problems()).extracting(Finding::action).containsOnlyNulls();
    WriteStatus written = statuses().getFirst();
    assertThat(condition(written, "Reprotecting").status()).isEqualTo("Unknown");
    assertThat(condition(written, "SplitBrainSuspected").status()).isEqualTo("Unknown");
    assertThat(condition(written, "ReadyForFailover").message())
        .contains("do not force a failover")
        .doesNotContain("--force");
  }

  @Test
  void a_known_split_brain_stays_critical_while_an_agent_restarts() {
    source.nodes = nodes(Map.of("a1", true));
    source.status =
        ProtectionGroupStatusBuilder.builder(NO_STATUS)
            .conditions(
                List.of(
                    new Condition(
                        "SplitBrainSuspected", "True", "Diverged", "vm on cluster2", DEATH, 1L)))
            .build();
    splitBrainWithSilentSource();
    assertThat(problems().getFirst())
        .extracting(Finding::severity, Finding::reason, Finding::action)
        .containsExactly("Critical", "SplitBrainSuspected", null);
  }

  @Test
  void a_dead_node_is_not_recovered_onto_the_stale_side_of_a_split_brain() {
    splitBrainWithSilentSource();
    Finding finding = problems().getFirst();
    assertThat(finding.reason()).isEqualTo("HostLost");
    assertThat(finding.action()).isNull();
    assertThat(finding.details())
        .singleElement()
        .asString()
        .contains("Power the node on", "stale data");
  }

  @Test
  void a_link_that_was_down_before_says_nothing_about_a_node() {
    source.nodes = nodes(Map.of("a1", true));
    layout.cut().powerOff(DEATH);
    assertThat(problems()).extracting(Finding::reason).isNotEmpty().doesNotContain("HostLost");
  }

  @Test
  void a_disk_of_another_group_that_is_connected_vouches_for_a_node() {
    List<Replication.NodeReport> connected = List.of(layout.replication().reports().getLast());
    layout.powerOff(DEATH);
    adjust = all -> all.withSignsOfLife(connected);
    assertThat(problems()).extracting(Finding::reason).isNotEmpty().doesNotContain("HostLost");
    assertThat(decision().report().recheckAt()).contains(NOW.plusSeconds(5));
  }

  private void splitBrainWithSilentSource() {
    layout.cut().powerOff(DEATH);
    adjust =
        all ->
            Fixtures.replication(
                all.reports().stream()
                    .map(report ->
                        Fixtures.with(
                            report,
                            state ->
                                Fixtures.peer(
                                    state,
                                    peer ->
                                        Fixtures.peer(
                                            peer, ConnectionState.STAND_ALONE, Role.UNKNOWN, 0L))))
                    .toArray(Replication.NodeReport[]::new));
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
  void a_cordoned_node_without_the_operator_s_replicas_is_drained(
      boolean isCordoned, boolean isOperator, boolean isDrained) {
    driver = isOperator ? PersistentVolumeFact.DRBD_OPERATOR : driver;
    standing = standing.expecting(Optional.empty(), isOperator);
    source.nodes = nodes(Map.of("a1", true));
    target.nodes =
        new Nodes(
            Map.of("b1", new NodeFact(meta("b1", Map.of()), true, isCordoned, List.of())),
            Set.of());
    layout.cut();
    adjust =
        all ->
            new Replication(
                all.volumes(),
                all.reports().stream().filter(report -> report.node().equals("a1")).toList(),
                Set.of(),
                all.hosts().filter(host -> host.node().equals("b1")).toList());
    assertThat(problems().stream().anyMatch(one -> one.reason().equals("ReplicaNodeDrained")))
        .isEqualTo(isDrained);
  }

  @Test
  void a_node_whose_replicas_are_connected_is_not_down() {
    layout.heartbeats.put("a1", new Replication.Heartbeat.Received("run-1", DEATH, true));
    assertThat(problems())
        .extracting(Finding::reason)
        .doesNotContain("HostLost", "ReplicaNodeLost");
  }

  @ParameterizedTest
  @CsvSource({
    "asynchronous, may lack recent writes",
    "cut first, may lack recent writes",
    "no quorum, without a forced promotion",
    "tie-breaker, only a tie-breaker keeps the quorum",
    "only node, no other node of cluster1 can run"
  })
  void a_restart_that_could_lose_writes_or_cannot_work_becomes_a_failover(
      String fault, String why) {
    layout.powerOff(DEATH);
    switch (fault) {
      case "asynchronous" -> layout.protocol = "A";
      case "cut first" -> layout.cut();
      case "tie-breaker" -> layout.quorum = "majority";
      case "no quorum" -> layout.withoutQuorum.add("b1");
      default -> source.nodes = nodes(Map.of("a1", false));
    }
    Finding finding = problems().getFirst();
    assertThat(Objects.requireNonNull(finding.action()).target()).isEqualTo("cluster2");
    assertThat(finding.details())
        .singleElement()
        .asString()
        .contains("has to fail over to cluster2", why);
  }

  @Test
  void a_vm_that_finds_no_node_after_the_taint_stays_with_its_cause() {
    layout.powerOff(DEATH);
    source.host = "";
    source.instancePhase = "Scheduling";
    source.printableStatus = "ErrorUnschedulable";
    assertThat(problems())
        .singleElement()
        .satisfies(finding ->
            assertThat(Objects.requireNonNull(finding.action()).target()).isEqualTo("cluster2"));
  }

  @Test
  void a_dead_standby_node_is_a_warning_that_offers_its_replacement() {
    layout.cut().heartbeats.put("b1", new Replication.Heartbeat.Received("run-1", DEATH, true));
    source.nodes = nodes(Map.of("a1", true));
    target.nodes = nodes(Map.of("b1", false, "b2", true));
    assertThat(problems())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.severity() + " " + finding.message())
              .isEqualTo("Warning b1 is down, with replicas of 1 group: production/web-tier");
          assertThat(Objects.requireNonNull(finding.action()).type()).isEqualTo("ReplaceNode");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "PausedIOError, CANNOT_WRITE, virtctl unpause vmi vm -n production",
    "Paused, CANNOT_WRITE, KubeVirt has paused it",
    "PausedByUser, STOPPED, a user has paused it"
  })
  void a_paused_guest_does_not_count_as_running(
      String pause, Availability expected, String reason) {
    source.pausedBy = pause;
    assertThat(availability()).isEqualTo(expected);
    assertThat(Objects.requireNonNull(status().virtualMachines()).getFirst().reason())
        .contains(reason);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "Pending", "Scheduling", "Scheduled", "WaitingForSync", "Unknown", "Failed"})
  void no_other_phase_counts_as_running(String phase) {
    source.instancePhase = phase;
    assertThat(availability()).isEqualTo(Availability.DOWN);
  }

  @Test
  void a_disk_that_would_stay_behind_is_a_finding() {
    source.addedClaims = List.of("scratch");
    assertThat(status().findings())
        .filteredOn(finding -> finding.reason().equals("UnprotectedDisk"))
        .singleElement()
        .satisfies(finding ->
            assertThat(finding.details()).singleElement().asString().contains("PVC scratch"));
  }

  private ProtectionGroupStatus status() {
    replication = adjust.apply(layout.replication());
    return statuses().getFirst().status();
  }

  private @Nullable Availability availability() {
    return Objects.requireNonNull(status().virtualMachines()).getFirst().availability();
  }

  /** The scene's storage class always has a finding of its own. */
  private List<Finding> problems() {
    return Objects.requireNonNull(status().findings()).stream()
        .filter(one ->
            !one.severity().equals(Finding.INFO)
                && !Set.of("UnsafeStorageClass", "ReplicationMismatch").contains(one.reason()))
        .toList();
  }

  private static Nodes nodes(Map<String, Boolean> ready) {
    Map<String, NodeFact> facts = new HashMap<>();
    ready.forEach((name, isReady) ->
        facts.put(name, new NodeFact(meta(name, Map.of()), isReady, false, List.of())));
    return new Nodes(facts, Set.of());
  }
}
