package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mistakes and oddities of ordinary days, none of which Site Recovery may make worse. */
@Tag("groups")
class AccidentsE2E {
  private static final String NAMESPACE = "production";
  private static final DiskLayout LAYOUT = DiskLayout.parse("two-at-dr");

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.ofClass(() ->
          new FailoverWorld((folder, home, stop, boot) ->
              EmbeddedWorld.withLayouts(folder, home, stop, boot, Map.of("spare", LAYOUT))));

  private final FailoverWorld in;

  AccidentsE2E(FailoverWorld shared) {
    in = shared;
  }

  @Test
  void a_vm_that_is_pruned_with_its_entry_keeps_its_last_copy_and_can_be_recovered() {
    protect("pruned", "stays");
    in.primary.apply(group(CANONICAL, NAMESPACE, "pruned", "stays"));
    in.primary.ok("delete", "vm", "pruned", "-n", NAMESPACE);
    awaitFinding("kept on cluster2 as the last copy: VM production/pruned");
    awaitField(
        in.dr,
        "vm",
        "pruned",
        "{.metadata.annotations}",
        now -> !now.contains("siterecovery.trilio.io/claim"));

    assertThat(new PgctlPrompt(in.world).type("status").text())
        .contains("To recover production/pruned", "kubectl delete vm pruned");
    String[] start = {
      "patch", "vm", "pruned", "-n", NAMESPACE, "--type=merge", "-p", power("pruned", true)
    };
    assertThat(in.dr.run(start).text()).contains("PVC production/pruned-disk is fenced");
    in.primary.ok("delete", "pvc", "pruned-disk", "-n", NAMESPACE);
    await().atMost(TIMEOUT).untilAsserted(() -> in.dr.ok(start));
    await().atMost(TIMEOUT).until(() -> phase(in.dr, NAMESPACE, "pruned"), "Running"::equals);
    await().atMost(TIMEOUT).until(() -> !findings().contains("LastCopy"));
  }

  @Test
  void a_vm_that_is_created_again_on_a_new_disk_is_reported_and_can_go_back() throws Exception {
    protect("again");
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    String claim = in.primary.field("vm", "again", NAMESPACE, "{..claimName}");
    String old = in.primary.field("pvc", claim, NAMESPACE, "{.spec.volumeName}");
    ObjectNode vm = manifest("vm", "again");
    ObjectNode pvc = manifest("pvc", claim);
    ObjectNode pv = manifest("pv", old);

    in.primary.ok("delete", "vm/again", "pvc/" + claim, "-n", NAMESPACE);
    awaitFinding("again is missing. If you just create it again");
    assertThat(pgctl.type("explain mistake").text()).contains("new, empty disks");
    in.world
        .drbd()
        .resources()
        .create(
            "pvc-fresh",
            1L << 30,
            List.of("cluster1-node1", "cluster2-node1"),
            new Options(Protocol.C, Quorum.OFF));
    pv.withObject("/metadata").put("name", "pvc-fresh");
    pv.withObject("/spec").remove("nodeAffinity");
    pv.withObject("/spec/csi").put("volumeHandle", "pvc-fresh");
    pv.withObject("/spec/claimRef").retain("kind", "namespace", "name");
    in.primary.apply(pv.toString());
    pvc.withObject("/spec").put("volumeName", "pvc-fresh");
    in.primary.apply(pvc.toString());
    in.primary.apply(vm.toString());
    awaitFinding("is in the Released PersistentVolume " + old + " on cluster1");
    awaitReady("again");
    assertThat(pgctl.type("status").text()).containsPattern("production/again .* NewDisks");

    in.primary.ok(
        "patch",
        "pv",
        old,
        "--type",
        "merge",
        "-p",
        "{\"spec\":{\"claimRef\":{\"name\":\"previous\",\"uid\":null,\"resourceVersion\":null}}}");
    pvc.withObject("/metadata").put("name", "previous");
    pvc.withObject("/spec").put("volumeName", old);
    in.primary.apply(pvc.toString());
    awaitField(in.primary, "pvc", "previous", "{.status.phase}", "Bound"::equals);
    Kubectl.Answer back =
        pgctl.type(
            "restore again -n production --yes --switch-to %s=previous"
                .formatted(vm.at("/spec/template/spec/volumes/0/name").asText()));
    assertThat(back.code()).as(back.text()).isZero();
    awaitField(in.dr, "pvc", "previous", "{.spec.volumeName}", old::equals);
    await().atMost(TIMEOUT).until(() -> !findings().contains("NewDisks"));
  }

