package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.tests.Quickstarts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the life cycle of a deployment in Chromium against the quickstart, with axe on each view.
 */
@Tag("console")
class ConsoleE2E {

  private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
  private static final String READY = "Ctrl-C stops everything";

  /** The screenshot for each picture of the docs. */
  private static final Map<String, String> PICTURES =
      Map.of(
          "site-manager-group",
          "group-wizard-order-desktop",
          "site-manager-failover",
          "failover-dialog-desktop",
          "site-manager-run",
          "run-waiting-desktop",
          "site-manager-recovery",
          "recovery-review-desktop");

  @TempDir Path dir;

  @Test
  void the_whole_life_cycle_works_without_a_terminal() throws Exception {
    walk(
        "--layout=auto",
        "onboard protect protectAtSite editGroup test failBack views sites plan runPlan failBackSelected loseSite recover splitBrain failBackSite deleteGroup replaceSite");
    for (Map.Entry<String, String> picture : PICTURES.entrySet()) {
      SiteManagerPage.keepPicture(picture.getValue(), picture.getKey());
    }
  }

  @Test
  void nothing_needs_attention_once_every_vm_is_protected_and_tested() throws Exception {
    walk("--layout=tiebreaker-third", "failBack healthy");
    SiteManagerPage.keepPicture("overview-healthy-desktop", "site-manager");
  }

  @Test
  void one_button_restarts_or_fails_over_the_vms_of_a_dead_node() throws Exception {
    walk(
        "--layout=no-quorum --layout=production/web-vm-1=no-quorum+protocol-a",
        "protect protectAtSite loseNode");
    SiteManagerPage.keepPicture("node-dialog-desktop", "site-manager-node");
  }

  @Test
  void a_vm_on_ordinary_disks_is_replicated_and_protected() throws Exception {
    walk("--storage=drbd-operator", "replicate");
  }

  private void walk(String options, String steps) throws Exception {
    assumeThat(SiteManagerPage.missing()).isEmpty();
    Path log = dir.resolve("quickstart.log");
    Path state = dir.resolve("state");
    Process quickstart =
        new ProcessBuilder(
                Stream.concat(
                        Stream.of(
                            HOME.resolve("quickstart").toString(),
                            "--drbd-timeout-seconds=2",
                            "--state=" + state),
                        Stream.of(options.split(" ")))
                    .toList())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await()
          .atMost(Duration.ofMinutes(5))
          .until(() -> !quickstart.isAlive() || Files.readString(log).contains(READY));
      String output = Files.readString(log);
      assertThat(output).contains(READY);
      SiteManagerPage.run(
          "browser/life-cycle.mjs",
          Map.of(
              "SITE_MANAGER_URL", output.replaceFirst("(?s).*console on (http://[0-9.:]+).*", "$1"),
              "STATE", state.toString(),
              "SANDBOX", HOME.resolve("bin/sandbox").toString()),
          steps.split(" "));
    } finally {
      Quickstarts.stop(quickstart);
    }
  }
}
