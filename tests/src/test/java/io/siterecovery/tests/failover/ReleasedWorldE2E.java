package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.ALIAS;
import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The control plane takes over the objects and topics of the last release, in the middle of a
 * failover.
 */
@Tag("upgrade")
class ReleasedWorldE2E {

  private static final Path RECORDED = Path.of("src/test/resources/released/world");
  private static final String NAMESPACE = "production";
  private static final String STATE = "jsonpath={.status.state}";
  private static final List<String> VMS =
      List.of("group-1-vm-1", "group-1-vm-2", "database-primary", "app-server-1", "app-server-2");

  /** Each is a group, and a stage of a plan whose run waits for an approval between the two. */
  private static final List<String> IN_PLAN = List.of("web-vm-1", "web-vm-2");

  private static final List<String> ALL_VMS =
      Stream.concat(VMS.stream(), IN_PLAN.stream()).toList();

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart()
          .requiring(vmsFor(NAMESPACE, "moved", "group-1-vm-1", "group-1-vm-2"))
          .requiring(vmsFor(NAMESPACE, "steady", "database-primary"))
          .requiring(vmsFor(NAMESPACE, "moving", "app-server-1", "app-server-2"));

  @Test
  @Tag("critical")
  void is_taken_over_as_it_is() throws IOException {
    // All recordings have the same names, so this one needs a world of its own.
    try (var own = new FailoverWorld(EmbeddedWorld::start)) {
      takesOver(own, RECORDED, ALL_VMS);
      finishesTheRun(own);
      assertThat(earlierRun(own)).isEqualTo("Completed 2");
      keepsItsSnapshotSchedule(own);
      keepsItsTestSchedule(own);
      assertThat(new PlanRuns(own.quorum).field("site-checked", "{.status.state}"))
          .isEqualTo("Completed");
      testsAnEarlierTime(own);
      recoversTheSiteByItsPlans(own);
    }
  }

  @Test
  void is_taken_over_from_format_11_too() throws IOException {
    try (var own = new FailoverWorld(EmbeddedWorld::start)) {
      takesOver(own, RECORDED.resolveSibling("world-format-11"), ALL_VMS);
      finishesTheRun(own);
      assertThat(earlierRun(own)).isEqualTo("Completed 2");
      keepsItsSnapshotSchedule(own);
      testsAnEarlierTime(own);
      schedulesTestsThatKeepNetworks(own);
      recoversTheSiteByItsPlans(own);
    }
  }

  @Test
  void is_taken_over_from_format_10_too() throws IOException {
    try (var own = new FailoverWorld(EmbeddedWorld::start)) {
      takesOver(own, RECORDED.resolveSibling("world-format-10"), ALL_VMS);
      finishesTheRun(own);
      assertThat(earlierRun(own)).isEqualTo("Completed 2");
      takesSnapshots(own);
    }
  }

  @Test
  void is_taken_over_from_format_9_too() throws IOException {
    try (var own = new FailoverWorld(EmbeddedWorld::start)) {
      takesOver(own, RECORDED.resolveSibling("world-format-9"), ALL_VMS);
      finishesTheRun(own);
      assertThat(earlierRun(own)).as("its report keeps its digest").isEqualTo("Completed");
    }
  }

  @Test
  void is_taken_over_from_format_8_too() throws IOException {
    try (var own = new FailoverWorld(EmbeddedWorld::start)) {
      takesOver(own, RECORDED.resolveSibling("world-format-8"), VMS);
      optsIn(own);
    }
  }

  @Test
  void is_taken_over_from_the_first_format_too(FailoverWorld in) throws IOException {
    takesOver(in, RECORDED.resolveSibling("world-format-1"), VMS);
  }

  /** The run goes on with its held group, and the objects have or get the fields of format 10. */
  private static void finishesTheRun(FailoverWorld in) {
    PlanRuns runs = new PlanRuns(in.quorum);
    in.quorum.ok("apply", "-f", "../deploy/rbac-people.yaml");
    runs.bind("approver", "bob");
    assertThat(FailoverWorld.phase(in.dr, NAMESPACE, "web-vm-2")).isEmpty();

    runs.decide("bob", "waiting", "check", 1, "Approve");

    assertThat(runs.end("waiting")).startsWith("Completed");
    IN_PLAN.forEach(vm -> runs(in.dr, vm));
    assertThat(
            runs.field(
                    "waiting",
                    "{.status.reportVersion} {.status.outcomes[*].virtualMachines[*].name}")
                .split(" ", -1))
        .containsExactlyInAnyOrder("2", "web-vm-1", "web-vm-2");
    NetworkSetup.eventually(
        () ->
            in.dr.field("pg", "web-vm-2", NAMESPACE, "{.status.planStage} {.metadata.annotations}"),
        "\"position\":2",
        "tier=second");
    NetworkSetup.eventually(
        () -> in.primary.ok("get", "ns", NAMESPACE, "-o", "jsonpath={.metadata.annotations}"),
        "released-boots",
        "database-primary");
    assertThat(in.world.drbd().doubleUses()).isEmpty();
  }

