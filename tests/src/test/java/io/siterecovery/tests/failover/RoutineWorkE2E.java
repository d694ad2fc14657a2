package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A healthy estate goes through an ordinary week, and none of it alarms anybody. */
@Tag("groups")
class RoutineWorkE2E {

  private static final String NAMESPACE = "production";
  private static final String VOLUMES = "{.spec.template.spec.volumes[*].name}";

  /** Longer than the reports of an agent count as current. */
  private static final Duration RESTART = Duration.ofSeconds(15);

  private static final String IMMEDIATE =
      ", \"cdi.kubevirt.io/storage.bind.immediate.requested\": \"true\"";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.ofClass(() ->
          new FailoverWorld((folder, home, stop, boot) ->
              EmbeddedWorld.withLayouts(
                  folder, home, stop, boot, Map.of("db", DiskLayout.parse("tiebreaker-third")))));

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;
  private final QuietEstate estate;

  RoutineWorkE2E(FailoverWorld in) {
    this.in = in;
    pgctl = new PgctlPrompt(in.world);
    estate = new QuietEstate(in.world);
  }

  @Test
  void nothing_turns_red_nobody_is_paged_and_no_vm_loses_its_protection() {
    try (estate) {
      in.primary.apply(group(CANONICAL, NAMESPACE, "shop", "db"));
      isReady(in.primary, "shop", "db-disk");
      estate.expectProtected("db");

      imports();
      hotPlug();
      resize();
      snapshot();
      liveMigration();
      drain();
      upgradeOfAgents();
      upgradeOfControlPlane();
      estate.assertThatNothingAlarmed();
    }
    editAtTheDrSite();
  }

  /** One VM gets a group of its own during its import, and a clone is added to a working group. */
  private void imports() {
    estate.begin("an import");
    createVm(
        "web",
        dataVolume(
            "web-root", IMMEDIATE, "{\"http\": {\"url\": \"https://images.example.com/web\"}}"));
    in.primary.apply(group(CANONICAL, NAMESPACE, "web", "web"));
    createVm(
        "cache",
        dataVolume(
            "cache-root", "", "{\"pvc\": {\"namespace\": \"production\", \"name\": \"db-disk\"}}"));
    in.primary.apply(group(CANONICAL, NAMESPACE, "shop", "db", "cache"));
    has(in.primary, "datavolume/web-root", "{.status.phase}", "ImportInProgress");
    has(in.primary, "datavolume/cache-root", "{.status.phase}", "CloneInProgress");
    has(in.primary, "pg/web", condition("Owned"), "PVC web-root is still being provisioned");
    has(in.primary, "pg/shop", "{.status.warnings}", "PVC cache-root is still being provisioned");
    has(in.primary, "pg/shop", condition("ReadyForFailover"), " Ready:");
    readStatus();

    finishPopulation("web-root");
    finishPopulation("cache-root");
    isReady(in.primary, "web", "web-root");
    isReady(in.primary, "shop", "cache-root");
    estate.expectProtected("web");
    estate.expectProtected("cache");
  }

  private void hotPlug() {
    estate.begin("a hot-plug");
    beginHotPlug("logs");
    readStatus();
    String dryRun =
        pgctl.type("failover web -n production --to cluster2 --emergency --dry-run").text();
    assertThat(dryRun).contains("Ready for failover: YES", "logs");
    estate.read(dryRun);

    finishPopulation("logs");
    has(in.primary, "vmi/web", "{.status.volumeStatus[*].phase}", "Ready");
    has(in.dr, "vm/web", VOLUMES, "logs");
    isReady(in.primary, "web", "logs");
  }

  private void beginHotPlug(String disk) {
    patch(
        in.primary,
        "vm/web",
        """
        [{"op": "add", "path": "/spec/dataVolumeTemplates/-", "value": %1$s},
         {"op": "add", "path": "/spec/template/spec/volumes/-",
          "value": {"name": "%2$s", "dataVolume": {"name": "%2$s", "hotpluggable": true}}}]\
        """
            .formatted(dataVolume(disk, "", "{\"blank\": {}}"), disk));
    has(in.primary, "datavolume/" + disk, "{.status.phase}", "ImportInProgress");
    has(
        in.primary,
        "pg/web",
        condition("ReadyForFailover"),
        " Ready:",
        "PVC " + disk + " is not bound yet");
  }

