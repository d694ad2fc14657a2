package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.kubernetes.faults.Fault;
import io.siterecovery.sandbox.kubernetes.faults.Faults;
import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.tests.failover.SnapshottedVm.Point;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What becomes of restored disks, and of the disks that they have replaced. */
@Tag("after-restore")
class AfterRestoreE2E {

  private static final String TWO_SITES = "no-quorum";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = new SharedWorld<>(SnapshottedVm.WORLD);

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;

  AfterRestoreE2E(FailoverWorld shared) {
    in = shared;
    pgctl = new PgctlPrompt(in.world);
  }

  @Test
  void a_copy_that_is_attached_to_another_vm_is_replicated_and_fails_over() {
    SnapshottedVm files = SnapshottedVm.protect(in, "files", TWO_SITES);
    SnapshottedVm desk = SnapshottedVm.protect(in, "desk", TWO_SITES);
    files.firstSnapshot();
    files.restore("--at latest --copy-only --yes");
    String copy = files.copies().getFirst().replaceFirst(".*/", "");
    assertThat(events(in.primary, "DisksCopied")).contains("to PVC " + copy, "the snapshot of 2");

    editVolumes(
        desk,
        "{\"op\":\"add\",\"path\":\"/spec/template/spec/volumes/-\",\"value\":{\"name\":\"old\",\"persistentVolumeClaim\":{\"claimName\":\"%s\"}}}"
            .formatted(copy));
    eventually(() -> in.dr.field("vm", "desk", NAMESPACE, "{.spec..claimName}"), copy);
    desk.failOver(in.primary, in.dr);
  }

