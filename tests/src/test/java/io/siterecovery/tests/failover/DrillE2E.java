package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.tests.Quickstarts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tutorial and the example plan, as printed, on the real quickstart. */
@Tag("quickstart")
class DrillE2E {

  @TempDir Path dir;

  @Test
  void the_whole_estate_is_recovered_and_fails_back_without_a_shell_on_a_node() throws Exception {
    Path log = dir.resolve("quickstart.log");
    Path state = dir.resolve("state");
    ProcessBuilder command =
        new ProcessBuilder(
                Path.of("../quickstart").toAbsolutePath().toString(),
                "--vm-stop-seconds=0",
                "--vm-boot-seconds=0",
                "--state=" + state)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Process quickstart = command.start();
    try {
      await()
          .atMost(Duration.ofMinutes(5))
          .until(() ->
              !quickstart.isAlive() || Files.readString(log).contains("Ctrl-C stops everything"));
      assertThat(quickstart.isAlive()).as(Files.readString(log)).isTrue();

      String output =
          new Terminal(state)
              .type(
                  "tutorial.md",
                  "Set up pgctl",
                  "Protect VMs",
                  "Write a plan",
                  "Run a planned failover",
                  "Run a test failover",
                  "Recover from a site loss",
                  "Fail back",
                  "Restore last night's data");

      assertThat(output)
          .containsSubsequence(
              "cluster1 is down",
              "Plan shop starts default/crm, then default/shop, then production/front",
              "Created run site-emergency-",
              "11 of 11 VMs recovered",
              "11 of 11 VMs failed back",
              "--switch-to root=vm-database-disk",
              "VM vm-database is running on cluster1")
          .doesNotContain("drbdadm", "awaiting confirmation");
      theExamplePlanRunsAndItsReportMatchesTheEvent(state);
    } finally {
      Quickstarts.stop(quickstart);
    }
  }

  private static void theExamplePlanRunsAndItsReportMatchesTheEvent(Path state) throws Exception {
    String output =
        new Terminal(state)
            .type("guides/recovery-plans.md", "tutorial.md#Set up pgctl", "Try the example plan");
    assertThat(output)
        .containsSubsequence(
            "taking snapshots",
            "Verified:",
            "committed:",
            "dba is waiting for admin",
            "test 6 = 6",
            "approved by admin",
            "within the objective",
            "sha256sum",
            "from cluster2 to cluster1",
            "MEETS OBJECTIVE");

    String digest =
        Pattern.compile("(?m)^([0-9a-f]{64}) ")
            .matcher(output)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    ProcessBuilder events =
        new ProcessBuilder(
                "../bin/events",
                "prod",
                "--topic=operations",
                "--output=json",
                "--kubeconfig=" + state.resolve("cluster3.kubeconfig"))
            .redirectErrorStream(true);
    assertThat(new String(events.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("\"reportDigest\":\"sha256:" + digest + "\"");
  }
}
