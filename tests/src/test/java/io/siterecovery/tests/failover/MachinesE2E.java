package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** VMs with unusual disks, devices and settings. */
@Tag("essential")
class MachinesE2E {

  private static final String NAMESPACE = "default";

  private static final String DISK =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: NAME}
      spec:
        storageClassName: "CLASS"
        volumeMode: Block
        persistentVolumeReclaimPolicy: Delete
        accessModes: [ReadWriteMany]
        capacity: {storage: 1Gi}
        csi: {driver: DRIVER, volumeHandle: NAME}
        claimRef: {kind: PersistentVolumeClaim, namespace: default, name: NAME}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: NAME, namespace: default ANNOTATIONS}
      spec:
        CLAIMED
        volumeMode: Block
        accessModes: [ReadWriteMany]
        resources: {requests: {storage: 1Gi}}
        volumeName: NAME
      ---
      """;

  private static final String BESIDES =
      """
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: one-site}
      provisioner: example.com/files
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: hook, namespace: default}
      data: {h.sh: "#!/bin/sh"}
      """;

  private static final String AWAY =
      """
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: away, namespace: default}
      spec: {vmiName: placed, sendTo: {migrationID: m, connectURL: "192.0.2.1:9185"}}
      status: {phase: Succeeded}
      """;

  private static final String MACHINE =
      """
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {name: NAME, namespace: default}
      spec:
        runStrategy: Always
        template:
          metadata: {annotations: {MARKS}}
          spec:
            domain: {devices: {disks: [DISKS]}}
            volumes: [VOLUMES]
      ---
      """;

  private static final String ROOT = "{name: root, persistentVolumeClaim: {claimName: NAME}}";

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart();

  private final FailoverWorld in;

  MachinesE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void typical_disks_drives_hooks_and_run_strategies_fail_over_and_back() {
    for (String replicated : List.of("no-class", "old-class", "installed")) {
      in.world
          .drbd()
          .resources()
          .create(
              replicated,
              1 << 30,
              List.of("cluster1-node1", "cluster2-node1"),
              new Options(Protocol.C, Quorum.OFF));
    }
    String oldClass = ", annotations: {volume.beta.kubernetes.io/storage-class: linstor-geo}";
    in.primary.apply(BESIDES);
    in.primary.apply(
        disk("no-class", "", "storageClassName: \"\"", "")
            + disk("old-class", "linstor-geo", "", oldClass)
            + disk("installed", "linstor-geo", "storageClassName: linstor-geo", "")
            + disk("installer", "one-site", "storageClassName: one-site", "")
                .replace("linstor.csi.linbit.com", "example.com")
            + machine("no-class", "", ROOT)
            + machine("old-class", "", ROOT).replace("Always", "RerunOnFailure")
            + machine(
                "installed",
                "{name: cd, cdrom: {bus: sata}}, {name: root, disk: {}}",
                "{name: cd, persistentVolumeClaim: {claimName: installer}}, " + ROOT)
            + machine("no-disks", "", "{name: root, containerDisk: {image: demo}}")
                .replace(
                    "MARKS",
                    "hooks.kubevirt.io/hookSidecars: '[{\"configMap\":"
                        + " {\"name\": \"hook\"}}]'"));
    await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, "no-class").equals("Running"));
    in.primary.ok(
        "patch", "vm", "no-class", "--type=merge", "-p", "{\"spec\":{\"runStrategy\":\"Manual\"}}");
    in.primary.apply(group(CANONICAL, NAMESPACE, "kinds", "no-class", "old-class", "installed"));
    in.primary.apply(group(CANONICAL, NAMESPACE, "no-disks", "no-disks"));
    healthy(in.primary, NAMESPACE, "kinds");
    healthy(in.primary, NAMESPACE, "no-disks");
    assertThat(in.primary.ok("get", "pg", "kinds", "-o", "jsonpath={.status.warnings}"))
        .contains("VM installed: PVC installer is a CD-ROM or memory dump and is not replicated");

    move("dr");
    for (String vm : List.of("no-class", "old-class", "installed", "no-disks")) {
      assertThat(phase(in.dr, NAMESPACE, vm)).as(vm).isEqualTo("Running");
    }
    assertThat(in.dr.ok("get", "configmap", "hook", "-o", "name")).isNotEmpty();
    strategy(in.dr, "no-class", "Manual");
    assertThat(in.world.apiServer("cluster2").history())
        .as("it is started by the subresource")
        .filteredOn(write -> write.resource().equals("virtualmachines.kubevirt.io"))
        .filteredOn(write -> write.name().equals("no-class"))
        .extracting(write -> write.object().at("/spec/runStrategy").asText())
        .containsOnly("Halted", "Manual");
    strategy(in.dr, "old-class", "RerunOnFailure");
    assertThat(volumes(in.dr)).isEqualTo("root");

    move("primary");
    strategy(in.primary, "no-class", "Manual");
    assertThat(volumes(in.primary)).as("the CD is in its drive").isEqualTo("cd root");

    assertThat(policy("old-class")).isEqualTo("Retain");
    in.primary.apply(group(CANONICAL, NAMESPACE, "kinds", "no-class", "installed"));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(policy("old-class"))
                .as("as it was before the VM was protected")
                .isEqualTo("Delete"));
    assertThat(policy("installed")).isEqualTo("Retain");
  }

  /** The primary's nodes have a label that those of the other site lack. */
  @Test
  void a_vm_that_no_node_of_the_target_takes_stays_where_it_runs() {
    in.world
        .drbd()
        .resources()
        .create(
            "placed",
            1 << 30,
            List.of("cluster1-node1", "cluster2-node1"),
            new Options(Protocol.C, Quorum.OFF));
    label(in.primary, "kept=a");
    label(in.dr, "kept=b");
    in.primary.apply(
        disk("placed", "linstor-geo", "storageClassName: linstor-geo", "")
            + machine("placed", "", ROOT)
                .replace("domain:", "nodeSelector: {kept: a}\n      domain:"));
    in.primary.apply(group(CANONICAL, NAMESPACE, "placed", "placed"));
    healthy(in.primary, NAMESPACE, "placed");
    String lacking = "placed: requires a node with labels kept=a";
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(readiness()).contains(lacking));
    in.primary.apply(failover(CANONICAL, NAMESPACE, "placed-1", "placed", "dr"));
    assertThat(refusal(in.primary, NAMESPACE, "placed-1")).contains(lacking);
    assertThat(phase(in.primary, NAMESPACE, "placed")).isEqualTo("Running");

    halt("placed");
    String reported =
        "jsonpath={.items[?(@.reason=='StartedByProtectionGroup')].involvedObject.name}";
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.primary.ok("get", "events", "-o", reported))
                .as("desiredState holds for all, and the VM's owner is told")
                .contains("placed"));
    await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, "placed").equals("Running"));

    in.dr.ok("label", "nodes", "--all", "kept=a", "--overwrite");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(readiness()).startsWith("ready for a planned failover"));

    // The API server accepts the start until the control plane has restored the binding.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          migrationsOfMembers("[\"Warn\"]");
          in.primary.apply(AWAY);
        });
    migrationsOfMembers("[\"Deny\", \"Audit\"]");
    halt("placed");
    in.primary.ok("wait", "--for=condition=MigratedAway", "pg/placed", "--timeout=300s");
    assertThat(in.primary.ok("get", "vm", "placed", "-o", "jsonpath={.spec.runStrategy}"))
        .as("it runs elsewhere")
        .isEqualTo("Halted");
  }

  /** Halts a VM, as virtctl stop does, and KubeVirt after a live migration to another cluster. */
  private void halt(String vm) {
    String halted = "{\"spec\":{\"runStrategy\":\"Halted\"}}";
    in.primary.ok("patch", "vm", vm, "--type=merge", "-p", halted);
  }

  /** Labels all nodes. In a new world the Nodes appear a moment later. */
  private static void label(Kubectl cluster, String label) {
    String[] words = {"label", "nodes", "--all", label, "--overwrite"};
    await().atMost(TIMEOUT).until(() -> cluster.ok(words).lines().count() == 3);
  }

  private void migrationsOfMembers(String actions) {
    in.primary.ok(
        "patch",
        "validatingadmissionpolicybinding",
        "site-recovery-members-prod",
        "--type=merge",
        "-p",
        "{\"spec\":{\"validationActions\":" + actions + "}}");
  }

  private String policy(String volume) {
    return in.primary.ok(
        "get", "pv", volume, "-o", "jsonpath={.spec.persistentVolumeReclaimPolicy}");
  }

  private String readiness() {
    return in.primary.ok(
        "get",
        "pg",
        "placed",
        "-o",
        "jsonpath={.status.conditions[?(@.type=='ReadyForFailover')].message}");
  }

  private void move(String target) {
    for (String group : List.of("kinds", "no-disks")) {
      in.primary.apply(failover(CANONICAL, NAMESPACE, group + "-to-" + target, group, target));
    }
    completes(in.primary, NAMESPACE, "kinds-to-" + target);
    completes(in.primary, NAMESPACE, "no-disks-to-" + target);
  }

  /**
   * Waits for the run strategy. The control plane starts the VM with another one, and restores its
   * own when it runs.
   */
  private static void strategy(Kubectl cluster, String vm, String expected) {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            cluster.ok("get", "vm", vm, "-o", "jsonpath={.spec.runStrategy}").equals(expected));
  }

  private static String volumes(Kubectl cluster) {
    return cluster.ok(
        "get", "vm", "installed", "-o", "jsonpath={.spec.template.spec.volumes[*].name}");
  }

  private static String disk(String name, String storageClass, String claimed, String marks) {
    return DISK.replace("NAME", name)
        .replace("CLASS", storageClass)
        .replace("CLAIMED", claimed)
        .replace(" ANNOTATIONS", marks)
        .replace("DRIVER", "linstor.csi.linbit.com");
  }

  private static String machine(String name, String disks, String volumes) {
    return MACHINE
        .replace("VOLUMES", volumes)
        .replace("DISKS", disks)
        .replace("NAME", name)
        .replace("MARKS", name.equals("no-disks") ? "MARKS" : "");
  }
}