  /** The object as Git would have it. */
  private ObjectNode manifest(String kind, String name) throws Exception {
    ObjectNode object =
        (ObjectNode)
            ResourceJson.mapper()
                .readTree(in.primary.ok("get", kind, name, "-n", NAMESPACE, "-o", "json"));
    object.remove("status");
    object.withObject("/metadata").retain("name", "namespace");
    return object;
  }

  @Test
  void suspended_io_becomes_a_finding_when_its_limit_passes_without_any_event() {
    protect("held");
    String node = in.primary.field("vmi", "held", NAMESPACE, "{.status.nodeName}");
    String disk = in.primary.field("pg", "held", NAMESPACE, "{..drbdResource}");
    // Outside maintenance mode, the control plane would have LINSTOR resume the writes.
    in.quorum.ok("annotate", "pz", "prod", "-n", "dr-prod", ApiGroups.CORDONED + "=storage");
    in.world.drbd().admin().suspend(node, disk, true);
    awaitField(
        in.primary,
        "pg",
        "held",
        "{.status.virtualMachines[0].reason}",
        now -> now.contains("suspended I/O"));
    assertThat(in.primary.field("pg", "held", NAMESPACE, "{.status.findings[*].reason}"))
        .doesNotContain("CannotWrite", "ReplicationNotHealthy", "NoSecondReplica");

    awaitField(
        in.primary,
        "pg",
        "held",
        "{.status.findings[*].reason}",
        now -> now.contains("CannotWrite"));
    in.world.drbd().admin().suspend(node, disk, false);
    in.quorum.ok("annotate", "pz", "prod", "-n", "dr-prod", ApiGroups.CORDONED + "-");
    awaitReady("held");
  }

  @Test
  void an_older_group_object_follows_its_copy_and_an_edit_still_applies() throws Exception {
    protect("older", "retired");
    String revision = "{.metadata.annotations.siterecovery\\.trilio\\.io/spec-revision}";
    awaitField(in.dr, "pg", "older", revision, now -> now.startsWith("1/"));
    ObjectNode backup =
        (ObjectNode)
            ResourceJson.mapper()
                .readTree(in.primary.ok("get", "pg", "older", "-n", NAMESPACE, "-o", "json"));
    addVm("added");
    in.primary.apply(group(CANONICAL, NAMESPACE, "older", "older", "added"));
    awaitField(in.dr, "pg", "older", revision, now -> now.startsWith("2/"));

    backup.withObject("/metadata").remove("resourceVersion");
    assertThat(in.primary.feed(backup.toString(), "replace", "-f", "-").code()).isZero();
    String members = "{.spec.virtualMachines[*].name}";
    awaitField(in.primary, "pg", "older", members, "older added"::equals);
    awaitField(in.dr, "pg", "older", revision, now -> now.startsWith("3/"));

    in.primary.apply(group(CANONICAL, NAMESPACE, "older", "older"));
    awaitField(in.dr, "pg", "older", members, "older"::equals);
  }

  @Test
  void a_vm_stays_off_from_the_request_of_its_restore_until_the_end() {
    protect("restored", "another");
    in.primary.apply(
        """
        apiVersion: snapshot.kubevirt.io/v1beta1
        kind: VirtualMachineRestore
        metadata: {name: back, namespace: production}
        spec: {target: {apiGroup: kubevirt.io, kind: VirtualMachine, name: restored}, virtualMachineSnapshotName: night}
        """);
    stop("restored");
    staysOff("restored");
    restoreInProgress("\"back\"");
    in.primary.ok("delete", "virtualmachinerestore", "back", "-n", NAMESPACE);
    staysOff("restored");

    restoreInProgress("null");
    await()
        .atMost(TIMEOUT)
        .until(() -> phase(in.primary, NAMESPACE, "restored"), "Running"::equals);
  }