  private void resize() {
    estate.begin("a resize");
    patch(
        in.primary,
        "pvc/web-root",
        "[{\"op\": \"replace\", \"path\": \"/spec/resources/requests/storage\", \"value\": \"2Gi\"}]");
    has(in.primary, "pvc/web-root", "{.status.capacity.storage}", "2Gi");
    has(in.dr, "pvc/web-root", "{.status.capacity.storage}", "2Gi");
    readStatus();
  }

  /**
   * LINSTOR keeps the disks suspended, and so the guest frozen, until pgctl has shown the status.
   */
  private void snapshot() {
    estate.begin("a snapshot");
    in.primary.ok("annotate", "vmi", "web", "-n", NAMESPACE, WorkloadPlayers.AGENT + "=yes");
    has(in.primary, "vmi/web", "{.status.conditions[*].type}", "AgentConnected");
    var suspended = new CompletableFuture<Void>();
    var shown = new CompletableFuture<Void>();
    in.world
        .linstor()
        .setListener((stage, _) -> {
          if (stage == Stage.SUSPENDED) {
            suspended.complete(null);
            shown.join();
          }
        });
    try {
      patch(
          in.primary,
          "pg/web",
          "[{\"op\": \"add\", \"path\": \"/spec/snapshots\", \"value\": {\"cron\": \"0 0 29 2 *\", \"keep\": 2}}]");
      await().atMost(TIMEOUT).until(suspended::isDone);
      has(in.primary, "vmi/web", "{.status.fsFreezeStatus}", "frozen");
      has(
          in.primary,
          "pg/web",
          "{.status.virtualMachines[*].reason}" + condition("ReadyForFailover"),
          "napshot");
      readStatus();
    } finally {
      shown.complete(null);
    }
    has(in.primary, "pg/web", "{.status.lastSnapshot}", "Z");
    isReady(in.primary, "web", "logs");
  }

  private void liveMigration() {
    estate.begin("a live migration");
    migrate("web");
    readStatus();
  }

  /**
   * KubeVirt answers the eviction of a launcher pod with a live migration, which the test requests.
   */
  private void drain() {
    estate.begin("a drain");
    String node = hostOf("db");
    in.primary.ok("cordon", node);
    List.of("db", "web", "cache").stream()
        .filter(vm -> hostOf(vm).equals(node))
        .forEach(this::migrate);
    in.primary.ok(
        "drain",
        node,
        "--pod-selector=kubevirt.io=virt-launcher",
        "--delete-emptydir-data",
        "--timeout=120s");
    readStatus();
    in.primary.ok("uncordon", node);
  }

  /** As a DaemonSet rolls: one node of each site at a time. */
  private void upgradeOfAgents() {
    estate.begin("an upgrade of the agents");
    List<String> primary = nodes(in.primary);
    List<String> dr = nodes(in.dr);
    for (int i = 0; i < primary.size(); i++) {
      List<String> restarting = List.of(primary.get(i), dr.get(i));
      restarting.forEach(in.world::stopAgent);
      FailoverWorld.last(RESTART);
      readStatus();
      restarting.forEach(in.world::startAgent);
      isReady(in.primary, "web", "logs");
      isReady(in.primary, "shop", "cache-root");
    }
  }

  /** As a Deployment rolls: the old instance gets SIGTERM once the new one is ready. */
  private void upgradeOfControlPlane() {
    estate.begin("an upgrade of the control plane");
    ServiceProcess next = in.world.anotherControlPlane("upgraded");
    estate.scrape(next);
    await().atMost(TIMEOUT).until(() -> ControlPlaneProbe.isReady(next));
    in.world.controlPlane().close();
    await().atMost(TIMEOUT).until(() -> ControlPlaneProbe.runs(next));
    readStatus();
    assertThat(pgctl.type("failover web -n production --dry-run").text())
        .contains("Ready for failover: YES");
  }

