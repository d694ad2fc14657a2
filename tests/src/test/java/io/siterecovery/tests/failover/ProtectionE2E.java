package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.ProtectedVms.NAMESPACE;
import static io.siterecovery.tests.failover.ProtectedVms.QUORUM;
import static io.siterecovery.tests.failover.ProtectedVms.alias;
import static io.siterecovery.tests.failover.ProtectedVms.claim;
import static io.siterecovery.tests.failover.ProtectedVms.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.ProtectionManifests;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A VM on ordinary disks is replicated by the DRBD Operator. Its guest never loses a write. */
@Tag("drbd-operator")
class ProtectionE2E {

  private static final String PREFLIGHT = "has not passed its preflight";

  private static final String[] STEPS = {
    "get",
    "protect",
    "-n",
    QUORUM,
    "-w",
    "-o",
    "jsonpath={.metadata.name} {.status.step}{\"\\n\"}",
    "-v=6"
  };

  private static final String TEST =
      """
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: TestFailover
      metadata:
        name: validate-ledger
        namespace: ledger
      spec:
        protectionGroupRef:
          name: ledger
        snapshotClassName: linstor-csi-snapshot-class
      """;

  private static final String BACKUP =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: backup, namespace: ledger}
      spec:
        containers: [{name: backup, image: backup}]
        volumes: [{name: disk, persistentVolumeClaim: {claimName: shared-disk}}]
      """;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart();

  @Test
  void no_write_is_lost_although_the_control_plane_dies_while_a_vm_is_stopped(FailoverWorld in) {
    ProtectedVms vms = ProtectedVms.start(in, "web-server", "database");
    in.quorum.apply(request("nobody"));
    in.quorum.ok(
        "wait", "--for=jsonpath={.status.phase}=Failed", "protect/protect-nobody", "-n", QUORUM);
    assertThat(in.quorum.ok("get", "protect", "protect-nobody", "-n", QUORUM, "-o", "wide"))
        .contains("VM nobody does not exist in namespace ledger on cluster1");

    try (Kubectl.Printing steps = in.quorum.start(STEPS)) {
      steps.until(".*watch=true.*200 OK.*", FailoverWorld.TIMEOUT);
      in.quorum.apply(request("web-server") + "---\n" + alias(request("database")));
      steps.until(".*CuttingOver", FailoverWorld.TIMEOUT);
      FailoverWorld.signal("KILL", in.world.controlPlanePid());
      vms.operator().silent(true);
      vms.operator().silent(false);
    }
    for (String vm : List.of("web-server", "database")) {
      vms.reaches(vm, "Protected");
      assertThat(claim(in.primary, vm)).isEqualTo(vm + "-disk-drbd");
    }
    Kubectl.Answer again = new PgctlPrompt(in.world).type("protect web-server -n ledger");
    assertThat(again.code()).as(again.text()).isZero();
    assertThat(vms.lost()).isEmpty();

    in.quorum.ok("delete", "protect", "protect-database", "-n", QUORUM, "--wait=false");
    in.primary.apply(group(CANONICAL, NAMESPACE, "ledger", "web-server"));
    healthy(in.primary, NAMESPACE, "ledger");
    copiesHaveAllWrites(vms);
    for (String target : List.of("cluster2", "cluster1")) {
      in.quorum.apply(failover(CANONICAL, QUORUM, "to-" + target, "ledger", target));
      completes(in.quorum, QUORUM, "to-" + target);
    }

    in.quorum.ok("wait", "--for=delete", "protect/protect-database", "-n", QUORUM);
    assertThat(claim(in.primary, "database")).isEqualTo("database-disk");
    assertThat(in.dr.ok("get", "drbdvolumes", "-n", NAMESPACE, "-o", "name"))
        .contains("web-server-disk")
        .doesNotContain("database-disk");
    in.primary.ok(
        "wait", "--for=jsonpath={.status.phase}=Running", "vmi/database", "-n", NAMESPACE);
    assertThat(in.dr.ok("get", "pvc", "-n", NAMESPACE, "-o", "name"))
        .contains("database-disk-backing")
        .doesNotContain("database-disk-drbd");
    assertThat(vms.writes().of("ledger/database")).isPositive();
    assertThat(vms.lost()).isEmpty();
  }

  /** The storage of the other cluster takes a snapshot below DRBD; production goes on. */
  private static void copiesHaveAllWrites(ProtectedVms vms) {
    FailoverWorld in = vms.in();
    String guest = vms.guest("web-server");
    long before = vms.writes().of("ledger/web-server");
    in.dr.apply(TEST);
    in.dr.run(
        "wait",
        "--for=jsonpath={.status.result}",
        "tfo/validate-ledger",
        "-n",
        NAMESPACE,
        "--timeout=280s");
    assertThat(in.dr.field("tfo", "validate-ledger", NAMESPACE, "{.status.phase}: {.status}"))
        .startsWith("Succeeded:");
    assertThat(vms.writes().of("dr-test-isolated/web-server")).isGreaterThanOrEqualTo(before);
    assertThat(vms.guest("web-server")).isEqualTo(guest);
    in.dr.ok("delete", "tfo", "validate-ledger", "-n", NAMESPACE, "--timeout=60s");
    assertThat(in.dr.ok("get", "volumesnapshots,volumesnapshotcontents,pvc", "-A"))
        .doesNotContain("tf-", "dr-test");
    Kubectl.Answer earlier = new PgctlPrompt(in.world).type("test ledger -n ledger --at latest");
    assertThat(earlier.code()).isEqualTo(1);
    assertThat(earlier.text().replaceAll("\\s+", " "))
        .contains("DRBD Operator's disks have no earlier snapshots", "pgctl test ledger -n ledger");
  }

  @Test
  void a_vm_keeps_running_while_another_pod_would_write_below_drbd(FailoverWorld in) {
    ProtectedVms vms = ProtectedVms.start(in, "shared");
    String guest = vms.guest("shared");
    in.primary.apply(BACKUP);
    in.quorum.apply(request("shared"));

    await()
        .atMost(FailoverWorld.TIMEOUT)
        .until(
            () -> vms.message("shared"),
            text -> text.contains("ledger/backup") || !vms.guest("shared").equals(guest));
    assertThat(vms.message("shared")).contains("the pod ledger/backup on cluster1 has finished");

    in.primary.ok("delete", "pod", "backup", "-n", NAMESPACE);
    vms.reaches("shared", "Protected");
    vms.unprotect("shared");
  }

  /** Git applies a deployment and its requests together. */
  @Test
  void a_request_waits_until_its_deployment_has_passed_the_preflight(FailoverWorld in) {
    ProtectedVms vms = ProtectedVms.start(in, "early");
    String guest = vms.guest("early");
    try {
      showPhase(in, "Observing");
      // The control plane has one watch for each kind, so wait until it has seen the phase.
      in.primary.apply(group(CANONICAL, NAMESPACE, "early", "early"));
      await()
          .atMost(FailoverWorld.TIMEOUT)
          .until(() -> in.primary.field("pg", "early", NAMESPACE, "{.status}").contains(PREFLIGHT));
      in.primary.ok("delete", "pg", "early", "-n", NAMESPACE);

      in.quorum.apply(request("early"));
      String status = "{.status.phase}: {.status.message}";
      await()
          .atMost(FailoverWorld.TIMEOUT)
          .until(
              () -> in.quorum.field("protect", "protect-early", QUORUM, status),
              text -> text.contains(PREFLIGHT) || text.startsWith("Protected"));
      assertThat(in.quorum.field("protect", "protect-early", QUORUM, status))
          .startsWith("Validating")
          .contains(PREFLIGHT);
      assertThat(in.quorum.ok("get", "dv", "-n", QUORUM, "-o", "name")).doesNotContain("early");
      assertThat(vms.guest("early")).isEqualTo(guest);
    } finally {
      showPhase(in, "Active");
    }
    vms.reaches("early", "Protected");
  }

  /** This world has no tenant-manager. */
  private static void showPhase(FailoverWorld in, String phase) {
    String patch = "{\"status\": {\"phase\": \"%s\"}}".formatted(phase);
    in.quorum.ok(
        "patch", "pz/operator", "-n", QUORUM, "--subresource=status", "--type=merge", "-p", patch);
  }

  @Test
  void a_disk_outlives_its_old_vm_and_is_protected_again_at_the_dr_site(FailoverWorld in) {
    ProtectedVms vms = ProtectedVms.start(in, "erp", "crm");
    vms.protect("erp", "crm");
    String owner =
        """
        {"metadata": {"ownerReferences": [
          {"apiVersion": "kubevirt.io/v1", "kind": "VirtualMachine", "name": "erp", "uid": "%s"}]}}\
        """
            .formatted(in.primary.field("vm", "erp", NAMESPACE, "{.metadata.uid}"));
    in.primary.ok("patch", "pvc", "erp-disk", "-n", NAMESPACE, "--type=merge", "-p", owner);
    in.primary.ok(
        "wait",
        "--for=jsonpath={.metadata.ownerReferences[1].kind}=Namespace",
        "pvc/erp-disk",
        "-n",
        NAMESPACE);
    in.primary.apply(group(CANONICAL, NAMESPACE, "erp", "erp", "crm"));
    healthy(in.primary, NAMESPACE, "erp");
    in.quorum.apply(failover(CANONICAL, QUORUM, "erp-out", "erp", "cluster2"));
    completes(in.quorum, QUORUM, "erp-out");

    in.primary.apply(group(CANONICAL, NAMESPACE, "erp", "crm"));
    in.primary.ok("delete", "vm", "erp", "-n", NAMESPACE);
    vms.unprotect("erp");
    assertThat(in.primary.field("pvc", "erp-disk", NAMESPACE, "{.metadata}"))
        .doesNotContain("deletionTimestamp", "ownerReferences");

    vms.runs(in.dr, "erp");
    Kubectl.Answer again = new PgctlPrompt(in.world).type("protect erp -n ledger");
    assertThat(again.code()).as(again.text()).isZero();
    assertThat(claim(in.dr, "erp")).isEqualTo("erp-disk-backing-drbd");
    assertThat(vms.lost()).isEmpty();
  }

  /** Another vendor's operator, which knows only the contract of the last release. */
  @Test
  void volumes_of_an_operator_that_copies_keep_working_beside_ours(FailoverWorld in) {
    ProtectedVms vms = ProtectedVms.start(in, "archive");
    in.quorum.apply(ProtectionManifests.policy(QUORUM));
    vms.operator().copying(true);
    try {
      vms.protect("archive");
    } finally {
      vms.operator().copying(false);
    }
    vms.unprotect("archive");
    assertThat(claim(in.primary, "archive")).isEqualTo("archive-disk-backing");
    vms.runs(in.primary, "archive");
    assertThat(vms.lost()).isEmpty();
  }

  /** The status names the missing space, and the VM continues. */
  @Test
  void a_full_storage_pool_is_named_and_the_copy_goes_on_when_it_has_room(FailoverWorld in) {
    ProtectedVms vms = ProtectedVms.start(in, "wiki");
    String guest = vms.guest("wiki");
    vms.operator().noSpace("cluster2", true);
    in.quorum.apply(request("wiki"));
    vms.reaches("wiki", "Failed");
    assertThat(vms.message("wiki"))
        .contains("DRBDVolume wiki-disk on cluster2: no space left")
        .contains("freeing space", "The VM is not affected");
    assertThat(vms.guest("wiki")).isEqualTo(guest);
    String best = in.dr.field("dv", "wiki-disk", NAMESPACE, "{.spec.nodes[0]}");
    vms.operator().noSpace("cluster2", false);
    vms.reaches("wiki", "Protected");
    assertThat(in.dr.field("dv", "wiki-disk", NAMESPACE, "{.status.nodeName}")).isEqualTo(best);
    assertThat(vms.lost()).isEmpty();
  }
}
