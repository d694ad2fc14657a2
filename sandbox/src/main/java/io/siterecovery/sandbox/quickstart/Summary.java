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
    page.describe(progress);
    progress.line("  logs         %s, sandbox.log", state.shown("control-plane.log"));
    progress.line("  memory       %d MiB across all processes", memoryMebibytes());
    commands();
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
  }

  private void commands() {
    Group group = plan.move().group();
    Path primary = state.shown("cluster1.kubeconfig");
    Path dr = state.shown("cluster2.kubeconfig");
    Path quorum = state.shown("cluster3.kubeconfig");
    progress.line("");
    progress.line("  Try:");
    suggest(dr, "get vmi -n " + group.namespace());
    suggest(primary, "get %s -A -o wide".formatted(group.resource()));
    suggest(quorum, "describe failover -n %s".formatted(group.deployment().namespace()));
    suggest(quorum, "get groupownerships -A");
    suggest(primary, "apply -f " + backManifest());
    progress.line("");
    progress.line("  Create a recovery plan for a three-tier service (see docs/run-a-plan.md):");
    suggest(primary, "apply -f " + example("shop-groups.yaml"));
    suggest(quorum, "apply -f " + example("shop-plan.yaml"));
  }

  private void suggest(Path kubeconfig, String command) {
    progress.line("  kubectl --kubeconfig %s %s", kubeconfig, command);
  }

  private Path backManifest() {
    Plan.Move move = plan.move();
    Plan.Move back =
        new Plan.Move(move.kind(), move.group().name() + "-failback", move.group(), "primary");
    state.write("manifests/failback.yaml", back.manifest());
    return state.shown("manifests/failback.yaml");
  }

  private Path example(String name) {
    try (InputStream manifest =
        Objects.requireNonNull(Summary.class.getResourceAsStream("/example/" + name))) {
      state.write("manifests/" + name, new String(manifest.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return state.shown("manifests/" + name);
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
