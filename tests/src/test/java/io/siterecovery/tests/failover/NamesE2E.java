package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Names up to the length limits of Kubernetes and of our schemas. */
@Tag("essential")
class NamesE2E {

  private static final String NAMESPACE = "default";

  /** KubeVirt uses VM names as label values. */
  private static final String VM = "v".repeat(63);

  private static final String CLAIM = "c".repeat(253);
  private static final String VOLUME = "long-names";
  private static final String OURS = "n".repeat(120);

  private static final String MACHINE =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: %3$s}
      spec:
        storageClassName: linstor-geo
        volumeMode: Block
        persistentVolumeReclaimPolicy: Retain
        accessModes: [ReadWriteMany]
        capacity: {storage: 1Gi}
        csi: {driver: linstor.csi.linbit.com, volumeHandle: %3$s}
        claimRef: {kind: PersistentVolumeClaim, namespace: default, name: %2$s}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: %2$s, namespace: default}
      spec:
        storageClassName: linstor-geo
        volumeMode: Block
        accessModes: [ReadWriteMany]
        resources: {requests: {storage: 1Gi}}
        volumeName: %3$s
      ---
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {name: %1$s, namespace: default}
      spec:
        runStrategy: Always
        template:
          spec:
            domain: {}
            volumes:
              - name: root
                persistentVolumeClaim: {claimName: %2$s}
      """
          .formatted(VM, CLAIM, VOLUME);

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart();

  private final FailoverWorld in;

  NamesE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void the_longest_names_are_moved_like_any_other_and_longer_ones_are_refused() {
    in.world
        .drbd()
        .resources()
        .create(
            VOLUME,
            1 << 30,
            List.of("cluster1-node1", "cluster2-node1"),
            new Options(Protocol.C, Quorum.OFF));
    in.primary.apply(MACHINE);
    in.primary.apply(group(CANONICAL, NAMESPACE, OURS, VM));
    healthy(in.primary, NAMESPACE, OURS);
    in.primary.apply(failover(CANONICAL, NAMESPACE, OURS, OURS, "dr"));
    completes(in.primary, NAMESPACE, OURS);
    assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
    assertThat(phase(in.primary, NAMESPACE, VM)).isEmpty();

    assertThat(refused(group(CANONICAL, NAMESPACE, OURS + "n", VM))).contains("metadata.name");
    assertThat(refused(group(CANONICAL, NAMESPACE, "long-member", "v".repeat(254))))
        .contains("spec.virtualMachines[0].name");
    String longest = "n".repeat(253);
    in.primary.apply(failover(CANONICAL, NAMESPACE, longest, OURS, "primary"));
    assertThat(refusal(in.primary, NAMESPACE, longest)).endsWith("at most 236 characters");
  }

  private String refused(String manifest) {
    Kubectl.Answer result = in.primary.feed(manifest, "apply", "-f", "-");
    assertThat(result.code()).isNotZero();
    return result.text();
  }
}
