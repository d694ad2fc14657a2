package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.Preflight;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.RoutineWork;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In a group of the VMs "vm" and "db", routine work on the first excuses nothing of the second. */
class RoutineSubjectsTest extends NetworkScene {

  private final World db = new World(SOURCE).up().marked(AT_SOURCE);
  private final World standbyDb = new World(TARGET).marked(AT_SOURCE);
  private final Disk first = new Disk("pvc-1", "a1", "b1");
  private final Disk second = new Disk("pvc-2", "a1", "b2");
  private String ownerOfSecond = "db";
  private String silent = "";
  private RoutineWork remembered = RoutineWork.NONE;

  private final class Disk {
    final String resource;
    final List<String> nodes;
    final Layout layout;
    UnaryOperator<DrbdResourceState> change = UnaryOperator.identity();

    Disk(String resource, String active, String standby) {
      this.resource = resource;
      this.nodes = List.of(active, standby);
      this.layout = new Layout(active + " " + standby);
      layout.quorum = "off";
    }

    void fallBehind() {
      layout.disks.put(nodes.getLast(), DiskState.INCONSISTENT);
    }

    Stream<NodeReport> reportsAt(Instant now) {
      for (String node : nodes) {
        layout.heartbeats.put(
            node, new Heartbeat.Received("run-1", node.equals(silent) ? NOW : now, true));
      }
      return layout.replication().reports().stream()
          .map(report -> Fixtures.with(report, s -> change.apply(Fixtures.resource(s, resource))));
    }
  }

  RoutineSubjectsTest() {
    features = "include: [Services]";
    source.host = "a1";
    db.host = "a1";
    db.volumeHandle = "pvc-2";
    standbyDb.volumeHandle = "pvc-2";
    source.nodes = ready("a1");
    target.nodes = ready("b1", "b2");
    put(
        SOURCE,
        ResourceKind.VIRTUAL_MACHINE,
        "{metadata: {name: db}, spec: {template: {metadata: {labels: {app: db}}}}}");
    for (String app : List.of("web", "db")) {
      put(SOURCE, ResourceKind.SERVICE, SERVICE.replace("web", app));
      endpoint(app, true);
    }
    assertThat(reasonsAt(0)).isEmpty();
  }

  @Test
  void a_freeze_excuses_only_the_services_of_its_vm() {
    source.pausedBy = "Frozen";
    endpoint("web", false);
    assertThat(reasonsAt(1)).isEmpty();

    endpoint("db", false);
    assertThat(reasonsAt(2)).containsExactly("NotReachable");
    assertThat(details()).contains("Service db").doesNotContain("Service web");
  }

  @Test
  void a_freeze_does_not_excuse_a_missing_address() {
    source.pausedBy = "Frozen";
    put(SOURCE, ResourceKind.SERVICE, SERVICE.replace("spec: {", "spec: {type: LoadBalancer, "));
    assertThat(reasonsAt(1)).containsExactly("NotReachable");
  }

  @Test
  void a_snapshot_does_not_excuse_the_overrun_of_another() {
    db.lockedBy = "VirtualMachineSnapshot hangs";
    assertThat(reasonsAt(1)).isEmpty();
    source.lockedBy = "VirtualMachineSnapshot mine";
    assertThat(reasonsAt(200)).isEmpty();

    assertThat(reasonsAt(301)).containsExactly("SnapshotRunning");
  }

  @Test
  void a_storage_snapshot_excuses_only_its_disk() {
    first.change = RoutineSubjectsTest::pausedForSnapshot;
    assertThat(reasonsAt(1)).isEmpty();

    second.fallBehind();
    assertThat(reasonsAt(2)).containsExactly("NoSecondReplica");
  }

  @Test
  void a_resize_does_not_excuse_another_disk_of_the_same_vm() {
    ownerOfSecond = "vm";
    first.change = RoutineSubjectsTest::grown;
    first.fallBehind();
    assertThat(reasonsAt(1)).isEmpty();

    second.fallBehind();
    assertThat(reasonsAt(2)).containsExactly("NoSecondReplica");
  }

