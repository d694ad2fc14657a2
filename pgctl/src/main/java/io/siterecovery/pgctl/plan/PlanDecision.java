package io.siterecovery.pgctl.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryDecisionSpecBuilder;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.IgnoredConsent;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.StoredRun;
import io.siterecovery.pgctl.resource.UserRequests;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Answers the step that a run is waiting for, and reports whether the run accepted the answer. */
final class PlanDecision {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Parameters(index = "0", paramLabel = "RUN", description = PlanCommand.RUN)
  private String name = "";

  @Option(
      names = "--step",
      paramLabel = "STEP",
      description = "Step to answer. Required if several are waiting.")
  private @Nullable String step;

  @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record in the report.")
  private @Nullable String reason;

  @Mixin final IgnoredConsent ignored = new IgnoredConsent();

  @Mixin private final PlanOptions options = new PlanOptions();

  /** Returns the exit code. */
  int submit(Action action) {
    NewRun.requireShort(reason);
    StoredRun run = options.run(name);
    run.requireOpen();
    Step waiting = waiting(run);
    String decision =
        "%.200s-%s-%.8s"
            .formatted(name, action.toString().toLowerCase(Locale.ROOT), UUID.randomUUID());
    RecoveryDecisionSpec spec =
        RecoveryDecisionSpecBuilder.builder()
            .run(name)
            .runUid(run.uid())
            .step(waiting.name())
            .attempt(waiting.attempt())
            .action(action)
            .reason(reason)
            .build();
    UserRequests.create(
        run.api(),
        ResourceKind.RECOVERY_DECISION,
        UserRequests.manifest(
            ResourceKind.RECOVERY_DECISION,
            run.namespace(),
            decision,
            Map.of(),
            ResourceJson.write(spec)));
    Terminal terminal = options.clusters.terminal();
    Optional<JsonNode> handled;
    try (ProgressPrinter printer = new ProgressPrinter(terminal)) {
      handled =
          new ObjectWatch(run.api(), ResourceKind.RECOVERY_DECISION, run.namespace(), decision)
              .until(found -> status(found).state() != null, printer::update, TIMEOUT);
    }
    if (handled.isEmpty()) {
      terminal.failure(
          "The control plane has not read decision %s yet. It stays valid. For details, run: pgctl status"
              .formatted(decision));
      return Outcome.TIMED_OUT.code();
    }
    RecoveryDecisionStatus status = status(handled.get());
    if (!RecoveryDecisionStatus.ACCEPTED.equals(status.state())) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "the run ignored the decision: " + Objects.requireNonNullElse(status.message(), ""));
    }
    terminal.success("%s accepted for step %s".formatted(action, waiting.name()));
    terminal.println("  Watch the run:  " + run.command(options.clusters, "watch", ""));
    return 0;
  }

  private Step waiting(StoredRun run) {
    List<Step> waiting = run.steps().stream().filter(Step::awaitsDecision).toList();
    List<Step> named =
        waiting.stream().filter(one -> step == null || one.name().equals(step)).toList();
    if (named.size() == 1) {
      return named.getFirst();
    }
    throw new Failure(
        Failure.Kind.REFUSED,
        waiting.isEmpty()
            ? "run %s is not waiting for a decision. To watch it, run: %s"
                .formatted(name, run.command(options.clusters, "watch", ""))
            : "run %s is waiting for %s. Select one with --step"
                .formatted(name, UserText.names(waiting, Step::name)));
  }

  private static RecoveryDecisionStatus status(JsonNode decision) {
    return LenientRecords.status(decision, RecoveryDecisionStatus.class);
  }
}