  @Test
  void the_snapshots_of_a_restored_disk_outlast_the_way_back_and_a_failover() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "undone", TWO_SITES);
    Point night = vm.firstSnapshot();
    vm.restore("--yes --at " + night.time());
    String restored = vm.claim(in.primary);
    assertThat(events(in.primary, "DisksRestored"))
        .containsPattern("User \\S+ restored the VM: disk root from PVC undone-disk to PVC")
        .contains(restored + ", with the snapshot of 2");
    vm.awaitReady(in.primary);
    vm.snapshot(in.primary, "undone-later");

    useDisk(vm, "undone-disk");
    eventually(() -> vm.condition(in.primary, "Synced"), "put " + restored + " back in the spec");
    useDisk(vm, restored);

    try (var _ =
        in.world
            .apiServer("cluster1")
            .faults()
            .add(new Faults.Match("create", "events"), new Fault.Refusal(500))) {
      assertThat(vm.restore("--switch-to root=undone-disk --yes").replaceAll("\\s+", " "))
          .contains("No Event records this", "switched the disks of the VM", "is running");
    }
    // Only LINSTOR is left to link that snapshot to the VM.
    in.primary.ok(
        "delete",
        "vmsnapshotcontent",
        "vmsnapshot-content-"
            + in.primary.field("vmsnapshot", "undone-later", NAMESPACE, "{.metadata.uid}"),
        "-n",
        NAMESPACE);
    vm.failOver(in.primary, in.dr);

    assertThat(vm.restore("--list").lines().filter(line -> line.contains(" Ready ")))
        .satisfiesExactly(
            later -> assertThat(later).endsWith("unknown"),
            first -> assertThat(first).endsWith("not frozen"));
    vm.restore("--at latest --yes");
    assertThat(vm.wentBackTo().getLast()).isGreaterThanOrEqualTo(night.before());
    vm.awaitReady(in.dr);
  }

  @Test
  void all_that_a_retired_vm_and_an_abandoned_restore_leave_is_listed_and_can_be_freed()
      throws Exception {
    List<String> before = List.copyOf(in.world.drbd().resources().names());
    SnapshottedVm vm = SnapshottedVm.protect(in, "retired", TWO_SITES);
    vm.firstSnapshot();
    vm.restore("--at latest --yes");
    vm.awaitReady(in.primary);
    await().atMost(TIMEOUT).until(this::unusedDisks, lines -> lines.size() == 1);
    assertThat(unusedDisks().getFirst()).startsWith("To free production/retired-disk, run");
    vm.restore("--at latest --copy-only --yes");
    abandon(vm.command("--at latest --copy-only --yes"));

    in.primary.ok("delete", "pg", "retired", "-n", NAMESPACE);
    await()
        .atMost(TIMEOUT)
        .until(() -> in.dr.run("get", "vm", "retired", "-n", NAMESPACE).code() != 0);
    in.primary.ok("delete", "vm", "retired", "-n", NAMESPACE);
    await().atMost(TIMEOUT).until(this::unusedDisks, lines -> lines.size() == 4).forEach(this::run);

    await().atMost(TIMEOUT).until(this::unusedDisks, List::isEmpty);
    await().atMost(TIMEOUT).until(() -> before.containsAll(in.world.drbd().resources().names()));
    for (Kubectl site : List.of(in.primary, in.dr)) {
      await()
          .atMost(TIMEOUT)
          .until(() -> site.ok("get", "pv,pvc", "-A"), all -> !all.contains("retired-disk"));
    }
  }

  @Test
  void a_disk_from_before_its_class_forced_syncs_is_reported_until_it_is_marked() {
    in.world.addVm(NAMESPACE, "older", DiskLayout.parse(TWO_SITES));
    String resource = in.primary.field("pvc", "older-disk", NAMESPACE, "{.spec.volumeName}");
    in.world.drbd().linstor().createdWithoutForcedSync(resource);
    SnapshottedVm vm = new SnapshottedVm(in, "older").protect();
    eventually(
        () -> vm.status(in.primary, "{.status.findings}"),
        "UnsafeStorageClass",
        "PVC production/older-disk can come back empty");

    String nodes = in.dr.ok("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}").strip();
    shell(
        """
        PATH=%s/%s:$PATH
        linstor controller set-property DrbdOptions/ForceInitialSync true
        for node in %s; do
          linstor resource create $node %s --drbd-diskless && linstor resource delete $node %4$s && break
        done
        """
            .formatted(
                in.world.kubeconfig("cluster1").resolveSibling("nodes"),
                nodes.split(" ", 2)[0],
                nodes,
                resource));
    await()
        .atMost(TIMEOUT)
        .until(() -> vm.status(in.primary, "{.status.findings}"), all -> !all.contains("Unsafe"));
  }

  /** Kills pgctl once LINSTOR has the data, and before there is a PVC. */
  private void abandon(String command) throws Exception {
    Process restore = pgctl.start(command);
    in.world
        .linstor()
        .setListener((stage, call) -> {
          if (stage == Stage.DONE && call.contains("snapshot-restore-resource")) {
            restore.destroyForcibly().onExit().join();
          }
        });
    assertThat(restore.waitFor()).isEqualTo(137);
    in.world.linstor().setListener((_, _) -> {});
  }

  private List<String> unusedDisks() {
    String details =
        "{range .status.findings[?(@.reason==\"UnusedDisks\")].details[*]}{@}{\"\\n\"}{end}";
    return in.quorum
        .field("pz", "prod", "dr-prod", details)
        .lines()
        .filter(line -> line.startsWith("To free production/retired-"))
        .toList();
  }

  /** Runs each step of a line at the site that it names. */
  private void run(String advice) {
    Pattern.compile("on (cluster\\d): (.*?)(; then |$)")
        .matcher(advice)
        .results()
        .forEach(step ->
            shell(
                "export KUBECONFIG=%s; %s"
                    .formatted(in.world.kubeconfig(step.group(1)), step.group(2))));
  }

  private void shell(String line) {
    Kubectl.Answer answer = pgctl.paste(Path.of("."), line);
    assertThat(answer.code()).as(answer.text()).isZero();
  }

  private void useDisk(SnapshottedVm vm, String claim) {
    editVolumes(
        vm,
        "{\"op\":\"replace\",\"path\":\"/spec/template/spec/volumes/0/persistentVolumeClaim/claimName\",\"value\":\"%s\"}"
            .formatted(claim));
  }

  private void editVolumes(SnapshottedVm vm, String operation) {
    in.primary.ok(
        "patch", "vm", vm.name(), "-n", NAMESPACE, "--type=json", "-p", "[" + operation + "]");
  }

  private static String events(Kubectl site, String reason) {
    return site.ok(
        "get",
        "events",
        "-n",
        NAMESPACE,
        "-o",
        "jsonpath={.items[?(@.reason==\"%s\")].message}".formatted(reason));
  }
}
