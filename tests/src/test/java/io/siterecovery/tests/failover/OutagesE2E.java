package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.last;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each cell of the runbook's table of what keeps working while a part of the platform is down. */
@Tag("outages")
class OutagesE2E {
  private static final String NAMESPACE = "production";
  private static final String VM = "shop";
  private static final String NEW_DISK =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: new-disk, namespace: production}
      spec: {storageClassName: linstor-geo, accessModes: [ReadWriteOnce], volumeMode: Block, resources: {requests: {storage: 1Gi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: fill, namespace: production}
      spec:
        containers:
          - name: fill
            image: busybox
            command: [sh, -c, "printf '\\\\001' | dd of=/disk"]
            volumeDevices: [{name: disk, devicePath: /disk}]
        volumes: [{name: disk, persistentVolumeClaim: {claimName: new-disk}}]
      """;

  /** Longer than a failover takes to stop the VM, or a disk to be created. */
  private static final Duration OUTAGE = Duration.ofSeconds(5);

  private static final String HELD = "the protected VM cannot start";
  private static final String NO_CONTROLLER =
      "linstor-controller:3370: connect: connection refused";

  private static FailoverWorld protectedVm() {
    return protectedVm("two-at-dr");
  }

  private static FailoverWorld protectedVm(String layout) {
    FailoverWorld in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(
                folder, home, stop, boot, Map.of(VM, DiskLayout.parse(layout))));
    in.primary.apply(group(CANONICAL, NAMESPACE, VM, VM));
    return in;
  }

  private static void awaitProtected(FailoverWorld in) {
    awaitProtected(in, VM);
  }

  /** The copy gets its fencing token, and appears in its group's status, after it is created. */
  private static void awaitProtected(FailoverWorld in, String vm) {
    healthy(in.primary, NAMESPACE, vm);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          assertThat(in.dr.field("vm", vm, NAMESPACE, "{.metadata.annotations}"))
              .contains('"' + ApiGroups.CLAIM + '"');
          assertThat(in.dr.field("pg", vm, NAMESPACE, "{.status.virtualMachines[*].name}"))
              .isEqualTo(vm);
        });
  }

  private static boolean hasCopy(FailoverWorld in, String vm) {
    return in.dr.run("get", "vm", vm, "-n", NAMESPACE).code() == 0;
  }

  @Test
  void a_vm_restarts_at_its_own_site_after_a_reboot_whatever_else_is_down() {
    try (FailoverWorld in = protectedVm()) {
      PgctlPrompt pgctl = new PgctlPrompt(in.world);
      awaitProtected(in);

      in.world.stopKafka();
      keepsRunning(in);
      awaitRestart(in, reboot(in));
      awaitMigration(in, migrate(in));

      in.world.controlPlane().kill();
      keepsRunning(in);
      String before = reboot(in);
      await()
          .atMost(TIMEOUT)
          .until(
              () -> pgctl.type("status").text(),
              text -> text.contains("1 VM cannot start on cluster1: production/shop"));
      assertThat(pgctl.type("status -o jsonpath={.findings[0].command}").text())
          .contains("pgctl release cluster1");
      in.world.controlPlane().revive();
      awaitRestart(in, before);

      in.world.controlPlane().kill();
      rebootOtherNode(in);
      String migration = migrate(in);
      awaitWaiting(in, migration, HELD);
      in.world.controlPlane().revive();
      awaitMigration(in, migration);

      in.world.controlPlane().kill();
      in.world.apiServer("cluster3").stop();
      assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Running");
      before = reboot(in);
      in.world.apiServer("cluster2").stop();
      Kubectl.Answer unchecked = pgctl.type("release cluster1");
      assertThat(unchecked.code()).as(unchecked.text()).isEqualTo(4);
      assertThat(unchecked.text()).contains("the other site cannot be checked", "--force");
      in.world.apiServer("cluster2").resume();
      Kubectl.Answer released = pgctl.type("release cluster1");
      assertThat(released.code()).as(released.text()).isZero();
      assertThat(released.text()).contains("Released 1 VM in production: shop");
      awaitRestart(in, before);
      assertOnlyMigrationsSharedDisks(in);
    }
  }

  @Test
  void failovers_wait_for_kafka_and_the_control_plane_and_everything_new_waits_for_linstor() {
    try (FailoverWorld in = protectedVm()) {
      awaitProtected(in);
      awaitMigration(in, migrate(in));
      healthy(in.primary, NAMESPACE, VM);

      in.world.linstor().die();
      everythingNewWaits(in);
      healthy(in.primary, NAMESPACE, VM);

      in.world.stopKafka();
      in.primary.apply(failover(CANONICAL, NAMESPACE, "out", VM, "dr"));
      last(OUTAGE);
      keepsWriting(in);
      in.world.startKafka();
      completes(in.primary, NAMESPACE, "out");
      healthy(in.dr, NAMESPACE, VM);

      in.world.controlPlane().kill();
      in.dr.apply(failover(CANONICAL, NAMESPACE, "back", VM, "primary"));
      last(OUTAGE);
      assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
      in.world.controlPlane().revive();
      completes(in.dr, NAMESPACE, "back");
      healthy(in.primary, NAMESPACE, VM);
      assertOnlyMigrationsSharedDisks(in);

      in.world.linstor().die();
      in.world.powerOff("cluster1");
      await()
          .atMost(TIMEOUT)
          .until(
              () -> new PgctlPrompt(in.world).type("status").text(),
              text -> text.contains("pgctl failover --all"));
      in.dr.apply(emergency(NAMESPACE, "lost", VM, true));
      awaitAttachFailure(in.dr);
      in.world.linstor().revive();
      completes(in.dr, NAMESPACE, "lost");
      assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
    }
  }

  @Test
  void without_the_quorum_cluster_vms_keep_running_and_a_forced_start_needs_linstor() {
    try (FailoverWorld in = protectedVm()) {
      awaitProtected(in);
      in.world.controlPlane().kill();
      in.world.stopKafka();
      in.world.apiServer("cluster3").stop();
      in.world.linstor().die();
      everythingNewWaits(in);

      in.world.linstor().die();
      in.world.powerOff("cluster1");
      PgctlPrompt pgctl = new PgctlPrompt(in.world);
      String forceStart = "force-start --from cluster1 --accept-loss";
      Kubectl.Answer forced = pgctl.type(forceStart + " --timeout 15");
      assertThat(forced.code()).as(forced.text()).isEqualTo(4);
      assertThat(forced.text())
          .contains(
              "shop failed to start and was stopped again",
              "pgctl explain \"LINSTOR controller is lost\"");
      in.world.linstor().revive();
      assertThat(pgctl.type(forceStart).text()).contains("1 of 1 VM started on cluster2");
      assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
    }
  }

  @Test
  void new_disks_are_protected_later_and_only_a_second_loss_freezes_a_vm_with_a_tie_breaker() {
    try (FailoverWorld in = protectedVm("tiebreaker-third+suspend-io")) {
      awaitProtected(in);
      in.world.stopKafka();
      requestProtection(in, "without-kafka");
      in.world.startKafka();
      awaitProtected(in, "without-kafka");

      in.world.controlPlane().kill();
      requestProtection(in, "without-control-plane");
      in.world.controlPlane().revive();
      awaitProtected(in, "without-control-plane");

      String node = instance(in, "{.status.nodeName}");
      String resource = resource(in);
      in.world.controlPlane().kill();
      in.world.stopKafka();
      in.world.apiServer("cluster3").stop();
      in.world.linstor().die();
      in.world.hosts().powerOff(List.of("third-node1"));
      await().during(OUTAGE).atMost(TIMEOUT).until(() -> in.world.hosts().canWrite(node, resource));
      in.world.powerOff("cluster2");
      await().atMost(TIMEOUT).until(() -> in.world.hosts().isFrozen(node, resource));
      // A tie-breaker only preserves a quorum; it takes a replica to regain one.
      in.world.powerOn("cluster2");
      await().atMost(TIMEOUT).until(() -> in.world.hosts().canWrite(node, resource));
    }
  }

  /** During an outage, a VM starts on a new disk, and its group waits. */
  private static void requestProtection(FailoverWorld in, String vm) {
    in.world.addVm(NAMESPACE, vm, DiskLayout.parse("two-at-dr"));
    in.primary.apply(group(CANONICAL, NAMESPACE, vm, vm));
    await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, vm), "Running"::equals);
    last(OUTAGE);
    assertThat(hasCopy(in, vm)).isFalse();
  }

  /**
   * Without LINSTOR's controller, no disk is attached or created. Each step ends once it is back.
   */
  private static void everythingNewWaits(FailoverWorld in) {
    String migration = migrate(in);
    awaitWaiting(in, migration, NO_CONTROLLER);
    keepsWriting(in);
    in.world.linstor().revive();
    awaitMigration(in, migration);

    in.world.linstor().die();
    String before = instance(in, "{.metadata.uid}");
    in.primary.ok("delete", "vmi", VM, "-n", NAMESPACE, "--wait=false");
    awaitAttachFailure(in.primary);
    in.primary.apply(NEW_DISK);
    last(OUTAGE);
    assertThat(in.primary.field("pvc", "new-disk", NAMESPACE, "{.spec.volumeName}")).isEmpty();
    in.world.linstor().revive();
    awaitRestart(in, before);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.primary.field("pvc", "new-disk", NAMESPACE, "{.status.phase}"),
            "Bound"::equals);
  }

  private static void awaitAttachFailure(Kubectl site) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> site.field("vm", VM, NAMESPACE, "{.status.conditions[*].message}"),
            text -> text.contains(NO_CONTROLLER));
    assertThat(phase(site, NAMESPACE, VM)).isNotEqualTo("Running");
  }

  private static void keepsWriting(FailoverWorld in) {
    String node = instance(in, "{.status.nodeName}");
    assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Running");
    assertThat(in.world.hosts().canWrite(node, resource(in))).isTrue();
  }

  private static String resource(FailoverWorld in) {
    String claim = in.primary.field("vm", VM, NAMESPACE, "{..claimName}");
    return in.primary.field("pvc", claim, NAMESPACE, "{.spec.volumeName}");
  }

  /** A live migration has the disk open on two nodes of its site. Nothing else may. */
  private static void assertOnlyMigrationsSharedDisks(FailoverWorld in) {
    long migrations = in.primary.ok("get", "vmim", "-n", NAMESPACE, "-o", "name").lines().count();
    assertThat(in.world.hosts().doubleUses())
        .hasSize((int) migrations)
        .allMatch(use -> use.node().startsWith("cluster1-"));
  }

  /**
   * A migration, a restart and a new disk need nothing of Site Recovery, as long as no node has
   * booted.
   */
  private static void keepsRunning(FailoverWorld in) {
    keepsWriting(in);
    awaitMigration(in, migrate(in));
    String before = instance(in, "{.metadata.uid}");
    in.primary.ok("delete", "vmi", VM, "-n", NAMESPACE, "--wait=false");
    awaitRestart(in, before);
    String other = "new-" + before.substring(0, 8);
    in.world.addVm(NAMESPACE, other, DiskLayout.parse("two-at-dr"));
    await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, other), "Running"::equals);
  }

  /** Returns the name of the migration. */
  private static String migrate(FailoverWorld in) {
    String manifest =
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachineInstanceMigration
        metadata: {generateName: move-, namespace: %s, annotations: {from: %s}}
        spec: {vmiName: %s}
        """
            .formatted(NAMESPACE, instance(in, "{.status.nodeName}"), VM);
    Kubectl.Answer created =
        in.primary.feed(manifest, "create", "-f", "-", "-o", "jsonpath={.metadata.name}");
    assertThat(created.code()).as(created.text()).isZero();
    return created.text().strip();
  }

  private static void awaitWaiting(FailoverWorld in, String migration, String cause) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.primary.field("vmim", migration, NAMESPACE, "{.status.conditions[*].message}"),
            text -> text.contains(cause));
  }

  private static void awaitMigration(FailoverWorld in, String migration) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.primary.field("vmim", migration, NAMESPACE, "{.status}"),
            text -> text.contains("Succeeded"));
    assertThat(instance(in, "{.status.nodeName}"))
        .isNotEqualTo(
            in.primary.field("vmim", migration, NAMESPACE, "{.metadata.annotations.from}"));
    keepsWriting(in);
  }

  private static void rebootOtherNode(FailoverWorld in) {
    reboot(
        in,
        instance(in, "{.status.nodeName}").equals("cluster1-node1")
            ? "cluster1-node2"
            : "cluster1-node1");
  }

  /** Returns the UID of the VMI that was lost. */
  private static String reboot(FailoverWorld in) {
    String uid = instance(in, "{.metadata.uid}");
    reboot(in, instance(in, "{.status.nodeName}"));
    return uid;
  }

  private static void reboot(FailoverWorld in, String node) {
    String boot = in.primary.field("node", node, NAMESPACE, "{.status.nodeInfo.bootID}");
    in.world.powerOffNode(node);
    in.world.powerOnNode(node);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            !in.primary.field("node", node, NAMESPACE, "{.status.nodeInfo.bootID}").equals(boot));
  }

  private static void awaitRestart(FailoverWorld in, String before) {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                in.primary
                    .run(
                        "get",
                        "vmi",
                        VM,
                        "-n",
                        NAMESPACE,
                        "-o",
                        "jsonpath={.status.phase} {.metadata.uid}")
                    .text()
                    .strip(),
            now -> now.startsWith("Running") && !now.endsWith(before));
  }

  private static String instance(FailoverWorld in, String path) {
    return in.primary.field("vmi", VM, NAMESPACE, path);
  }
}
