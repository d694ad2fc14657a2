package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.ProtectedVms.NAMESPACE;
import static io.siterecovery.tests.failover.ProtectedVms.QUORUM;
import static io.siterecovery.tests.failover.ProtectedVms.claim;
import static io.siterecovery.tests.failover.ProtectedVms.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Long-running faults while the DRBD Operator replicates VMs. Their guests never lose a write. */
@Tag("drbd-operator")
class KilledProtectionE2E {

  private static final int MANY = 50;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart();

  private final FailoverWorld in;

  KilledProtectionE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void no_write_is_lost_although_the_control_plane_dies_at_every_step() {
    ProtectedVms vms = ProtectedVms.start(in, "mail");
    try (Kubectl.Printing steps = steps("protect")) {
      in.quorum.apply(request("mail"));
      for (String step :
          List.of(
              "CreatingDRBD",
              "CreatingDRBD StoppingVM",
              "CreatingDRBD CuttingOver",
              "CreatingDRBD StartingVM",
              "Syncing")) {
        killAt(steps, "protect-mail " + step);
      }
    }
    vms.reaches("mail", "Protected");
    assertThat(claim(in.primary, "mail")).isEqualTo("mail-disk-drbd");
    vms.runs(in.primary, "mail");
    assertThat(vms.lost()).isEmpty();

    try (Kubectl.Printing steps = steps("protect")) {
      in.quorum.ok("delete", "protect", "protect-mail", "-n", QUORUM, "--wait=false");
      for (String step : List.of("StoppingVM", "Releasing", "Returning", "Removing")) {
        killAt(steps, "protect-mail Protected " + step);
      }
    }
    in.quorum.ok("wait", "--for=delete", "protect/protect-mail", "-n", QUORUM, "--timeout=300s");
    assertThat(claim(in.primary, "mail")).isEqualTo("mail-disk");
    vms.runs(in.primary, "mail");
    assertThat(vms.lost()).isEmpty();
  }

  @Test
  void no_write_is_lost_although_it_dies_at_every_step_of_a_failover_and_back() {
    ProtectedVms vms = ProtectedVms.start(in, "post");
    vms.protect("post");
    in.primary.apply(group(CANONICAL, NAMESPACE, "post", "post"));
    healthy(in.primary, NAMESPACE, "post");
    for (String target : List.of("cluster2", "cluster1")) {
      String move = "post-to-" + target;
      try (Kubectl.Printing steps = steps("failover")) {
        in.quorum.apply(failover(CANONICAL, QUORUM, move, "post", target));
        for (String step :
            List.of("Closing", "StoppingVMs", "Proving", "Granting", "StartingVMs")) {
          killAt(steps, move + " .* " + step);
        }
      }
      completes(in.quorum, QUORUM, move);
      healthy(target.equals("cluster1") ? in.primary : in.dr, NAMESPACE, "post");
    }
    vms.runs(in.primary, "post");
    assertThat(vms.lost()).isEmpty();
  }

  private Kubectl.Printing steps(String kind) {
    return in.quorum.start(
        "get",
        kind,
        "-n",
        QUORUM,
        "-w",
        "-o",
        "jsonpath={.metadata.name} {.status.phase} {.status.step}{\"\\n\"}");
  }

  /** Kills the control plane at a step. It is started again automatically. */
  private void killAt(Kubectl.Printing steps, String step) {
    steps.until(step + " *", TIMEOUT);
    FailoverWorld.signal("KILL", in.world.controlPlanePid());
  }

  @Test
  void a_cut_link_is_named_while_the_vm_runs_on() {
    ProtectedVms vms = ProtectedVms.start(in, "chat");
    in.world.cutReplication();
    try {
      waitsUntilItToleratesTheQuorumTaint(vms, "chat");
      vms.reaches("chat", "Syncing");
      vms.runs(in.primary, "chat");
      String guest = vms.guest("chat");
      await().atMost(TIMEOUT).until(() -> vms.message("chat").contains("check ports 7000 to 7999"));
      assertThat(vms.message("chat")).contains("The VM is not affected");
      assertThat(vms.guest("chat")).isEqualTo(guest);
    } finally {
      in.world.healReplication();
    }
    vms.reaches("chat", "Protected");
    in.world.cutReplication();
    try {
      await()
          .atMost(TIMEOUT)
          .until(() -> vms.message("chat").contains("replication is interrupted"));
      vms.unprotect("chat");
    } finally {
      in.world.healReplication();
    }
    assertThat(claim(in.primary, "chat")).isEqualTo("chat-disk");
    vms.runs(in.primary, "chat");
    assertThat(vms.lost()).isEmpty();
  }

