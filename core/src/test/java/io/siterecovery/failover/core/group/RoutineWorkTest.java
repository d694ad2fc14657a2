package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.RoutineWork;
import io.siterecovery.failover.core.group.model.SnapshotObservation;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Routine work is no finding until it overruns, and hides no other fault. */
class RoutineWorkTest extends GroupScene {

  private final Layout layout = new Layout("a1 b1");
  private UnaryOperator<DrbdResourceState> drbd = UnaryOperator.identity();
  private RoutineWork remembered = RoutineWork.NONE;
  private Optional<Instant> recheck = Optional.empty();
  private String silent = "";

  RoutineWorkTest() {
    settled();
    source.host = "a1";
    layout.quorum = "off";
    source.nodes = node("a1", true);
    target.nodes = node("b1", true);
    assertThat(problemsAt(0)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "our snapshot, 120, Critical CannotWrite Explain",
    "Velero's freeze, 300, Critical CannotWrite Explain",
    "a migration's pause, 300, Critical CannotWrite Explain",
    "a CSI snapshot, 60, Critical CannotWrite Explain",
    "a pause at the standby site, 60, Warning WritesPaused Explain",
    "a user's snapshot, 300, Warning SnapshotRunning",
    "a volume migration, 3600, Warning SnapshotRunning",
    "a resize, 300, Warning NoSecondReplica",
    "the VM's agent, 90, Warning StateUnknown",
    "the standby's agent, 90, Warning ReplicationNotHealthy"
  })
  void work_is_a_finding_only_after_its_limit(String work, int limit, String finding) {
    begin(work);
    assertThat(problemsAt(0)).isEmpty();
    assertThat(problemsAt(limit - 1)).isEmpty();
    assertThat(recheck).contains(NOW.plusSeconds(limit));
    assertThat(problemsAt(limit)).first().isEqualTo(finding);
  }

  @Test
  void an_overrun_pause_has_a_command_for_each_node() {
    begin("a CSI snapshot");
    problemsAt(0);
    problemsAt(60);
    assertThat(Objects.requireNonNull(source.status.findings()).getFirst().details())
        .filteredOn(line -> line.contains("resume-io"))
        .extracting(line -> line.replaceAll(".* run on ", ""))
        .containsExactly(resume(SOURCE.name(), "a1"), resume(TARGET.name(), "b1"));
  }

  private static String resume(String site, String node) {
    return ("%s: kubectl exec -n piraeus-datastore ds/linstor-satellite.%2$s -c linstor-satellite --"
            + " env __DRBD_NODE__=%2$s drbdadm resume-io %3$s")
        .formatted(site, node, Fixtures.RESOURCE);
  }

  @Test
  void each_freeze_has_its_own_limit() {
    begin("Velero's freeze");
    problemsAt(0);
    source.pausedBy = null;
    problemsAt(200);
    assertThat(recheck).isEmpty();
    begin("Velero's freeze");
    assertThat(problemsAt(400)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Velero's freeze", "a CSI snapshot", "a user's snapshot"})
  void a_new_instance_does_not_forgive_an_overrun(String work) {
    begin(work);
    problemsAt(0);
    List<String> overrun = problemsAt(300);
    remembered = RoutineWork.NONE;
    assertThat(problemsAt(301)).isNotEmpty().isEqualTo(overrun);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a CSI snapshot", "a resize", "the VM's agent"})
  void work_does_not_hide_a_cut_link(String work) {
    begin(work);
    problemsAt(0);
    layout.cut();
    assertThat(problemsAt(20)).isNotEmpty();
  }

  @Test
  void a_freeze_does_not_hide_a_lost_quorum() {
    begin("our snapshot");
    layout.withoutQuorum.add("a1");
    assertThat(problemsAt(0)).first().asString().startsWith("Critical CannotWrite");
  }

  @Test
  void a_silent_agent_is_not_restarting_if_its_node_is_not_ready() {
    begin("the standby's agent");
    target.nodes = node("b1", false);
    assertThat(problemsAt(20)).isNotEmpty();
  }

  @Test
  void a_restarting_agent_does_not_make_a_broken_replica_look_repaired() {
    layout.disks.put("b1", DiskState.INCONSISTENT);
    assertThat(problemsAt(0)).isNotEmpty();
    begin("the standby's agent");
    assertThat(problemsAt(20)).isNotEmpty();
  }

  private void begin(String work) {
    switch (work) {
      case "our snapshot" -> {
        source.pausedBy = "Frozen";
        source.lockedBy = "VirtualMachineSnapshot nightly";
        snapshots =
            snapshots.with(
                new SnapshotObservation.Snapshot(
                    SOURCE,
                    ResourceKind.VM_SNAPSHOT,
                    "nightly",
                    "uid",
                    "vm",
                    NOW,
                    SnapshotObservation.State.TAKING,
                    NOW,
                    NOW,
                    "",
                    ""));
      }
      case "Velero's freeze" -> source.pausedBy = "Frozen";
      case "a migration's pause" -> source.pausedBy = "PausedByMigrationMonitor";
      case "a CSI snapshot" -> drbd = state -> Fixtures.suspended(state, "user", false);
      case "a pause at the standby site" ->
          drbd =
              state -> state.node().equals("b1") ? Fixtures.suspended(state, "user", false) : state;
      case "a user's snapshot" -> source.lockedBy = "VirtualMachineSnapshot mine";
      case "a volume migration" -> source.lockedBy = "volume migration";
      case "a resize" -> {
        layout.disks.put("b1", DiskState.INCONSISTENT);
        drbd = RoutineWorkTest::grown;
      }
      case "the VM's agent" -> silent = "a1";
      case "the standby's agent" -> silent = "b1";
      default -> throw new IllegalArgumentException(work);
    }
  }

  private static DrbdResourceState grown(DrbdResourceState state) {
    Volume old = state.volumes().getFirst();
    return Fixtures.volume(
        state, new Volume(0, old.disk(), old.quorum(), old.open(), 2L << 30, 0L, false));
  }

  /**
   * Stores the status, as the control plane would. The scene's storage class has findings of its
   * own.
   */
  private List<String> problemsAt(int seconds) {
    Instant now = NOW.plusSeconds(seconds);
    for (String node : List.of("a1", "b1")) {
      layout.heartbeats.put(
          node, new Heartbeat.Received("run-1", node.equals(silent) ? NOW : now, true));
    }
    replication =
        Fixtures.replication(
            layout.replication().reports().stream()
                .map(report -> Fixtures.with(report, drbd))
                .toArray(NodeReport[]::new));
    GroupObservation observed = observe().at(now).after(remembered);
    remembered = observed.routine();
    GroupDecision decision = GroupPolicy.decide(observed);
    recheck = decision.report().recheckAt();
    decision
        .statuses()
        .forEach(write ->
            (write.cluster().equals(Optional.of(TARGET)) ? target : source).status =
                write.status());
    return Objects.requireNonNull(source.status.findings()).stream()
        .filter(one -> !one.severity().equals(Finding.INFO))
        .filter(one -> !Set.of("UnsafeStorageClass", "ReplicationMismatch").contains(one.reason()))
        .map(one ->
            one.severity()
                + " "
                + one.reason()
                + (one.action() == null ? "" : " " + one.action().type()))
        .toList();
  }

  private static Nodes node(String name, boolean ready) {
    return new Nodes(
        Map.of(name, new NodeFact(meta(name, Map.of()), ready, false, List.of())), Set.of());
  }
}
