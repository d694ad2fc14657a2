package io.siterecovery.model;

import static io.siterecovery.model.ReportDocument.cause;
import static io.siterecovery.model.ReportDocument.count;
import static io.siterecovery.model.ReportDocument.duration;

import io.siterecovery.model.GroupLosses.Loss;
import io.siterecovery.model.RecoveryRunStatus.Result;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.ReportDocument.Finding;
import io.siterecovery.model.ReportDocument.Tone;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The statements that lead a run's report: its result, its objective and its data loss. */
record RunFindings(RunReport report, GroupLosses losses) {

  private static final int MAX_NAMES = 5;

  List<Finding> all() {
    List<Finding> findings = new ArrayList<>(List.of(result(), objective()));
    if (!losses.all().isEmpty()) {
      findings.add(dataLoss());
    }
    skippedApprovals().ifPresent(findings::add);
    return findings;
  }

  private Finding result() {
    return switch (report.result()) {
      case REFUSED ->
          new Finding(
              Tone.DANGER,
              (report.dryRun() ? "The dry run failed" : "The run was refused")
                  + ". Nothing was changed.",
              failure());
      case READY ->
          new Finding(
              Tone.SUCCESS,
              "The dry run passed for %s. Nothing was changed.".formatted(share()),
              null);
      case ROLLED_BACK ->
          new Finding(
              Tone.DANGER,
              "The failover did not take place. It was rolled back to %s."
                  .formatted(report.sourceCluster()),
              failure());
      case PARTIAL ->
          new Finding(
              Tone.DANGER,
              report.committedAt() == null && !report.isTest()
                  ? "The failover did not take place, and was not rolled back completely."
                  : (report.isTest() ? "The test failed. " : "The recovery is incomplete. ")
                      + achieved(),
              failure());
      case VERIFIED -> new Finding(Tone.SUCCESS, achieved(), "The service was verified.");
      case UNVERIFIED ->
          new Finding(
              report.state().equals("Completed") ? Tone.WARNING : Tone.DANGER,
              achieved(),
              whyUnverified());
    };
  }

  private String achieved() {
    return (report.isTest() ? "Copies of %s passed the test on %s." : "Recovered %s on %s.")
        .formatted(share(), report.targetCluster());
  }

  /** In VMs, or in groups if the run does not know the VMs of each. */
  private String share() {
    List<GroupOutcome> outcomes = RunReport.orEmpty(report.outcomes());
    List<Step> groups = report.steps().stream().filter(Step::isGroup).toList();
    if (outcomes.isEmpty() || outcomes.stream().anyMatch(group -> group.total() == 0)) {
      return groups.stream().filter(step -> step.state() == StepState.SUCCEEDED).count()
          + " of "
          + count(groups.size(), "group");
    }
    return outcomes.stream().mapToInt(GroupOutcome::succeeded).sum()
        + " of "
        + count(outcomes.stream().mapToInt(GroupOutcome::total).sum(), "VM");
  }

  private @Nullable String failure() {
    if (report.failure() != null) {
      return "Cause: " + cause(report.failure());
    }
    if (report.reportVersion() == 1) {
      return cause(report.message());
    }
    List<String> causes = new ArrayList<>();
    List<String> missing = unsuccessful(true);
    if (!missing.isEmpty()) {
      causes.add("Groups that were not recovered: " + some(missing) + ".");
    }
    if (!unresolved().isEmpty()) {
      causes.add(
          ReportDocument.sentence(
              "A part of the plan could not be followed: " + String.join("; ", unresolved())));
    }
    return causes.isEmpty() ? cause(report.message()) : String.join("\n", causes);
  }

  private List<String> unresolved() {
    return report.plan() == null ? List.of() : RunReport.orEmpty(report.plan().unresolved());
  }

  private String whyUnverified() {
    List<String> steps = unsuccessful(false);
    List<String> verified =
        plans().stream()
            .filter(plan -> plan.result() == Result.VERIFIED)
            .map(PlanOutcome::plan)
            .toList();
    if (!verified.isEmpty() && steps.isEmpty() && report.failure() == null) {
      return "Only the services of these plans were verified: %s.".formatted(some(verified));
    }
    if (!plans().isEmpty() && steps.isEmpty() && report.failure() == null) {
      return "No service was verified. The report of each plan's run says why.";
    }
    String why =
        report.failure() != null
            ? "the run ended early: " + cause(report.failure())
            : !steps.isEmpty()
                ? "these steps failed or did not run: " + some(steps)
                : "the run had no step that checks it";
    return ReportDocument.sentence("The service was not verified, because " + why);
  }

  /** The steps for a rollback are not meant to run in a run that went forward. */
  private List<String> unsuccessful(boolean groups) {
    List<String> forRollback =
        report.plan() == null
            ? List.of()
            : report.plan().resolved().stepsAfterRollback().stream()
                .map(RecoveryPlanSpec.Step::name)
                .toList();
    return report.steps().stream()
        .filter(step -> step.isGroup() == groups && step.state() != StepState.SUCCEEDED)
        .map(Step::name)
        .filter(name -> !forRollback.contains(name))
        .toList();
  }