  /** The group has acted since, because it has started another VM that was stopped later. */
  private void staysOff(String vm) {
    String before = in.primary.field("vmi", "another", NAMESPACE, "{.metadata.uid}");
    stop("another");
    awaitField(
        in.primary,
        "vmi",
        "another",
        "{.status.phase} {.metadata.uid}",
        now -> now.startsWith("Running") && !now.endsWith(before));
    assertThat(in.primary.field("vm", vm, NAMESPACE, "{.spec.running}{.spec.runStrategy}"))
        .isIn("false", "Halted");
  }

  private void restoreInProgress(String value) {
    in.primary.ok(
        "patch",
        "vm",
        "restored",
        "-n",
        NAMESPACE,
        "--subresource=status",
        "--type=merge",
        "-p",
        "{\"status\":{\"restoreInProgress\":" + value + "}}");
  }

  @Test
  void the_copy_keeps_the_disk_that_the_guest_uses_and_a_planned_failover_is_refused() {
    protect("moving");
    String claim = "{.spec.template.spec.volumes[0].persistentVolumeClaim.claimName}";
    String used = in.dr.field("vm", "moving", NAMESPACE, claim);
    String edit =
        "[{\"op\":\"replace\",\"path\":\"/spec/template/spec/volumes/0/persistentVolumeClaim/claimName\",\"value\":\"%s\"}]";
    in.primary.ok(
        "patch",
        "vm",
        "moving",
        "-n",
        NAMESPACE,
        "--type=json",
        "-p",
        edit.formatted(in.primary.field("vm", "spare", NAMESPACE, claim)));
    awaitField(
        in.primary,
        "pg",
        "moving",
        "{.status.conditions[?(@.type==\"Synced\")].message}",
        now -> now.contains("still uses PVC " + used));
    assertThat(in.dr.field("vm", "moving", NAMESPACE, claim)).isEqualTo(used);
    isRefused("moving", "its guest still uses PVC " + used);

    in.primary.ok(
        "patch", "vm", "moving", "-n", NAMESPACE, "--type=json", "-p", edit.formatted(used));
    awaitReady("moving");
  }

  @Test
  void a_copy_that_cannot_start_refuses_a_planned_failover_before_anything_stops() {
    protect("ledger");
    in.dr.ok(
        "patch",
        "vm",
        "ledger",
        "-n",
        NAMESPACE,
        "--subresource=status",
        "--type=merge",
        "-p",
        "{\"status\":{\"snapshotInProgress\":\"daily\"}}");
    awaitField(
        in.primary,
        "pg",
        "ledger",
        "{.status.conditions[?(@.type==\"ReadyForFailover\")].message}",
        now -> now.contains("VirtualMachineSnapshot daily"));
    in.dr.ok(
        "patch",
        "vm",
        "ledger",
        "-n",
        NAMESPACE,
        "--subresource=status",
        "--type=merge",
        "-p",
        "{\"status\":{\"snapshotInProgress\":null}}");
    in.dr.ok(
        "patch",
        "vm",
        "ledger",
        "-n",
        NAMESPACE,
        "--type=json",
        "-p",
        "[{\"op\":\"add\",\"path\":\"/metadata/finalizers/-\",\"value\":\"example.com/cleanup\"}]");
    in.dr.ok("delete", "vm", "ledger", "-n", NAMESPACE, "--wait=false");
    isRefused("ledger", "VM ledger (it is being deleted");
  }

