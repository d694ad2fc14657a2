package io.siterecovery.pgctl.plan;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.operation.SourceConfirmation;
import io.siterecovery.pgctl.output.Question;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.LenientRecords;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl plan run}: a planned or emergency run of a plan. */
@Command(
    name = "run",
    description = "Fail over a service with its plan. For exit codes, see pgctl plan --help.")
final class PlanRunCommand implements Callable<Integer> {

  @Option(names = "--emergency", description = "Recover even if the source cluster is down.")
  private boolean emergency;

  @Option(
      names = "--force",
      description = "With --emergency: confirm that the lost site is powered off.")
  private boolean force;

  @Option(
      names = "--dry-run",
      description = "Check the plan and every group without changing anything.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation prompt of a planned run.")
  private boolean yes;

  @Option(
      names = "--accept-loss",
      description = "Skip the confirmation prompt even if data may be lost.")
  private boolean acceptLoss;

  @Mixin private final NewRun run = new NewRun();

  @Override
  public Integer call() {
    if (force && !emergency) {
      throw new UsageError("--force requires --emergency");
    }
    JsonNode plan = run.plan();
    String target = run.target(plan, emergency);
    run.previewApprovals(
        plan, emergency ? RecoveryRunSpec.EMERGENCY : RecoveryRunSpec.PLANNED, target);
    if (!dryRun && !acceptLoss && (emergency || !yes)) {
      Optional<String> lost = emergency ? run.lostSite(plan, target) : Optional.empty();
      if (!confirmed(plan, target, lost)) {
        return ExitCodes.FAILED;
      }
      force |= lost.isPresent();
    }
    ObjectNode spec =
        ResourceJson.mapper()
            .createObjectNode()
            .put("type", emergency ? RecoveryRunSpec.EMERGENCY : RecoveryRunSpec.PLANNED)
            .put("force", force)
            .put("dryRun", dryRun);
    return run.start(plan, target, dryRun ? "dry-run" : "run", spec);
  }

  /**
   * @param lost the source site, if it is down
   */
  private boolean confirmed(JsonNode plan, String target, Optional<String> lost) {
    Terminal terminal = run.options.clusters.terminal();
    terminal.warning(
        "%s RUN of plan %s in deployment %s to %s"
            .formatted(
                emergency ? "EMERGENCY" : "PLANNED",
                plan.at("/metadata/name").asText(),
                PlanOptions.deploymentOf(plan),
                target));
    List<String> stages =
        LenientRecords.spec(plan, RecoveryPlanSpec.class).stages().stream()
            .map(RecoveryPlanSpec.Stage::name)
            .toList();
    terminal.sentence(
        "  ",
        "  ",
        (emergency
                ? "Writes that have not been replicated will be lost. The stages start in this order: "
                : "All groups will be stopped. The stages then start in this order: ")
            + String.join(", ", stages));
    orEmpty(LenientRecords.status(plan, RecoveryPlanStatus.class).warnings())
        .forEach(terminal::warning);
    if (!force && lost.isEmpty()) {
      return confirmed(terminal, "Run the plan?", emergency ? "--accept-loss" : "--yes");
    }
    String fact = lost.orElse("the source site") + " is off";
    SourceConfirmation.warn(terminal);
    String action = "Recover the plan's VMs on " + target + "?";
    return confirmed(
        terminal,
        force ? Question.yesOrNo(action) : SourceConfirmation.question(action, lost.orElseThrow()),
        force ? "--accept-loss" : "--accept-loss, and --force to confirm that " + fact);
  }

  /**
   * @param flag the flag that replaces the prompt
   */
  static boolean confirmed(Terminal terminal, String question, String flag) {
    return confirmed(terminal, Question.yesOrNo(question), flag);
  }

  private static boolean confirmed(Terminal terminal, Question question, String flag) {
    if (terminal.ask(question)) {
      return true;
    }
    if (terminal.interactive()) {
      terminal.error("pgctl: cancelled; nothing was changed");
    } else {
      terminal.confirmationRequired(flag);
    }
    return false;
  }
}
