package io.siterecovery.pgctl.failover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Uses the recorded states of two Failovers of the quickstart. */
class FailoverStepsTest {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
  private final FailoverSteps progress =
      new FailoverSteps(new ProgressPrinter(Terminal.plain(stream, stream)), 30);

  @Test
  void prints_a_planned_failover_in_the_five_documented_steps() throws IOException {
    recorded("planned").forEach(progress::accept);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            """
            ▶ Step 1: Stopping VMs on cluster2
            ✓ app-server-1 stopped (3s)
            ✓ app-server-2 stopped (3s)
            ✓ database-primary stopped (3s)
            ▶ Step 2: Waiting for DRBD locks (30s)
            ✓ Locks released; Data loss: none
            ▶ Step 3: Removing quorum taints on cluster1
            ✓ Taints removed (none found)
            ▶ Step 4: Starting VMs on cluster1
            ✓ app-server-1 starting...
            ✓ app-server-2 starting...
            ✓ database-primary starting...
            ▶ Step 5: Monitoring startup
            ✓ app-server-2 running (4s)
            ✓ app-server-1 running (4s)
            ✓ database-primary running (4s)
            """);
  }

  @Test
  void prints_the_same_lines_if_only_the_final_status_was_observed() throws IOException {
    recorded("planned").forEach(progress::accept);
    List<String> all = out.toString(StandardCharsets.UTF_8).lines().toList();
    out.reset();
    FailoverStatus last = recorded("planned").getLast();
    new FailoverSteps(new ProgressPrinter(Terminal.plain(stream, stream)), 30).accept(last);
    assertThat(out.toString(StandardCharsets.UTF_8).lines().toList())
        .containsExactlyInAnyOrderElementsOf(
            all.stream().map(line -> line.replaceFirst("stopped .*", "stopped")).toList());
  }

  @Test
  void reports_that_the_source_is_unreachable() throws IOException {
    recorded("emergency").forEach(progress::accept);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith(
            """
            ▶ Step 1: Stopping VMs on cluster1
            ⚠ cluster1 is unreachable. Checking with DRBD that it can no longer write
            ▶ Step 2: Waiting for DRBD locks (30s)
            ✓ DRBD's quorum lets nothing on cluster1 write any more
            ✓ Locks released; Data loss: none
            ▶ Step 3: Removing quorum taints on cluster2
            """);
  }

  @Test
  void cancelling_is_possible_until_ownership_is_transferred() throws IOException {
    for (FailoverStatus status : recorded("planned")) {
      progress.accept(status);
      assertThat(progress.ownershipTransferred())
          .isEqualTo(status.message() != null && granted(status));
    }
  }

  private static boolean granted(FailoverStatus status) {
    return Objects.requireNonNullElse(
            status.conditions(), List.<io.siterecovery.model.Condition>of())
        .stream()
        .anyMatch(condition -> condition.type().equals("Granted"));
  }

  static List<FailoverStatus> recorded(String name) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/recorded", name + ".jsonl")).stream()
        .map(FailoverStepsTest::status)
        .toList();
  }

  private static FailoverStatus status(String json) {
    try {
      return ResourceJson.mapper().readValue(json, FailoverStatus.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(json, e);
    }
  }
}