  @Test
  void the_status_shows_the_protocol_that_drbd_runs_and_reports_another_one_than_was_asked_for() {
    in.world.addVm(NAMESPACE, "distant", DiskLayout.parse("two-at-dr+protocol-a"));
    in.primary.apply(group(CANONICAL, NAMESPACE, "distant", "distant"));
    awaitField(in.primary, "pg", "distant", "{.status.replication}", "asynchronous"::equals);
    String ask = "{\"spec\":{\"replicationPolicy\":{\"type\":\"%s\"}}}";
    in.primary.ok(
        "patch",
        "pg",
        "distant",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        ask.formatted("synchronous"));
    awaitFinding("synchronous replication was asked for, but DRBD's is asynchronous");
    in.primary.ok(
        "patch",
        "pg",
        "distant",
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        ask.formatted("asynchronous"));
    await().atMost(TIMEOUT).until(() -> !findings().contains("ReplicationMismatch"));
  }

  @Test
  void the_pod_of_a_protected_vm_is_exempt_from_the_ha_controller_until_the_vm_leaves_its_group() {
    protect("exempt", "leaves");
    await().atMost(TIMEOUT).until(() -> isExempt("exempt") && isExempt("leaves"));
    assertThat(isExempt("spare")).isFalse();
    in.primary.apply(group(CANONICAL, NAMESPACE, "exempt", "exempt"));
    await().atMost(TIMEOUT).until(() -> !isExempt("leaves"));
  }

  private boolean isExempt(String vm) {
    return in.primary
        .ok(
            "get",
            "pods",
            "-n",
            NAMESPACE,
            "-o",
            "jsonpath={range .items[*]}{.metadata.name} {.metadata.annotations}{'\\n'}{end}")
        .lines()
        .anyMatch(pod ->
            pod.startsWith("virt-launcher-" + vm + "-")
                && pod.contains("drbd.linbit.com/ignore-fail-over"));
  }

  /** The group is named after its first VM. */
  private void protect(String... vms) {
    Stream.of(vms).forEach(this::addVm);
    in.primary.apply(group(CANONICAL, NAMESPACE, vms[0], vms));
    awaitReady(vms[0]);
  }

  private void addVm(String name) {
    in.world.addVm(NAMESPACE, name, LAYOUT);
    await().atMost(TIMEOUT).until(() -> phase(in.primary, NAMESPACE, name), "Running"::equals);
  }

  private void stop(String vm) {
    in.primary.ok("patch", "vm", vm, "-n", NAMESPACE, "--type=merge", "-p", power(vm, false));
  }

  private String power(String vm, boolean on) {
    return in.dr.field("vm", vm, NAMESPACE, "{.spec.runStrategy}").isEmpty()
        ? "{\"spec\":{\"running\":%s}}".formatted(on)
        : "{\"spec\":{\"runStrategy\":\"%s\"}}".formatted(on ? "Always" : "Halted");
  }

  private void isRefused(String group, String cause) {
    String guest = in.primary.field("vmi", group, NAMESPACE, "{.metadata.uid}");
    awaitField(
        in.primary,
        "pg",
        group,
        "{.status.conditions[?(@.type==\"ReadyForFailover\")].message}",
        now -> now.contains(cause));
    in.primary.apply(failover(CANONICAL, NAMESPACE, group, group, "dr"));
    awaitField(in.primary, "failover", group, "{.status.state}", "Failed"::equals);
    assertThat(in.primary.field("failover", group, NAMESPACE, "{.status.message}")).contains(cause);
    assertThat(in.primary.field("vmi", group, NAMESPACE, "{.metadata.uid}")).isEqualTo(guest);
  }

  private void awaitReady(String group) {
    awaitField(
        in.primary,
        "pg",
        group,
        "{.status.conditions[?(@.type==\"ReadyForFailover\")].status}",
        "True"::equals);
  }

  private static void awaitField(
      Kubectl site, String kind, String name, String path, Predicate<String> wanted) {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                site.run("get", kind, name, "-n", NAMESPACE, "-o", "jsonpath=" + path)
                    .text()
                    .strip(),
            wanted);
  }

  private void awaitFinding(String text) {
    await().atMost(TIMEOUT).until(this::findings, all -> all.contains(text));
  }

  private String findings() {
    return in.quorum.field("pz", "prod", "dr-prod", "{.status.findings}");
  }
}
