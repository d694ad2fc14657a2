package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.tests.failover.SnapshottedVm.Point;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code pgctl restore}, checked against what the guests have written. */
@Tag("restore")
class RestoreE2E {

  private static final String TWO_SITES = "no-quorum";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = new SharedWorld<>(SnapshottedVm.WORLD).spoiling();

  private final FailoverWorld in;

  RestoreE2E(FailoverWorld shared) {
    in = shared;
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
    assertThat(vm.restore("--list"))
        .containsPattern("Z +\\d+s +1/1 +Ready +cluster1,cluster2 +not frozen");

    assertThat(vm.restore("--yes --at " + night.time()))
        .contains("is running on cluster1", "--switch-to root=" + vm.name() + "-disk");
    vm.assertWentBackTo(night);

    vm.failOver(in.primary, in.dr);
    vm.assertWentBackTo(night);
    assertThat(vm.claim(in.dr)).startsWith(vm.name() + "-disk-2");
  }

  @Test
  void a_vm_is_restored_twice_and_goes_back_to_its_first_disk() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "twice", TWO_SITES);
    Point night = vm.firstSnapshot();
    String first = vm.restore("--yes --at " + night.time());
    String firstCopy = vm.claim(in.primary);
    vm.awaitReady(in.primary);
    vm.snapshot(in.primary, "twice-manual");
    assertThat(vm.restore("--list").lines().filter(line -> line.contains(" Ready "))).hasSize(2);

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
    assertThat(vm.copies()).isEmpty();

    assertThat(pgctl.confirm(vm.command("--at latest --copy-only")).text())
        .contains("Restored root into PVC copied-disk-2", "--switch-to root=copied-disk-2");
    assertThat(vm.copies()).hasSize(1);
    assertThat(vm.guest(in.primary)).isEqualTo(guest);
    assertThat(vm.claim(in.primary)).isEqualTo("copied-disk");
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
    assertThat(vm.copies()).isEmpty();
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
}
