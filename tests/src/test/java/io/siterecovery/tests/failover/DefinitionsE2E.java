package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Definitions that a failover needs are copied to the other site in advance, and kept up to date.
 */
@Tag("resource-sync")
class DefinitionsE2E {

  private static final String NAMESPACE = "production";
  private static final String MEMORY = "{.spec.template.spec.domain.resources.requests.memory}";

  /** An admission policy that refuses copies at a site. */
  private static final String REFUSING =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: no-such-hosts}
      spec:
        matchConstraints:
          resourceRules:
            - apiGroups: [kubevirt.io]
              apiVersions: ["*"]
              operations: [CREATE, UPDATE]
              resources: [virtualmachines]
        validations:
          - expression: object.spec.template.spec.?hostname.orValue('') != 'refused'
            message: not on this site
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: no-such-hosts}
      spec: {policyName: no-such-hosts, validationActions: [Deny]}
      """;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.ofClass(6, 2);

  private final FailoverWorld in;

  DefinitionsE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void definitions_follow_the_active_site_and_drift_is_repaired() {
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-1", "group-1-vm-1", "group-1-vm-2"));
    healthy(in.primary, NAMESPACE, "group-1");
    reported(in.primary, "group-1", "Synced", "True Copied 6 resources are synced to cluster2");
    reported(in.primary, "group-1", "ReadyForFailover", "True Ready");
    reported(in.dr, "group-1", "ValidationFailed", "False Valid");
    String disk = "group-1-vm-1-disk";
    becomes(
        in.dr,
        "pvc",
        disk,
        "{.status.phase} {.spec.volumeName}",
        "Bound " + field(in.primary, "pvc", disk, "{.spec.volumeName}"));

    memory(in.primary, "group-1-vm-1", "2Gi");
    becomes(in.dr, "vm", "group-1-vm-1", MEMORY, "2Gi");
    memory(in.dr, "group-1-vm-1", "9Gi");
    becomes(in.dr, "vm", "group-1-vm-1", MEMORY, "2Gi");
    assertThat(field(in.dr, "vm", "group-1-vm-1", "{.spec.running}{.spec.runStrategy}"))
        .isIn("false", "Halted");

    in.primary.apply(failover(CANONICAL, NAMESPACE, "there", "group-1", "dr"));
    completes(in.primary, NAMESPACE, "there");
    memory(in.dr, "group-1-vm-1", "3Gi");
    becomes(in.primary, "vm", "group-1-vm-1", MEMORY, "3Gi");
    reported(in.primary, "group-1", "ReadyForFailover", "estimate: ");

    comesBack(in.primary, "pvc", "group-1-vm-1-disk");
    reported(in.dr, "group-1", "ReadyForFailover", "True Ready");
    in.dr.apply(failover(CANONICAL, NAMESPACE, "back", "group-1", "primary"));
    completes(in.dr, NAMESPACE, "back");
    assertThat(field(in.primary, "pvc", "group-1-vm-1-disk", "{.spec.volumeName}"))
        .as("the disk that it had before, not a new one")
        .isEqualTo(field(in.dr, "pvc", "group-1-vm-1-disk", "{.spec.volumeName}"));
  }

  @Test
  void referenced_objects_are_synced_or_named() {
    in.primary.ok("create", "secret", "generic", "keys", "--from-literal=a=b", "-n", NAMESPACE);
    add(
        "group-2-vm-1",
        """
        {"name": "ci", "cloudInitNoCloud": {"secretRef": {"name": "keys"}}},
        {"name": "cm", "configMap": {"name": "absent"}},
        {"name": "scratch", "emptyDisk": {"capacity": "1Gi"}}
        """);
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-2", "group-2-vm-1", "group-2-vm-2"));
    reported(
        in.primary,
        "group-2",
        "Synced",
        "False NotCopied cluster2: ConfigMap absent does not exist on cluster1");
    reported(in.primary, "group-2", "ReadyForFailover", "False DefinitionsMissing");
    assertThat(field(in.dr, "secret", "keys", "{.data.a}")).isEqualTo("Yg==");
    assertThat(field(in.primary, "pg", "group-2", "{.status.warnings}"))
        .contains("scratch (emptyDisk) cannot be replicated");
    in.primary.ok("create", "configmap", "absent", "--from-literal=a=b", "-n", NAMESPACE);
    reported(in.primary, "group-2", "Synced", "True Copied");
    in.primary.ok(
        "patch",
        "secret",
        "keys",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"stringData\": {\"a\": \"c\"}}");
    becomes(in.dr, "secret", "keys", "{.data.a}", "Yw==");
  }

  @Test
  void drift_is_only_reported_if_the_group_asks_for_that_and_foreign_objects_are_unchanged() {
    in.dr.apply(
        in.primary
            .ok("get", "vm", "group-3-vm-1", "-n", NAMESPACE, "-o", "yaml")
            .replaceAll("(?m)^  (uid|resourceVersion|creationTimestamp|generation): .*$", "")
            .replace("runStrategy: Always", "runStrategy: Halted")
            .replace("running: true", "running: false")
            .replace("memory: 1Gi", "memory: 5Gi"));
    in.primary.apply(
        group(CANONICAL, NAMESPACE, "group-3", "group-3-vm-1", "group-3-vm-2")
            .replace("spec:\n", "spec:\n  driftPolicy: Report\n"));
    reported(
        in.primary,
        "group-3",
        "Synced",
        "VirtualMachine group-3-vm-1 differs and is not managed by Site Recovery:"
            + " spec.template.spec.domain.resources.requests.memory is 5Gi instead of 1Gi");
    in.dr.ok(
        "annotate", "vm", "group-3-vm-1", "-n", NAMESPACE, "siterecovery.trilio.io/adopt=true");
    reported(in.primary, "group-3", "Synced", "False Drifted");
    assertThat(field(in.dr, "vm", "group-3-vm-1", MEMORY)).isEqualTo("5Gi");
    in.primary.ok(
        "patch",
        "pg",
        "group-3",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\": {\"driftPolicy\": \"Mend\"}}");
    becomes(in.dr, "vm", "group-3-vm-1", MEMORY, "1Gi");
    reported(in.primary, "group-3", "Synced", "True Copied");
  }

  @Test
  void an_object_deleted_at_the_standby_site_is_recreated() {
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-4", "group-4-vm-1", "group-4-vm-2"));
    reported(in.primary, "group-4", "Synced", "True Copied");
    String volume = field(in.primary, "pvc", "group-4-vm-1-disk", "{.spec.volumeName}");
    comesBack(in.dr, "pv", volume);
    comesBack(in.dr, "pvc", "group-4-vm-1-disk");
    comesBack(in.dr, "vm", "group-4-vm-1");
    reported(in.primary, "group-4", "ReadyForFailover", "True Ready");

    String size = "{.spec.resources.requests.storage}";
    in.primary.ok(
        "patch",
        "pvc",
        "group-4-vm-1-disk",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{\"spec\": {\"resources\": {\"requests\": {\"storage\": \"77Gi\"}}}}");
    becomes(in.dr, "pvc", "group-4-vm-1-disk", size, "77Gi");
    reported(in.primary, "group-4", "Synced", "True Copied");
  }

  @Test
  void a_vm_that_is_taken_out_leaves_nothing_of_ours_behind() {
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-5", "group-5-vm-1", "group-5-vm-2"));
    reported(in.primary, "group-5", "Synced", "True Copied 6 resources are synced to cluster2");
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-5", "group-5-vm-1"));
    for (String object : new String[] {"vm/group-5-vm-2", "pvc/group-5-vm-2-disk"}) {
      await().atMost(TIMEOUT).until(() -> in.dr.run("get", object, "-n", NAMESPACE).code() != 0);
    }
    becomes(
        in.primary,
        "vm",
        "group-5-vm-2",
        "{.metadata.annotations.siterecovery\\.trilio\\.io/claim}",
        "");
    becomes(in.dr, "cm", "site-recovery-fence", "{.data.group-5-vm-2}", "");
    assertThat(field(in.primary, "vmi", "group-5-vm-2", "{.status.phase}")).isEqualTo("Running");
    reported(in.primary, "group-5", "Synced", "True Copied 3 resources are synced to cluster2");
  }

  @Test
  void a_users_vm_at_the_standby_site_stays_fenced_until_it_is_deleted_at_one_site() {
    String first = "group-6-vm-1";
    String second = "group-6-vm-2";
    in.primary.apply(group(CANONICAL, NAMESPACE, "group-6", first, second));
    reported(in.primary, "group-6", "ReadyForFailover", "True Ready");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "leave", "group-6", "dr"));
    becomes(in.primary, "failover", "leave", "{.status.phase}", "Completed");
    // The object at the active site takes over from a deleted original.
    comesBack(in.primary, "pg", "group-6");
    in.dr.ok("delete", "pg", "group-6", "-n", NAMESPACE);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(
                    in.quorum.field(
                        "groupownership", NAMESPACE + ".group-6", "dr-prod", "{.spec.holder.at}"))
                .isEmpty());
    assertThat(field(in.primary, "cm", "site-recovery-fence", "{.data}")).contains(first, second);

    in.primary.ok("delete", "vm", first, "-n", NAMESPACE);
    becomes(in.primary, "cm", "site-recovery-fence", "{.data." + first + "}", "");
    assertThat(field(in.primary, "cm", "site-recovery-fence", "{.data}")).contains(second);

    in.dr.ok("delete", "vm", second, "-n", NAMESPACE);
    becomes(in.primary, "cm", "site-recovery-fence", "{.data." + second + "}", "");
  }

  @Test
  void two_hundred_odd_groups_are_refused_or_reported_by_path_and_nothing_is_copied() {
    String copied = in.dr.ok("get", "vm,pvc", "-n", "staging", "-o", "name");
    String machines = OddGroups.text(OddGroups.machines("staging"));
    in.primary.feed(machines, "create", "--validate=false", "-f", "-");
    List<ObjectNode> groups = OddGroups.groups("staging");
    assertThat(groups).hasSizeGreaterThan(199);
    String answers =
        in.primary.feed(OddGroups.text(groups), "create", "--validate=false", "-f", "-").text();
    Set<String> stored =
        Set.of(in.primary.ok("get", "pg", "-n", "staging", "-o", names()).split(" "));
    for (ObjectNode group : groups) {
      String name = group.at("/metadata/name").asText();
      if (!stored.contains(name)) {
        assertThat(answers.lines().filter(line -> line.contains("\"" + name + "\"")))
            .as("%s", group)
            .anyMatch(line -> line.contains("spec"));
      }
    }
    String statuses =
        "jsonpath={range .items[*]}{.metadata.name} {.metadata.resourceVersion}"
            + " {.status.conditions[?(@.type==\"ValidationFailed\")].status}"
            + " {.status.conditions[?(@.type==\"ValidationFailed\")].message}{\"\\n\"}{end}";
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.primary.ok("get", "pg", "-n", "staging", "-o", statuses).lines())
                .allMatch(line -> line.matches("odd-\\d+ \\d+ True .*(VM|spec).*")));
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          String before = in.primary.ok("get", "pg", "-n", "staging", "-o", statuses);
          FailoverWorld.last(Duration.ofSeconds(2));
          return in.primary.ok("get", "pg", "-n", "staging", "-o", statuses).equals(before);
        });
    assertThat(in.dr.ok("get", "vm,pvc", "-n", "staging", "-o", "name")).isEqualTo(copied);
    in.primary.ok("delete", "pg,vm", "--all", "-n", "staging", "--wait=false");
  }

  @Test
  void odd_changes_of_a_vm_that_runs_arrive_whole_or_not_at_all() {
    String vm = "app-server-1";
    in.primary.apply(group(CANONICAL, NAMESPACE, "odd-changes", vm));
    reported(in.primary, "odd-changes", "Synced", "True Copied");
    OddGroups.changes(vm + "-disk")
        .forEach((what, change) -> {
          change(vm, change.toString());
          String whole = template(in.primary, vm);
          assertThat(whole).as(what).contains("\"part\"");
          await()
              .atMost(TIMEOUT)
              .untilAsserted(() -> assertThat(template(in.dr, vm)).isEqualTo(whole));
        });
    in.dr.apply(REFUSING);
    String before = template(in.dr, vm);
    change(
        vm,
        """
        {"spec": {"template": {"spec": {"hostname": "refused", "subdomain": "too"}}}}
        """);
    reported(in.primary, "odd-changes", "Synced", "not on this site");
    assertThat(template(in.dr, vm)).isEqualTo(before);
    assertThat(field(in.primary, "vmi", vm, "{.status.phase}")).isEqualTo("Running");
  }

  /** Without the affinity, which names the nodes of each site's replicas. */
  private static String template(Kubectl cluster, String vm) {
    try {
      JsonNode template =
          ResourceJson.mapper().readTree(field(cluster, "vm", vm, "{.spec.template}"));
      template.withObjectProperty("spec").remove("affinity");
      return template.toString();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void new_disks_and_members_neither_block_a_failover_nor_stop_a_vm() {
    String both = group(CANONICAL, NAMESPACE, "front", "web-vm-1", "web-vm-2");
    String volumes = "{.spec.template.spec.volumes[*].name}";
    String logs = "{\"name\": \"logs\", \"persistentVolumeClaim\": {\"claimName\": \"logs\"}}";
    in.primary.apply(both);
    reported(in.primary, "front", "ReadyForFailover", "True Ready");

    add("web-vm-1", logs);
    reported(in.primary, "front", "Synced", "web-vm-1 keeps its previous definition");
    reported(in.primary, "front", "ReadyForEmergency", "True");
    in.primary.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: logs, namespace: %s}
        spec:
          accessModes: [ReadWriteMany]
          volumeMode: Block
          storageClassName: linstor-geo
          resources: {requests: {storage: 1Gi}}
        """
            .formatted(NAMESPACE));
    reported(in.primary, "front", "Synced", "True Copied");
    reported(in.primary, "front", "ReadyForFailover", "PVC logs is not bound yet");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "front-out", "front", "dr"));
    completes(in.primary, NAMESPACE, "front-out");
    assertThat(field(in.dr, "vm", "web-vm-1", volumes)).isEqualTo("root");

    String guest = field(in.dr, "vmi", "web-vm-2", "{.metadata.uid}");
    in.primary.apply(group(CANONICAL, NAMESPACE, "front", "web-vm-1"));
    reported(in.dr, "front", "Synced", "True Copied 3 resources");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "front-home", "front", "primary"));
    completes(in.primary, NAMESPACE, "front-home");
    becomes(in.dr, "vm", "web-vm-1", volumes, "root logs");

    in.primary.apply(both);
    reported(in.primary, "front", "ValidationFailed", "web-vm-2 runs on the standby site");
    reported(in.primary, "front", "ReadyForFailover", "True Ready");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "front-again", "front", "dr"));
    completes(in.primary, NAMESPACE, "front-again");
    reported(in.dr, "front", "Synced", "True Copied 8 resources");
    assertThat(field(in.dr, "vmi", "web-vm-2", "{.metadata.uid}")).isEqualTo(guest);

    in.dr.ok(
        "patch",
        "vm",
        "web-vm-2",
        "-n",
        NAMESPACE,
        "--type=json",
        "-p",
        """
        [{"op": "add", "path": "/spec/template/spec/volumes/-",
          "value": {"name": "typo", "persistentVolumeClaim": {"claimName": "typo"}}}]
        """);
    reported(in.dr, "front", "Synced", "web-vm-2 keeps its previous definition");
    in.dr.apply(
        failover(CANONICAL, NAMESPACE, "front-now", "front", "primary")
            .replace("planned", "emergency"));
    completes(in.dr, NAMESPACE, "front-now");
    becomes(in.primary, "vmi", "web-vm-2", "{.status.phase}", "Running");
  }

  @Test
  void the_standby_site_keeps_the_last_definition_that_can_start() {
    String vm = "app-server-2";
    String volumes = "{.spec.template.spec.volumes[*].name}";
    String disk = "{\"name\": \"%1$s\", \"persistentVolumeClaim\": {\"claimName\": \"%1$s\"}}";
    in.primary.apply(group(CANONICAL, NAMESPACE, "edited", vm));
    reported(in.primary, "edited", "ReadyForFailover", "True Ready");

    change(vm, "{\"spec\": {\"template\": {\"spec\": {\"nodeSelector\": {\"rack\": \"a\"}}}}}");
    reported(in.primary, "edited", "Synced", "requires a node with labels rack=a");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "edited-planned", "edited", "dr"));
    assertThat(FailoverWorld.refusal(in.primary, NAMESPACE, "edited-planned"))
        .contains("keeps its previous definition");
    in.dr.ok("label", "nodes", "--all", "rack=a");
    becomes(in.dr, "vm", vm, "{.spec.template.spec.nodeSelector.rack}", "a");

    whileDiskSyncs(
        "first",
        () -> {
          add(vm, disk.formatted("first"));
          becomes(in.dr, "pvc", "first", "{.metadata.name}", "first");
          reported(in.primary, "edited", "ReadyForEmergency", "DataAtRisk");
          reported(in.primary, "edited", "Synced", "can use PersistentVolumeClaim first");
        });
    becomes(in.dr, "vm", vm, volumes, "root first");

    whileDiskSyncs(
        "second",
        () -> {
          add(vm, disk.formatted("first") + ", " + disk.formatted("second"));
          becomes(in.dr, "pvc", "second", "{.metadata.name}", "second");
          memory(in.primary, vm, "900Ti");
          reported(in.primary, "edited", "Synced", "no node has room");
          in.dr.apply(FailoverWorld.emergency(NAMESPACE, "edited-now", "edited", false));
          completes(in.dr, NAMESPACE, "edited-now");
        });
    becomes(in.dr, "vmi", vm, "{.status.phase}", "Running");
    assertThat(field(in.dr, "vm", vm, volumes)).isEqualTo("root first");
    reported(in.dr, "edited", "Synced", "was changed at both sites");
    assertThat(field(in.primary, "vm", vm, MEMORY)).isEqualTo("900Ti");
  }

  /** Creates a disk whose replica at the DR site is Inconsistent until the steps have ended. */
  private void whileDiskSyncs(String name, Runnable steps) {
    var drbd = in.world.drbd();
    // The VM needs a node with replicas of all its disks.
    String node = "cluster1-node2";
    drbd.resources()
        .create(
            name, 1 << 30, List.of(node, "cluster2-node2"), new Options(Protocol.C, Quorum.OFF));
    drbd.run(node, List.of("drbdadm", "disconnect", name));
    drbd.open(node, name, 0);
    await().atMost(TIMEOUT).until(() -> drbd.acknowledgedBytes(node, name) >= 256 << 10);
    drbd.close(node, name, 0);
    drbd.resyncRate(1);
    List<String> status = List.of("drbdsetup", "status", "--json");
    try {
      drbd.run(node, List.of("drbdadm", "connect", name));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(drbd.run(node, status).toString()).contains("Inconsistent"));
      in.primary.apply(
          """
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: %1$s}
          spec:
            storageClassName: linstor-geo
            volumeMode: Block
            accessModes: [ReadWriteMany]
            capacity: {storage: 1Gi}
            csi: {driver: linstor.csi.linbit.com, volumeHandle: %1$s}
            claimRef: {kind: PersistentVolumeClaim, namespace: %2$s, name: %1$s}
          ---
          apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: %1$s, namespace: %2$s}
          spec:
            storageClassName: linstor-geo
            volumeMode: Block
            accessModes: [ReadWriteMany]
            resources: {requests: {storage: 1Gi}}
            volumeName: %1$s
          """
              .formatted(name, NAMESPACE));
      steps.run();
    } finally {
      // A resync keeps the rate with which it has started.
      drbd.resyncRate(200L << 20);
      drbd.run(node, List.of("drbdadm", "disconnect", name));
      drbd.run(node, List.of("drbdadm", "connect", name));
    }
  }

  private void change(String vm, String patch) {
    in.primary.ok("patch", "vm", vm, "-n", NAMESPACE, "--type=merge", "-p", patch);
  }

  private static String names() {
    return "jsonpath={.items[*].metadata.name}";
  }

  private static void comesBack(Kubectl cluster, String kind, String name) {
    String before = field(cluster, kind, name, "{.metadata.uid}");
    cluster.ok("delete", kind, name, "-n", NAMESPACE, "--wait=false");
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          String now = field(cluster, kind, name, "{.metadata.uid}");
          return !now.isEmpty() && !now.equals(before);
        });
  }

  private void memory(Kubectl cluster, String vm, String size) {
    cluster.ok(
        "patch",
        "vm",
        vm,
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        ("{\"spec\": {\"template\": {\"spec\": {\"domain\": {\"resources\": {\"requests\":"
                + " {\"memory\": \"%s\"}}}}}}}")
            .formatted(size));
  }

  private void add(String vm, String volumes) {
    in.primary.ok(
        "patch",
        "vm",
        vm,
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        """
        {"spec": {"template": {"spec": {"volumes": [
          {"name": "root", "persistentVolumeClaim": {"claimName": "%s-disk"}}, %s]}}}}
        """
            .formatted(vm, volumes));
  }

  private static void becomes(
      Kubectl cluster, String kind, String name, String path, String value) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(field(cluster, kind, name, path)).isEqualTo(value));
  }

  private static void reported(Kubectl cluster, String group, String condition, String sentence) {
    String path =
        "{range .status.conditions[?(@.type==\"%s\")]}{.status} {.reason} {.message}{end}"
            .formatted(condition);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(field(cluster, "pg", group, path)).contains(sentence));
  }

  private static String field(Kubectl cluster, String kind, String name, String path) {
    return cluster.field(kind, name, NAMESPACE, path);
  }
}
