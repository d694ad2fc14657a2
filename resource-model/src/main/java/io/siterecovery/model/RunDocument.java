package io.siterecovery.model;

import static io.siterecovery.model.ReportDocument.cause;
import static io.siterecovery.model.ReportDocument.count;
import static io.siterecovery.model.ReportDocument.duration;
import static io.siterecovery.model.ReportDocument.row;
import static io.siterecovery.model.ReportDocument.time;
import static io.siterecovery.model.ReportDocument.user;

import io.siterecovery.model.GroupOutcome.Confirmation;
import io.siterecovery.model.GroupOutcome.MeasuredLoss;
import io.siterecovery.model.GroupOutcome.VmResult;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.ReportDocument.Cell;
import io.siterecovery.model.ReportDocument.Section;
import io.siterecovery.model.ReportDocument.Tone;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Words the report of a run for a reader who knows neither the product nor its API. */
final class RunDocument {

  private final RunReport report;
  private final GroupLosses losses;

  RunDocument(RunReport report, List<MeasuredLoss> measured) {
    this.report = report;
    this.losses = GroupLosses.of(report, measured);
  }

  ReportDocument write() {
    NetworkReport networks = NetworkReport.ofPlan(RunReport.orEmpty(report.outcomes()));
    return new ReportDocument(
        title(),
        Stream.concat(new RunFindings(report, losses).all().stream(), networks.findings().stream())
            .toList(),
        List.of(
            details(),
            plans(),
            Section.table(
                "Virtual machines",
                List.of("VM", "Group", "Result", "Notes"),
                groups().flatMap(this::vms)),
            networks.table(),
            dataProtection(),
            decisions(),
            Section.list("Warnings", report.warnings()),
            Section.table(
                "Steps",
                List.of("Stage", "Step", "Result", "Started", "Duration", "Notes"),
                report.steps().stream().flatMap(this::attempts).map(this::step)),
            Section.list("VMs that were stopped to make room", report.suspended()),
            Section.list("What this run does not show", report.notTested()),
            record()));
  }

  private String title() {
    String kind = report.dryRun() ? "Dry run" : report.isTest() ? "Test" : "Recovery";
    String subject =
        report.planName() != null
            ? "plan " + report.planName()
            : report.sourceCluster() == null
                ? "deployment " + report.deployment()
                : report.sourceCluster() + " to " + report.targetCluster();
    return kind + " report: " + subject;
  }

  private Section details() {
    String type =
        switch (report.type()) {
          case RecoveryRunSpec.TEST -> "Test failover";
          case RecoveryRunSpec.EMERGENCY -> "Emergency failover";
          default -> "Planned failover";
        };
    return Section.facts(
        "Details",
        "Type",
        type + (report.dryRun() ? ", dry run" : ""),
        "Deployment",
        report.deployment(),
        "From site",
        report.sourceCluster(),
        "To site",
        report.targetCluster(),
        "Requested by",
        user(report.requestedBy()),
        "Reason",
        report.reason(),
        "Run started",
        time(report.startedAt()),
        "Recovery time counts from",
        time(report.outageSince()),
        "Run finished",
        time(report.finishedAt()));
  }

  private Section plans() {
    return Section.table(
        "Plans",
        List.of("Plan", "Result", "Recovery time", "Objective", "Run with its steps and approvals"),
        RunReport.orEmpty(report.plans()).stream()
            .map(plan ->
                row(
                    plan.plan(),
                    result(plan.result()),
                    plan.rtoSeconds() == null ? null : duration(plan.rtoSeconds()),
                    objective(plan),
                    plan.run())));
  }

  private static Cell result(RecoveryRunStatus.Result result) {
    return switch (result) {
      case VERIFIED -> new Cell("Recovered and verified", Tone.SUCCESS);
      case UNVERIFIED -> new Cell("Recovered, but not verified", Tone.WARNING);
      case PARTIAL -> new Cell("Incomplete", Tone.DANGER);
      case ROLLED_BACK -> new Cell("Rolled back", Tone.DANGER);
      case REFUSED -> new Cell("Refused", Tone.DANGER);
      case READY -> new Cell("Passed the dry run", Tone.SUCCESS);
    };
  }