  @Test
  void a_restarting_agent_excuses_only_what_it_would_report() {
    silent = "b1";
    assertThat(reasonsAt(20)).isEmpty();

    second.fallBehind();
    assertThat(reasonsAt(21)).containsExactly("NoSecondReplica");
  }

  @Test
  void an_excused_problem_does_not_stand_in_for_one_of_another_kind() {
    first.change = RoutineSubjectsTest::pausedForSnapshot;
    assertThat(reasonsAt(1)).isEmpty();

    db.lockedBy = "VirtualMachineRestore back";
    assertThat(reasonsAt(2)).containsExactly("SnapshotRunning");
  }

  @ParameterizedTest
  @CsvSource({
    "snapshot, planned, Refuse, 59",
    "snapshot, planned, Allow, 59",
    "snapshot, emergency, Allow, 59",
    "resize, planned, Refuse, 290",
    "resize, planned, Allow, 290",
    "resize, emergency, Allow, 290",
    "restart, planned, Refuse, 89",
    "restart, planned, Allow, 89",
    "restart, emergency, Allow, 89"
  })
  void a_failover_waits_for_routine_work_and_leaves_no_vm_behind(
      String work, String type, String partial, int lasts) {
    switch (work) {
      case "snapshot" -> first.change = RoutineSubjectsTest::pausedForSnapshot;
      case "resize" -> {
        first.change = RoutineSubjectsTest::grown;
        first.fallBehind();
      }
      default -> silent = "b1";
    }
    FailoverState state = new Pending(NOW.plusSeconds(30));
    for (int second = 11; second <= lasts; second++) {
      state = preflightAt(second, (Pending) state, type, partial);
      assertThat(state).as("after %d s", second).isInstanceOf(Pending.class);
    }
    assertThat(reasonsAt(lasts)).isEmpty();
    assertThat(ConditionType.READY_FOR_FAILOVER.reasonIn(source.status.conditions()))
        .isEqualTo("Busy");

    first.change = UnaryOperator.identity();
    first.layout.disks.clear();
    silent = "";
    assertThat(preflightAt(lasts + 1, (Pending) state, type, partial))
        .isInstanceOfSatisfying(
            FailoverState.Closing.class,
            closing -> assertThat(closing.accepted().notRecovered()).isEmpty());
  }

  @Test
  void a_pause_that_overruns_is_a_fault_for_the_failover_and_the_status_alike() {
    first.change = RoutineSubjectsTest::pausedForSnapshot;
    assertThat(reasonsAt(1)).isEmpty();

    assertThat(refusalAt(61, "Refuse").reason()).isEqualTo("ReplicationNotHealthy");
    assertThat(reasonsAt(61)).containsAnyOf("CannotWrite", "WritesPaused");
  }

  @Test
  void no_advice_leaves_a_busy_vm_behind_because_another_has_a_fault() {
    first.change = RoutineSubjectsTest::pausedForSnapshot;
    second.layout.cut();

    assertThat(refusalAt(1, "Refuse").message())
        .contains("disk vm-disk of VM vm: a snapshot is being taken", "db-disk")
        .doesNotContain("partial", "suspended");
    assertThat(preflightAt(1, new Pending(NOW.plusSeconds(30)), "planned", "Allow"))
        .isInstanceOf(Pending.class);
  }

  @Test
  void a_planned_failover_that_runs_out_of_time_leaves_no_busy_vm_behind() {
    first.change = RoutineSubjectsTest::pausedForSnapshot;

    assertThat(refusalAt(31, "Allow").reason()).isEqualTo("Busy");
  }

  @Test
  void a_group_that_no_vm_has_joined_is_neither_ready_nor_in_sync() {
    ProtectionGroupStatus status =
        new GroupReport(observedAt(1).of(Set.of())).statuses(_ -> true).getFirst().status();

    assertThat(ConditionType.READY_FOR_FAILOVER.reasonIn(status.conditions()))
        .isEqualTo("NoMembers");
    assertThat(ConditionType.READY_FOR_EMERGENCY.in(status.conditions()).orElseThrow().status())
        .isNotEqualTo("True");
    assertThat(status.syncState()).isEqualTo("Unknown");
    assertThat(status.replicationHealth()).isEqualTo("Unknown");
  }

