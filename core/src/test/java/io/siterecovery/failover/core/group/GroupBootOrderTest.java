package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.power.Sides;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpecBuilder;
import io.siterecovery.model.ProtectionGroupSpecMemberBuilder;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A database in boot group 1, then an application and what depends on it. */
class GroupBootOrderTest {

  private static final ProtectionGroupStatus NO_STATUS =
      ProtectionGroupStatusBuilder.builder().build();
  private static final Ownership AT_SOURCE = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);
  private static final Ownership CLOSED =
      AT_SOURCE.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());
  private static final Ownership AT_TARGET = CLOSED.grant(TARGET);

  private enum Vm {
    OFF,
    TOLD_TO_START,
    RUNS,
    READY,
    AGENT_ANSWERS,
    TOLD_TO_STOP
  }

  private final Map<String, Vm> source = new TreeMap<>();
  private final Map<String, Vm> target = new TreeMap<>();
  private List<String> appDependsOn = List.of();
  private Ownership ownership = AT_SOURCE;
  private Ownership marked = AT_SOURCE;
  private Optional<Operation> operation = Optional.empty();
  private String desired = "running";
  private Replication replication = replication();
  private @Nullable String dbReadiness;
  private @Nullable String vmPower;

  GroupBootOrderTest() {
    all(source, Vm.READY);
    all(target, Vm.OFF);
  }

  @Test
  void starts_step_by_step_when_what_comes_first_is_ready() {
    granted();
    assertThat(powered(Power.START)).containsExactly("db on " + TARGET);
    target.put("db", Vm.TOLD_TO_START);
    assertThat(powered(Power.START)).isEmpty();
    target.put("db", Vm.RUNS);
    assertThat(powered(Power.START)).as("runs, but is not ready").isEmpty();
    target.put("db", Vm.READY);
    assertThat(powered(Power.START)).containsExactly("app on " + TARGET);
    target.put("app", Vm.READY);
    assertThat(powered(Power.START)).containsExactly("web on " + TARGET);
  }

  @Test
  void no_vm_waits_for_one_on_a_dead_node() {
    granted();
    target.put("db", Vm.RUNS);
    replication = replication().withNodes(Map.of("n1", NodeState.READY));
    assertThat(powered(Power.START)).isEmpty();

    replication = replication().withNodes(Map.of("n1", NodeState.NOT_READY));
    assertThat(powered(Power.START)).containsExactly("app on " + TARGET);
  }

  @Test
  void no_vm_waits_for_one_that_has_had_its_turn_and_has_no_usable_replica() {
    granted();
    SampleReplica replica = new SampleReplica(TARGET, "n2");
    List<Replication.GroupVolume> disk =
        List.of(
            new Replication.GroupVolume(
                "db", "db-disk", Optional.of(replica.report().state().resource()), 0, ""));
    target.put("db", Vm.TOLD_TO_START);
    replication = new Replication(disk, List.of(replica.report()));
    assertThat(powered(Power.START)).isEmpty();

    replica.disk = DiskState.INCONSISTENT;
    replication = new Replication(disk, List.of(replica.report()));
    assertThat(powered(Power.START)).containsExactly("app on " + TARGET);

    target.put("db", Vm.OFF);
    assertThat(powered(Power.START)).containsExactly("db on " + TARGET);
  }

  @Test
  void dependents_wait_for_the_guest_agent_if_configured() {
    granted();
    dbReadiness = "GuestAgent";
    target.put("db", Vm.READY);
    assertThat(powered(Power.START)).as("its probes do not count").isEmpty();
    target.put("db", Vm.AGENT_ANSWERS);
    assertThat(powered(Power.START)).containsExactly("app on " + TARGET);
    dbReadiness = "Ready";
    assertThat(powered(Power.START)).as("the agent does not count").isEmpty();
  }

  @Test
  void a_vm_may_have_a_timeout_of_its_own() {
    GroupObservation observed = observe();
    assertThat(new Sides(observed).of(observed.sites().getLast()).vms())
        .filteredOn(vm -> vm.startTimeout().isPresent())
        .singleElement()
        .satisfies(vm -> {
          assertThat(vm.name()).isEqualTo("db");
          assertThat(vm.startTimeout()).contains(Duration.ofMinutes(10));
        });
  }

  @Test
  void waiting_vms_get_their_fencing_token_before_they_start() {
    granted();
    assertThat(powered(Power.AS_IT_IS))
        .filteredOn(vm -> vm.endsWith(TARGET.name()))
        .containsExactly("app on " + TARGET, "web on " + TARGET);
    marked = AT_TARGET;
    assertThat(powered(Power.AS_IT_IS)).isEmpty();
  }

  @Test
  void waiting_vms_are_not_taken_for_switched_off_by_their_owners() {
    vmPower = "Owner";
    granted();
    assertThat(powered(Power.KEPT_ON)).containsExactly("app on " + TARGET, "web on " + TARGET);
  }

  @Test
  void a_halted_vm_is_not_ready_although_it_still_runs() {
    granted();
    target.put("db", Vm.TOLD_TO_STOP);
    assertThat(powered(Power.START)).containsExactly("db on " + TARGET);
  }

  @Test
  void a_running_vm_is_not_stopped_for_the_boot_order() {
    granted();
    marked = AT_TARGET;
    target.put("web", Vm.READY);
    assertThat(powered(Power.STOP)).isEmpty();
    assertThat(powered(Power.START)).containsExactly("db on " + TARGET);
  }

  @Test
  void stops_in_reverse_order() {
    stopping(false);
    assertThat(powered(Power.STOP)).containsExactly("web on " + SOURCE);
    source.put("web", Vm.TOLD_TO_STOP);
    assertThat(powered(Power.STOP)).isEmpty();
    source.put("web", Vm.OFF);
    assertThat(powered(Power.STOP)).containsExactly("app on " + SOURCE);
    source.put("app", Vm.OFF);
    assertThat(powered(Power.STOP)).containsExactly("db on " + SOURCE);
  }

  @Test
  void desired_state_stopped_stops_vms_in_reverse_order() {
    desired = "stopped";
    assertThat(powered(Power.STOP)).containsExactly("web on " + SOURCE);
    assertThat(members()).containsEntry("db", "Running: stops after web");
  }

  @Test
  void an_emergency_stops_all_at_once() {
    stopping(true);
    assertThat(powered(Power.STOP)).hasSize(3);
  }

  @Test
  void where_the_group_may_not_run_all_is_stopped_at_once() {
    all(target, Vm.READY);
    assertThat(powered(Power.STOP)).hasSize(3).allMatch(s -> s.endsWith(TARGET.name()));
  }

  @Test
  void reports_what_each_vm_is_waiting_for() {
    granted();
    target.put("db", Vm.RUNS);
    assertThat(members())
        .containsEntry("db", "Running: not ready")
        .containsEntry("app", "Waiting: waiting for db")
        .containsEntry("web", "Waiting: waiting for db");
    target.put("db", Vm.READY);
    assertThat(members())
        .containsEntry("db", "Running: null")
        .containsEntry("app", "Stopped: null")
        .containsEntry("web", "Waiting: waiting for app");
  }

  @Test
  void a_cycle_makes_the_group_failed_and_stops_nothing_from_being_stopped() {
    appDependsOn = List.of("web");
    ProtectionGroupStatus status = status(SOURCE);
    assertThat(status.state()).isEqualTo("Failed");
    assertThat(status.vmCount()).isEqualTo(1);
    assertThat(Objects.requireNonNull(status.conditions()).getFirst().message())
        .isEqualTo("virtualMachines[1].dependsOn: cycle app -> web -> app");
    stopping(false);
    assertThat(powered(Power.STOP)).containsExactly("app on " + SOURCE, "web on " + SOURCE);
  }

  private void granted() {
    all(source, Vm.OFF);
    ownership = AT_TARGET;
    operation = Optional.of(new Operation("uid-1", FailoverStep.STARTING_VMS));
  }

  private void stopping(boolean emergency) {
    ownership = CLOSED;
    marked = CLOSED;
    operation = Optional.of(new Operation("uid-1", FailoverStep.STOPPING_VMS, emergency));
  }

  private static void all(Map<String, Vm> site, Vm state) {
    List.of("db", "app", "web").forEach(vm -> site.put(vm, state));
  }

  private List<String> powered(Power power) {
    return GroupPolicy.decide(observe()).actions().stream()
        .filter(PatchVm.class::isInstance)
        .map(PatchVm.class::cast)
        .filter(p -> p.power() == power)
        .map(p -> p.name() + " on " + p.cluster())
        .sorted()
        .toList();
  }

  private ProtectionGroupStatus status(ClusterId cluster) {
    return GroupPolicy.decide(observe()).statuses().stream()
        .filter(s -> s.cluster().filter(cluster::equals).isPresent())
        .findFirst()
        .orElseThrow()
        .status();
  }

  private Map<String, String> members() {
    ClusterId activeSite = ownership.owner().isAt(TARGET) ? TARGET : SOURCE;
    return Objects.requireNonNull(status(activeSite).virtualMachines()).stream()
        .collect(Collectors.toMap(MemberStatus::name, m -> m.state() + ": " + m.reason()));
  }

  private GroupObservation observe() {
    ProtectionGroupSpec spec =
        ProtectionGroupSpecBuilder.builder()
            .virtualMachines(
                List.of(
                    ProtectionGroupSpecMemberBuilder.builder()
                        .name("db")
                        .bootGroup(1)
                        .readiness(dbReadiness)
                        .startTimeoutSeconds(600)
                        .build(),
                    new ProtectionGroupSpec.Member("app", null, null, appDependsOn),
                    new ProtectionGroupSpec.Member("web", null, 3, List.of("app"))))
            .desiredState(desired)
            .vmPower(vmPower)
            .build();
    return new GroupObservation(
        NOW,
        "prod",
        "us",
        GROUP,
        true,
        Optional.of(new Definition(Optional.of(SOURCE), meta(Map.of()), spec)),
        Optional.of(new ObservedOwnership("o", "1", ownership)),
        operation,
        List.of(site(SOURCE, source, spec), site(TARGET, target, spec)),
        replication,
        DrbdTaints.NONE,
        SyncResult.NONE,
        FailoverDurations.NONE,
        DeploymentRestrictions.NONE,
        List.of());
  }

  private Site site(ClusterId cluster, Map<String, Vm> vms, ProtectionGroupSpec spec) {
    String token = marked.fencingToken("prod", GROUP).toString();
    boolean fenced = !ownership.owner().isAt(cluster);
    Map<String, String> fence = new HashMap<>();
    vms.keySet().forEach(vm -> fence.put(vm, token));
    return new Site(
        cluster,
        true,
        true,
        Optional.of(new Copy(meta(Map.of()), spec, NO_STATUS)),
        vms.entrySet().stream().map(e -> member(e.getKey(), e.getValue(), token)).toList(),
        fenced ? Optional.of(new FenceFact(meta(Map.of()), fence)) : Optional.empty(),
        Optional.of(true));
  }

  private static Member member(String name, Vm state, String token) {
    boolean halted = Set.of(Vm.OFF, Vm.TOLD_TO_STOP).contains(state);
    boolean agent = state == Vm.AGENT_ANSWERS;
    boolean runs = Set.of(Vm.RUNS, Vm.READY, Vm.AGENT_ANSWERS, Vm.TOLD_TO_STOP).contains(state);
    boolean ready = Set.of(Vm.READY, Vm.TOLD_TO_STOP).contains(state);
    return new Member(
        name,
        Optional.of(
            new VirtualMachineFact(
                meta(Map.of(ApiGroups.CLAIM, token)),
                !halted,
                null,
                List.of(),
                List.of(),
                null,
                null)),
        runs
            ? Optional.of(
                new VirtualMachineInstanceFact(
                    meta(Map.of()),
                    "Running",
                    "n1",
                    ready,
                    null,
                    null,
                    null,
                    agent,
                    null,
                    null,
                    null,
                    null))
            : Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  private static ObjectMeta meta(Map<String, String> annotations) {
    return new ObjectMeta("uid", "5", 1, NOW, null, annotations);
  }
}
