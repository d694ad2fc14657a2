package io.siterecovery.pgctl.plan;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Condition;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ReportDocument;
import io.siterecovery.model.ReportPage;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.RunReport;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.IgnoredConsent;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.StoredRun;
import io.siterecovery.pgctl.resource.UserRequests;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl plan}: runs recovery plans, and answers and reports on their runs. */
@Command(
    name = "plan",
    description = "Run, test and report on recovery plans.",
    subcommands = {PlanRunCommand.class, PlanTestCommand.class},
    exitCodeListHeading = "%nExit codes of run, test and watch:%n",
    exitCodeList = {
      "0:The run completed.",
      "1:The run was refused, or the test failed. Production was not changed.",
      "2:Invalid command line.",
      "3:The run failed and was rolled back.",
      "4:The run failed, and was not rolled back completely.",
      "5:Timed out waiting. The run continues.",
      "6:The run is waiting for a decision.",
      "130:Interrupted with Ctrl-C. The run continues."
    })
public final class PlanCommand implements Callable<Integer> {

  static final String RUN = "Name of the RecoveryRun.";

  private static final int MAX_LISTED_RUNS = 20;
  private static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(2);

  enum Format {
    HTML,
    JSON
  }

  @Override
  public Integer call() {
    throw new UsageError("a subcommand is required. To see your plans, run: pgctl plan list");
  }

  @Command(name = "list", description = "List the plans and their latest runs.")
  int list(@Mixin PlanOptions options) {
    Terminal terminal = options.clusters.terminal();
    Table plans =
        new Table("PLAN", "DEPLOYMENT", "READY", "GROUPS", "RTO", "P50", "P95", "MEETS OBJECTIVE");
    for (JsonNode plan : options.list(ResourceKind.RECOVERY_PLAN, "")) {
      RecoveryPlanStatus status = LenientRecords.status(plan, RecoveryPlanStatus.class);
      RecoveryPlanStatus.Forecast forecast = status.forecast();
      plans.row(
          plan.at("/metadata/name").asText(),
          PlanOptions.deploymentOf(plan),
          condition(status, "Ready"),
          Objects.toString(status.groupCount(), "-"),
          seconds(LenientRecords.spec(plan, RecoveryPlanSpec.class).rtoSeconds()),
          forecast == null ? "-" : seconds(forecast.p50Seconds()),
          forecast == null ? "-" : seconds(forecast.p95Seconds()),
          condition(status, "MeetsObjective"));
    }
    (plans.empty() ? List.of("No recovery plans found.") : plans.lines())
        .forEach(terminal::println);
    Table runs = new Table("RUN", "DEPLOYMENT", "TYPE", "TARGET", "PHASE", "RESULT", "RTO");
    options.list(ResourceKind.RECOVERY_RUN, "").stream()
        .sorted(
            Comparator.comparing((JsonNode run) -> !run.path("status").has("state"))
                .thenComparing(run -> run.at("/metadata/creationTimestamp").asText())
                .reversed())
        .limit(MAX_LISTED_RUNS)
        .forEach(run -> addRow(runs, run));
    if (!runs.empty()) {
      terminal.println("");
      runs.lines().forEach(terminal::println);
    }
    return 0;
  }

  private static void addRow(Table runs, JsonNode run) {
    RecoveryRunStatus status = LenientRecords.status(run, RecoveryRunStatus.class);
    runs.row(
        run.at("/metadata/name").asText(),
        PlanOptions.deploymentOf(run),
        Objects.requireNonNullElse(LenientRecords.spec(run, RecoveryRunSpec.class).type(), ""),
        Objects.requireNonNullElse(status.targetCluster(), "-"),
        // The enums would hide a value that a newer version has added.
        run.at("/status/phase").asText("-"),
        run.at("/status/result").asText("-"),
        seconds(status.rtoSeconds()));
  }

  private static String condition(RecoveryPlanStatus plan, String type) {
    return orEmpty(plan.conditions()).stream()
        .filter(condition -> condition.type().equals(type))
        .map(Condition::status)
        .findFirst()
        .orElse("-");
  }

  private static String seconds(@Nullable Number number) {
    return number == null ? "-" : ReportPage.duration(number.longValue());
  }

  @Command(
      name = "watch",
      description = "Show the timeline of a run until it finishes or waits for a decision.")
  int watch(
      @Parameters(paramLabel = "RUN", description = RUN) String run,
      @Mixin RunMonitor monitor,
      @Mixin IgnoredConsent ignored,
      @Mixin PlanOptions options) {
    return monitor.follow(options.run(run), options.clusters);
  }

