package io.siterecovery.failover.core.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ZoneConditions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeploymentFindingsTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final List<String> SITES = List.of("east", "west");

  private final ObjectNode zone = ResourceJson.mapper().createObjectNode();
  private final Map<String, ObjectNode> groups = new TreeMap<>();
  private final Map<String, String> verdicts = new HashMap<>();
  private final List<DeploymentState.OpenRun> runs = new ArrayList<>();
  private final List<DeploymentState.OpenFailover> failovers = new ArrayList<>();
  private final ObjectNode web = group("web");
  private final Map<String, List<DownNode>> downNodes = new HashMap<>();
  private final List<Replication.Host> drained = new ArrayList<>();
  private final Map<String, Instant> expiry = new HashMap<>();
  private final List<UnusedDisk> unused = new ArrayList<>();
  private final List<ReplacedDisk> replaced = new ArrayList<>();
  private Instant now = START;
  private boolean complete = true;
  private @Nullable Instant sitesSince;
  private String agents = "node agents reporting";

  @Test
  void a_ready_group_and_a_vm_that_is_stopped_on_purpose_are_no_findings() {
    assertThat(findings()).isEmpty();
    vm(web).put("state", "Stopped").put("availability", "Stopped");
    assertThat(findings()).isEmpty();
  }

  @Test
  void a_new_deployment_waits_for_agents_that_have_never_reported() {
    groups.clear();
    SITES.forEach(site -> verdicts.put(site, "AgentsDown"));
    zone.put("phase", "Observing");
    agents = Diagnosis.NEVER_REPORTED;
    assertThat(reasons()).containsExactly("Checking", "Checking");
    assertThat(findings().getFirst().message())
        .isEqualTo("Waiting for the first report of the node agents on east");

    zone.put("phase", "Active");
    assertThat(reasons()).containsOnly("AgentsDown Explain");
    zone.put("phase", "Observing");
    agents = "node agents not reporting since " + START;
    assertThat(reasons()).containsOnly("AgentsDown Explain");
  }

  @Test
  void a_vm_that_never_started_is_not_running() {
    vm(web).put("state", "Starting").put("availability", "Down");
    assertThat(reasons()).containsExactly("NotRunning");
    assertThat(findings().getFirst().details()).containsExactly("vm is starting");
  }

  @Test
  void vms_that_cannot_write_come_first_and_fail_over_only_with_all_their_data() {
    verdicts.put("east", "LinkDown");
    vm(web).put("availability", "CannotWrite");
    set(web, "ReadyForFailover", "False", "ReplicationNotHealthy");
    assertThat(reasons()).containsExactly("CannotWrite FailOver", "LinkDown Explain");
    web.put("syncState", "Unknown");
    assertThat(reasons()).startsWith("CannotWrite Explain");
  }

  @Test
  void an_outage_of_kafka_replaces_everything() {
    vm(web).put("availability", "Down");
    verdicts.put("east", "Unknown");
    set(zone, ZoneConditions.KAFKA, "False", ZoneConditions.UNREACHABLE);
    assertThat(reasons()).containsExactly("KafkaUnavailable Explain");
    set(zone, ZoneConditions.KAFKA, "False", ZoneConditions.RECONNECTING);
    assertThat(findings().getFirst().message())
        .startsWith("Kafka is back")
        .doesNotContain("restored");
  }

  @Test
  void a_lost_site_has_one_next_step_which_confirms_only_if_a_group_needs_it() {
    verdicts.put("west", "SiteDown");
    web.put("activeCluster", "west");
    assertThat(reasons()).containsExactly("SiteDown RecoverSite", "LostForGood");
    assertThat(findings().getFirst().action())
        .isEqualTo(Finding.Action.emergencyTo("RecoverSite", "east", false));
    vm(group("db")).put("state", "LeftBehind").put("availability", "Down");
    assertThat(findings().getFirst().message())
        .isEqualTo("west is down. Not recovered: 2 VMs in 2 groups: shop/db, shop/web");
    assertThat(findings().getFirst().action())
        .isEqualTo(Finding.Action.emergencyTo("RecoverSite", "east", true));
  }

  @Test
  void no_recovery_is_offered_for_unusable_disks_or_if_only_the_api_server_is_down() {
    verdicts.put("east", "ApiOnlyDown");
    assertThat(reasons()).containsExactly("ApiOnlyDown Explain");
    verdicts.put("east", "SiteDown");
    vm(web).putArray("volumes").addObject().put("pvc", "disk").put("localDisk", "Inconsistent");
    set(web, "ReadyForEmergency", "False", "NotRecoverable");
    assertThat(reasons()).containsExactly("SiteDown", "NotRecoverable", "LostForGood");
  }

  @Test
  void groups_that_are_summed_up_keep_the_command_that_starts_a_vm_from_its_snapshot() {
    verdicts.put("east", "SiteDown");
    groups.clear();
    for (int n = 1; n <= 7; n++) {
      ObjectNode group = group("g" + n);
      ObjectNode vm = vm(group).put("name", "vm" + n);
      vm.putArray("volumes").addObject().put("pvc", "disk").put("localDisk", "Inconsistent");
      if (n != 6) {
        vm.putArray("snapshots").add(START.toString());
      }
      set(group, "ReadyForEmergency", "False", "NotRecoverable");
    }
    assertThat(findings())
        .filteredOn(one -> one.message().equals("The same applies to 2 more: shop/g6, shop/g7"))
        .flatMap(Finding::details)
        .containsExactly(
            "If vm7 cannot wait, make sure that its site is off, then run: pgctl restore vm7 -n shop --at latest");
  }

  @Test
  void groups_that_are_summed_up_for_another_reason_are_not_told_to_start_from_a_snapshot() {
    groups.clear();
    for (int n = 1; n <= 7; n++) {
      set(group("g" + n), "Owned", "Unknown", "LeftBetween");
    }
    assertThat(findings())
        .filteredOn(one -> one.message().startsWith("The same applies"))
        .singleElement()
        .satisfies(rest -> assertThat(rest.details()).isEmpty());
  }

  @Test
  void a_waiting_run_leads_with_its_outage_and_gives_the_only_next_step() throws IOException {
    group("db").put("activeCluster", "west");
    set(web, "Owned", "False", "Moving");
    vm(web).put("availability", "Down");
    runs.add(
        new DeploymentState.OpenRun(
            "shop-1",
            "shop",
            ResourceJson.mapper()
                .readValue(
                    """
                    {"phase": "Waiting", "sourceCluster": "east",
                     "outageSince": "2025-12-31T23:50:00Z", "committedAt": "2025-12-31T23:51:00Z",
                     "steps": [{"name": "shop/web", "state": "Held", "attempt": 1}],
                     "awaited": [{"step": "dba", "attempt": 1, "actions": ["Approve"], "approvers": ["admin"]}]}
                    """,
                    RecoveryRunStatus.class)));
    assertThat(reasons()).containsExactly("RunWaiting Approve");
    assertThat(findings().getFirst().message())
        .isEqualTo("1 VM is down. Run shop-1 of plan shop is waiting for the approval of admin");
    assertThat(findings().getFirst().since()).isEqualTo(START.minusSeconds(600));
    verdicts.put("east", "SiteDown");
    assertThat(reasons()).containsExactly("SiteDown", "RunWaiting Approve", "LostForGood");
  }

  @Test
  void no_failback_is_advised_while_a_site_is_in_doubt() {
    web.put("activeCluster", "west");
    complete = false;
    assertThat(reasons()).containsExactly("Checking");
  }

  @Test
  void a_split_brain_is_repaired_before_the_failback() {
    web.put("activeCluster", "west");
    assertThat(reasons()).containsExactly("FailbackPending FailBack");
    set(group("db").put("activeCluster", "west"), "SplitBrainSuspected", "True", "Diverged");
    assertThat(reasons()).containsExactly("SplitBrainSuspected Repair", "FailbackPending");
  }

  @ParameterizedTest
  @CsvSource({
    "Reachable, False, NoEndpoints, NotReachable, false",
    "Reprotecting, False, ReplicasDiffer, ReplicasDiffer, true",
    "SplitBrainSuspected, True, RanAtBothSites, SplitBrainSuspected, true",
    "ValidationFailed, True, InvalidConfiguration, ValidationFailed, true",
    "ReadyForFailover, False, NoFitNode, NoFitNode, true",
    "ReadyForEmergency, Unknown, NotReported, NotReported, true",
    "ToleratesStandbyLoss, False, ProductionFreezes, ProductionFreezes, false",
    "Owned, Unknown, Frozen, Frozen Unfreeze, true"
  })
  void a_problem_of_a_group_is_one_finding(
      String type, String status, String reason, String expected, boolean blocksPlans) {
    set(web, type, status, reason);
    assertThat(reasons()).containsExactly(expected);
    assertThat(FindingLists.blocker(findings()).isPresent()).isEqualTo(blocksPlans);
  }

  @Test
  void the_recovery_point_is_missed_once_the_objective_has_passed() {
    web.put("syncState", "OutOfSync")
        .put("replicationHealth", "Degraded")
        .putObject("dataAtRisk")
        .put("bytes", 4096)
        .put("since", START.toString());
    now = START.plusSeconds(300);
    assertThat(reasons()).containsExactly("NoSecondReplica");
    now = START.plusSeconds(301);
    assertThat(reasons()).containsExactly("RecoveryPointMissed Explain", "NoSecondReplica");
  }

  @Test
  void hundreds_of_groups_hide_no_other_finding() {
    for (int n = 0; n < 300; n++) {
      vm(group("g" + n)).put("availability", "Down");
      ObjectNode status = ResourceJson.mapper().createObjectNode();
      status
          .putArray("manualCommands")
          .add(ResourceJson.write(new ManualCommand("n1", "drbdadm down r" + n)));
      failovers.add(
          new DeploymentState.OpenFailover(
              "f" + n,
              new GroupId("other", "g" + n),
              false,
              ResourceJson.read("status", status, FailoverStatus.class)));
    }
    set(web, "Reachable", "False", "NoEndpoints");
    assertThat(reasons())
        .hasSize(14)
        .startsWith("AwaitingOperator RunCommands")
        .contains("NotReachable");
    assertThat(Objects.requireNonNull(findings().getFirst().action()).commands()).hasSize(300);
    assertThat(findings().get(6).count()).isEqualTo(295);
  }

  @Test
  void a_finding_keeps_its_time_and_is_announced_when_it_begins_and_ends() {
    vm(web).put("availability", "Down").put("reason", "x".repeat(5000));
    List<Finding> first = findings();
    now = START.plusSeconds(9);
    vm(web).put("reason", "another detail");
    assertThat(first.getFirst().details().getFirst()).hasSize(1024);
    assertThat(FindingLists.changes(null, first))
        .extracting(FindingLists.Change::type)
        .containsExactly("Raised");
    assertThat(FindingLists.changes(first, findings())).isEmpty();
    vm(web).put("availability", "Running");
    assertThat(FindingLists.changes(first, findings()))
        .extracting(FindingLists.Change::type)
        .containsExactly("Resolved");
  }

  @Test
  void a_dead_node_is_one_finding_for_all_groups_and_explains_the_link() {
    verdicts.put("east", "LinkDown");
    for (ObjectNode group : List.of(web, group("db"))) {
      vm(group.put("replicationHealth", "Degraded").put("syncState", "OutOfSync"))
          .put("availability", "Down");
    }
    group("idle").put("replicationHealth", "Degraded").put("syncState", "OutOfSync");
    downNodes.put(
        "web",
        List.of(
            new DownNode(
                "east-2", "east", true, true, true, List.of("vm"), Optional.empty(), false)));
    downNodes.put(
        "db",
        List.of(
            new DownNode(
                "east-2",
                "east",
                true,
                true,
                true,
                List.of("vm"),
                Optional.of("of a reason"),
                false)));
    downNodes.put(
        "idle",
        List.of(
            new DownNode("east-2", "east", true, true, true, List.of(), Optional.empty(), false)));

    assertThat(reasons()).containsExactly("HostLost RecoverNode");
    assertThat(findings().getFirst().message())
        .isEqualTo("east-2 is down, with 2 VMs: shop/vm, shop/vm");
    assertThat(findings().getFirst().details())
        .containsExactly(
            "shop/db has to fail over to west, because of a reason",
            "VMs can restart on other nodes of east");

    downNodes.remove("idle");
    assertThat(reasons())
        .as("no node explains this group")
        .containsExactly("HostLost RecoverNode", "LinkDown Explain");
  }

  @Test
  void one_group_with_a_split_brain_vetoes_the_recovery_of_its_node() {
    vm(web).put("availability", "Down");
    vm(group("db")).put("availability", "Down");
    downNodes.put(
        "db",
        List.of(
            new DownNode(
                "east-2", "east", true, true, true, List.of("vm"), Optional.empty(), false)));
    downNodes.put(
        "web",
        List.of(
            new DownNode(
                "east-2",
                "east",
                true,
                true,
                true,
                List.of("vm"),
                Optional.of("of a reason"),
                true)));
    assertThat(reasons()).containsExactly("HostLost");
    assertThat(findings().getFirst().details().getFirst()).contains("shop/web", "stale data");
  }

  @Test
  void a_lost_site_is_not_recovered_onto_the_stale_side_of_a_split_brain() {
    verdicts.put("east", "SiteDown");
    set(web, "Reprotecting", "Unknown", "WasStandAlone");
    assertThat(reasons()).containsExactly("SiteDown", "LostForGood");
    group("db");
    assertThat(reasons()).startsWith("SiteDown RecoverSite");
    assertThat(findings().getFirst().details())
        .anyMatch(line -> line.startsWith("The replicas of shop/web were StandAlone"));
  }

  @Test
  void the_only_agent_of_a_site_may_restart_without_a_finding_or_a_missed_objective() {
    verdicts.put("east", "AgentsDown");
    sitesSince = START;
    web.put("syncState", "Unknown")
        .putObject("dataAtRisk")
        .put("bytes", 0)
        .put("since", START.minusSeconds(300).toString());
    now = START.plusSeconds(89);
    assertThat(reasons()).isEmpty();
    now = START.plusSeconds(90);
    assertThat(reasons()).containsExactly("AgentsDown Explain");
  }

  @Test
  void a_missing_vm_has_a_next_step() {
    vm(web).put("state", "Missing").put("availability", "Down");
    assertThat(findings().getFirst().details())
        .singleElement()
        .asString()
        .contains(
            "may get empty disks",
            "pgctl explain \"deleted by mistake\"",
            "pgctl remove vm vm --group web -n shop");
  }

  @Test
  void a_vm_on_new_disks_is_reported_with_its_old_data() {
    replaced.add(new ReplacedDisk("vm", "root", "pvc-old", "east"));
    assertThat(reasons()).containsExactly("NewDisks");
    assertThat(findings().getFirst().message())
        .isEqualTo("shop/web: 1 VM on new disks, without the data of the previous ones: vm");
    assertThat(findings().getFirst().details())
        .last()
        .isEqualTo(
            "vm: the previous data of PVC root is in the Released PersistentVolume pvc-old on east");
    assertThat(FindingLists.blocker(findings())).isEmpty();
  }

  @Test
  void an_unused_disk_is_listed_with_its_commands_but_not_during_an_incident() {
    Finding.Subject pvc = new Finding.Subject("PersistentVolumeClaim", "shop", "root");
    unused.add(
        new UnusedDisk(
            List.of(
                new UnusedDisk.Volume("east", "pv", pvc, UnusedDisk.Claim.DELETED, false),
                new UnusedDisk.Volume("west", "pv", pvc, UnusedDisk.Claim.EXISTS, true))));
    assertThat(reasons()).containsExactly("UnusedDisks");
    assertThat(findings().getFirst().details().getLast())
        .isEqualTo(
            "To free shop/root, run on west: kubectl delete pvc root -n shop --ignore-not-found && kubectl delete pv pv; then on east: kubectl patch pv pv --type merge -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Delete\"}}'");

    verdicts.put("east", "LinkDown");
    assertThat(reasons()).doesNotContain("UnusedDisks");
  }

  @Test
  void the_volume_of_an_abandoned_restore_is_released_only_while_it_is_still_unbound() {
    Finding.Subject pvc = new Finding.Subject("PersistentVolumeClaim", "shop", "root");
    unused.add(
        new UnusedDisk(
            List.of(
                new UnusedDisk.Volume("east", "pv", pvc, UnusedDisk.Claim.NEVER_BOUND, false))));
    assertThat(findings().getFirst().details().getLast())
        .contains("-p '[{\"op\":\"test\",\"path\":\"/status/phase\",\"value\":\"Available\"},{")
        .endsWith("\"Delete\"}]'");
  }

  @Test
  void a_cut_link_is_one_finding_which_says_that_the_vms_run() {
    verdicts.put("east", "LinkDown");
    web.put("replicationHealth", "Degraded").put("syncState", "OutOfSync");
    assertThat(findings())
        .extracting(Finding::message)
        .containsExactly(
            "The replication link is down. The VMs keep running, but new writes are not replicated");

    set(web, "SplitBrainSuspected", "True", "Diverged");
    assertThat(reasons()).as("the link has healed").containsExactly("SplitBrainSuspected Repair");
  }

  @Test
  void a_drain_of_the_only_standby_node_is_not_blamed_on_the_link() {
    verdicts.put("west", "LinkDown");
    web.put("replicationHealth", "Degraded").put("syncState", "OutOfSync");
    drained.add(
        new Replication.Host(new ClusterId("west"), "b1", new Replication.Heartbeat.Missing()));
    assertThat(findings())
        .singleElement()
        .satisfies(one ->
            assertThat(one.details())
                .containsExactly("When its maintenance is done, run on west: kubectl uncordon b1"));
  }

  @Test
  void nothing_is_red_from_a_recovery_until_the_failback() {
    verdicts.put("east", "SiteDown");
    web.put("activeCluster", "west")
        .put("replicationHealth", "Degraded")
        .put("syncState", "OutOfSync");
    assertThat(remembered().getFirst())
        .extracting(Finding::severity, Finding::message)
        .containsExactly(
            "Warning", "1 VM is running on west, not replicated, because east is down");
    assertThat(web.at("/findings/0/reason").asText()).isEqualTo("NotReplicated");

    for (String verdict : List.of("Unknown", "AgentsDown", "LinkDown", "Healthy")) {
      verdicts.put("east", verdict);
      assertThat(remembered()).as(verdict).extracting(Finding::reason).containsExactly("Returning");
    }
    web.put("replicationHealth", "Healthy").put("syncState", "InSync");
    assertThat(remembered()).extracting(Finding::reason).containsExactly("FailbackPending");
  }

  @Test
  void a_return_hides_a_fault_for_five_minutes_at_most() {
    verdicts.put("east", "SiteDown");
    web.put("activeCluster", "west");
    remembered();
    verdicts.put("east", "AgentsDown");
    remembered();
    now = START.plusSeconds(300);
    assertThat(remembered()).extracting(Finding::reason).containsExactly("Returning");
    now = START.plusSeconds(301);
    assertThat(remembered()).extracting(Finding::reason).containsExactly("AgentsDown");
  }

  @Test
  void a_credential_is_reported_two_weeks_before_it_expires() {
    expiry.put("west", START.plus(Duration.ofDays(14)));
    assertThat(reasons()).isEmpty();
    now = START.plusSeconds(1);
    assertThat(reasons()).containsExactly("CredentialExpires ReplaceCredential");
  }

  /** The findings, which the next evaluation then finds stored. */
  private List<Finding> remembered() {
    List<Finding> found = findings();
    zone.set("findings", ResourceJson.mapper().valueToTree(found));
    return found;
  }

  /** Each reason with the type of its action. */
  private List<String> reasons() {
    return findings().stream()
        .map(one -> one.reason() + (one.action() == null ? "" : " " + one.action().type()))
        .toList();
  }

  private List<Finding> findings() {
    ArrayNode sites = zone.putArray("sites");
    SITES.forEach(site ->
        sites
            .addObject()
            .put("name", site)
            .put("since", Objects.toString(sitesSince, null))
            .put("verdict", verdicts.getOrDefault(site, "Healthy"))
            .putArray("witnesses")
            .add(agents));
    return DeploymentFindings.of(
        new DeploymentState(
            SITES,
            ResourceJson.read("status", zone, ProtectionZoneStatus.class),
            true,
            complete,
            groups.entrySet().stream().map(one -> stored(one.getKey(), one.getValue())).toList(),
            failovers,
            runs,
            Map.of(),
            List.of(),
            List.of(),
            unused,
            Optional.empty(),
            expiry,
            Optional.empty(),
            now));
  }

  private ReportedGroup stored(String name, ObjectNode json) {
    GroupId id = new GroupId("shop", name);
    ProtectionGroupStatus status = ResourceJson.read("status", json, ProtectionGroupStatus.class);
    Set<String> unreachable =
        SITES.stream()
            .filter(
                site -> Set.of("SiteDown", "ApiOnlyDown").contains(verdicts.getOrDefault(site, "")))
            .collect(Collectors.toSet());
    List<Finding> found =
        GroupFindings.of(
            new ReportedGroup(id, status, null),
            Optional.empty(),
            new GroupFindings.Context(
                SITES,
                unreachable,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                downNodes.getOrDefault(name, List.of()),
                List.of(),
                drained,
                List.of(),
                List.of(),
                List.of(),
                true,
                List.of(),
                replaced,
                List.of(),
                List.of(),
                now),
            status.findings());
    json.set("findings", ResourceJson.mapper().valueToTree(found));
    return new ReportedGroup(id, status.withFindings(found), 300);
  }

  private ObjectNode group(String name) {
    ObjectNode status =
        ResourceJson.mapper()
            .createObjectNode()
            .put("activeCluster", "east")
            .put("syncState", "InSync");
    status
        .putArray("virtualMachines")
        .addObject()
        .put("name", "vm")
        .put("state", "Running")
        .put("availability", "Running");
    set(status, "ReadyForFailover", "True", "Ready");
    set(status, "ReadyForEmergency", "True", "Unattended");
    set(status, "Tested", "True", "Proven");
    groups.put(name, status);
    return status;
  }

  private static ObjectNode vm(ObjectNode group) {
    return (ObjectNode) group.at("/virtualMachines/0");
  }

  /** The first condition of a type counts. */
  private static void set(ObjectNode status, String type, String value, String reason) {
    status
        .withArray("conditions")
        .insert(
            0,
            ResourceJson.write(new Condition(type, value, reason, "why\nNext: more", START, null)));
  }
}
