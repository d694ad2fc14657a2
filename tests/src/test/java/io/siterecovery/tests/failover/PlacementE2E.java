package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.model.definition.ReplicaAffinity;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** VMs whose disks can be used from any node run on the nodes that hold their replicas. */
@Tag("placement")
class PlacementE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "shop";
  private static final String DB = "db";
  private static final String WEB = "web";
  private static final String CACHE = "cache";
  private static final DiskLayout ANY_NODE = DiskLayout.parse("remote-access");
  private static final Map<String, DiskLayout> VMS =
      Map.of(DB, ANY_NODE, WEB, ANY_NODE, CACHE, ANY_NODE);

  private static final String PREFERS =
      """
      {"spec": {"template": {"spec": {"affinity": {"nodeAffinity": {
        "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, "preference":
          {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["NODE"]}]}}]}}}}}}
      """;

  @Test
  void vms_run_on_their_replicas_unless_their_user_or_the_node_objects() {
    try (var in =
        new FailoverWorld((folder, home, stop, boot) ->
            EmbeddedWorld.withLayouts(folder, home, stop, boot, VMS))) {
      a_running_vm_is_reported_and_moves_at_its_next_restart(in);
      a_failover_and_a_failback_start_vms_on_their_replicas(in);
      a_cordoned_replica_node_does_not_keep_a_vm_from_starting(in);
      a_preference_of_the_user_wins_and_is_synced(in);
      a_vm_that_leaves_its_group_loses_the_preference(in);
      with_staged_rollouts_that_waits_until_the_guest_stops(in);
    }
  }

  private static void a_running_vm_is_reported_and_moves_at_its_next_restart(FailoverWorld in) {
    becomes(() -> FailoverWorld.phase(in.primary, NAMESPACE, DB), "Running");
    String replica = replica(in, "cluster1", DB);
    // The first start may have come before all nodes were ready.
    String diskless = restart(in.primary, DB);
    assertThat(diskless).isNotEqualTo(replica);
    String guest = guest(in.primary, DB);

    in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, DB, WEB, CACHE));
    healthy(in.primary, NAMESPACE, GROUP);
    for (String vm : VMS.keySet()) {
      becomes(() -> preferred(in.primary, vm), replica(in, "cluster1", vm));
      becomes(() -> preferred(in.dr, vm), replica(in, "cluster2", vm));
    }
    becomes(
        () -> reason(in.primary, DB),
        "runs on %s, which has no replica of disk db-disk; the replica is on %s"
            .formatted(diskless, replica));
    assertThat(guest(in.primary, DB)).isEqualTo(guest);

    assertThat(restart(in.primary, DB)).isEqualTo(replica);
    becomes(() -> reason(in.primary, DB), "");
  }

  private static void a_failover_and_a_failback_start_vms_on_their_replicas(FailoverWorld in) {
    move(in, in.primary, in.dr, "dr", "cluster2");
    move(in, in.dr, in.primary, "primary", "cluster1");
    for (String cluster : List.of("cluster1", "cluster2")) {
      assertThat(in.world.apiServer(cluster).history())
          .as("the preference at %s is written once and stays", cluster)
          .filteredOn(write -> write.resource().equals("virtualmachines.kubevirt.io"))
          .filteredOn(write -> write.name().equals(DB))
          .extracting(write -> ReplicaAffinity.weights(write.object()))
          .isSortedAccordingTo((a, b) -> Integer.compare(a.size(), b.size()))
          .containsOnly(Map.of(), Map.of(replica(in, cluster, DB), 100));
    }
  }

  private static void move(
      FailoverWorld in, Kubectl from, Kubectl to, String target, String cluster) {
    from.apply(failover(CANONICAL, NAMESPACE, "to-" + target, GROUP, target));
    completes(from, NAMESPACE, "to-" + target);
    healthy(to, NAMESPACE, GROUP);
    for (String vm : VMS.keySet()) {
      assertThat(node(to, vm)).as(vm).isEqualTo(replica(in, cluster, vm));
    }
    becomes(() -> status(to, "conditions[?(@.type==\"Synced\")].status"), "True");
  }

  private static void a_cordoned_replica_node_does_not_keep_a_vm_from_starting(FailoverWorld in) {
    String replica = replica(in, "cluster1", DB);
    in.primary.ok("cordon", replica);
    // The scheduler learns of the node and of the VM through different watches.
    await().atMost(TIMEOUT).until(() -> !restart(in.primary, DB).equals(replica));
    in.primary.ok("uncordon", replica);
  }

  private static void a_preference_of_the_user_wins_and_is_synced(FailoverWorld in) {
    String replica = replica(in, "cluster1", DB);
    String own = nodes("cluster1").filter(node -> !node.equals(replica)).findFirst().orElseThrow();
    in.primary.ok(
        "patch", "vm", DB, "-n", NAMESPACE, "--type=merge", "-p", PREFERS.replace("NODE", own));
    becomes(() -> preferred(in.dr, DB), own);
    assertThat(restart(in.primary, DB)).isEqualTo(own);
  }

  private static void a_vm_that_leaves_its_group_loses_the_preference(FailoverWorld in) {
    String guest = guest(in.primary, WEB);
    leave(in, WEB, DB, CACHE);
    assertThat(affinity(in.primary, WEB)).isEmpty();
    assertThat(guest(in.primary, WEB)).isEqualTo(guest);
  }

  private static void with_staged_rollouts_that_waits_until_the_guest_stops(FailoverWorld in) {
    String staged = "{\"spec\": {\"configuration\": {\"vmRolloutStrategy\": \"Stage\"}}}";
    in.primary.ok(
        "patch", "kubevirt", "kubevirt", "-n", "kube-system", "--type=merge", "-p", staged);
    leave(in, CACHE, DB);
    assertThat(preferred(in.primary, CACHE)).isEqualTo(replica(in, "cluster1", CACHE));
    FailoverWorld.whileHanging(
        in.primary,
        NAMESPACE,
        CACHE,
        () -> {
          in.primary.ok("delete", "vmi", CACHE, "-n", NAMESPACE, "--wait=false");
          becomes(() -> affinity(in.primary, CACHE), "");
        });
  }

  private static void leave(FailoverWorld in, String vm, String... remaining) {
    in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, remaining));
    String token = "{.metadata.annotations.siterecovery\\.trilio\\.io/claim}";
    becomes(() -> in.primary.field("vm", vm, NAMESPACE, token), "");
  }

  /** Returns the node of the new guest. */
  private static String restart(Kubectl cluster, String vm) {
    String before = guest(cluster, vm);
    cluster.ok("delete", "vmi", vm, "-n", NAMESPACE, "--wait=false");
    await()
        .atMost(TIMEOUT)
        .until(
            () -> cluster.field("vmi", vm, NAMESPACE, "{.status.phase} {.metadata.uid}"),
            now -> now.startsWith("Running ") && !now.endsWith(before));
    return node(cluster, vm);
  }

  private static String replica(FailoverWorld in, String cluster, String vm) {
    String resource = in.primary.field("pvc", vm + "-disk", NAMESPACE, "{.spec.volumeName}");
    return nodes(cluster)
        .filter(node -> in.world.hosts().hasDisk(node, resource))
        .findFirst()
        .orElseThrow();
  }

  private static Stream<String> nodes(String cluster) {
    return Stream.of(1, 2, 3).map(number -> cluster + "-node" + number);
  }

  private static String preferred(Kubectl cluster, String vm) {
    return cluster.field(
        "vm",
        vm,
        NAMESPACE,
        "{.spec.template.spec.affinity.nodeAffinity.*[*].preference.matchFields[0].values[0]}");
  }

  private static String affinity(Kubectl cluster, String vm) {
    return cluster.field("vm", vm, NAMESPACE, "{.spec.template.spec.affinity}");
  }

  private static String reason(Kubectl cluster, String vm) {
    return status(cluster, "virtualMachines[?(@.name==\"" + vm + "\")].reason");
  }

  private static String status(Kubectl cluster, String path) {
    return cluster.field("pg", GROUP, NAMESPACE, "{.status." + path + "}");
  }

  private static String node(Kubectl cluster, String vm) {
    return cluster.field("vmi", vm, NAMESPACE, "{.status.nodeName}");
  }

  private static String guest(Kubectl cluster, String vm) {
    return cluster.field("vmi", vm, NAMESPACE, "{.metadata.uid}");
  }

  private static void becomes(Supplier<String> actual, String expected) {
    await()
        .atMost(TIMEOUT.dividedBy(3))
        .untilAsserted(() -> assertThat(actual.get()).isEqualTo(expected));
  }
}
