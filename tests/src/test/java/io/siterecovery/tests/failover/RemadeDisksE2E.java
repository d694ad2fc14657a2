package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A VM is created again under its old names. Failovers must move its new disk. */
@Tag("resource-sync")
class RemadeDisksE2E {

  private static final String NAMESPACE = "production";
  private static final String VM = "reinstalled";
  private static final String CLAIM = VM + "-disk";
  private static final String STATE = "persistent-state-for-" + VM;
  private static final String HERE = "cluster1-node1";
  private static final String THERE = "cluster2-node1";

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart();

  private final FailoverWorld in;
  private final DrbdWorld drbd;

  RemadeDisksE2E(FailoverWorld in) {
    this.in = in;
    this.drbd = in.world.drbd();
  }

  @Test
  void the_new_disks_move_and_the_old_ones_go() {
    keepState(in.primary, "first");
    install("pvc-before");
    in.primary.apply(group(CANONICAL, NAMESPACE, VM, VM));
    healthy(in.primary, NAMESPACE, VM);
    becomes(in.dr, "pvc", CLAIM, "{.spec.volumeName}{.status.phase}", "pvc-beforeBound");

    in.primary.ok("delete", "vm", VM, "-n", NAMESPACE);
    await().atMost(TIMEOUT).until(() -> !drbd.isOpen(HERE, "pvc-before"));
    in.primary.ok("delete", "pvc", CLAIM, "-n", NAMESPACE);
    install("pvc-now");
    healthy(in.primary, NAMESPACE, VM);
    in.primary.apply(failover(CANONICAL, NAMESPACE, VM + "-away", VM, "dr"));
    completes(in.primary, NAMESPACE, VM + "-away");
    assertThat(drbd.isOpen(THERE, "pvc-now")).as("what the guest writes to").isTrue();
    assertThat(drbd.isOpen(THERE, "pvc-before")).isFalse();
    assertThat(field(in.dr, "pvc", CLAIM, "{.spec.volumeName}")).isEqualTo("pvc-now");

    String edit = "{\"spec\": {\"template\": {\"spec\": {\"hostname\": \"edited\"}}}}";
    in.dr.ok("patch", "vm", VM, "-n", NAMESPACE, "--type=merge", "-p", edit);
    becomes(in.primary, "vm", VM, "{.spec.template.spec.hostname}", "edited");

    becomes(in.dr, "pv", "pvc-before", "{.metadata.name}", "");
    assertThat(field(in.primary, "pv", "pvc-before", "{.status.phase}"))
        .as("its owner's to delete")
        .isEqualTo("Released");
    keepState(in.dr, "second");
    in.dr.ok("delete", "pvc", STATE + "-first", "-n", NAMESPACE);
    becomes(in.primary, "pvc", STATE + "-first", "{.metadata.name}", "");
    becomes(in.primary, "pvc", STATE + "-second", "{.status.phase}", "Bound");
    becomes(in.primary, "pv", "first", "{.status.phase}", "Released");
    healthy(in.dr, NAMESPACE, VM);
    in.dr.apply(failover(CANONICAL, NAMESPACE, VM + "-back", VM, "primary"));
    completes(in.dr, NAMESPACE, VM + "-back");
    assertThat(drbd.isOpen(HERE, "pvc-now")).isTrue();
    // Its finding would otherwise stay in the shared world.
    in.primary.ok("delete", "pv", "pvc-before");
  }

  /** The claim in which KubeVirt keeps the state of the VM's TPM since its last migration. */
  private void keepState(Kubectl cluster, String volume) {
    disk(
        cluster,
        "{name: %s-%s, namespace: %s, labels: {persistent-state-for: %s}}"
            .formatted(STATE, volume, NAMESPACE, VM),
        STATE + "-" + volume,
        volume,
        "Filesystem",
        "ReadWriteOnce");
  }

  private void install(String volume) {
    disk(
        in.primary,
        "{name: %s, namespace: %s}".formatted(CLAIM, NAMESPACE),
        CLAIM,
        volume,
        "Block",
        "ReadWriteMany");
    in.primary.apply(
        """
        apiVersion: kubevirt.io/v1
        kind: VirtualMachine
        metadata: {name: %s, namespace: %s}
        spec:
          runStrategy: Always
          template:
            spec:
              domain:
                devices: {disks: [{name: root, disk: {bus: virtio}}], tpm: {persistent: true}}
                resources: {requests: {memory: 1Gi}}
              volumes: [{name: root, persistentVolumeClaim: {claimName: %s}}]
        """
            .formatted(VM, NAMESPACE, CLAIM));
  }

  private void disk(
      Kubectl cluster, String metadata, String claim, String volume, String mode, String access) {
    drbd.resources()
        .create(volume, 1L << 30, List.of(HERE, THERE), new Options(Protocol.C, Quorum.OFF));
    cluster.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: %s
        spec:
          storageClassName: linstor-geo
          volumeMode: %s
          accessModes: [%s]
          resources: {requests: {storage: 1Gi}}
          volumeName: %s
        ---
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: %4$s}
        spec:
          storageClassName: linstor-geo
          volumeMode: %2$s
          accessModes: [%3$s]
          capacity: {storage: 1Gi}
          persistentVolumeReclaimPolicy: Delete
          csi: {driver: linstor.csi.linbit.com, volumeHandle: %4$s}
          claimRef: {kind: PersistentVolumeClaim, namespace: %5$s, name: %6$s}
        """
            .formatted(metadata, mode, access, volume, NAMESPACE, claim));
  }

  private static void becomes(
      Kubectl cluster, String kind, String name, String path, String value) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(field(cluster, kind, name, path)).isEqualTo(value));
  }

  private static String field(Kubectl cluster, String kind, String name, String path) {
    return cluster.field(kind, name, NAMESPACE, path);
  }
}
