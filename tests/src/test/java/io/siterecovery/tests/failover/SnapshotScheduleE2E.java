package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.LinstorRest.InjectedFault;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.tests.failover.SnapshottedVm.Point;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a snapshot schedule meets after its first day. */
@Tag("after-restore")
@Stepwise
class SnapshotScheduleE2E {

  private static final String LAYOUT = "tiebreaker-third";
  private static final String RARELY = "0 0 29 2 *";
  private static final String AT_BOTH_SITES = "can be restored at cluster1 and cluster2";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(SnapshottedVm::world);

  private final FailoverWorld in;
  private final PgctlPrompt pgctl;

  SnapshotScheduleE2E(FailoverWorld shared) {
    in = shared;
    pgctl = new PgctlPrompt(in.world);
  }

  @Test
  @Order(1)
  void a_refused_vm_holds_up_no_other_and_an_early_thaw_is_reported() {
    SnapshottedVm crm = new SnapshottedVm(in, "crm");
    SnapshottedVm windows = new SnapshottedVm(in, "windows");
    for (SnapshottedVm vm : List.of(crm, windows)) {
      in.world.addVm(NAMESPACE, vm.name(), DiskLayout.parse(LAYOUT));
      vm.awaitRunning(in.primary);
    }
    in.primary.ok(
        "annotate",
        "vmi",
        "windows",
        "-n",
        NAMESPACE,
        WorkloadPlayers.AGENT + "=yes",
        WorkloadPlayers.THAWS_EARLY + "=yes");
    in.primary.apply(
        """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: not-crm}
        spec:
          matchConstraints:
            resourceRules:
              - {apiGroups: [snapshot.kubevirt.io], apiVersions: ["*"], operations: [CREATE], resources: [virtualmachinesnapshots]}
          validations: [{expression: "object.spec.source.name != 'crm'", message: not this VM, reason: Forbidden}]
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: not-crm}
        spec: {policyName: not-crm, validationActions: [Deny]}
        """);
    in.primary.apply(group(CANONICAL, NAMESPACE, "crm", "crm", "windows"));
    crm.awaitReady(in.primary);
    crm.firstSnapshot();

    assertThat(windows.snapshots(in.primary)).hasSize(1);
    eventually(() -> condition(crm), "no snapshot of crm has", "not this VM");
    assertThat(condition(crm)).doesNotContain("roles");

    in.primary.ok("delete", "validatingadmissionpolicybinding", "not-crm");
    eventually(() -> condition(crm), "NotFrozen:", "In windows", "QuiesceTimeout");
  }

  @Test
  @Order(2)
  void a_vm_takes_its_snapshots_to_another_group() {
    SnapshottedVm windows = new SnapshottedVm(in, "windows");
    List<String> before = windows.snapshots(in.primary);
    in.primary.apply(group(CANONICAL, NAMESPACE, "crm", "crm"));
    in.primary.apply(group(CANONICAL, NAMESPACE, "windows", "windows"));
    windows.schedule(RARELY, 7);

    eventually(() -> condition(windows), AT_BOTH_SITES, "In windows");
    assertThat(windows.snapshots(in.primary)).isEqualTo(before);
  }

  @Test
  @Order(3)
  void an_interrupted_snapshot_blocks_neither_the_next_nor_a_test() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "interrupted", LAYOUT);
    in.world.linstor().fault(InjectedFault.DIES_HALFWAY);
    vm.schedule(RARELY, 7);
    await().atMost(TIMEOUT).until(() -> !in.world.linstor().suspended().isEmpty());
    in.primary.ok("delete", "-n", NAMESPACE, vm.snapshots(in.primary).getFirst());

    eventually(() -> condition(vm), "Current:", AT_BOTH_SITES);
    Kubectl.Answer test = pgctl.type("test interrupted -n " + NAMESPACE);
    assertThat(test.code()).as(test.text()).isZero();
    String resource = in.primary.field("pvc", "interrupted-disk", NAMESPACE, "{.spec.volumeName}");
    assertThat(in.world.linstor().leftovers())
        .filteredOn(one -> one.startsWith(resource + "@snapshot-"))
        .hasSize(2);
  }

  @Test
  @Order(4)
  void a_pvc_that_is_not_bound_is_named_and_kubevirt_starts_no_snapshot() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "pending", LAYOUT);
    in.primary.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: unbound, namespace: production}
        spec: {accessModes: [ReadWriteOnce], storageClassName: none, resources: {requests: {storage: 1Gi}}}
        """);
    String addDisk =
        """
        [{"op": "add", "path": "/spec/template/spec/volumes/-",
          "value": {"name": "new", "persistentVolumeClaim": {"claimName": "unbound"}}}]\
        """;
    in.primary.ok("patch", "vm", "pending", "-n", NAMESPACE, "--type=json", "-p", addDisk);
    in.primary.apply(
        """
        apiVersion: snapshot.kubevirt.io/v1beta1
        kind: VirtualMachineSnapshot
        metadata: {name: own, namespace: production}
        spec: {failureDeadline: 3s, source: {apiGroup: kubevirt.io, kind: VirtualMachine, name: pending}}
        """);
    eventually(() -> in.primary.field("vmsnapshot", "own", NAMESPACE, "{.status.phase}"), "Failed");

    String quartz = "{\"spec\":{\"snapshots\":{\"cron\":\"0 2 * * ?\"}}}";
    assertThat(
            in.primary
                .run("patch", "pg", "pending", "-n", NAMESPACE, "--type=merge", "-p", quartz)
                .text())
        .contains("write * instead of ?");
    vm.schedule(RARELY, 7);
    eventually(() -> condition(vm), "PVC unbound of VM pending is Pending");
    assertThat(vm.snapshots(in.primary)).isEmpty();
  }

  @Test
  @Order(5)
  void a_replaced_node_is_followed_by_a_snapshot_that_both_sites_can_restore() {
    SnapshottedVm vm = SnapshottedVm.protect(in, "payroll", LAYOUT);
    Point night = vm.firstSnapshot();
    String resource = in.primary.field("pvc", "payroll-disk", NAMESPACE, "{.spec.volumeName}");
    String node =
        in.world.drbd().hasDisk("cluster2-node1", resource) ? "cluster2-node1" : "cluster2-node2";
    in.world.powerOffNode(node);
    eventually(() -> condition(vm), "Current:", "only at cluster1");

    // Keeps the stand-in from being taken before the loss has been seen.
    in.world.linstor().setFreePercent(5);
    eventually(
        () -> pgctl.type("node replace --dry-run " + node).text().replaceAll("\\s+", " "),
        "The new replicas get no snapshots");
    eventually(
        () -> pgctl.type("node replace --force --accept-loss " + node).text(),
        "Removed the lost node");
    eventually(
        () -> condition(vm),
        "NotRestorable:",
        "does not have it on any node of cluster2",
        "A new one has to wait");

    in.world.linstor().setFreePercent(100);
    eventually(() -> condition(vm), "Current:", AT_BOTH_SITES);
    assertThat(vm.snapshots(in.primary)).hasSize(2).last().asString().endsWith("-0000-1");
    assertThat(vm.status(in.dr, "{.status.virtualMachines[0].snapshots}")).contains(night.time());
  }

  private String condition(SnapshottedVm vm) {
    return vm.condition(in.primary, "SnapshotsCurrent");
  }
}
