package io.siterecovery.sandbox.players;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sandbox")
class WorkloadPlayersIT {

  private static final Options SYNC = new Options(Protocol.C, Quorum.OFF);

  @TempDir static Path dir;
  private static final Vertx VERTX = Vertx.vertx();
  private static final DrbdWorld drbd = DrbdWorld.start();
  private static PlayersWorld one;
  private static PlayersWorld two;

  @BeforeAll
  static void start() {
    List.of("alpha", "alpha-2").forEach(n -> drbd.addNode("one", n));
    drbd.addNode("two", "bravo");
    one = new PlayersWorld(VERTX, dir, "one", drbd, Delays.NONE, List.of("alpha", "alpha-2"));
    two = new PlayersWorld(VERTX, dir, "two", drbd, Delays.NONE, List.of("bravo"));
  }

  @AfterAll
  static void stop() {
    one.close();
    two.close();
    drbd.close();
    VERTX.close().await();
  }

  @AfterEach
  void nothing_was_open_twice_and_nothing_is_left() {
    assertThat(drbd.doubleUses()).as("open on two nodes at once").isEmpty();
    List.of(one, two).forEach(PlayersWorld::clear);
    soon().until(() -> one.isEmpty() && two.isEmpty());
  }

  @Test
  void a_vm_starts_with_all_that_belongs_to_it_and_stops_in_order() {
    replicated("disk-0", "alpha", "bravo");
    one.disk("disk-0");
    one.vm("vm-0", true, "disk-0");

    soon().until(() -> one.runs("vm-0") && one.shown("vm-0").equals("Running"));
    GenericKubernetesResource vmi = Objects.requireNonNull(one.instance("vm-0"));
    assertThat(KubeVirt.nodeName(vmi)).isEqualTo("alpha");
    assertThat(vmi.getMetadata().getOwnerReferences()).hasSize(1);
    assertThat(vmi.<List<Object>>get("status", "interfaces")).isNotEmpty();
    assertThat(one.launchers("vm-0"))
        .singleElement()
        .satisfies(p -> {
          assertThat(p.getMetadata().getName()).startsWith("virt-launcher-vm-0-");
          assertThat(p.getMetadata().getLabels()).containsEntry("kubevirt.io", "virt-launcher");
          assertThat(p.getSpec().getNodeName()).isEqualTo("alpha");
        });
    assertThat(one.human.storage().v1().volumeAttachments().list().getItems())
        .singleElement()
        .satisfies(a -> {
          assertThat(a.getSpec().getAttacher()).isEqualTo("linstor.csi.linbit.com");
          assertThat(a.getStatus().getAttached()).isTrue();
        });
    assertThat(one.phase("disk-0")).isEqualTo("Bound");
    assertThat(drbd.canWrite("alpha", "disk-0")).isTrue();

    int before = one.server.history().size();
    one.setRunning("vm-0", false);
    soon().until(() -> one.isStopped("vm-0", "pv-disk-0") && one.shown("vm-0").equals("Stopped"));
    assertThat(drbd.isOpen("alpha", "disk-0")).isFalse();
    List<String> deleted =
        one.server.history().stream()
            .skip(before)
            .filter(h -> h.verb().equals("delete"))
            .map(h -> h.resource())
            .toList();
    assertThat(deleted)
        .containsExactly(
            "pods", "virtualmachineinstances.kubevirt.io", "volumeattachments.storage.k8s.io");
  }

