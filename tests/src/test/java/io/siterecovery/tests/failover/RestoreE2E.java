package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.kubernetes.faults.Fault;
import io.siterecovery.sandbox.kubernetes.faults.Faults;
import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.players.LinstorRest.InjectedFault;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.tests.failover.SnapshottedVm.Point;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Scheduled snapshots and {@code pgctl restore}, checked against what the guests have written. */
@Tag("restore")
class RestoreE2E {

  private static final String TWO_SITES = "no-quorum";
  private static final String CHANGES_PROPERTIES = "PUT resource-definitions/restored-[^/]*";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(SnapshottedVm::world);

  private final FailoverWorld in;

  RestoreE2E(FailoverWorld shared) {
    in = shared;
  }

  @AfterEach
  void linstor_is_sound_again() {
    in.world.linstor().setListener((_, _) -> {});
    in.world.linstor().setFreePercent(100);
  }

  @Test
  @Tag("critical")
  void a_restored_vm_fails_over_with_what_it_has_written_since() {
    restoreAndFailOver(TWO_SITES);
  }

  @Test
  void a_restored_vm_with_a_tie_breaker_fails_over() {
    restoreAndFailOver("tiebreaker-third");
  }

  private void restoreAndFailOver(String layout) {
    SnapshottedVm vm = SnapshottedVm.protect(in, "after-" + layout, layout);
    Point night = vm.firstSnapshot();
    assertThat(vm.restore("--list")).containsPattern("Z +\\d+s +1/1 +Ready");

    assertThat(vm.restore("--yes --at " + night.time()))
        .contains("is running on cluster1", "--switch-to root=" + vm.name() + "-disk");
    vm.assertWentBackTo(night);

    vm.failOver(in.primary, in.dr);
    vm.assertWentBackTo(night);
    assertThat(vm.claim(in.dr)).startsWith(vm.name() + "-disk-2");
  }

