package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Emergency failovers: a site is lost, and returns. */
@Tag("site-loss")
class EmergencyE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "web-tier";
  private static final String VM = "web-vm-1";
  private static final String NOT_READY = "siterecovery.trilio.io/not-ready";

  /** Changes at the surviving site take effect, and are copied to the other one when it returns. */
  private static final String LATER =
      """
      {"spec": {"virtualMachines": [
        {"name": "web-vm-1", "bootGroup": 3}, {"name": "web-vm-2", "bootGroup": 5}]}}
      """;

  /** A group with the name of a VM that does not exist. */
  private static final String MISTYPED =
      """
      {"spec": {"virtualMachines": [
        {"name": "web-vm-1"}, {"name": "web-vm-2"}, {"name": "web-vn-3"}]}}
      """;

  private static final String LARGER =
      """
      {"spec": {"template": {"spec": {"domain": {"memory": {"guest": "3Gi"}}}}}}
      """;

  @Test
  @Tag("critical")
  void without_a_quorum_it_needs_a_confirmation_and_returning_vms_are_stopped() {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::withoutQuorum)) {
      protect(in);
      in.world.drbd().oneMissesSplitBrain();
      in.world.isolate("cluster1");
      String verdict = "{.status.sites[0].verdict}";
      await()
          .atMost(TIMEOUT)
          .until(() -> in.quorum.field("pz", "prod", "dr-prod", verdict), "SiteDown"::equals);
      in.dr.apply(emergency(NAMESPACE, "on-drbds-word", GROUP, false));
      assertThat(refusal(in.dr, NAMESPACE, "on-drbds-word"))
          .contains("cluster1 is unreachable, and production/web-tier may still be running")
          .containsPattern(
              "quorum is off on \\S+, so DRBD cannot tell whether the other site is still writing")
          .contains("cluster1 is down: API server unreachable since")
          .contains("create a new Failover with force: true");
      assertThat(phase(in.dr, NAMESPACE, VM)).isEmpty();

      in.dr.apply(emergency(NAMESPACE, "mistyped", "web-teir", true));
      assertThat(refusal(in.dr, NAMESPACE, "mistyped"))
          .startsWith("ProtectionGroup web-teir not found")
          .contains(
              "web-teir not found in namespace "
                  + NAMESPACE
                  + "; did you mean "
                  + NAMESPACE
                  + "/"
                  + GROUP);

      in.dr.apply(emergency(NAMESPACE, "on-my-word", GROUP, true));
      completes(in.dr, NAMESPACE, "on-my-word");
      assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
      assertThat(status(in, "on-my-word", "{.status.dataLoss.verdict}")).isEqualTo("Unknown");
      assertThat(
              status(
                  in,
                  "on-my-word",
                  "{.status.conditions[?(@.type==\"SafetyOverridden\")].message}"))
          .contains("could not verify that cluster1 had stopped");

      in.world.reach("cluster1");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            assertThat(phase(in.primary, NAMESPACE, VM)).isEmpty();
            assertThat(halted(in.primary)).isTrue();
          });
      assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
      awaitCondition(in, "SplitBrainSuspected", VM + " on cluster1");
      // One command for each disk, which is there when both of its nodes have reported.
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(condition(in, "Reprotecting"))
                  .containsPattern("(?s)(connect --discard-my-data.*){2}"));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(status(in, "on-my-word", "{.status.result}: {.status.message}"))
                  .containsPattern(
                      "Moved, data loss Lossy: .*Data loss: at most \\d+ .iB: the writes since .*measured after the site returned"));
      List<String> steps = List.of(condition(in, "Reprotecting").split("wait 30 seconds"));
      assertThat(steps).hasSize(2);
      for (String step : steps) {
        assertThat(NodeShells.type(in.world.drbd(), step)).isPositive();
        healthy(in.dr, NAMESPACE, GROUP);
      }
      assertThat(in.quorum.ok("describe", "protectionzone", "-n", "dr-prod"))
          .contains("cluster1 is down: API server unreachable since")
          .contains("cluster1 is healthy");
    }
  }

  private static void awaitCondition(FailoverWorld in, String type, String words) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(condition(in, type)).contains(words));
  }

  private static String condition(FailoverWorld in, String type) {
    return in.dr.ok(
        "get",
        "pg",
        GROUP,
        "-n",
        NAMESPACE,
        "-o",
        "jsonpath={.status.conditions[?(@.type==\"" + type + "\")].message}");
  }

  @Test
  @Tag("critical")
  void with_a_quorum_at_the_other_site_it_fails_over_without_confirmation_or_loss() {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::withQuorumAtDr)) {
      protect(in);
      in.world.apiServer("cluster1").stop();
      in.dr.apply(emergency(NAMESPACE, "api-only", GROUP, true));
      assertThat(refusal(in.dr, NAMESPACE, "api-only"))
          .contains("only the API server of cluster1 is down: the VMs of production/web-tier")
          .contains("are still writing there");
      in.world.apiServer("cluster1").resume();
      healthy(in.primary, NAMESPACE, GROUP);

      in.world.powerOff("cluster1");
      typeWhatStatusPrints(in);
      assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
      assertThat(in.world.drbd().doubleUses()).isEmpty();

      patch(in.dr, "pg", GROUP, LATER);
      patch(in.dr, "vm", VM, LARGER);
      returnsBeforeTheControlPlane(in, Duration.ofSeconds(5));
      healthy(in.dr, NAMESPACE, GROUP);
      for (Kubectl site : List.of(in.primary, in.dr)) {
        becomes(site, "pg", GROUP, "{.spec.virtualMachines[*].bootGroup}", "3 5");
        becomes(site, "vm", VM, "{.spec.template.spec.domain.memory.guest}", "3Gi");
      }
      in.world.powerOff("cluster2");
      in.primary.apply(
          emergency(NAMESPACE, "without-quorum", GROUP, true)
              .replace("targetCluster: dr", "targetCluster: primary"));
      force(in, "without-quorum");
      completes(in.primary, NAMESPACE, "without-quorum");
      assertThat(phase(in.primary, NAMESPACE, VM)).isEqualTo("Running");
      in.world.powerOn("cluster2");
      healthy(in.primary, NAMESPACE, GROUP);
      nothingThatIsWrongBesidesKeepsTheRestDown(in);
      assertThat(in.world.drbd().doubleUses()).isEmpty();
    }
  }

  /** Waits longer than any time limit of the control plane. */
  @Test
  void a_site_that_returns_starts_nothing_however_long_the_control_plane_is_away() {
    try (FailoverWorld in = new FailoverWorld(EmbeddedWorld::withQuorumAtDr)) {
      protect(in);
      in.world.powerOff("cluster1");
      typeWhatStatusPrints(in);
      returnsBeforeTheControlPlane(in, Duration.ofSeconds(150));
      healthy(in.dr, NAMESPACE, GROUP);
    }
  }

  /** The returned API server still intends to run the VMs, and DRBD would permit it. */
  private static void returnsBeforeTheControlPlane(FailoverWorld in, Duration away) {
    in.world.controlPlane().kill();
    in.world.powerOn("cluster1");
    String why = "{.status.conditions[?(@.type==\"PodScheduled\")].message}";
    await()
        .atMost(TIMEOUT)
        .until(
            () -> in.primary.field("vmi", VM, NAMESPACE, why),
            text -> text.contains("the protected VM cannot start"));
    await().atMost(TIMEOUT).until(() -> !taints(in).contains(NOT_READY));
    await()
        .during(away)
        .atMost(away.plus(TIMEOUT))
        .untilAsserted(() -> {
          assertThat(in.world.drbd().doubleUses()).isEmpty();
          assertThat(phase(in.primary, NAMESPACE, VM)).isNotEqualTo("Running");
        });
    assertThat(halted(in.primary)).isFalse();
    in.world.controlPlane().revive();
    await().atMost(TIMEOUT).until(() -> halted(in.primary));
    assertThat(in.world.drbd().doubleUses()).isEmpty();
    assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
  }

  private static String taints(FailoverWorld in) {
    return in.primary.ok(
        "get",
        "nodes",
        "-o",
        "jsonpath={range .items[*]}{.metadata.name} {range .spec.taints[*]}{.key}={.value} {end}{\"\\n\"}{end}");
  }

  /** Types the commands from the status, like a user who knows no others. */
  private static void typeWhatStatusPrints(FailoverWorld in) {
    PgctlPrompt pgctl = new PgctlPrompt(in.world);
    String[] command = {""};
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          Matcher printed =
              Pattern.compile("pgctl (failover --all .*)").matcher(pgctl.type("status").text());
          command[0] = printed.find() ? printed.group(1) : "";
          return !command[0].isEmpty();
        });
    Kubectl.Answer result = pgctl.type(command[0] + " --yes");
    assertThat(result.code()).as(result.text()).isZero();
    assertThat(result.text())
        .contains("✓ " + NAMESPACE + "/" + GROUP + " is running on cluster2")
        .contains("Data loss: none");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(pgctl.type("status").text())
                .contains("No groups need to be recovered from it"));
  }

  /**
   * The remaining site has three faults: one host is dead, and its last report was that the other
   * site writes; a VM has no copy there; and the group lists a VM that does not exist. The other
   * VMs start all the same.
   */
  private static void nothingThatIsWrongBesidesKeepsTheRestDown(FailoverWorld in) {
    patch(in.primary, "pg", GROUP, MISTYPED);
    String names = "{.spec.virtualMachines[*].name}";
    becomes(in.dr, "pg", GROUP, names, "web-vm-1 web-vm-2 web-vn-3");
    // An instance from before the power cut would stay on the dead host, and keep its VM.
    await()
        .atMost(TIMEOUT)
        .until(() -> in.dr.ok("get", "vmi", "-n", NAMESPACE, "-o", "name").isBlank());
    in.world.powerOffNode("cluster2-node2");
    in.world.powerOff("cluster1");
    in.dr.ok("delete", "vm", "web-vm-2", "-n", NAMESPACE);
    in.dr.apply(emergency(NAMESPACE, "worst-day", GROUP, true));
    force(in, in.dr, "worst-day", 1);
    completes(in.dr, NAMESPACE, "worst-day");
    assertThat(phase(in.dr, NAMESPACE, VM)).isEqualTo("Running");
    awaitCondition(in, "LeftBehind", "web-vm-2: cluster2 is missing VM web-vm-2");
    awaitCondition(in, "LeftBehind", "web-vn-3: neither site has a VM with this name");

    patch(in.dr, "pg", GROUP, LATER);
    in.world.powerOnNode("cluster2-node2");
    in.world.powerOn("cluster1");
    awaitCondition(in, "LeftBehind", "web-vm-2: to start it, request another failover to cluster2");
    in.dr.apply(emergency(NAMESPACE, "fetch", GROUP, true));
    completes(in.dr, NAMESPACE, "fetch");
    assertThat(phase(in.dr, NAMESPACE, "web-vm-2")).isEqualTo("Running");
  }

  private static void patch(Kubectl site, String kind, String name, String patch) {
    site.ok("patch", kind, name, "-n", NAMESPACE, "--type=merge", "-p", patch);
  }

  private static void becomes(Kubectl site, String kind, String name, String path, String value) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(site.ok("get", kind, name, "-n", NAMESPACE, "-o", "jsonpath=" + path))
                .isEqualTo(value));
  }

  static void force(FailoverWorld in, String failover) {
    force(in, in.primary, failover, 2);
  }

  /** Types the commands of the Failover's status on each node that it names. */
  private static void force(FailoverWorld in, Kubectl site, String failover, int disks) {
    site.ok(
        "wait",
        "--for=jsonpath={.status.step}=AwaitingOperator",
        "failover/" + failover,
        "-n",
        NAMESPACE,
        "--timeout=300s");
    String asked =
        site.ok("get", "failover", failover, "-n", NAMESPACE, "-o", "jsonpath={.status.message}");
    assertThat(asked).contains("drbdadm primary --force");
    assertThat(NodeShells.type(in.world.drbd(), asked)).as(asked).isEqualTo(disks);
  }

  private static void protect(FailoverWorld in) {
    in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, VM, "web-vm-2"));
    healthy(in.primary, NAMESPACE, GROUP);
    // Healthy disks do not mean that the other site has the VMs yet.
    NetworkSetup.condition(in.primary, NAMESPACE, GROUP, "Synced", "Copied");
  }

  private static String status(FailoverWorld in, String failover, String path) {
    return in.dr.ok("get", "failover", failover, "-n", NAMESPACE, "-o", "jsonpath=" + path);
  }

  private static boolean halted(Kubectl cluster) {
    String spec = cluster.ok("get", "vm", VM, "-n", NAMESPACE, "-o", "jsonpath={.spec}");
    return spec.contains("\"running\":false") || spec.contains("\"runStrategy\":\"Halted\"");
  }
}