  /** The original keeps its DataVolumes, even one that CDI finishes after the failover. */
  private void editAtTheDrSite() {
    beginHotPlug("late");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "web-out", "web", "dr"));
    completes(in.primary, NAMESPACE, "web-out");
    finishPopulation("late");
    has(in.dr, "pg/web", "{.status.virtualMachines[*].volumes[*].pvc}", "late");
    patch(
        in.dr,
        "vm/web",
        """
        [{"op": "add", "path": "/spec/template/spec/volumes/-",
          "value": {"name": "tools", "containerDisk": {"image": "tools"}}}]\
        """);
    has(in.primary, "vm/web", VOLUMES, "tools");
    assertThat(
            in.primary.field(
                "vm", "web", NAMESPACE, "{.spec.template.spec.volumes[*].dataVolume.name}"))
        .isEqualTo("web-root logs late");
    assertThat(
            in.primary.field(
                "vm", "web", NAMESPACE, "{.spec.dataVolumeTemplates[*].metadata.name}"))
        .isEqualTo("web-root logs late");

    isReady(in.dr, "web", "late");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "web-home", "web", "primary"));
    completes(in.primary, NAMESPACE, "web-home");
    has(in.dr, "vm/web", VOLUMES, "late");
    assertThat(in.world.drbd().writes().lost()).isEmpty();
  }

  private static String dataVolume(String name, String annotations, String source) {
    return """
    {"metadata": {"name": "%s", "annotations": {"%s": "held"%s}},
     "spec": {"source": %s,
              "storage": {"storageClassName": "linstor-geo", "resources": {"requests": {"storage": "1Gi"}}}}}\
    """
        .formatted(name, WorkloadPlayers.POPULATION, annotations, source);
  }

  private void createVm(String name, String root) {
    in.primary.apply(
        """
        {"apiVersion": "kubevirt.io/v1", "kind": "VirtualMachine",
         "metadata": {"name": "%1$s", "namespace": "production"},
         "spec": {"runStrategy": "Always", "dataVolumeTemplates": [%2$s],
                  "template": {"spec": {"domain": {"resources": {"requests": {"memory": "1Gi"}}},
                                        "volumes": [{"name": "root", "dataVolume": {"name": "%1$s-root"}}]}}}}\
        """
            .formatted(name, root));
  }

  private void finishPopulation(String dataVolume) {
    in.primary.ok(
        "annotate", "datavolume", dataVolume, "-n", NAMESPACE, WorkloadPlayers.POPULATION + "-");
  }

  private void migrate(String vm) {
    String from = hostOf(vm);
    in.primary.apply(
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachineInstanceMigration
        metadata: {name: %1$s-from-%2$s, namespace: production}
        spec: {vmiName: %1$s}
        """
            .formatted(vm, from));
    has(in.primary, "vmim/%s-from-%s".formatted(vm, from), "{.status.phase}", "Succeeded");
  }

  private String hostOf(String vm) {
    return in.primary.field("vmi", vm, NAMESPACE, "{.status.nodeName}");
  }

  private static List<String> nodes(Kubectl site) {
    return List.of(
        site.ok("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}").split(" ", -1));
  }

  private void readStatus() {
    String status = pgctl.type("status").text();
    System.out.println(status);
    assertThat(status).contains("production/shop");
    estate.read(status);
  }

  /** Until the status is about a group with this disk, and that can fail over in either way. */
  private static void isReady(Kubectl site, String group, String pvc) {
    has(
        site,
        "pg/" + group,
        "{.status.virtualMachines[*].volumes[*].pvc} "
            + condition("ReadyForFailover")
            + condition("Synced")
            + "{.status.conditions[?(@.type==\"ReadyForEmergency\")].status}!",
        pvc,
        " Ready:",
        " Copied:",
        "True!");
  }

  private static String condition(String type) {
    return "{range .status.conditions[?(@.type==\"%s\")]} {.reason}: {.message} {end}"
        .formatted(type);
  }

  private static void has(Kubectl site, String object, String path, String... texts) {
    await(object)
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(site.run("get", object, "-n", NAMESPACE, "-o", "jsonpath=" + path).text())
                .contains(texts));
  }

  private static void patch(Kubectl site, String object, String operations) {
    site.ok("patch", object, "-n", NAMESPACE, "--type=json", "-p", operations);
  }
}
