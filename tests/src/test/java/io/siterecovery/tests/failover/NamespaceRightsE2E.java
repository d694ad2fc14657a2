package io.siterecovery.tests.failover;

import static io.siterecovery.model.ApiGroups.IGNORE_OBSTACLES;
import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.quorumGroup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A user with rights in one namespace at the sites gains no others through the control plane. The
 * user nina belongs to the deployment prod, and sam to staging, which shares both clusters.
 */
@Tag("resource-sync")
class NamespaceRightsE2E {

  private static final String NAMESPACE = "production";

  private static final String RIGHTS =
      """
      apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata: {name: owner, namespace: production}
      rules:
        - apiGroups: [siterecovery.trilio.io, kubevirt.io]
          resources: [protectiongroups, testfailovers, virtualmachines]
          verbs: [get, list, create, patch, delete]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: owner, namespace: production}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: owner}
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: nina}]
      """;

  /** KubeVirt lets every user read these. */
  private static final String COMMON_RIGHTS =
      """
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: instance-types}
      rules:
        - apiGroups: [instancetype.kubevirt.io]
          resources: [virtualmachineclusterinstancetypes]
          verbs: [get, list]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata: {name: instance-types}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: instance-types}
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: 'system:authenticated'}]
      """;

  private static final String SIZED_VM =
      """
      apiVersion: instancetype.kubevirt.io/v1beta1
      kind: VirtualMachineClusterInstancetype
      metadata: {name: large}
      spec: {cpu: {guest: 2}, memory: {guest: 1Gi}}
      ---
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {name: sized, namespace: production}
      spec:
        runStrategy: Always
        instancetype: {name: large}
        template:
          spec:
            domain: {devices: {}}
            volumes: [{name: root, containerDisk: {image: demo}}]
      """;

  private static final String NEIGHBOURS_VM =
      """
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {name: payroll, namespace: staging}
      spec:
        runStrategy: Halted
        template:
          spec:
            domain: {devices: {}, memory: {guest: 128Mi}}
            volumes: [{name: root, containerDisk: {image: demo}}]
      """;

  private static final String QUOTA =
      """
      apiVersion: v1
      kind: ResourceQuota
      metadata: {name: compute, namespace: production}
      spec: {hard: {requests.memory: 512Mi}}
      """;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(2, 1);

  private final FailoverWorld in;

  NamespaceRightsE2E(FailoverWorld in) {
    this.in = in;
  }

  @BeforeEach
  void grantRights() {
    String neighbour = RIGHTS.replace(NAMESPACE, "staging").replace("nina", "sam");
    for (Kubectl site : List.of(in.primary, in.dr)) {
      site.apply(String.join("---\n", RIGHTS, neighbour, COMMON_RIGHTS));
    }
  }

  @Test
  void a_test_does_not_reveal_the_namespace_of_another_tenant() {
    protectTested();
    assertThat(in.dr.feed(NEIGHBOURS_VM, "create", "--as=sam", "-f", "-").code()).isZero();
    try {
      assertThat(test("theirs", ", testNamespace: staging").replace("staging", "nowhere"))
          .startsWith("Failed")
          .isEqualTo(test("absent", ", testNamespace: nowhere"));
    } finally {
      in.dr.ok("delete", "tfo", "theirs", "absent", "-n", NAMESPACE, "--ignore-not-found");
    }
  }

  @Test
  void a_group_on_the_quorum_cluster_is_not_changed_through_its_copy() throws Exception {
    in.quorum.apply(quorumGroup("dr-prod", "hub", NAMESPACE, "group-1-vm-1") + "  priority: 1\n");
    healthy(in.primary, NAMESPACE, "hub");

    in.primary.ok(
        "patch", "pg", "hub", "-n", NAMESPACE, "--as=nina", "--type=merge", "-p", priority(3));

    until(() -> priorities().stream().distinct().count() == 1);
    assertThat(priorities()).containsOnly("1");
    until(() ->
        in.primary
            .ok("get", "events", "-n", NAMESPACE, "-o", "jsonpath={.items[*].message}")
            .contains("edit the ProtectionGroup in dr-prod"));

    aRestoredOriginalStillTakesItsNewerSpec();
  }

  private void aRestoredOriginalStillTakesItsNewerSpec() throws Exception {
    awaitRevision("1/");
    ObjectNode backup =
        (ObjectNode)
            ResourceJson.mapper()
                .readTree(in.quorum.ok("get", "pg", "hub", "-n", "dr-prod", "-o", "json"));
    in.quorum.ok("patch", "pg", "hub", "-n", "dr-prod", "--type=merge", "-p", priority(2));
    awaitRevision("2/");

    backup.withObject("/metadata").remove("resourceVersion");
    assertThat(in.quorum.feed(backup.toString(), "replace", "-f", "-").code()).isZero();

    awaitRevision("3/");
    assertThat(priorities()).containsOnly("2");
  }

