package io.siterecovery.failover.core.plan.readiness;

import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryPlanStatus.History;
import io.siterecovery.model.RecoveryPlanStatus.Samples;
import io.siterecovery.model.RecoveryRunStatus.Decision;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds the durations of completed runs to a plan's history, each run once. */
final class StepHistory {

  private record Key(String step, String type) {}

  /**
   * @param completed runs of the plan that completed, and were not dry runs
   * @param steps the groups and steps that the plan has now; all others are forgotten
   */
  static Optional<History> updated(
      @Nullable History before, List<Run> completed, Set<String> steps) {
    Map<Key, List<Long>> millis = new LinkedHashMap<>();
    Instant until = before == null ? Instant.EPOCH : before.until();
    if (before != null) {
      before
          .steps()
          .forEach(
              one -> millis.put(new Key(one.step(), one.type()), new ArrayList<>(one.millis())));
    }
    for (Run run :
        completed.stream().sorted(Comparator.comparing(StepHistory::finishedAt)).toList()) {
      if (finishedAt(run).isAfter(until)) {
        until = finishedAt(run);
        durations(run)
            .forEach((step, took) ->
                millis
                    .computeIfAbsent(new Key(step, run.type()), _ -> new ArrayList<>())
                    .add(took.toMillis()));
      }
    }
    List<Samples> kept = new ArrayList<>();
    millis.forEach((key, all) -> {
      if (steps.contains(key.step())) {
        kept.add(
            new Samples(
                key.step(),
                key.type(),
                List.copyOf(
                    all.subList(
                        Math.max(0, all.size() - RecoveryPlanStatus.MAX_SAMPLES), all.size()))));
      }
    });
    return until.equals(Instant.EPOCH) ? Optional.empty() : Optional.of(new History(until, kept));
  }

  static Instant finishedAt(Run run) {
    return Objects.requireNonNull(run.status().finishedAt());
  }

  /**
   * How long each step held up the recovery: from the end of what precedes it to its own end. That
   * includes automatic retries, and leaves out the time for which a group was held.
   */
  private static Map<String, Duration> durations(Run run) {
    Map<String, Duration> durations = new LinkedHashMap<>();
    Instant latest =
        Stream.of(run.status().committedAt(), run.status().outageSince(), run.status().startedAt())
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow();
    Instant turn = latest;
    Step previous = null;
    for (Step step : run.steps()) {
      if (previous == null
          || !(step.isGroup()
              && previous.isGroup()
              && Objects.equals(step.stage(), previous.stage()))) {
        turn = latest;
      }
      previous = step;
      if (step.startedAt() == null || step.seconds() == null) {
        continue;
      }
      Instant end = step.startedAt().plusMillis(Math.round(step.seconds() * 1000));
      // The wait for a user's answer to a failure belongs to neither this step nor the next.
      Optional<Instant> decided =
          run.decisions().stream()
              .filter(one -> one.step().equals(step.name()))
              .map(Decision::at)
              .max(Comparator.naturalOrder());
      if (step.state() == StepState.SUCCEEDED && !end.isBefore(turn)) {
        durations.put(
            step.name(), Duration.between(decided.isPresent() ? step.startedAt() : turn, end));
      }
      latest = Collections.max(List.of(latest, end, decided.orElse(end)));
    }
    return durations;
  }

  private StepHistory() {}
}