  private Finding objective() {
    List<PlanOutcome> plans =
        plans().stream().filter(plan -> plan.objectiveSeconds() != null).toList();
    Integer objective = report.rto().objectiveSeconds();
    Long measured = report.rto().measuredSeconds();
    if (objective == null && plans.isEmpty()) {
      return measured == null
          ? new Finding(Tone.NEUTRAL, "No recovery time objective is set.", null)
          : new Finding(
              Tone.NEUTRAL,
              "Recovery took %s. No recovery time objective is set.".formatted(duration(measured)),
              method());
    }
    if (report.committedAt() == null) {
      return new Finding(
          Tone.NEUTRAL,
          "The recovery time was not measured, so the objective was neither met nor missed.",
          null);
    }
    if (objective == null) {
      return objectivesOf(plans);
    }
    boolean met = isMet(objective, measured);
    return new Finding(
        met ? Tone.SUCCESS : Tone.DANGER,
        "Recovery time objective %s: %s."
            .formatted(met ? "met" : "missed", compared(objective, measured)),
        measured == null ? null : method());
  }

  /** The recovery of a site has no objective of its own. */
  private Finding objectivesOf(List<PlanOutcome> plans) {
    List<PlanOutcome> missed =
        plans.stream().filter(plan -> !isMet(plan.objectiveSeconds(), plan.rtoSeconds())).toList();
    List<PlanOutcome> shown = missed.isEmpty() ? plans : missed;
    Long whole = report.rto().measuredSeconds();
    return new Finding(
        missed.isEmpty() ? Tone.SUCCESS : Tone.DANGER,
        "Recovery time objective %s by %s %s."
            .formatted(
                missed.isEmpty() ? "met" : "missed",
                shown.size() == 1 ? "plan" : "plans",
                some(shown.stream().map(PlanOutcome::plan).toList())),
        Stream.concat(
                shown.stream()
                    .limit(MAX_NAMES)
                    .map(plan ->
                        "%s: %s."
                            .formatted(
                                plan.plan(),
                                compared(
                                    Objects.requireNonNull(plan.objectiveSeconds()),
                                    plan.rtoSeconds()))),
                Stream.ofNullable(whole)
                    .map(seconds -> "The whole recovery took %s.".formatted(duration(seconds))))
            .collect(Collectors.joining("\n")));
  }

  static boolean isMet(@Nullable Integer objective, @Nullable Long measured) {
    return objective != null && measured != null && measured <= objective;
  }

  private static String compared(int objective, @Nullable Long measured) {
    return measured == null
        ? "the objective is %s, and the run did not restore the service"
            .formatted(duration(objective))
        : "recovery took %s, and the objective is %s"
            .formatted(duration(measured), duration(objective));
  }

  private List<PlanOutcome> plans() {
    return RunReport.orEmpty(report.plans());
  }

  private Optional<Finding> skippedApprovals() {
    List<String> skipped =
        new ArrayList<>(PlanOutcome.skippedApprovals(report.plan(), report.steps()));
    for (PlanOutcome plan : plans()) {
      RunReport.orEmpty(plan.skippedApprovals())
          .forEach(name -> skipped.add(name + " in plan " + plan.plan()));
    }
    return skipped.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Tone.WARNING,
                "These approvals were not given: %s.".formatted(some(skipped)),
                Boolean.TRUE.equals(report.unattended())
                    ? "The run was unattended, so it went on without asking anyone."
                    : null));
  }

  private String method() {
    String from =
        switch (report.type()) {
          case RecoveryRunSpec.TEST -> "the start of the first copy";
          case RecoveryRunSpec.EMERGENCY -> "the start of the outage";
          default -> "the start of the shutdown";
        };
    return "Measured from %s until %s, including waits for decisions."
        .formatted(
            from,
            report.rto().serviceVerified() ? "the service was verified" : "the last step ended");
  }

  private Finding dataLoss() {
    List<Loss> all = losses.all();
    List<Loss> lossy = all.stream().filter(loss -> !loss.isNone()).toList();
    if (lossy.isEmpty()) {
      return new Finding(
          Tone.SUCCESS,
          report.result() == Result.PARTIAL
              ? "The recovered VMs lost no data."
              : "No data was lost.",
          all.stream().anyMatch(Loss::measured)
              ? "This was measured when %s returned.".formatted(report.sourceCluster())
              : null);
    }
    boolean settled =
        lossy.stream().allMatch(loss -> loss.measured() && loss.verdict().equals("Lossy"));
    List<String> statements =
        lossy.stream()
            .collect(
                Collectors.groupingBy(
                    Loss::statement,
                    LinkedHashMap::new,
                    Collectors.mapping(Loss::group, Collectors.toList())))
            .entrySet()
            .stream()
            .map(e -> ReportDocument.sentence(some(e.getValue()) + ": " + e.getKey()))
            .toList();
    return new Finding(
        settled ? Tone.DANGER : Tone.WARNING,
        "Data %s lost in %d of %s."
            .formatted(settled ? "was" : "may have been", lossy.size(), count(all.size(), "group")),
        statements.size() <= MAX_NAMES
            ? String.join("\n", statements)
            : "See Data protection for each group.");
  }

  private static String some(List<String> names) {
    return names.size() <= MAX_NAMES
        ? String.join(", ", names)
        : "%s and %d more"
            .formatted(String.join(", ", names.subList(0, MAX_NAMES)), names.size() - MAX_NAMES);
  }
}
