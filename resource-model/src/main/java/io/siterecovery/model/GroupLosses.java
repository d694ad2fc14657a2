package io.siterecovery.model;

import io.siterecovery.model.GroupOutcome.MeasuredLoss;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** The best knowledge of what each group of a run lost. A measurement replaces the estimate. */
record GroupLosses(List<Loss> all) {

  private static final String NONE = "NoLoss";

  /**
   * @param estimate the statement at the time of the failover, which the JSON report keeps
   */
  record Loss(String group, String verdict, boolean measured, String statement, String estimate) {
    boolean isNone() {
      return verdict.equals(NONE);
    }
  }

  /** Nothing is lost before the commit. */
  static GroupLosses of(RunReport report, List<MeasuredLoss> measured) {
    return new GroupLosses(
        report.steps().stream()
            .filter(step -> report.dataLoss() != null && step.dataLoss() != null)
            .map(step -> loss(step, report.outcome(step.name()), measured))
            .toList());
  }

  Optional<Loss> find(String group) {
    return all.stream().filter(loss -> loss.group().equals(group)).findFirst();
  }

  /** The estimate stands until every attempt that may have lost data has been measured. */
  private static Loss loss(Step step, Optional<GroupOutcome> outcome, List<MeasuredLoss> all) {
    String verdict = Objects.requireNonNull(step.dataLoss());
    String estimate =
        Objects.requireNonNullElse(
            step.dataLossDetail(), verdict.equals(NONE) ? "none" : "unknown");
    List<String> lossy = outcome.map(GroupOutcome::lossyFailovers).orElse(List.of());
    List<MeasuredLoss> measured =
        all.stream().filter(one -> lossy.contains(one.failoverUid())).toList();
    if (lossy.isEmpty() || measured.size() < lossy.size()) {
      return new Loss(step.name(), verdict, false, estimate, estimate);
    }
    return new Loss(
        step.name(),
        measured.stream()
            .map(MeasuredLoss::dataLoss)
            .filter(one -> !one.equals(NONE))
            .findFirst()
            .orElse(NONE),
        true,
        measured.stream().map(MeasuredLoss::dataLossDetail).collect(Collectors.joining("; ")),
        estimate);
  }
}
