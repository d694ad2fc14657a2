package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The control plane does not use its own rights for what a user names in another namespace. */
@Tag("resource-sync")
class ForeignReferencesE2E {

  private static final String NETWORK =
      """
      apiVersion: k8s.cni.cncf.io/v1
      kind: NetworkAttachmentDefinition
      metadata: {name: lan, namespace: infra}
      spec: {config: '{"bridge": "%s"}'}
      """;

  private static final String CLAIM =
      """
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: pasted, namespace: default}
      spec:
        accessModes: [ReadWriteMany]
        resources: {requests: {storage: 1Gi}}
        storageClassName: linstor-geo
        volumeMode: Block
        volumeName: %s
      """;

  private static final String VM =
      """
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {name: pasted, namespace: default}
      spec:
        runStrategy: Halted
        template:
          spec:
            domain: {devices: {disks: [{name: root, disk: {bus: virtio}}]}}
            volumes: [{name: root, persistentVolumeClaim: {claimName: pasted}}]
      """;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(2, 1);

  private final FailoverWorld in;

  ForeignReferencesE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void a_volume_of_another_namespace_is_neither_copied_nor_snapshotted() {
    String volume =
        in.primary.field("pvc", "group-1-vm-1-disk", "production", "{.spec.volumeName}");
    in.primary.apply(CLAIM.formatted(volume));
    in.dr.apply(CLAIM.formatted(volume));
    in.primary.apply(VM);
    in.primary.apply(
        group(CANONICAL, "default", "pasted", "vm-web-server", "pasted") + "  vmPower: Owner\n");
    // VMs are copied after their volumes.
    await()
        .atMost(TIMEOUT)
        .until(() -> in.dr.run("get", "vm", "pasted", "-n", "default").code() == 0);
    assertThat(in.dr.run("get", "pv", volume).text()).contains("NotFound");

    assertThat(failure("pasted", "name: pasted")).contains("disk pasted of VM pasted");
    assertThat(in.dr.ok("get", "testfailover", "pasted", "-n", "default", "-o", "yaml"))
        .doesNotContain(volume);
  }

  @Test
  void a_test_of_a_group_in_another_namespace_is_refused_and_is_not_attributed_to_it() {
    assertThat(failure("other", "name: shared, namespace: production"))
        .contains("must be in the same namespace as its group");
    assertThat(in.dr.field("testfailover", "other", "default", "{.status.group}"))
        .doesNotContain("production");
  }

  @Test
  void a_network_of_another_namespace_is_neither_created_nor_shown() {
    for (Kubectl site : List.of(in.primary, in.dr)) {
      site.ok("create", "namespace", "infra");
    }
    in.primary.apply(NETWORK.formatted("private-1"));
    in.primary.ok(
        "patch",
        "vm",
        "group-2-vm-1",
        "-n",
        "production",
        "--type=json",
        "-p",
        """
        [{"op": "add", "path": "/spec/template/spec/networks/-",
          "value": {"name": "lan", "multus": {"networkName": "infra/lan"}}}]
        """);
    in.primary.apply(group(CANONICAL, "production", "shared", "group-2-vm-1"));
    awaitCondition("Synced", "lan does not exist in namespace infra on cluster2");
    awaitCondition("ReadyForFailover", "False DefinitionsMissing");
    assertThat(in.dr.ok("get", "net-attach-def", "-n", "infra", "-o", "name")).isBlank();

    in.dr.apply(NETWORK.formatted("private-2"));
    awaitCondition("Synced", "True");
    assertThat(in.primary.ok("get", "pg", "shared", "-n", "production", "-o", "yaml"))
        .doesNotContain("private-");
  }

  private String failure(String test, String groupRef) {
    in.dr.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: TestFailover
        metadata: {name: %s, namespace: default}
        spec: {protectionGroupRef: {%s}}
        """
            .formatted(test, groupRef));
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.dr.field("testfailover", test, "default", "{.status.result}"),
            "Failed"::equals);
    return in.dr.field("testfailover", test, "default", "{.status.message}");
  }

  private void awaitCondition(String type, String text) {
    String path =
        "{range .status.conditions[?(@.type==\"%s\")]}{.status} {.reason} {.message}{end}"
            .formatted(type);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(in.primary.field("pg", "shared", "production", path)).contains(text));
  }
}