  private @Nullable Cell objective(PlanOutcome plan) {
    Integer objective = plan.objectiveSeconds();
    if (objective == null || report.dryRun()) {
      return null;
    }
    return RunFindings.isMet(objective, plan.rtoSeconds())
        ? new Cell(duration(objective) + ", met", Tone.SUCCESS)
        : new Cell(duration(objective) + ", missed", Tone.DANGER);
  }

  private Stream<Step> groups() {
    return report.steps().stream().filter(Step::isGroup);
  }

  private Stream<List<Cell>> vms(Step step) {
    GroupOutcome outcome = report.outcome(step.name()).orElse(null);
    if (outcome == null || outcome.total() == 0) {
      return Stream.of(row("(not recorded)", step.name(), state(step), null));
    }
    if (outcome.virtualMachines() == null) {
      return Stream.of(
          row(
              count(outcome.total(), "VM"),
              step.name(),
              new Cell(
                  outcome.succeeded() + " succeeded",
                  outcome.succeeded() == outcome.total() ? Tone.SUCCESS : Tone.DANGER),
              "The run has too many VMs to name them all."));
    }
    return outcome.virtualMachines().stream()
        .map(vm -> row(vm.name(), step.name(), result(vm.result()), cause(vm.message())));
  }

  private Cell result(VmResult result) {
    return result == VmResult.NOT_RECOVERED && report.committedAt() == null
        ? new Cell("Not failed over", Tone.WARNING)
        : label(result);
  }

  static Cell label(VmResult result) {
    return switch (result) {
      case RUNNING -> new Cell("Recovered and running", Tone.SUCCESS);
      case STOPPED -> new Cell("Recovered, and off as intended", Tone.SUCCESS);
      case AT_TARGET -> new Cell("Already at the target site", Tone.SUCCESS);
      case NOT_RECOVERED -> new Cell("Not recovered", Tone.DANGER);
      case ROLLED_BACK -> new Cell("Rolled back", Tone.WARNING);
      case PASSED -> new Cell("Passed", Tone.SUCCESS);
      case FAILED -> new Cell("Failed", Tone.DANGER);
      case NOT_TESTED -> new Cell("Not checked", Tone.NEUTRAL);
    };
  }

  private Section dataProtection() {
    return Section.table(
        "Data protection",
        List.of(
            "Group",
            "Data loss",
            "Why only one site could write",
            "Safety checks that were overridden"),
        groups()
            .filter(step -> step.attempt() > 0 && report.committedAt() != null)
            .filter(step -> step.rule() != null || step.dataLoss() != null)
            .map(step ->
                row(
                    step.name(),
                    losses.find(step.name()).map(this::loss).orElse(null),
                    evidence(step),
                    Objects.requireNonNullElse(step.overrides(), "none"))));
  }

  private String loss(GroupLosses.Loss loss) {
    return loss.measured()
        ? "%s\nEstimated at the time: %s".formatted(loss.statement(), loss.estimate())
        : loss.statement();
  }

  private @Nullable String evidence(Step step) {
    String source = report.sourceCluster();
    if (report.outcome(step.name()).map(GroupOutcome::confirmedBy).orElse(null)
        == Confirmation.OUT_OF_SERVICE_TAINT) {
      return "Unreachable nodes of %s were marked as out of service in Kubernetes, and therefore counted as powered off. This was not verified."
          .formatted(source);
    }
    if (step.rule() == null) {
      return null;
    }
    return switch (step.rule()) {
      case "P" ->
          "The VMs were shut down on %s, and all their data was verified to be on %s."
              .formatted(source, report.targetCluster());
      case "R" -> "%s was reachable, and showed that the VMs had stopped.".formatted(source);
      case "Q" ->
          "%s had lost the majority of the disk replicas, so its storage refused writes."
              .formatted(source);
      case "F" ->
          "%s confirmed that the unreachable nodes of %s were powered off. This was not verified."
              .formatted(confirmer(step), source);
      default -> null;
    };
  }

  /** Another user may have renewed a confirmation that had lapsed. */
  private String confirmer(Step step) {
    return report.outcome(step.name()).map(GroupOutcome::confirmingUser).orElse("An operator");
  }

  private Section decisions() {
    return Section.table(
        "Approvals and decisions",
        List.of("Time", "Step", "Decision", "User", "Reason"),
        report.decisions().stream()
            .map(one ->
                row(
                    time(one.at()),
                    one.step(),
                    decided(one.action()),
                    user(one.user()),
                    one.reason())));
  }