  private Refusal refusalAt(int seconds, String partial) {
    return ((Failed) preflightAt(seconds, new Pending(NOW.plusSeconds(30)), "planned", partial))
        .why();
  }

  private FailoverState preflightAt(int seconds, Pending pending, String type, String partial) {
    GroupObservation group = observedAt(seconds);
    Function<GroupObservation, ObservedGroup> input =
        part -> new GroupReport(part).preflightInput(Optional.of(TARGET), type.equals("emergency"));
    return Preflight.evaluate(
        pending,
        new FailoverRequest(
            "uid-1",
            "move",
            "origin",
            "move",
            NOW,
            FailoverSpecBuilder.builder()
                .protectionGroup(GROUP.name())
                .targetCluster(TARGET.name())
                .failoverType(type)
                .partial(partial)
                .build(),
            false),
        new Preflight.Observed(
            group.now(),
            true,
            new Preflight.Subject.Known(
                GROUP, input.apply(group), vms -> input.apply(group.of(vms))),
            Optional.of(TARGET),
            Map.of(SOURCE, Optional.empty(), TARGET, Optional.empty()),
            Taints.NONE,
            FailoverTimeouts.DEFAULT));
  }

  private GroupObservation observedAt(int seconds) {
    Instant now = NOW.plusSeconds(seconds);
    source.others = List.of(member(db));
    target.others = List.of(member(standbyDb));
    replication =
        new Replication(
            List.of(
                new GroupVolume("vm", "vm-disk", Optional.of(first.resource), 0, ""),
                new GroupVolume(ownerOfSecond, "db-disk", Optional.of(second.resource), 0, "")),
            Stream.concat(first.reportsAt(now), second.reportsAt(now)).toList());
    GroupObservation observed = observe().at(now).after(remembered);
    remembered = observed.routine();
    return observed;
  }

  private List<String> reasonsAt(int seconds) {
    GroupPolicy.decide(observedAt(seconds))
        .report()
        .statuses(_ -> true)
        .forEach(write ->
            (write.cluster().equals(Optional.of(TARGET)) ? target : source).status =
                write.status());
    return problems().map(Finding::reason).toList();
  }

  /** The scene's storage class has findings of its own. */
  private Stream<Finding> problems() {
    return Objects.requireNonNull(source.status.findings()).stream()
        .filter(one -> !one.severity().equals(Finding.INFO))
        .filter(one -> !Set.of("UnsafeStorageClass", "ReplicationMismatch").contains(one.reason()));
  }

  private String details() {
    return problems().flatMap(one -> one.details().stream()).collect(Collectors.joining("\n"));
  }

  private Member member(World world) {
    Member like = world.site(spec(desired), false).members().getFirst();
    return new Member(
        "db",
        like.vm(),
        like.instance(),
        like.launchers(),
        like.disks(),
        like.takenBy(),
        like.demand(),
        like.localDiscs(),
        like.unprovisioned(),
        like.diskEntries());
  }

  private void endpoint(String service, boolean ready) {
    put(
        SOURCE,
        ResourceKind.ENDPOINT_SLICE,
        "{metadata: {name: %1$s-1, labels: {kubernetes.io/service-name: %1$s}}, endpoints: [{conditions: {ready: %2$s}}]}"
            .formatted(service, ready));
  }

  private static DrbdResourceState grown(DrbdResourceState state) {
    Volume old = state.volumes().getFirst();
    return Fixtures.volume(
        state, new Volume(0, old.disk(), old.quorum(), old.open(), 2L << 30, 0L, false));
  }

  private static Nodes ready(String... names) {
    return new Nodes(
        Stream.of(names)
            .collect(
                Collectors.toMap(
                    Function.identity(),
                    name -> new NodeFact(meta(name, Map.of()), true, false, List.of()))),
        Set.of());
  }

  private static DrbdResourceState pausedForSnapshot(DrbdResourceState state) {
    return Fixtures.suspended(state, "user", false);
  }
}