  @Command(name = "approve", description = "Approve the step that a run is waiting for.")
  int approve(@Mixin PlanDecision decision) {
    return decision.submit(Action.APPROVE);
  }

  @Command(
      name = "reject",
      description = "Reject an approval. The run then waits for retry or cancel.")
  int reject(@Mixin PlanDecision decision) {
    return decision.submit(Action.REJECT);
  }

  @Command(name = "retry", description = "Repeat a step that has failed.")
  int retry(@Mixin PlanDecision decision) {
    return decision.submit(Action.RETRY);
  }

  @Command(
      name = "skip",
      description =
          "Continue without a step. Skipping an approval requires an emergency run and --reason.")
  int skip(@Mixin PlanDecision decision) {
    return decision.submit(Action.SKIP);
  }

  @Command(
      name = "confirm",
      description =
          "Renew --force after the lost site was reachable again. Make sure first that the site is off.")
  int confirm(@Mixin PlanDecision decision) {
    return decision.submit(Action.CONFIRM);
  }

  @Command(
      name = "cancel",
      description =
          "Cancel a run. Before its commit, all groups are rolled back. Afterwards, the groups that it has stopped start at the target, and all other steps are skipped.")
  int cancel(
      @Parameters(paramLabel = "RUN", description = RUN) String name,
      @Option(
              names = {"-y", "--yes"},
              description = "Skip the confirmation prompt of a run that has committed.")
          boolean yes,
      @Mixin PlanOptions options) {
    StoredRun run = options.run(name);
    run.requireOpen();
    Terminal terminal = options.clusters.terminal();
    RecoveryRunStatus status = run.status();
    if (status.committedAt() != null && !PlanTestCommand.isTest(run) && !yes) {
      terminal.warning(
          "Run %s has committed and cannot be rolled back. Groups that it has stopped will start on %s, without hooks or approvals. Groups that it has not reached will not be recovered."
              .formatted(name, status.targetCluster()));
      if (!PlanRunCommand.confirmed(terminal, "Cancel the run?", "--yes")) {
        return ExitCodes.FAILED;
      }
    }
    UserRequests.set(run.api(), run.path(), "cancel");
    StoredRun ended = RunMonitor.awaitCancellation(run, terminal);
    boolean tooLate = ended.status().failure() == null;
    if (tooLate || ended.status().result() == RecoveryRunStatus.Result.PARTIAL) {
      terminal.failure((tooLate ? "Too late to cancel: " : "") + ended.status().message());
      return ExitCodes.FAILED;
    }
    terminal.success(String.valueOf(ended.status().message()));
    return 0;
  }

  @Command(
      name = "release",
      description = "Restart the VMs that a finished run has suspended to make room.")
  int release(
      @Parameters(paramLabel = "RUN", description = RUN) String name, @Mixin PlanOptions options) {
    StoredRun run = finished(options, name);
    Terminal terminal = options.clusters.terminal();
    List<String> suspended = Objects.requireNonNullElse(run.status().suspended(), List.of());
    if (suspended.isEmpty()) {
      terminal.success("Nothing to do: run " + name + " has suspended no VMs");
      return 0;
    }
    UserRequests.set(run.api(), run.path(), "release");
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "releasing the suspended VMs")) {
      if (run.until(now -> now.status().releasedAt() != null, printer::update, RELEASE_TIMEOUT)
          .isEmpty()) {
        throw new Failure(
            Failure.Kind.UNREACHABLE,
            "the VMs have not been released yet, and the control plane keeps trying. To check the sites, run: pgctl status");
      }
    }
    terminal.success("Released " + UserText.names(suspended, vm -> vm));
    return 0;
  }

  @Command(
      name = "report",
      description =
          "Print the audit report of a finished run. The SHA-256 digest of the JSON form is in the run's closing event.")
  int report(
      @Parameters(paramLabel = "RUN", description = RUN) String name,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "html|json",
              defaultValue = "html",
              description = "Output format (default: html).")
          Format format,
      @Mixin PlanOptions options) {
    StoredRun run = finished(options, name);
    RunReport report =
        RunReport.of(
            PlanOptions.deploymentOf(run.resource()), name, run.uid(), run.spec(), run.status());
    options
        .clusters
        .terminal()
        .document(
            switch (format) {
              case HTML ->
                  ReportPage.render(ReportDocument.of(report, run.status().measuredLosses()));
              case JSON -> report.json().stripTrailing();
            });
    return 0;
  }

  private static StoredRun finished(PlanOptions options, String name) {
    StoredRun run = options.run(name);
    if (!run.hasEnded()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "run %s has not finished. To wait for it, run: %s"
              .formatted(name, run.command(options.clusters, "watch", "")));
    }
    return run;
  }
}
