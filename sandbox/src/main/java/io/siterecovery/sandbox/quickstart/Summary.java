package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.quickstart.FailoverWatch.Outcome;
import io.siterecovery.sandbox.quickstart.Plan.Group;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

/** Prints the final summary: the duration of each step, and commands to try next. */
record Summary(
    Plan plan,
    WebPage page,
    PgctlSetup pgctl,
    QuickstartOptions options,
    StateFolder state,
    ProgressPrinter progress) {

  void print(Outcome outcome) {
    progress.line("");
    outcome
        .steps()
        .forEach(
            (step, time) -> progress.line("  %-18s %8.3f s", step, ProgressPrinter.seconds(time)));
    progress.line("");
    progress.line(
        "  kubeconfigs  %s (primary), cluster2 (dr), cluster3 (quorum)",
        state.shown("cluster1.kubeconfig"));

    progress.line("  logs         %s, sandbox.log", state.shown("control-plane.log"));
    progress.line("  memory       %d MiB across all processes", memoryMebibytes());
    progress.line("");
    if (outcome.completed()) {
      Duration ours = outcome.total().minus(options.longestDelay());
      progress.line(
          "failover completed: total %.2f s, control plane %d ms",
          ProgressPrinter.seconds(outcome.total()), ours.toMillis());
    } else {
      progress.line(
          "failover failed after %.2f s: %s",
          ProgressPrinter.seconds(outcome.total()), outcome.message());
    }
    nextSteps();
  }

  private void nextSteps() {
    // For docs/guides/recovery-plans.md.
    example("shop-groups.yaml");
    example("shop-plan.yaml");
    Group group = plan.move().group();
    progress.line("");
    page.describe(progress);
    pgctl.describe(
        progress,
        "status",
        "failback %s -n %s".formatted(group.name(), group.namespace()),
        "list unprotected");
    progress.line(
        "  tutorial     %s", StateFolder.shown(PgctlSetup.project().resolve("docs/tutorial.md")));
  }

  private void example(String name) {
    try (InputStream manifest =
        Objects.requireNonNull(Summary.class.getResourceAsStream("/example/" + name))) {
      state.write("manifests/" + name, new String(manifest.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Resident memory of this process and its child processes. */
  private static long memoryMebibytes() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.descendants())
            .mapToLong(process -> residentKibibytes(process.pid()))
            .sum()
        / 1024;
  }

  private static long residentKibibytes(long pid) {
    try (Stream<String> lines = Files.lines(Path.of("/proc", String.valueOf(pid), "status"))) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .map(line -> line.replaceAll("\\D", ""))
          .mapToLong(Long::parseLong)
          .sum();
    } catch (IOException | RuntimeException e) {
      // The process has ended, or this is not Linux.
      return 0;
    }
  }
}