  private static String decided(Action action) {
    return switch (action) {
      case APPROVE -> "Approved";
      case REJECT -> "Rejected";
      case RETRY -> "Tried again";
      case SKIP -> "Skipped";
      case CONFIRM -> "Confirmed";
    };
  }

  /** A step, after its earlier attempts. */
  private Stream<Step> attempts(Step step) {
    return Stream.concat(
        report.earlierAttempts().stream().filter(one -> one.name().equals(step.name())),
        Stream.of(step));
  }

  private List<Cell> step(Step step) {
    return row(
        stage(step),
        describe(step) + (step.attempt() > 1 ? " (attempt " + step.attempt() + ")" : ""),
        state(step),
        time(step.startedAt()),
        step.seconds() == null ? null : duration(Math.round(step.seconds())),
        notes(step));
  }

  /** The tables above say all that the message of a recovered group does. */
  private static @Nullable String notes(Step step) {
    if (step.state() != StepState.SUCCEEDED || !step.isGroup() || step.child() == null) {
      return cause(step.message());
    }
    return step.overtakenBy() == null
        ? null
        : "The group was later moved outside this run, by " + step.overtakenBy();
  }

  private @Nullable String stage(Step step) {
    if (report.planName() == null || report.plan() == null || step.stage() != null) {
      return step.stage();
    }
    RecoveryPlanSpec plan = report.plan().resolved();
    if (plan.stepsBeforeStop().stream().anyMatch(one -> one.name().equals(step.name()))) {
      return "Before the shutdown";
    }
    return plan.stepsAfterRollback().stream().anyMatch(one -> one.name().equals(step.name()))
        ? "After a rollback"
        : "Verification";
  }

  /** What the plan asked for, so that the report needs no copy of it. */
  private String describe(Step step) {
    if (step.isGroup()) {
      String verb =
          step.attempt() == 0 && step.child() != null
              ? "Check"
              : report.isTest() ? "Test" : "Fail over";
      return verb + " group " + step.name();
    }
    return Optional.ofNullable(report.plan()).stream()
        .flatMap(plan -> plan.resolved().steps())
        .filter(planned -> planned.name().equals(step.name()))
        .map(planned -> step.name() + ": " + purpose(planned))
        .findFirst()
        .orElse(
            step.name().equals("Reachable") ? "Check that clients can reach the VMs" : step.name());
  }

  private static String purpose(RecoveryPlanSpec.Step step) {
    if (step.approval() != null) {
      return "approval by "
          + String.join(" or ", step.approval().users())
          + (Boolean.TRUE.equals(step.approval().notRequester())
              ? ", but not by the requester"
              : "");
    }
    if (step.job() != null) {
      return "run the job " + step.job().cronJob();
    }
    if (step.http() != null) {
      return "call the webhook " + step.http().secret();
    }
    RecoveryPlanSpec.ProbeHook probe = Objects.requireNonNull(step.probe());
    return TestDocument.check(probe.vm(), probe.tcp(), probe.http());
  }

  private static Cell state(Step step) {
    return switch (step.state()) {
      case SUCCEEDED -> new Cell("Succeeded", Tone.SUCCESS);
      case FAILED -> new Cell("Failed", Tone.DANGER);
      case UNKNOWN -> new Cell("Outcome unknown", Tone.DANGER);
      case ROLLED_BACK -> new Cell("Rolled back", Tone.WARNING);
      case SKIPPED, PENDING ->
          new Cell(step.startedAt() == null ? "Not run" : "Skipped", Tone.NEUTRAL);
      case RUNNING, HELD, WAITING, ROLLING_BACK -> new Cell("Not finished", Tone.WARNING);
    };
  }

  private Section record() {
    RecoveryRunStatus.Plan plan = report.plan();
    return Section.facts(
        "Record",
        "Run",
        report.run(),
        "Run ID",
        report.uid(),
        "Revision of the plan",
        plan == null || plan.generation() == null ? null : plan.generation().toString(),
        "Report version",
        String.valueOf(report.reportVersion()),
        "Digest of the JSON report",
        report.digest(),
        "Not covered by the digest",
        losses.all().stream().anyMatch(GroupLosses.Loss::measured)
            ? "The data loss that was measured after the run"
            : null);
  }
}