  /** The plan and the groups of format 11 are recovered by a run with the fields of format 12. */
  private static void recoversTheSiteByItsPlans(FailoverWorld in) {
    PlanRuns runs = new PlanRuns(in.quorum);
    runs.bind("operator", "alice");
    String site = "targetCluster: primary, allGroups: {from: dr, followPlans: true}";

    List.of("moving", "web-vm-1", "web-vm-2").forEach(group -> healthy(in.dr, NAMESPACE, group));
    assertThat(new PgctlPrompt(in.world).type("failover --all --from cluster2 --dry-run").text())
        .contains("Plan web starts production/web-vm-1, then production/web-vm-2", "1 other group");

    runs.start("site", site);
    runs.waitFor("recoveryrun/site", "{.status.phase}", "Waiting");

    assertThat(runs.field("site", "{range .status.plan.groups[*]}{.name}={.plan},{end}"))
        .isEqualTo("moving=,web-vm-1=web,web-vm-2=web,");
    assertThat(runs.patch("site", "\"allGroups\":{\"followPlans\":false}").text())
        .contains("only cancel, release and unattended can be changed");
    assertThat(FailoverWorld.phase(in.primary, NAMESPACE, "web-vm-2")).isEmpty();
    String ofPlan = runs.field("site", "{.status.steps[-1].child}");
    assertThat(runs.field(ofPlan, "{.status.requestedBy}"))
        .isEqualTo(runs.field("site", "{.status.requestedBy}"));
    runs.start("again", site);
    assertThat(runs.end("again"))
        .startsWith("Failed Refused")
        .contains("RecoveryRun %s is already recovering production/web-vm-2".formatted(ofPlan));

    runs.decide("bob", ofPlan, "check", 1, "Approve");

    assertThat(runs.end("site")).startsWith("Completed");
    ALL_VMS.forEach(vm -> runs(in.primary, vm));
    assertThat(in.world.drbd().doubleUses()).isEmpty();
  }

  /** A group of format 11 is tested with the fields of format 12, and keeps its last test. */
  private static void testsAnEarlierTime(FailoverWorld in) {
    String lastTest = in.primary.field("pg", "steady", NAMESPACE, "{.status.lastTest}");
    Kubectl.Answer test =
        new PgctlPrompt(in.world).type("test production/steady --at latest --keep-networks");
    assertThat(test.code()).as(test.text()).isZero();
    String earlier = "jsonpath={.items[?(@.spec.at)].status.virtualMachines[0].restoreCommand}";
    assertThat(in.dr.ok("get", "tfo", "-n", NAMESPACE, "-o", earlier))
        .startsWith("pgctl restore database-primary -n production --at 2");
    assertThat(test.text()).as("status.networks is stored").contains("no VM has a Multus network");
    in.dr.ok("wait", "--for=delete", "ns/dr-test-isolated", "--timeout=120s");
    assertThat(in.primary.field("pg", "steady", NAMESPACE, "{.status.lastTest}"))
        .isEqualTo(lastTest);
  }

  /** A group of format 11 gets the fields of format 12. That is no conflict with its copy. */
  private static void schedulesTestsThatKeepNetworks(FailoverWorld in) {
    String schedule =
        "spec: {testSchedule: {cron: 0 3 29 2 *, keepNetworks: true, probeAddresses: [10.1.0.250/24]}}";
    in.primary.ok("patch", "pg", "steady", "-n", NAMESPACE, "--type=merge", "-p", schedule);
    keepsItsTestSchedule(in);
  }

  private static void keepsItsTestSchedule(FailoverWorld in) {
    NetworkSetup.eventually(
        () -> in.dr.field("pg", "steady", NAMESPACE, "{.spec.testSchedule}"),
        "\"keepNetworks\":true",
        "10.1.0.250/24");
    NetworkSetup.condition(in.primary, NAMESPACE, "steady", "ReadyForFailover", "Ready:");
  }

  /** A group of format 10 gets the fields of format 11. That is no conflict with its copy. */
  private static void takesSnapshots(FailoverWorld in) {
    String schedule = "{\"spec\":{\"snapshots\":{\"cron\":\"0 3 * * *\"}}}";
    in.primary.ok("patch", "pg", "steady", "-n", NAMESPACE, "--type=merge", "-p", schedule);
    keepsItsSnapshotSchedule(in);
  }

