package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.WorkloadPlayers;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A VM or the replication prevents a planned failover. The status names the cause. */
@Tag("failover")
class StuckE2E {

  private static final String QUORUM = "dr-prod";
  private static final String NAMESPACE = "dr-system";
  private static final String GROUP = "production-protection-group";
  private static final String STUCK = "prod-vm-1";
  private static final String OTHER = "prod-vm-2";
  private static final String MAINTENANCE = "example.com/maintenance";
  private static final String IGNORE = CANONICAL + "/ignore-obstacles";
  private static final String READINESS = "{.status.conditions[?(@.type=='ReadyForFailover')]";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart().requiring(vmsFor(NAMESPACE, GROUP, STUCK, OTHER));

  private final FailoverWorld in;

  StuckE2E(FailoverWorld in) {
    this.in = in;
  }

  @BeforeEach
  void there_is_a_group() {
    in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, STUCK, OTHER));
    healthy(in.primary, NAMESPACE, GROUP);
  }

  @Test
  void a_guest_that_does_not_stop_is_named_and_the_group_is_rolled_back() {
    FailoverWorld.whileHanging(
        in.primary,
        NAMESPACE,
        STUCK,
        () -> {
          in.at(
              "RollingBack",
              "hangs",
              () -> in.quorum.apply(request("hangs", "FAILOVER_TIMEOUT", 12)),
              () -> isMixed(in.primary, "Starting Stopping"));
          assertThat(phase(in.dr, NAMESPACE, OTHER)).isEmpty();
        });
    assertThat(refusal(in.quorum, QUORUM, "hangs"))
        .startsWith("VMs did not stop on cluster1: " + STUCK)
        .doesNotContain(OTHER)
        .contains("rolled back to cluster1, where all VMs are running");
    healthy(in.primary, NAMESPACE, GROUP);
  }

  /** A quiesced guest never shuts down. */
  @Test
  void a_quiesced_guest_is_powered_off_and_its_group_moves() {
    in.primary.ok(
        "annotate",
        "vmi",
        STUCK,
        "-n",
        NAMESPACE,
        WorkloadPlayers.HANGS + "=for good",
        WorkloadPlayers.AGENT + "=yes");
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                field(
                    in.primary,
                    "vmi",
                    STUCK,
                    "{.status.conditions[?(@.type=='AgentConnected')].status}"),
            "True"::equals);
    shutDownBy("Quiesce");
    in.primary.apply(failover(CANONICAL, NAMESPACE, "quiesced", GROUP, "dr"));
    completes(in.primary, NAMESPACE, "quiesced");
    in.dr.apply(failover(CANONICAL, NAMESPACE, "home-again", GROUP, "primary"));
    completes(in.dr, NAMESPACE, "home-again");
    shutDownBy("Guest");
  }

  private void shutDownBy(String way) {
    String patch = "{\"spec\": {\"shutdown\": \"%s\"}}".formatted(way);
    in.primary.ok("patch", "pg", GROUP, "-n", NAMESPACE, "--type=merge", "-p", patch);
  }

  @Test
  void a_vm_that_cannot_start_over_there_leaves_the_group_mixed_until_it_can() {
    String node = nodeOf(STUCK);
    in.dr.ok("taint", "node", node, MAINTENANCE + "=x:NoSchedule");
    try {
      in.quorum.apply(request("half", "VM_START_TIMEOUT", 12));
      assertThat(refusal(in.quorum, QUORUM, "half")).contains(STUCK).doesNotContain(OTHER);
      String took =
          in.quorum.ok(
              "get",
              "failover/half",
              "-n",
              QUORUM,
              "-o",
              "jsonpath={.status.durations.StartingVMs}");
      assertThat(Double.parseDouble(took)).as("its limit is 12 s").isLessThan(60);
      isMixed(in.dr, "Starting ErrorUnschedulable");
    } finally {
      in.dr.ok("taint", "node", node, MAINTENANCE + "-");
    }
    healthy(in.dr, NAMESPACE, GROUP);
    in.dr.apply(failover(CANONICAL, NAMESPACE, "whole-again", GROUP, "primary"));
    completes(in.dr, NAMESPACE, "whole-again");
  }

  @Test
  void a_cordoned_target_refuses_a_planned_failover_unless_a_user_overrides_it() {
    String before = field(in.primary, "vmi", STUCK, "{.metadata.uid}");
    in.dr.ok("cordon", "-l", "kubevirt.io/schedulable");
    try {
      readinessBecomes("NoFitNode");
      in.primary.apply(failover(CANONICAL, NAMESPACE, "cordoned", GROUP, "dr"));
      assertThat(refusal(in.primary, NAMESPACE, "cordoned"))
          .contains(STUCK, "are cordoned", "uncordon a node");

      in.dr.ok("annotate", "pg", GROUP, "-n", NAMESPACE, IGNORE + "=all");
      readinessBecomes("Ready");
      assertThat(field(in.primary, "pg", GROUP, READINESS + ".message}"))
          .contains("ignored on cluster2", "are cordoned");
    } finally {
      in.dr.ok("uncordon", "-l", "kubevirt.io/schedulable");
      in.dr.ok("annotate", "pg", GROUP, "-n", NAMESPACE, IGNORE + "-");
    }
    await()
        .atMost(TIMEOUT)
        .until(
            () -> field(in.primary, "pg", GROUP, READINESS + ".message}"),
            text -> !text.contains("cordoned"));
    assertThat(field(in.primary, "vmi", STUCK, "{.metadata.uid}")).isEqualTo(before);
  }

  /** Each guest has 1 GiB, so only KubeVirt's overhead exceeds the quota. */
  @Test
  void a_quota_is_read_when_a_failover_is_requested() {
    String before = field(in.primary, "vmi", STUCK, "{.metadata.uid}");
    in.dr.apply(
        "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: small, namespace: %s}, spec: {hard: {requests.memory: 2Gi}}}"
            .formatted(NAMESPACE));
    try {
      in.primary.apply(failover(CANONICAL, NAMESPACE, "over-quota", GROUP, "dr"));
      assertThat(refusal(in.primary, NAMESPACE, "over-quota"))
          .contains("the VMs need 2628 MiB of memory, but ResourceQuota small");
    } finally {
      in.dr.ok("delete", "resourcequota", "small", "-n", NAMESPACE);
    }
    assertThat(field(in.primary, "vmi", STUCK, "{.metadata.uid}")).isEqualTo(before);
    assertThat(field(in.dr, "pg", GROUP, "{.status.virtualMachines[0].launcher.memoryBytes}"))
        .as("the standby site remembers the size of the pod")
        .isEqualTo(Long.toString(1314L << 20));
  }

  private void readinessBecomes(String reason) {
    await()
        .atMost(TIMEOUT)
        .until(() -> field(in.primary, "pg", GROUP, READINESS + ".reason}"), reason::equals);
  }

  @Test
  void a_group_whose_replication_is_cut_is_not_moved() {
    String before = field(in.primary, "vmi", STUCK, "{.metadata.uid}");
    in.world.cutReplication();
    try {
      await()
          .atMost(TIMEOUT)
          .until(
              () -> field(in.primary, "pg", GROUP, "{.status.replicationHealth}"),
              "Degraded"::equals);
      in.primary.apply(failover(CANONICAL, NAMESPACE, "cut", GROUP, "dr"));
      assertThat(refusal(in.primary, NAMESPACE, "cut"))
          .startsWith("replication of " + NAMESPACE + "/" + GROUP + " is Degraded, and")
          .contains("kubectl describe pg " + GROUP + " -n " + NAMESPACE)
          .contains(STUCK + "-disk");
    } finally {
      in.world.healReplication();
    }
    healthy(in.primary, NAMESPACE, GROUP);
    assertThat(field(in.primary, "vmi", STUCK, "{.metadata.uid}")).isEqualTo(before);
  }

  /** Waits until some VMs run and others do not. The status must name those and the reason. */
  private void isMixed(Kubectl cluster, String stuck) {
    String states =
        "{.status.currentState}{range .status.virtualMachines[*]}, {.name} {.state}"
            + " {.reason}{end}";
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(field(cluster, "pg", GROUP, states))
                .startsWith("mixed, ")
                .contains(STUCK + " " + stuck)
                .doesNotContain(OTHER + " " + stuck));
  }

  /** An order to the DR site with a shorter limit for one step. */
  private static String request(String name, String limit, int seconds) {
    return failover(CANONICAL, QUORUM, name, GROUP, "dr")
            .replace(
                "metadata:\n",
                "metadata:\n  annotations: {%s/%s: \"%d\"}\n".formatted(CANONICAL, limit, seconds))
        + "  protectionGroupNamespace: "
        + NAMESPACE
        + "\n";
  }

  /** Where the VM would run on the DR site. */
  private String nodeOf(String vm) {
    String volume = field(in.primary, "pvc", vm + "-disk", "{.spec.volumeName}");
    return Stream.of("cluster2-node1", "cluster2-node2", "cluster2-node3")
        .filter(node -> in.world.drbd().hasReplica(node, volume))
        .findAny()
        .orElseThrow();
  }

  private static String field(Kubectl cluster, String kind, String name, String path) {
    return cluster.ok("get", kind, name, "-n", NAMESPACE, "-o", "jsonpath=" + path);
  }
}