  @Test
  void a_point_from_before_a_site_loss_is_restored_at_the_survivor_and_fails_back() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "survivor", TWO_SITES);
    Point night = vm.firstSnapshot();
    in.world.powerOff("cluster1");
    try {
      assertThat(new PgctlPrompt(in.world).type(vm.command("--at latest --yes --force")).text())
          .contains("newer than any snapshot", "add --copy-only");
      assertThat(vm.claim(in.dr)).isEqualTo("survivor-disk");
      eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
      in.dr.apply(emergency(NAMESPACE, "survivor-lost", "survivor", true));
      completes(in.dr, NAMESPACE, "survivor-lost");
      assertThat(vm.status(in.dr, "{.status.virtualMachines[0].snapshots}")).contains(night.time());

      assertThat(vm.restore("--yes --at " + night.time())).contains("is running on cluster2");
      vm.assertWentBackTo(night);
    } finally {
      in.world.powerOn("cluster1");
    }
    vm.failOver(in.dr, in.primary);
    vm.assertWentBackTo(night);
    assertThat(vm.claim(in.primary)).startsWith("survivor-disk-2");
  }

  @Test
  void a_site_loss_during_the_first_sync_starts_nothing_and_leaves_the_snapshot_in_reach() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "halfway", TWO_SITES);
    Point night = vm.firstSnapshot();
    in.world.drbd().resyncRate(1);
    vm.restore("--yes --at " + night.time());
    eventually(() -> vm.claim(in.dr), "halfway-disk-2");
    in.world.powerOff("cluster1");
    try {
      eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
      in.dr.apply(emergency(NAMESPACE, "halfway-lost", "halfway", true));
      eventually(
          () -> in.dr.field("failover", "halfway-lost", NAMESPACE, "{.status.phase}"), "Failed");
      assertThat(vm.guest(in.dr)).isEmpty();

      assertThat(vm.restore("--copy-only --yes --at " + night.time()))
          .contains("on cluster2 to ", "Restored root into PVC")
          .doesNotContain("--switch-to");
    } finally {
      in.world.drbd().resyncRate(200L << 20);
      in.world.powerOn("cluster1");
    }
    vm.failOver(in.primary, in.dr);
    vm.assertWentBackTo(night);
  }

  @Test
  void a_vm_whose_site_is_lost_during_a_resync_starts_from_its_snapshot_and_fails_back() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "resync", TWO_SITES);
    Point night = vm.firstSnapshot();
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    vm.loseSiteDuringResync();
    try {
      eventually(
          () -> pgctl.type("status").text(), "pgctl restore resync -n production --at latest");
      assertThat(pgctl.type(vm.command("--at latest --yes")).text())
          .contains("--yes --force", "cluster1 is off");
      assertThat(in.dr.ok("get", "pvc", "-n", NAMESPACE)).doesNotContain("resync-disk-2");

      in.dr.apply(
          """
          apiVersion: siterecovery.trilio.io/v1alpha1
          kind: Failover
          metadata: {name: forged, namespace: production}
          spec:
            {protectionGroup: resync, targetCluster: dr, failoverType: emergency, force: true,
             fromSnapshot: {virtualMachine: resync, time: "%s", disks: [{pvc: resync-disk, restored: other}]}}
          """
              .formatted(night.time()));
      eventually(
          () -> in.dr.field("failover", "forged", NAMESPACE, "{.status.message}"),
          "PVC other has no volume that was restored from PVC resync-disk");
      in.dr.ok("delete", "failover", "forged", "-n", NAMESPACE);

      assertThat(vm.restore("--at latest --yes --force").replaceAll("\\s+", " "))
          .contains("VM resync is recovered on cluster2", "the writes since the snapshot of");
      vm.assertWentBackTo(night);
    } finally {
      in.world.drbd().resyncRate(200L << 20);
      in.world.powerOn("cluster1");
    }
    vm.awaitReady(in.dr);
    assertThat(vm.guest(in.primary)).isEmpty();
    assertThat(in.primary.field("pvc", "resync-disk", NAMESPACE, "{.status.phase}"))
        .isEqualTo("Bound");
    vm.failOver(in.dr, in.primary);
    vm.assertWentBackTo(night);
    assertThat(
            in.quorum.ok(
                "get",
                "failovers",
                "-n",
                "dr-prod",
                "-o",
                "jsonpath={.items[?(@.spec.fromSnapshot)].status.dataLoss.verdict}"))
        .contains("Unknown")
        .doesNotContain("NoLoss");
  }

  @Test
  void a_vm_is_restored_twice_and_goes_back_to_its_first_disk() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "twice", TWO_SITES);
    Point night = vm.firstSnapshot();
    String first = vm.restore("--yes --at " + night.time());
    String firstCopy = vm.claim(in.primary);
    vm.awaitReady(in.primary);
    vm.snapshot(in.primary, "twice-manual");
    assertThat(vm.restore("--list").lines().filter(line -> line.endsWith("Ready"))).hasSize(2);

    vm.restore("--yes --at " + night.time());
    vm.assertWentBackTo(night, night);
    assertThat(vm.claim(in.primary)).isNotEqualTo(firstCopy).hasSameSizeAs(firstCopy);

    String back =
        first.replaceFirst(
            "(?s).*To go back: pgctl restore twice -n production (\\S+ \\S+).*", "$1");
    vm.restore(back + " --yes");
    assertThat(vm.claim(in.primary)).isEqualTo("twice-disk");
    assertThat(vm.wentBackTo().getLast())
        .as("the first disk has kept its later writes")
        .isGreaterThan(night.after());
    assertThat(vm.restore(back)).contains("already has these disks");

    vm.restore("--yes --at " + night.time());
    assertThat(vm.claim(in.primary))
        .as("a copy that was written to is not reused")
        .isNotEqualTo(firstCopy);
    assertThat(vm.wentBackTo().getLast()).isBetween(night.before(), night.after());
    vm.awaitReady(in.primary);
  }

  @Test
  void a_copy_leaves_the_vm_running_and_nothing_happens_without_consent() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "copied", TWO_SITES);
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    assertThat(pgctl.type(vm.command("--at latest")).text())
        .contains("has no snapshots", "spec.snapshots");
    vm.firstSnapshot();
    String guest = vm.guest(in.primary);
    assertThat(pgctl.type(vm.command("--at latest")).text())
        .contains("nothing was changed", "--yes");
    assertThat(copies(vm)).isEmpty();

    assertThat(pgctl.confirm(vm.command("--at latest --copy-only")).text())
        .contains("Restored root into PVC copied-disk-2", "--switch-to root=copied-disk-2");
    assertThat(copies(vm)).hasSize(1);
    assertThat(vm.guest(in.primary)).isEqualTo(guest);
    assertThat(vm.claim(in.primary)).isEqualTo("copied-disk");
  }

  @Test
  void an_interrupted_restore_continues_from_each_step() throws Exception {
    SnapshottedVm vm = SnapshottedVm.protect(in, "killed", TWO_SITES);
    Point night = vm.firstSnapshot();
    String command = vm.command("--yes --at " + night.time());
    String guest = vm.guest(in.primary);
    long before = restoredResources();
    interruptEachCreation("cluster1", command);
    assertThat(vm.guest(in.primary)).as("the VM is untouched so far").isEqualTo(guest);

    Process stopping = startAndHoldAtStop(vm, command);
    stopping.destroyForcibly().waitFor();
    in.primary.ok("annotate", "vmi", "killed", "-n", NAMESPACE, WorkloadPlayers.HANGS + "-");
    eventually(
        () -> vm.status(in.primary, "{.status.virtualMachines[0].state} {.status.findings}"),
        "Stopped",
        "stopped by pgctl restore");
    assertThat(vm.guest(in.primary)).isEmpty();

    vm.restore("--yes --at " + night.time());
    vm.assertWentBackTo(night);
    assertThat(copies(vm)).hasSize(1);
    assertThat(restoredResources()).isEqualTo(before + 1);

    // After the last call to LINSTOR, the copy counts as used, and the next run makes another one.
    killAt(call -> call.matches(CHANGES_PROPERTIES) && vm.guest(in.primary).isEmpty(), command);
    vm.restore("--yes --at " + night.time());
    vm.assertWentBackTo(night, night);
    vm.awaitReady(in.primary);
  }

  @Test
  void an_interrupted_start_from_a_snapshot_continues_from_each_step() throws Exception {
    SnapshottedVm vm = SnapshottedVm.protect(in, "stranded", TWO_SITES);
    Point night = vm.firstSnapshot();
    String command = vm.command("--at latest --yes --force");
    long before = restoredResources();
    vm.loseSiteDuringResync();
    try {
      eventually(() -> new PgctlPrompt(in.world).type("status").text(), "pgctl restore stranded");
      interruptEachCreation("cluster2", command);
      assertThat(vm.claim(in.dr)).isEqualTo("stranded-disk");
      assertThat(vm.guest(in.dr)).isEmpty();

      // The second change marks the copy as used, so the next run makes another one.
      AtomicInteger changes = new AtomicInteger();
      killAt(call -> call.matches(CHANGES_PROPERTIES) && changes.incrementAndGet() == 2, command);
      assertThat(vm.claim(in.dr)).isEqualTo("stranded-disk");

      Process pgctl = new PgctlPrompt(in.world).start(command);
      await().atMost(TIMEOUT).until(() -> !startsFromSnapshot("stranded").isBlank());
      pgctl.destroyForcibly().waitFor();
      eventually(() -> startsFromSnapshot("stranded"), "Completed");
      vm.assertWentBackTo(night);
      assertThat(restoredResources()).isEqualTo(before + 2);
    } finally {
      in.world.drbd().resyncRate(200L << 20);
      in.world.powerOn("cluster1");
    }
    vm.awaitReady(in.dr);
    assertThat(vm.guest(in.primary)).isEmpty();
  }

  @Test
  void a_failover_in_the_middle_wins_and_the_restore_is_repeated_at_the_other_site()
      throws Exception {
    SnapshottedVm vm = SnapshottedVm.protect(in, "overtaken", TWO_SITES);
    Point night = vm.firstSnapshot();
    Process restore = startAndHoldAtStop(vm, vm.command("--yes --at " + night.time()));
    in.primary.apply(failover(CANONICAL, NAMESPACE, "overtakes", "overtaken", "dr"));

    assertThat(new String(restore.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("the disks were not switched");
    assertThat(restore.waitFor()).isEqualTo(1);
    assertThat(new PgctlPrompt(in.world).type(vm.command("--yes --at latest")).text())
        .contains("is failing over");
    in.primary.ok("annotate", "vmi", "overtaken", "-n", NAMESPACE, WorkloadPlayers.HANGS + "-");
    completes(in.primary, NAMESPACE, "overtakes");
    vm.assertWentBackTo();

    vm.restore("--yes --at " + night.time());
    vm.failOver(in.dr, in.primary);
    vm.assertWentBackTo(night);
  }

  @Test
  void an_emergency_failover_abandons_a_snapshot_and_resumes_the_writes_that_it_has_paused() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "hurried", TWO_SITES);
    in.world.linstor().fault(InjectedFault.DIES_HALFWAY);
    vm.schedule("0 0 29 2 *", 7);
    await().atMost(TIMEOUT).until(() -> !in.world.linstor().suspended().isEmpty());
    assertThat(in.primary.field("vm", "hurried", NAMESPACE, "{.status.snapshotInProgress}"))
        .isNotEmpty();

    in.dr.apply(emergency(NAMESPACE, "hurries", "hurried", true));
    completes(in.dr, NAMESPACE, "hurries");
    vm.assertWentBackTo();
    assertThat(vm.snapshots(in.primary)).isEmpty();
    assertThat(in.primary.ok("get", "events", "-n", NAMESPACE))
        .contains("kept a failover from stopping its VM");
    eventually(() -> vm.condition(in.dr, "SnapshotsCurrent"), "Current");
    assertThat(vm.snapshots(in.dr)).hasSize(1);
  }

  @Test
  void a_site_is_lost_in_the_middle_of_a_snapshot() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "cut", TWO_SITES);
    in.world.linstor().fault(InjectedFault.DIES_HALFWAY);
    vm.schedule("0 0 29 2 *", 7);
    await().atMost(TIMEOUT).until(() -> !in.world.linstor().suspended().isEmpty());
    in.world.powerOff("cluster1");
    try {
      eventually(() -> in.quorum.field("pz", "prod", "dr-prod", "{.status.verdicts}"), "SiteDown");
      in.dr.apply(emergency(NAMESPACE, "cut-off", "cut", true));
      completes(in.dr, NAMESPACE, "cut-off");
      vm.assertWentBackTo();
    } finally {
      in.world.powerOn("cluster1");
    }
    vm.failOver(in.dr, in.primary);
  }

  @Test
  void a_full_pool_and_an_empty_snapshot_are_findings_and_old_snapshots_go() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "kept", TWO_SITES);
    Callable<String> findings = () -> new PgctlPrompt(in.world).type("status").text();
    in.world.linstor().setFreePercent(5);
    vm.schedule("* * * * *", 1);
    eventually(findings, "production/kept", "less than 10% free");
    assertThat(vm.snapshots(in.primary)).isEmpty();

    in.primary.ok("delete", "volumesnapshotclass", "linstor-csi-snapshot-class");
    in.world.linstor().setFreePercent(100);
    try {
      eventually(findings, "KubeVirt saved 0 of 1 disk");
      assertThat(vm.status(in.primary, "{.status.lastSnapshot}")).isEmpty();
    } finally {
      in.primary.ok("apply", "-f", "../deploy/linstor/snapshot-class.yaml");
    }
    eventually(() -> vm.condition(in.primary, "SnapshotsCurrent"), "Current");
    List<String> first =
        await().atMost(TIMEOUT).until(() -> vm.snapshots(in.primary), all -> all.size() == 1);
    await()
        .atMost(TIMEOUT)
        .until(() -> vm.snapshots(in.primary), all -> all.size() == 1 && !all.equals(first));
    in.primary.ok(
        "patch",
        "pg",
        "kept",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\":{\"snapshots\":null}}");
    assertThat(vm.restore("--list").lines().filter(line -> line.endsWith("Ready"))).hasSize(1);
  }

  @Test
  void a_group_that_was_started_elsewhere_without_the_control_plane_is_refused() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "frozen", TWO_SITES);
    vm.firstSnapshot();
    in.dr.ok(
        "annotate",
        "--overwrite",
        "vm",
        "frozen",
        "-n",
        NAMESPACE,
        "siterecovery.trilio.io/claim=prod/production.frozen/101/0");

    assertThat(new PgctlPrompt(in.world).type(vm.command("--at latest --yes")).text())
        .contains("group production/frozen is frozen");
    assertThat(copies(vm)).isEmpty();
  }

  @Test
  void references_that_a_tenant_can_write_reach_no_other_namespace() {
    in.world.addVm("default", "payroll", DiskLayout.parse(TWO_SITES));
    eventually(() -> phase(in.primary, "default", "payroll"), "Running");
    in.primary.apply(
        """
        apiVersion: snapshot.kubevirt.io/v1beta1
        kind: VirtualMachineSnapshot
        metadata: {name: payroll, namespace: default}
        spec: {source: {apiGroup: kubevirt.io, kind: VirtualMachine, name: payroll}}
        """);
    eventually(
        () -> in.primary.field("vmsnapshot", "payroll", "default", "{.status.phase}"), "Succeeded");
    String foreign = in.primary.field("pvc", "payroll-disk", "default", "{.spec.volumeName}");
    SnapshottedVm vm = SnapshottedVm.protect(in, "nosy", TWO_SITES);
    in.primary.apply(
        """
        apiVersion: snapshot.kubevirt.io/v1beta1
        kind: VirtualMachineSnapshotContent
        metadata: {name: forged, namespace: production}
        spec:
          source: {virtualMachine: {metadata: {name: nosy}}}
          volumeBackups: [{volumeName: root, persistentVolumeClaim: {spec: {volumeName: %1$s}}}]
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: forged, namespace: production}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, volumeName: %1$s}
        """
            .formatted(foreign));
    assertThat(vm.restore("--list")).contains("has no snapshots");
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    assertThat(pgctl.type(vm.command("--switch-to root=forged --yes")).text())
        .contains("PVC forged is not bound");

    // The same object does lead to a volume that LINSTOR knows to be the namespace's own.
    in.world.drbd().linstor().createdFor(foreign, NAMESPACE, "before-a-kubevirt-restore");
    assertThat(vm.restore("--list")).contains("1/1");

    String own = in.primary.field("pvc", "nosy-disk", NAMESPACE, "{.spec.volumeName}");
    in.world.drbd().linstor().createdFor(own, "default", "payroll-disk");
    assertThat(pgctl.type(vm.command("--list")).text())
        .contains("was created for PVC default/payroll-disk");
  }

  private Process startAndHoldAtStop(SnapshottedVm vm, String command) throws IOException {
    in.primary.ok("annotate", "vmi", vm.name(), "-n", NAMESPACE, WorkloadPlayers.HANGS + "=yes");
    Process restore = new PgctlPrompt(in.world).start(command);
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                !in.primary
                    .field("vmi", vm.name(), NAMESPACE, "{.metadata.deletionTimestamp}")
                    .isEmpty());
    return restore;
  }

  private void interruptEachCreation(String site, String command) throws Exception {
    for (String call :
        List.of(
            "POST resource-definitions",
            "POST .*/snapshot-restore-volume-definition/.*",
            "POST .*/snapshot-restore-resource/.*",
            CHANGES_PROPERTIES)) {
      killAfter(call, command);
    }
    for (String kind : List.of("persistentvolumes", "persistentvolumeclaims")) {
      try (var _ =
          in.world
              .apiServer(site)
              .faults()
              .add(new Faults.Match("create", kind), new Fault.TimeoutAfter())) {
        assertThat(new PgctlPrompt(in.world).type(command).code()).isEqualTo(1);
      }
    }
  }

  private void killAfter(String call, String command) throws Exception {
    killAt(made -> made.matches(call), command);
  }

  /** LINSTOR has carried the call out, and pgctl never gets the response. */
  private void killAt(Predicate<String> call, String command) throws Exception {
    CompletableFuture<Process> pgctl = new CompletableFuture<>();
    in.world
        .linstor()
        .setListener(
            (stage, made) -> {
              if (stage == Stage.DONE && call.test(made)) {
                pgctl.join().destroyForcibly().onExit().join();
              }
            });
    pgctl.complete(new PgctlPrompt(in.world).start(command));
    assertThat(pgctl.join().waitFor()).as("pgctl was killed").isEqualTo(137);
    in.world.linstor().setListener((_, _) -> {});
  }

  /** The phases of the VM's Failovers from a snapshot, other than dry runs. */
  private String startsFromSnapshot(String vm) {
    String path =
        "jsonpath={range .items[?(@.spec.fromSnapshot.virtualMachine==\"%s\")]}{.spec.dryRun} {.status.phase}{\"\\n\"}{end}"
            .formatted(vm);
    return in.dr
        .ok("get", "failovers", "-n", NAMESPACE, "-o", path)
        .lines()
        .filter(line -> !line.startsWith("true"))
        .collect(Collectors.joining());
  }

  private long restoredResources() {
    return in.world.drbd().resources().names().stream()
        .filter(name -> name.startsWith("restored-"))
        .count();
  }

  private List<String> copies(SnapshottedVm vm) {
    return in.primary
        .ok(
            "get",
            "pvc",
            "-n",
            NAMESPACE,
            "-o",
            "name",
            "-l",
            "siterecovery.trilio.io/restored-from=" + vm.name() + "-disk")
        .lines()
        .toList();
  }
}
