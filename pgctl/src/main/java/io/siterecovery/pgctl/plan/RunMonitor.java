package io.siterecovery.pgctl.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ServerClock;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.CommandPrompt;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.StoredRun;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Prints the timeline of a run. It only watches: the run does not depend on this process. */
final class RunMonitor {

  @Option(
      names = "--follow",
      description = "Keep watching while the run waits for a decision, instead of exiting with 6.")
  private boolean follows;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait. The run continues after a timeout.")
  private @Nullable Integer timeout;

  private @Nullable StoredRun last;

  /** Returns the exit code. */
  int follow(StoredRun run, Connection clusters) {
    Terminal terminal = clusters.terminal();
    String resume = "  Watch it:  " + run.command(clusters, "watch", "");
    try (ProgressPrinter printer = new ProgressPrinter(terminal)) {
      printer.onInterrupt(() -> {
        terminal.warning("Interrupted, but the run continues");
        terminal.println(resume);
      });
      Timeline timeline = new Timeline(printer, run.name(), run.spec());
      CommandPrompt prompt = new CommandPrompt(printer);
      run.until(
          now -> {
            if (last == null && !now.hasEnded()) {
              prompt.watch(now, failover -> isPartOf(now, failover));
            }
            last = now;
            RecoveryRunStatus status = now.status();
            timeline.accept(status, ServerClock.LATEST.now());
            advise(printer, now, clusters);
            printer.update(Timeline.activity(status));
            return now.hasEnded() || (status.phase() == Phase.WAITING && !follows);
          },
          printer::update,
          timeout == null ? null : Duration.ofSeconds(timeout));
    } catch (Failure e) {
      terminal.failure("Stopped watching the run: " + e.sentence());
      return Outcome.TIMED_OUT.code();
    }
    StoredRun now = Objects.requireNonNullElse(last, run);
    Outcome outcome = RunAdvice.outcome(now.spec(), now.status());
    if (now.hasEnded()) {
      ended(now, outcome, clusters);
    } else if (outcome == Outcome.TIMED_OUT) {
      terminal.failure("Timed out, but the run continues: " + Timeline.activity(now.status()));
      terminal.println(resume);
    }
    return outcome.code();
  }

  /** Prints each thing that the run waits for, since a guest can take minutes to stop. */
  static StoredRun awaitCancellation(StoredRun run, Terminal terminal) {
    terminal.step("Cancelling run " + run.name());

    try (ProgressPrinter printer = new ProgressPrinter(terminal, "cancelling")) {
      return run.until(
              now -> {
                String activity = Timeline.activity(now.status());
                if (!now.hasEnded() && now.status().failure() != null && printer.isNew(activity)) {
                  terminal.println("  " + activity);
                }
                return now.hasEnded();
              },
              printer::update,
              null)
          .orElseThrow();
    }
  }

  private static void advise(ProgressPrinter printer, StoredRun run, Connection clusters) {
    List<String> advice =
        RunAdvice.decisionCommands(
            run.status(), (verb, options) -> run.command(clusters, verb, options));
    if (printer.hasChanged("advice", advice) && !advice.isEmpty()) {
      clusters.terminal().warning(run.status().described());
      RunAdvice.forApprovers(run).ifPresent(clusters.terminal()::println);
      advice.forEach(command -> clusters.terminal().println("  " + command));
    }
  }

  private static void ended(StoredRun run, Outcome outcome, Connection clusters) {
    Terminal terminal = clusters.terminal();
    RecoveryRunStatus status = run.status();
    Objects.requireNonNullElse(status.warnings(), List.<String>of()).forEach(terminal::warning);
    String headline = status.result() + ": " + status.described();
    if (outcome == Outcome.SUCCEEDED) {
      terminal.success(headline);
    } else {
      terminal.failure(headline);
    }
    RunAdvice.rto(status).ifPresent(rto -> terminal.println("  " + rto));
    if (status.outageSince() != null || status.committedAt() != null) {
      terminal.println(
          "  Report:  " + run.command(clusters, "report", "") + " > " + run.name() + ".html");
    }
  }

  private static boolean isPartOf(StoredRun run, JsonNode failover) {
    return failover.at("/metadata/annotations").path(ApiGroups.RUN_UID).asText().equals(run.uid());
  }
}