  @Test
  void a_graceful_stop_keeps_writing_until_the_guest_is_off() {
    one.restartPlayers(new Delays(Duration.ofSeconds(1), Duration.ofMillis(300)));
    replicated("disk-1", "alpha");
    one.disk("disk-1");
    one.vm("vm-1", true, "disk-1");
    soon().until(() -> one.runs("vm-1"));

    one.setHanging("vm-1", true);
    one.setRunning("vm-1", false);
    soon().until(() -> one.shown("vm-1").equals("Stopping"));
    assertThat(drbd.canWrite("alpha", "disk-1")).isTrue();

    long begun = System.nanoTime();
    one.setHanging("vm-1", false);
    soon().until(() -> !drbd.isOpen("alpha", "disk-1"));
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(1));
    soon().until(() -> one.isStopped("vm-1", "pv-disk-1"));
    assertThat(drbd.isOpen("alpha", "disk-1")).isFalse();
  }

  @Test
  void a_vm_deleted_and_made_again_runs_again_and_so_does_one_whose_instance_is_deleted() {
    replicated("disk-2", "alpha");
    one.disk("disk-2");
    for (int round = 0; round < 5; round++) {
      one.vm("vm-2", true, "disk-2");
      soon().until(() -> one.runs("vm-2"));
      one.delete("vm-2");
      soon().until(() -> one.get("vm-2") == null);
    }
    soon().until(() -> one.isStopped("vm-2", "pv-disk-2"));

    one.vm("vm-2", true, "disk-2");
    soon().until(() -> one.runs("vm-2"));
    String before = Objects.requireNonNull(one.instance("vm-2")).getMetadata().getUid();
    one.human
        .genericKubernetesResources(KubeVirt.VMI)
        .inNamespace(PlayersWorld.NAMESPACE)
        .withName("vm-2")
        .delete();
    soon()
        .until(() -> {
          GenericKubernetesResource now = one.instance("vm-2");
          return now != null && !now.getMetadata().getUid().equals(before) && one.runs("vm-2");
        });
    assertThat(drbd.canWrite("alpha", "disk-2")).isTrue();
    assertThat(one.launchers("vm-2")).hasSize(1);
  }

  @Test
  void a_tainted_node_takes_no_vm_until_the_taint_goes() {
    replicated("disk-3", "alpha");
    soon().until(() -> one.human.nodes().withName("alpha").get() != null);
    // Not one of DRBD's taints, which its agents remove from a healthy node.
    patchNode(
        "alpha",
        """
        {"metadata": {"labels": {"pool": "tainted"}},
         "spec": {"taints": [{"key": "example.com/maintenance", "effect": "NoSchedule"}]}}\
        """);
    one.disk("disk-3");
    one.vm("vm-3", false, "disk-3");
    // The scheduler can see the VM before the taint, but never the label without the taint.
    one.patch(
        "vm-3",
        """
        {"spec": {"running": true,
         "template": {"spec": {"nodeSelector": {"pool": "tainted"}}}}}\
        """);

    soon().until(() -> one.shown("vm-3").equals("ErrorUnschedulable"));
    soon().until(() -> one.eventReasons("vm-3").contains("Unschedulable"));

    patchNode("alpha", "{\"spec\": {\"taints\": null}}");
    soon().until(() -> one.runs("vm-3") && one.failure("vm-3").isEmpty());
  }

  @Test
  void a_pvc_without_volume_stays_pending_and_the_vm_waits() {
    one.claim("disk-4", "linstor-local");
    one.vm("vm-4", true, "disk-4");
    soon().until(() -> one.shown("vm-4").equals("WaitingForVolumeBinding"));

    one.volume("disk-4", "not-in-this-world", "other.csi.example", "linstor-local");
    soon().until(() -> one.runs("vm-4"));
  }

  @Test
  void a_volume_that_is_reserved_for_a_pvc_is_bound_at_once() {
    one.claim("disk-r", "linstor-r2");
    one.volume("disk-r", "not-in-this-world", "linstor.csi.linbit.com", "linstor-r2");
    soon().until(() -> one.phase("disk-r").equals("Bound"));
  }

  @Test
  void disks_of_one_resource_are_used_each_by_its_own_volume() {
    drbd.resources()
        .create(
            new ResourceDefinition(
                "cg-1",
                List.of(64L << 20, 64L << 20),
                List.of("alpha", "bravo"),
                List.of("alpha-2"),
                SYNC));
    one.disk("disk-c0", "cg-1");
    one.disk("disk-c1", "cg-1/1");
    one.vm("vm-c", true, "disk-c0", "disk-c1");
    soon().until(() -> one.runs("vm-c"));
    assertThat(KubeVirt.nodeName(Objects.requireNonNull(one.instance("vm-c")))).isEqualTo("alpha");
    assertThat(drbd.isOpen("alpha", "cg-1", 0)).isTrue();
    assertThat(drbd.isOpen("alpha", "cg-1", 1)).isTrue();
    one.setRunning("vm-c", false);
    soon().until(() -> one.isStopped("vm-c", "pv-disk-c0", "pv-disk-c1"));
    assertThat(drbd.openOn("alpha")).isEmpty();
  }

  @Test
  void a_device_that_the_other_site_has_open_keeps_the_vm_from_running() {
    replicated("disk-5", "alpha", "bravo");
    drbd.open("bravo", "disk-5");
    one.disk("disk-5");
    one.vm("vm-5", true, "disk-5");

    soon().until(() -> one.failure("vm-5").contains("Wrong medium type"));
    assertThat(KubeVirt.phase(Objects.requireNonNull(one.instance("vm-5"))))
        .isEqualTo("Scheduling");
    soon().until(() -> one.eventReasons("vm-5").contains("FailedAttachVolume"));
    assertThat(one.shown("vm-5")).isEqualTo("Starting");

    drbd.close("bravo", "disk-5");
    soon().until(() -> one.runs("vm-5"));
  }

  @Test
  void a_vm_moves_to_the_other_site_by_hand() {
    replicated("disk-6", "alpha", "bravo");
    for (PlayersWorld world : List.of(one, two)) {
      world.disk("disk-6");
      world.vm("vm-6", false, "disk-6");
    }
    soon().until(() -> two.shown("vm-6").equals("Stopped"));
    one.setRunning("vm-6", true);
    soon().until(() -> one.runs("vm-6"));
    // Both VMs are set to run, and DRBD refuses the second one.
    two.setRunning("vm-6", true);
    soon().until(() -> two.failure("vm-6").contains("Multiple primaries"));
    assertThat(two.runs("vm-6")).isFalse();

    one.setRunning("vm-6", false);
    soon().until(() -> two.runs("vm-6"));
    assertThat(drbd.canWrite("bravo", "disk-6")).isTrue();
    soon().until(() -> one.isStopped("vm-6", "pv-disk-6"));
  }

  @Test
  void an_api_server_that_was_away_and_new_players_go_on_where_they_were() {
    replicated("disk-7", "alpha");
    one.disk("disk-7");
    one.vm("vm-7", false, "disk-7");
    soon().until(() -> one.shown("vm-7").equals("Stopped"));
    one.server.stop();
    await().during(Duration.ofSeconds(3)).atMost(Duration.ofSeconds(60)).until(() -> true);
    one.server.resume();
    one.setRunning("vm-7", true);
    soon().until(() -> one.runs("vm-7"));

    one.restartPlayers(Delays.NONE);
    one.setRunning("vm-7", false);
    soon().until(() -> one.isStopped("vm-7", "pv-disk-7"));
    assertThat(drbd.isOpen("alpha", "disk-7")).isFalse();
  }

  @Test
  void power_loss_ends_the_guest_and_power_restarts_it() {
    replicated("disk-8", "alpha");
    one.disk("disk-8");
    one.vm("vm-8", true, "disk-8");
    soon().until(() -> one.runs("vm-8"));
    String before = Objects.requireNonNull(one.instance("vm-8")).getMetadata().getUid();

    drbd.powerOff("alpha");
    soon().until(() -> ready(one, "alpha").equals("Unknown"));
    assertThat(drbd.canWrite("alpha", "disk-8")).isFalse();
    drbd.powerOn("alpha");
    soon()
        .until(() -> {
          GenericKubernetesResource now = one.instance("vm-8");
          return now != null && !now.getMetadata().getUid().equals(before) && one.runs("vm-8");
        });
    assertThat(drbd.canWrite("alpha", "disk-8")).isTrue();
  }

  @Test
  void power_loss_ends_a_guest_that_hangs_in_its_shutdown() {
    replicated("disk-hung", "alpha");
    one.disk("disk-hung");
    one.vm("vm-hung", true, "disk-hung");
    soon().until(() -> one.runs("vm-hung"));
    one.setHanging("vm-hung", true);
    one.setRunning("vm-hung", false);
    soon().until(() -> one.shown("vm-hung").equals("Stopping"));

    drbd.powerOff("alpha");
    drbd.powerOn("alpha");
    soon().until(() -> one.isStopped("vm-hung", "pv-disk-hung"));
  }

  @Test
  void a_dead_host_keeps_its_vms_until_it_is_declared_lost() {
    replicated("disk-9", "alpha", "alpha-2");
    one.disk("disk-9");
    one.vm("vm-9", true, "disk-9");
    soon().until(() -> one.runs("vm-9"));
    String host =
        Objects.requireNonNull(KubeVirt.nodeName(Objects.requireNonNull(one.instance("vm-9"))));
    drbd.powerOff(host);
    try {
      soon().until(() -> ready(one, host).equals("Unknown"));
      soon().until(() -> !KubeVirt.isReady(Objects.requireNonNull(one.instance("vm-9"))));
      assertThat(one.shown("vm-9")).isEqualTo("Running");

      one.setRunning("vm-9", false);
      soon().until(() -> one.launchers("vm-9").stream().allMatch(KubeVirt::isDeleting));
      assertThat(KubeVirt.isDeleting(Objects.requireNonNull(one.instance("vm-9")))).isTrue();
      assertThat(one.launchers("vm-9")).hasSize(1);
      assertThat(one.isStopped("vm-9", "pv-disk-9")).isFalse();

      one.human.nodes().withName(host).delete();
      soon().until(() -> one.isStopped("vm-9", "pv-disk-9"));
      one.setRunning("vm-9", true);
      soon().until(() -> one.runs("vm-9"));
      assertThat(KubeVirt.nodeName(Objects.requireNonNull(one.instance("vm-9"))))
          .isNotEqualTo(host);
    } finally {
      drbd.powerOn(host);
    }
    soon().until(() -> ready(one, host).equals("True"));
  }

  @Test
  void a_deleted_volume_of_the_provisioner_stays_until_its_pvc_is_gone() {
    one.provisionedDisk("disk-p");
    var volume = one.human.persistentVolumes().withName("pv-disk-p");
    soon()
        .untilAsserted(() -> {
          assertThat(volume.get().getFinalizers()).containsExactly("kubernetes.io/pv-protection");
          assertThat(volume.get().getStatus().getPhase()).isEqualTo("Bound");
        });

    volume.delete();
    soon().during(Duration.ofSeconds(5)).until(() -> volume.get() != null);
    assertThat(volume.get().isMarkedForDeletion()).isTrue();

    one.human.persistentVolumeClaims().inNamespace(PlayersWorld.NAMESPACE).delete();
    soon().until(() -> volume.get() == null);
  }

  @Test
  void a_volume_of_the_provisioner_has_a_diskless_replica_while_it_is_attached() {
    replicated("disk-r", "alpha", "bravo");
    one.provisionedDisk("disk-r");
    one.vm("vm-r", false, "disk-r");
    one.patch(
        "vm-r",
        """
        {"spec": {"running": true, "template": {"spec":
          {"nodeSelector": {"kubernetes.io/hostname": "alpha-2"}}}}}\
        """);

    soon().until(() -> one.runs("vm-r"));
    assertThat(drbd.canWrite("alpha-2", "disk-r")).isTrue();
    assertThat(drbd.hasDisk("alpha-2", "disk-r")).isFalse();

    one.setRunning("vm-r", false);
    soon().until(() -> one.isStopped("vm-r", "pv-disk-r"));
    assertThat(drbd.hasReplica("alpha-2", "disk-r")).isFalse();
    assertThat(drbd.resources().isConnected("alpha", "disk-r")).isTrue();
    assertThat(drbd.lostBytes("disk-r")).isZero();
  }

  private static void replicated(String resource, String... nodes) {
    drbd.resources().create(resource, 64L << 20, List.of(nodes), SYNC);
  }

  /** Installs a policy like the product's, which refuses VMIs of that name. */
  @Test
  void a_fenced_vm_is_tried_again_until_the_fence_goes_and_says_so() {
    replicated("disk-f", "alpha");
    one.disk("disk-f");
    one.fence("vm-f");
    one.vm("vm-f", true, "disk-f");
    soon().until(() -> one.failure("vm-f").contains("fenced"));
    assertThat(one.instance("vm-f")).isNull();
    assertThat(one.shown("vm-f")).isEqualTo("Stopped");
    soon().until(() -> one.eventReasons("vm-f").contains("FailedCreate"));
    assertThat(drbd.isOpen("alpha", "disk-f")).isFalse();

    one.unfence("vm-f");
    soon().until(() -> one.runs("vm-f"));
  }

  @Test
  void a_refused_binding_is_shown_and_tried_again_and_attaches_nothing() throws Exception {
    replicated("disk-b", "alpha");
    one.disk("disk-b");
    try (var _ = one.admitOnly("CREATE", "pods/binding", "object.target.name != 'alpha'")) {
      one.vm("vm-b", true, "disk-b");
      soon().until(() -> unscheduled("vm-b").contains("it is fenced"));
      Pod pod = one.launchers("vm-b").getFirst();
      assertThat(pod.getSpec().getNodeName()).isNull();
      assertThat(pod.getStatus().getConditions())
          .extracting(c -> c.getType() + " " + c.getStatus() + " " + c.getReason())
          .containsExactly("PodScheduled False SchedulerError");
      assertThat(one.human.storage().v1().volumeAttachments().list().getItems()).isEmpty();
      assertThat(drbd.isOpen("alpha", "disk-b")).isFalse();
    }
    soon().until(() -> one.runs("vm-b"));
    assertThat(unscheduled("vm-b")).isEmpty();
    assertThat(one.launchers("vm-b")).hasSize(1);
  }

  @Test
  void a_pod_whose_vmi_gets_no_node_holds_the_disk_and_does_not_survive_a_reboot()
      throws Exception {
    replicated("disk-n", "alpha");
    one.disk("disk-n");
    try (var _ =
        one.admitOnly("UPDATE", "virtualmachineinstances", "!has(object.status.nodeName)")) {
      one.vm("vm-n", true, "disk-n");
      soon().until(() -> one.launchers("vm-n").stream().anyMatch(PodLauncher::isRunning));
      String first = one.launchers("vm-n").getFirst().getMetadata().getUid();
      assertThat(drbd.isOpen("alpha", "disk-n")).isTrue();
      assertThat(KubeVirt.nodeName(Objects.requireNonNull(one.instance("vm-n")))).isNull();

      drbd.powerOff("alpha");
      drbd.powerOn("alpha");
      soon()
          .until(() ->
              one.launchers("vm-n").stream()
                  .noneMatch(pod -> pod.getMetadata().getUid().equals(first)));
    }
    soon().until(() -> one.runs("vm-n"));
  }

  @Test
  void a_reboot_that_the_api_server_missed_changes_the_boot_id() {
    soon().until(() -> ready(two, "bravo").equals("True"));
    String before = bootId(two, "bravo");
    two.server.stop();
    drbd.powerOff("bravo");
    drbd.powerOn("bravo");
    two.server.resume();
    soon().ignoreExceptions().until(() -> !bootId(two, "bravo").equals(before));
    assertThat(bootId(two, "bravo")).isEqualTo(drbd.bootId("bravo"));
  }

  private static String bootId(PlayersWorld world, String node) {
    return world.human.nodes().withName(node).get().getStatus().getNodeInfo().getBootID();
  }

  private static String unscheduled(String vm) {
    return Optional.ofNullable(one.instance(vm))
        .flatMap(PodScheduler::unscheduled)
        .map(condition -> condition.get("message"))
        .orElse("");
  }

  private static void patchNode(String node, String merge) {
    one.human.nodes().withName(node).patch(PatchContext.of(PatchType.JSON_MERGE), merge);
  }

  private static String ready(PlayersWorld world, String node) {
    Node found = world.human.nodes().withName(node).get();
    return found == null || found.getStatus() == null
        ? ""
        : found.getStatus().getConditions().stream()
            .filter(c -> c.getType().equals("Ready"))
            .map(c -> c.getStatus())
            .findFirst()
            .orElse("");
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
  }
}
