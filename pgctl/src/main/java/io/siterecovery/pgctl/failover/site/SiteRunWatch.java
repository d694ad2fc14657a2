package io.siterecovery.pgctl.failover.site;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.SiteRecoveries;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.plan.RunAdvice;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.StoredRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Shows one run of a command with {@code --all}: a site recovery, or an open run that the command
 * continues. It only watches, and stops when the run ends or nothing is left but a decision.
 */
final class SiteRunWatch {

  /** How long {@code --no-wait} waits until the run has created its first Failovers. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  private final SiteDisplay display;
  private final Connection clusters;
  private final Terminal terminal;
  private final Map<String, GroupPreview> groups = new LinkedHashMap<>();
  private final Map<String, GroupResult> results = new HashMap<>();

  /** The first command that answers each waiting run. */
  private final Map<String, String> decisionCommands = new LinkedHashMap<>();

  private StoredRun run;

  SiteRunWatch(SiteDisplay display, StoredRun run, List<GroupPreview> groups) {
    this.display = display;
    this.clusters = display.options.clusters;
    this.terminal = clusters.terminal();
    this.run = run;
    groups.forEach(preview -> this.groups.put(preview.group().id(), preview));
  }

  SiteExecution.Results follow() {
    boolean waits = !display.options.noWait;
    if (waits) {
      display.prompt.watch(run, this::isOpenFailoverOfGroups);
    }
    Outcome unfinished = waits ? Outcome.TIMED_OUT : Outcome.SUCCEEDED;
    try {
      boolean stopped =
          run.until(
                  now -> show(now) || (!waits && hasStarted(now)),
                  display.printer::update,
                  waits ? display.timeLeft().orElse(null) : START_TIMEOUT)
              .isPresent();
      if (stopped && waits && !run.hasEnded()) {
        unfinished = Outcome.WAITING;
      } else if (!stopped && waits) {
        terminal.failure(
            "Run %s did not finish within --timeout, and continues".formatted(run.name()));
      }
    } catch (Failure e) {
      terminal.failure("Stopped watching run %s: %s".formatted(run.name(), e.sentence()));
      unfinished = Outcome.TIMED_OUT;
    }
    List<GroupResult> all = new ArrayList<>();
    for (GroupPreview preview : groups.values()) {
      GroupResult result = results.get(preview.group().id());
      all.add(
          result != null
              ? result
              : run.hasEnded()
                  ? GroupResult.untouched(preview)
                  : GroupResult.unfinished(preview, unfinished));
    }
    return new SiteExecution.Results(
        all, unfinished == Outcome.WAITING ? List.copyOf(decisionCommands.values()) : List.of());
  }

  private static boolean hasStarted(StoredRun run) {
    return run.status().committedAt() != null
        && run.steps().stream()
            .noneMatch(step -> step.state() == StepState.RUNNING && step.childUid() == null);
  }

  /** Returns whether there is nothing more to watch. */
  private boolean show(StoredRun now) {
    run = now;
    RecoveryRunStatus status = now.status();
    for (Step step : now.steps()) {
      GroupPreview preview = groups.get(step.name());
      if (preview != null && status.phase() != Phase.CHECKING) {
        showGroup(preview, step);
      }
    }
    if (SiteRecoveries.includes(now.spec())) {
      showSiteRecovery(now);
    } else {
      showPlan(now);
    }
    return now.hasEnded() || isWaiting(now);
  }

  /** A run that was just made unattended still shows what it was waiting for. */
  private static boolean isWaiting(StoredRun run) {
    RecoveryRunStatus status = run.status();
    return status.phase() == Phase.WAITING
        && Objects.equals(
            status.observedGeneration(), run.resource().at("/metadata/generation").asLong());
  }

  private void showSiteRecovery(StoredRun site) {
    for (Step step : site.steps()) {
      String message = String.valueOf(step.message());
      // The run of a plan is read again only when the message of its step changes.
      if (step.isGroup()
          || step.child() == null
          || !display.printer.hasChanged(List.of(this, step.name()), message)) {
        continue;
      }
      Optional<StoredRun> child =
          Optional.ofNullable(step.childUid())
              .filter(_ -> step.state() != StepState.SKIPPED)
              .flatMap(_ -> read(ResourceKind.RECOVERY_RUN, String.valueOf(step.child())))
              .map(found -> new StoredRun(site.api(), found));

      if (child.isPresent()) {
        showPlan(child.get());
      } else if (step.seconds() != null) {
        terminal.warning(step.name() + ": " + message);
      }
    }
    if (Boolean.TRUE.equals(site.status().needsConfirmation())) {
      showChoices("Run " + site.name(), site);
    } else if (site.hasEnded() && site.status().committedAt() == null) {
      terminal.failure("Run %s: %s".formatted(site.name(), site.status().message()));
    }
  }