  /** The LINSTOR disks on the same nodes lose their quorum with the link. */
  private void waitsUntilItToleratesTheQuorumTaint(ProtectedVms vms, String vm) {
    String taint = "drbd.linbit.com/lost-quorum";
    String guest = vms.guest(vm);
    String node = in.primary.field("vmi", vm, NAMESPACE, "{.status.nodeName}");
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.primary.ok("get", "node", node, "-o", "jsonpath={.spec.taints}"),
            taints -> taints.contains(taint));
    in.quorum.apply(request(vm));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(vms.message(vm)).contains("could not start again", taint));
    assertThat(vms.guest(vm)).isEqualTo(guest);
    String patch =
        """
        {"spec": {"template": {"spec": {"tolerations": [{"key": "%s", "operator": "Exists"}]}}}}\
        """
            .formatted(taint);
    in.primary.ok("patch", "vm", vm, "-n", NAMESPACE, "--type=merge", "-p", patch);
  }

  @Test
  void several_disks_are_copied_at_one_moment_for_a_test() {
    ProtectedVms vms = ProtectedVms.start(in, "front", "back");
    vms.protect("front", "back");
    in.primary.apply(group(CANONICAL, NAMESPACE, "pair", "front", "back"));
    healthy(in.primary, NAMESPACE, "pair");
    Kubectl.Answer result = new PgctlPrompt(in.world).type("test pair -n " + NAMESPACE);
    assertThat(result.code()).as(result.text()).isZero();
    assertThat(result.text()).contains("2 of 2 VMs passed");
    await()
        .atMost(TIMEOUT)
        .until(() -> in.dr.ok("get", "vgs,vs,vsc", "-A", "-o", "name").isBlank());
    assertThat(vms.lost()).isEmpty();
  }

  /** Four are copied at a time, and one is restarted; a group moves meanwhile. */
  @Test
  void fifty_requests_at_once_are_paced_and_keep_their_order() {
    List<String> names = IntStream.range(0, MANY).mapToObj("app-%02d"::formatted).toList();
    ProtectedVms vms = ProtectedVms.start(in, names.toArray(String[]::new));
    ProtectedVms.start(in, "busy").protect("busy");
    in.primary.apply(group(CANONICAL, NAMESPACE, "busy", "busy"));
    healthy(in.primary, NAMESPACE, "busy");

    StringBuilder all = new StringBuilder();
    names.forEach(vm -> all.append("---\n").append(request(vm)));
    in.quorum.apply(all.toString());
    vms.reaches("app-04", "Syncing");
    int down = 0;
    int copied = 0;
    in.quorum.apply(failover(CANONICAL, QUORUM, "busy-away", "busy", "cluster2"));
    List<String> begun = new ArrayList<>();
    int done = 0;
    while (done < MANY) {
      String[] lines =
          in.quorum
              .ok(
                  "get",
                  "protect",
                  "-n",
                  QUORUM,
                  "-o",
                  "jsonpath={range .items[*]}{.spec.vmName} {.status.phase} {.status.step}{\"\\n\"}{end}")
              .split("\n", -1);
      done = 0;
      int downNow = 0;
      int copiedNow = 0;
      for (String line : lines) {
        String[] words = line.split(" ", 3);
        if (!line.startsWith("app-")) {
          continue;
        }
        if (!List.of("", "Pending", "Validating").contains(words[1]) && !begun.contains(words[0])) {
          begun.add(words[0]);
        }
        done += words[1].equals("Protected") ? 1 : 0;
        copiedNow += words[1].equals("Syncing") || words[1].equals("CreatingDRBD") ? 1 : 0;
        downNow += words[2].equals("StoppingVM") || words[2].equals("CuttingOver") ? 1 : 0;
      }
      down = Math.max(down, downNow);
      copied = Math.max(copied, copiedNow);
    }
    completes(in.quorum, QUORUM, "busy-away");
    assertThat(copied).isBetween(2, 4);
    assertThat(down).isEqualTo(1);
    assertThat(begun).isSorted();
    names.forEach(vm -> vms.runs(in.primary, vm));
    assertThat(vms.lost()).isEmpty();
  }
}