  @Test
  void a_vm_fails_over_and_back_although_its_cluster_instance_type_is_not_copied() {
    in.primary.apply(SIZED_VM);
    until(() -> phase(in.primary, NAMESPACE, "sized").equals("Running"));
    createAsUser(in.primary, group(CANONICAL, NAMESPACE, "sized", "sized"));
    until(() -> in.dr.run("get", "vm", "sized", "-n", NAMESPACE).code() == 0);
    assertThat(in.dr.ok("get", "vmclusterinstancetype", "-o", "name", "--as=sam")).isBlank();

    healthy(in.primary, NAMESPACE, "sized");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "away", "sized", "dr"));
    completes(in.primary, NAMESPACE, "away");
    assertThat(phase(in.dr, NAMESPACE, "sized")).isEqualTo("Running");
    String synced = "{.status.conditions[?(@.type==\"Synced\")].status}";
    healthy(in.dr, NAMESPACE, "sized");
    until(() -> in.dr.field("pg", "sized", NAMESPACE, synced).equals("True"));
    in.dr.apply(failover(CANONICAL, NAMESPACE, "home", "sized", "primary"));
    completes(in.dr, NAMESPACE, "home");
    assertThat(in.dr.ok("get", "vmclusterinstancetype", "-o", "name", "--as=sam")).isBlank();
  }

  @Test
  void a_test_does_not_get_around_the_quota_of_its_namespace() {
    protectTested();
    in.dr.apply(QUOTA);
    try {
      in.dr.ok("annotate", "pg", "tested", "-n", NAMESPACE, "--as=nina", IGNORE_OBSTACLES + "=all");

      assertThat(test("over-quota", ""))
          .startsWith("Failed")
          .contains("ResourceQuota compute in namespace production");
      assertThat(in.dr.field("tfo", "over-quota", NAMESPACE, "{.status.writePause}")).isEmpty();
    } finally {
      in.dr.feed(QUOTA, "delete", "-f", "-");
      in.dr.ok("delete", "tfo", "over-quota", "-n", NAMESPACE);
    }
  }

  @Test
  void a_test_runs_with_the_pod_security_level_of_its_namespace() {
    protectTested();
    in.dr.ok("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
    in.dr.apply(QUOTA.replace("512Mi", "2Gi"));
    // The other tenant's quota has no effect on it.
    in.dr.apply(QUOTA.replace(NAMESPACE, "staging"));
    try {
      assertThat(test("restricted", "")).startsWith("Succeeded");
      assertThat(in.dr.ok("get", "namespace", "dr-test-isolated", "--show-labels"))
          .contains("pod-security.kubernetes.io/enforce=restricted");
    } finally {
      in.dr.feed(QUOTA, "delete", "-f", "-");
      in.dr.ok("delete", "tfo", "restricted", "-n", NAMESPACE);
    }
  }

  private void protectTested() {
    in.primary.apply(group(CANONICAL, NAMESPACE, "tested", "group-2-vm-1"));
    healthy(in.primary, NAMESPACE, "tested");
    in.dr.ok("wait", "--for=create", "pg/tested", "-n", NAMESPACE, "--timeout=60s");
  }

  /** Runs a test as the user, and returns its result and message. */
  private String test(String name, String moreFields) {
    createAsUser(
        in.dr,
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: TestFailover
        metadata: {name: %s, namespace: production}
        spec: {protectionGroupRef: {name: tested}, cleanupPolicy: Manual%s}
        """
            .formatted(name, moreFields));
    until(() -> !in.dr.field("tfo", name, NAMESPACE, "{.status.result}").isEmpty());
    return in.dr.field("tfo", name, NAMESPACE, "{.status.result}: {.status.message}");
  }

  private static void createAsUser(Kubectl site, String manifest) {
    Kubectl.Answer answer = site.feed(manifest, "create", "--as=nina", "-f", "-");
    assertThat(answer.code()).as(answer.text()).isZero();
  }

  private void awaitRevision(String number) {
    for (Kubectl site : List.of(in.primary, in.dr)) {
      until(() -> site.field("pg", "hub", NAMESPACE, "{.status.specRevision}").startsWith(number));
    }
  }

  private static String priority(int value) {
    return "{\"spec\": {\"priority\": %d}}".formatted(value);
  }

  private List<String> priorities() {
    return List.of(
        in.quorum.field("pg", "hub", "dr-prod", "{.spec.priority}"),
        in.primary.field("pg", "hub", NAMESPACE, "{.spec.priority}"),
        in.dr.field("pg", "hub", NAMESPACE, "{.spec.priority}"));
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).until(condition);
  }
}