  private void showPlan(StoredRun planRun) {
    RecoveryRunStatus status = planRun.status();
    String title =
        planRun.spec().plan() == null ? "Run " + planRun.name() : "Plan " + planRun.spec().plan();
    for (Step step : planRun.steps()) {
      if (!step.isGroup()
          && step.seconds() != null
          && isNew(planRun.name(), step.name(), step.attempt(), step.state())) {
        String text = "%s, step %s: %s".formatted(title, step.name(), step.message());
        if (step.state() == StepState.SUCCEEDED) {
          terminal.success(text);
        } else {
          terminal.warning(text);
        }
      }
    }
    decisionCommands.remove(planRun.name());
    if (isWaiting(planRun)) {
      showChoices(title, planRun);
    } else if (planRun.hasEnded()
        && (status.result() != RecoveryRunStatus.Result.REFUSED || planRun.equals(run))
        && isNew(planRun.name())) {
      String text = title + ": " + status.described();
      if (status.phase() == Phase.FAILED) {
        terminal.failure(text);
      } else {
        terminal.success(text);
      }
      RunAdvice.rto(status).ifPresent(rto -> terminal.println("  " + rto));
    }
  }

  private void showChoices(String title, StoredRun waiting) {
    List<String> commands =
        RunAdvice.decisionCommands(
            waiting.status(), (verb, options) -> waiting.command(clusters, verb, options));
    String message = waiting.status().described();
    commands.stream().findFirst().ifPresent(first -> decisionCommands.put(waiting.name(), first));
    if (isNew(waiting.name(), String.valueOf(waiting.status().message()))) {
      terminal.warning(title + ": " + message);
      RunAdvice.forApprovers(waiting).ifPresent(terminal::println);
      commands.forEach(command -> terminal.println("  " + command));
    }
  }

  private void showGroup(GroupPreview preview, Step step) {
    boolean hasEnded =
        switch (step.state()) {
          case PENDING, RUNNING, HELD, WAITING, ROLLING_BACK -> false;
          case SUCCEEDED, FAILED, UNKNOWN, ROLLED_BACK, SKIPPED -> true;
        };
    if (!hasEnded) {
      results.remove(step.name());
    } else if (isNew(step.name(), step.attempt(), step.state())) {
      results.put(step.name(), result(preview, step));
      display.groupEnded(preview.group());
    }
  }

  private GroupResult result(GroupPreview preview, Step step) {
    Optional<FailoverStatus> end =
        Optional.ofNullable(step.child())
            .filter(_ -> step.attempt() > 0)
            .flatMap(child -> read(ResourceKind.FAILOVER, child))
            .flatMap(failover -> ResourceJson.status(failover, FailoverStatus.class))
            .filter(status -> status.state() != null)
            .filter(status -> !Outcome.reason(status).equals("AlreadyThere"));
    if (end.isPresent()) {
      return display.ended(preview, end.get());
    }
    String text = step.name() + ": " + String.valueOf(step.message());
    if (step.state() == StepState.SUCCEEDED && (step.attempt() > 0 || step.child() == null)) {
      terminal.success(text);
      return GroupResult.arrived(preview);
    }
    terminal.failure(text);
    return GroupResult.untouched(preview);
  }

  /** The run's own record stands in for an object that cannot be read. */
  private Optional<JsonNode> read(ResourceKind kind, String name) {
    try {
      return run.api().find(ApiServer.path(kind, run.namespace(), name));
    } catch (Failure e) {
      return Optional.empty();
    }
  }

  private boolean isNew(Object... what) {
    // Other watches share the printer, and their steps may have the same names.
    return display.printer.isNew(List.of(this, List.of(what)));
  }

  private boolean isOpenFailoverOfGroups(JsonNode failover) {
    FailoverSpec spec = LenientRecords.spec(failover, FailoverSpec.class);
    return groups.containsKey(spec.protectionGroupNamespace() + "/" + spec.protectionGroup())
        && LenientRecords.status(failover, FailoverStatus.class).state() == null;
  }
}