  private static void keepsItsSnapshotSchedule(FailoverWorld in) {
    NetworkSetup.eventually(
        () -> in.dr.field("pg", "steady", NAMESPACE, "{.spec.snapshots} {.status}"),
        "\"keep\":7",
        "lastSnapshot",
        "each VM has a recent snapshot");
    NetworkSetup.condition(in.primary, NAMESPACE, "steady", "ReadyForFailover", "Ready:");
  }

  /** The state and the report version of the run that had finished before the upgrade. */
  private static String earlierRun(FailoverWorld in) {
    return new PlanRuns(in.quorum)
        .field("checked", "{.status.state} {.status.reportVersion}")
        .strip();
  }

  /** A group of format 8 gets the fields that format 9 added. That is no conflict with its copy. */
  private static void optsIn(FailoverWorld in) {
    List.of(in.primary, in.dr).forEach(site -> NetworkSetup.grant(site, "network"));
    in.primary.apply(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: db, namespace: production}
        spec: {selector: {kubevirt.io/vm: database-primary}, ports: [{port: 5432}]}
        """);
    in.primary.ok("label", "vm", "web-vm-1", "tier=steady", "-n", NAMESPACE);
    in.primary.ok(
        "patch",
        "pg",
        "steady",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{'spec':{'include':['Services'],'selector':{'matchLabels':{'tier':'steady'}}}}"
            .replace('\'', '"'));

    NetworkSetup.eventually(
        () -> in.dr.field("pg", "steady", NAMESPACE, "{.spec}"),
        "database-primary",
        "web-vm-1",
        "Services");
    NetworkSetup.eventually(
        () -> in.dr.field("service", "db", NAMESPACE, "{.spec.selector}"), "database-primary");
    NetworkSetup.condition(in.primary, NAMESPACE, "steady", "Reachable", "Services have endpoints");
    NetworkSetup.condition(in.primary, NAMESPACE, "steady", "ReadyForFailover", "Ready:");
    assertThat(in.world.drbd().doubleUses()).isEmpty();
  }

  private static void takesOver(FailoverWorld in, Path recorded, List<String> vms)
      throws IOException {
    in.world.controlPlane().kill();
    RecordedWorld.load(in, recorded, vms);
    Map<String, String> running = new LinkedHashMap<>();
    for (String vm : List.of("group-1-vm-1", "group-1-vm-2")) {
      running.put(vm, runs(in.dr, vm));
    }
    running.put("database-primary", runs(in.primary, "database-primary"));
    JsonNode moved = ownership(in, "moved");
    JsonNode steady = ownership(in, "steady");
    JsonNode done = json(in.primary, "failover", "done");
    FenceHistory atPrimary = new FenceHistory(in.primary, NAMESPACE);
    FenceHistory atDr = new FenceHistory(in.dr, NAMESPACE);

    in.world.controlPlane().revive();

    completes(in.primary, NAMESPACE, "interrupted");
    assertThat(ownership(in, "moving").at("/spec/holder/at").asText()).isEqualTo("cluster2");
    String[] alias = {"get", "drfo", "interrupted", "-n", NAMESPACE, "-o", STATE};
    await().atMost(FailoverWorld.TIMEOUT).until(() -> in.primary.ok(alias), "Completed"::equals);
    for (String name : List.of("moved", "moving")) {
      healthy(in.dr, NAMESPACE, name);
    }
    healthy(in.primary, NAMESPACE, "steady");
    for (String field : List.of("holder", "epoch", "history")) {
      assertThat(ownership(in, "moved").path("spec").path(field))
          .isEqualTo(moved.path("spec").path(field));
      assertThat(ownership(in, "steady").path("spec").path(field))
          .isEqualTo(steady.path("spec").path(field));
    }
    assertThat(json(in.primary, "failover", "done").path("status")).isEqualTo(done.path("status"));
    running.forEach((vm, uid) ->
        assertThat(runs(vm.startsWith("group") ? in.dr : in.primary, vm))
            .as("%s was not started anew", vm)
            .isEqualTo(uid));

    // Format 13 records the members, and fences their PVCs.
    NetworkSetup.eventually(
        () -> ownership(in, "moving").at("/spec/members").toString(),
        "app-server-1",
        "app-server-2");
    String claim = json(in.dr, "vm", "database-primary").findValue("claimName").asText();
    NetworkSetup.eventually(
        () -> json(in.dr, "configmap", "site-recovery-fence").path("data").toString(),
        "pvc_" + claim);
    atPrimary.neverReleased("group-1-vm-1", "group-1-vm-2", "app-server-1", "app-server-2");
    atDr.neverReleased("database-primary");

    in.dr.apply(failover(CANONICAL, NAMESPACE, "back", "moved", "cluster1"));
    completes(in.dr, NAMESPACE, "back");
    assertThat(ownership(in, "moved").at("/spec/epoch").asLong())
        .isGreaterThan(moved.at("/spec/epoch").asLong());
    assertThat(ownership(in, "moved").at("/spec/history").size()).isEqualTo(2);
  }

  /** Waits until the VM runs. Returns the uid of its VMI. */
  private static String runs(Kubectl cluster, String vm) {
    await()
        .atMost(FailoverWorld.TIMEOUT)
        .until(() -> FailoverWorld.phase(cluster, NAMESPACE, vm).equals("Running"));
    return json(cluster, "vmi", vm).at("/metadata/uid").asText();
  }

  private static JsonNode ownership(FailoverWorld in, String group) {
    return tree(in.quorum.ok("get", "own", "production." + group, "-n", "dr-prod", "-o", "json"));
  }

  private static JsonNode json(Kubectl cluster, String kind, String name) {
    return tree(cluster.ok("get", kind, name, "-n", NAMESPACE, "-o", "json"));
  }

  private static JsonNode tree(String json) {
    try {
      return new ObjectMapper().readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Records a world with a group that has moved, one that never did, and one that is moving. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "true")
  void is_recorded() throws IOException {
    try (var own = new FailoverWorld(EmbeddedWorld::start)) {
      record(own);
    }
  }

  private static void record(FailoverWorld in) throws IOException {
    in.primary.apply(group(CANONICAL, NAMESPACE, "moved", "group-1-vm-1", "group-1-vm-2"));
    in.primary.apply(group(CANONICAL, NAMESPACE, "steady", "database-primary"));
    in.primary.apply(group(ALIAS, NAMESPACE, "moving", "app-server-1", "app-server-2"));
    for (String name : new String[] {"moved", "steady", "moving"}) {
      healthy(in.primary, NAMESPACE, name);
    }
    in.primary.apply(failover(CANONICAL, NAMESPACE, "done", "moved", "cluster2"));
    completes(in.primary, NAMESPACE, "done");
    healthy(in.dr, NAMESPACE, "moved");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "refused", "steady", "cluster9"));
    FailoverWorld.refusal(in.primary, NAMESPACE, "refused");
    takesSnapshots(in);
    testsAnEarlierTime(in);
    schedulesTestsThatKeepNetworks(in);
    startRun(in);
    in.primary.ok(
        "annotate", "vmi", "app-server-1", "-n", NAMESPACE, WorkloadPlayers.HANGS + "=yes");
    in.at(
        "StoppingVMs",
        "cluster1." + NAMESPACE + ".interrupted",
        () -> in.primary.apply(failover(ALIAS, NAMESPACE, "interrupted", "moving", "cluster2")),
        () -> in.world.controlPlane().kill());
    RecordedWorld.record(in, RECORDED, ALL_VMS);
    in.world.controlPlane().revive();
  }

  private static void startRun(FailoverWorld in) {
    for (String vm : IN_PLAN) {
      in.primary.apply(group(CANONICAL, NAMESPACE, vm, vm));
      healthy(in.primary, NAMESPACE, vm);
    }
    in.primary.ok("label", "pg", "web-vm-2", "tier=second", "-n", NAMESPACE);
    in.quorum.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: RecoveryPlan
        metadata: {name: web, namespace: dr-prod}
        spec:
          stages:
            - name: first
              groups: [{namespace: production, name: web-vm-1}]
              after: [{name: check, approval: {users: [bob]}}]
            - name: second
              selector: {namespaces: [production], matchLabels: {tier: second}}
        """);
    PlanRuns runs = new PlanRuns(in.quorum);
    in.quorum.ok("apply", "-f", "../deploy/rbac-people.yaml");
    runs.bind("operator", "alice");
    runs.waitFor("recoveryplan/web", "{.status.groupCount}", "2");
    runs.start("checked", "plan: web, type: planned, targetCluster: dr, dryRun: true");
    assertThat(runs.end("checked")).startsWith("Completed");
    runs.start(
        "site-checked",
        "type: planned, targetCluster: dr, allGroups: {from: primary, followPlans: true}, dryRun: true");
    assertThat(runs.end("site-checked")).startsWith("Completed");
    runs.start("waiting", "plan: web, type: planned, targetCluster: dr");
    runs.waitFor("recoveryrun/waiting", "{.status.phase}", "Waiting");
  }
}
