package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Failovers to a site whose disks replicate, but cannot be attached. */
@Tag("failover")
class AttachE2E {

  private static final String NAMESPACE = "default";
  private static final String PIRAEUS = "piraeus-datastore";
  private static final String CONTROLLER = "linstor-csi-controller";
  private static final AtomicInteger REQUESTS = new AtomicInteger();

  private static final String DISK =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: NAME}
      spec:
        storageClassName: linstor-geo
        volumeMode: Block
        accessModes: [ReadWriteMany]
        capacity: {storage: 1Gi}
        csi: {driver: linstor.csi.linbit.com, volumeHandle: NAME}
        claimRef: {kind: PersistentVolumeClaim, namespace: default, name: NAME}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: NAME, namespace: default}
      spec:
        storageClassName: linstor-geo
        volumeMode: Block
        accessModes: [ReadWriteMany]
        resources: {requests: {storage: 1Gi}}
        volumeName: NAME
      """;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart();

  private final FailoverWorld in;

  AttachE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void a_planned_failover_stops_nothing_while_linstor_or_its_driver_could_not_move_a_disk() {
    protect("unmoved", "unmoved");
    String guest = guest("unmoved");

    in.world.linstor().forget("unmoved");
    isRefused("unmoved", "LINSTOR does not know the resource unmoved");
    in.world.linstor().remember("unmoved");

    setReady(in.dr, CONTROLLER, false);
    isRefused("unmoved", "the target's CSI controller has no ready pod");
    await()
        .atMost(TIMEOUT)
        .until(() -> emergencyWarnings("unmoved").contains("would wait for its disks on cluster2"));
    setReady(in.dr, CONTROLLER, true);

    setReady(in.dr, "linstor-csi-node-cluster2-node1", false);
    isRefused("unmoved", "the CSI driver is not ready on cluster2-node1");
    setReady(in.dr, "linstor-csi-node-cluster2-node1", true);

    setReady(in.primary, CONTROLLER, false);
    isRefused("unmoved", "the source's CSI controller has no ready pod");
    setReady(in.primary, CONTROLLER, true);

    assertThat(guest("unmoved")).isEqualTo(guest);
    assertThat(passingDryRun("unmoved")).doesNotContain("attach");
  }

  @Test
  void an_emergency_failover_proceeds_and_says_why_its_vms_wait() {
    protect("urgent", "urgent");
    setReady(in.dr, CONTROLLER, false);
    in.world.linstor().forget("urgent");

    in.primary.apply(emergency(NAMESPACE, "urgent", "urgent", false));
    waits("urgent", "the target's CSI controller has no ready pod");
    setReady(in.dr, CONTROLLER, true);
    await().atMost(TIMEOUT).until(() -> !message("urgent").contains("CSI controller"));
    assertThat(message("urgent")).contains("LINSTOR does not know the resource urgent");
    assertThat(phase(in.dr, NAMESPACE, "urgent")).isNotEqualTo("Running");

    in.world.linstor().remember("urgent");
    completes(in.primary, NAMESPACE, "urgent");
  }

  @Test
  void vms_that_share_a_block_device_fail_over_once_the_driver_allows_that() {
    // The driver sees both pods at once, as after a failover.
    setReady(in.primary, CONTROLLER, false);
    create("quorum-disk", "sharing-1", "sharing-2");
    cannotAttach("sharing-1", "external-attacher");
    cannotAttach("sharing-2", "external-attacher");
    setReady(in.primary, CONTROLLER, true);
    cannotAttach("sharing-1", "pods from different VMs");
    restartDriver(in.primary, "--disable-rwx-block-validation");
    join("quorum-disk", "sharing-1", "sharing-2");
    String guest = guest("sharing-1");

    assertThat(refusal("quorum-disk"))
        .contains("PVC quorum-disk, because several VMs use it", "--disable-rwx-block-validation");
    assertThat(guest("sharing-1")).isEqualTo(guest);

    restartDriver(in.dr, "--disable-rwx-block-validation");
    passingDryRun("quorum-disk");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "shared", "quorum-disk", "dr"));
    completes(in.primary, NAMESPACE, "shared");

    restartDriver(in.primary, "--log-level=info");
    restartDriver(in.dr, "--log-level=info");
  }

  @Test
  void a_planned_run_checks_the_disks_of_all_stages_again_before_it_stops_the_first() {
    protect("staged-db", "staged-db");
    protect("staged-web", "staged-web");
    String guest = guest("staged-web");
    PlanRuns runs = new PlanRuns(in.quorum);
    in.quorum.ok("apply", "-f", "../deploy/rbac-people.yaml");
    for (String role : List.of("operator", "approver")) {
      in.quorum.ok(
          "create",
          "rolebinding",
          "staged-" + role,
          "-n",
          "dr-prod",
          "--clusterrole=siterecovery-" + role,
          "--user=alice",
          "--user=dba");
    }
    in.quorum.apply(
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: RecoveryPlan
        metadata: {name: staged, namespace: dr-prod}
        spec:
          beforeStop: [{name: go, approval: {users: [dba]}}]
          stages:
            - {name: db, groups: [{namespace: default, name: staged-db}]}
            - {name: web, groups: [{namespace: default, name: staged-web}]}
        """);
    runs.waitFor("recoveryplan/staged", "{.status.conditions[0].type}", "");
    runs.start("staged", "plan: staged, targetCluster: dr");
    await()
        .atMost(TIMEOUT)
        .until(
            () -> runs.field("staged", "{.status.steps[?(@.name=='go')].state}{.status.state}"),
            text -> text.contains("Waiting") || text.contains("Failed"));

    in.world.linstor().forget("staged-db");
    assertThat(runs.decide("dba", "staged", "go", 1, "Approve")).startsWith("Accepted");

    assertThat(runs.end("staged"))
        .startsWith("Failed")
        .contains("LINSTOR does not know the resource staged-db");
    assertThat(guest("staged-web")).isEqualTo(guest);
    in.world.linstor().remember("staged-db");
    in.quorum.ok("delete", "recoveryplan", "staged", "-n", "dr-prod");
    in.quorum.ok("delete", "rolebinding", "staged-operator", "staged-approver", "-n", "dr-prod");
  }

  /** Creates a disk, VMs that use it, and a group with the disk's name. */
  private void protect(String name, String... vms) {
    create(name, vms);
    join(name, vms);
  }

  private void create(String name, String... vms) {
    in.world
        .drbd()
        .resources()
        .create(
            name,
            1 << 30,
            List.of("cluster1-node1", "cluster2-node1"),
            new Options(Protocol.C, Quorum.OFF));
    in.primary.apply(DISK.replace("NAME", name));
    for (String vm : vms) {
      in.primary.apply(
          """
          apiVersion: kubevirt.io/v1
          kind: VirtualMachine
          metadata: {name: %s, namespace: default}
          spec:
            runStrategy: Always
            template:
              spec:
                domain: {devices: {disks: [{name: root, disk: {}, shareable: true}]}}
                volumes: [{name: root, persistentVolumeClaim: {claimName: %s}}]
          """
              .formatted(vm, name));
    }
  }

  private void join(String name, String... vms) {
    in.primary.apply(group(CANONICAL, NAMESPACE, name, vms));
    healthy(in.primary, NAMESPACE, name);
    in.primary.ok(
        "wait",
        "--for=condition=ReadyForFailover",
        "pg/" + name,
        "-n",
        NAMESPACE,
        "--timeout=300s");
  }

  /** A request may share what the one before it has read, so dry runs wait for the fault first. */
  private void isRefused(String group, String why) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(dryRun(group)).startsWith("Failed").contains(why));
    assertThat(refusal(group)).contains(why);
  }

  private String passingDryRun(String group) {
    return await().atMost(TIMEOUT).until(() -> dryRun(group), text -> !text.startsWith("Failed"));
  }

  private String emergencyWarnings(String group) {
    String name = "attach-" + REQUESTS.incrementAndGet();
    in.primary.apply(emergency(NAMESPACE, name, group, false) + "  dryRun: true\n");
    assertThat(result(name)).startsWith("Completed");
    return in.primary.field(
        "failover", name, NAMESPACE, "{.status.virtualMachines[*].forecast.warning}");
  }

  private String dryRun(String group) {
    return result(request(group, "\n  dryRun: true"));
  }

  private String refusal(String group) {
    String result = result(request(group, ""));
    assertThat(result).startsWith("Failed");
    return result;
  }

  private String request(String group, String more) {
    String name = "attach-" + REQUESTS.incrementAndGet();
    in.primary.apply(
        failover(CANONICAL, NAMESPACE, name, group, "dr").replace("planned", "planned" + more));
    return name;
  }

  private String result(String failover) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () ->
                in.primary.field(
                    "failover", failover, NAMESPACE, "{.status.state} {.status.message}"),
            text -> text.matches("(?s)(Failed|Completed).*"));
  }

  private void cannotAttach(String vm, String why) {
    String messages = "jsonpath={.items[?(@.involvedObject.name=='%s')].message}".formatted(vm);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.primary.ok("get", "events", "-n", NAMESPACE, "-o", messages))
                .contains(why));
  }

  private void waits(String failover, String why) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(message(failover)).contains("disks cannot be attached", why));
  }

  private String message(String failover) {
    return in.primary.field("failover", failover, NAMESPACE, "{.status.message}");
  }

  private String guest(String vm) {
    return in.primary.ok("get", "vmi", vm, "-n", NAMESPACE, "-o", "jsonpath={.metadata.uid}");
  }

  private static void restartDriver(Kubectl site, String flag) {
    site.ok("delete", "pod", CONTROLLER, "-n", PIRAEUS, "--force");
    site.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata:
          name: linstor-csi-controller
          namespace: piraeus-datastore
          labels: {app.kubernetes.io/component: linstor-csi-controller}
        spec:
          containers:
            - name: linstor-csi
              image: quay.io/piraeusdatastore/piraeus-csi:v1.12.0
              args: [--csi-endpoint=unix:///csi/csi.sock, %s]
        """
            .formatted(flag));
    setReady(site, CONTROLLER, true);
  }

  private static void setReady(Kubectl site, String pod, boolean ready) {
    site.ok(
        "patch",
        "pod",
        pod,
        "-n",
        PIRAEUS,
        "--subresource=status",
        "--type=merge",
        "-p",
        "{\"status\":{\"conditions\":[{\"type\":\"Ready\",\"status\":\"%s\"}]}}"
            .formatted(ready ? "True" : "False"));
  }
}
