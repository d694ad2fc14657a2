package io.siterecovery.failover.core.plan.site;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.failover.core.status.AutomaticResponse.Result;
import io.siterecovery.failover.core.status.AutomaticResponse.Result.StartFailover;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunSpecBuilder;
import io.siterecovery.model.RecoveryRunStatus.Phase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides how the groups of one plan fail over automatically: together, in an unattended site
 * recovery that never sets {@code force}. A plan is tried once for each group and outage. If the
 * group is still down afterwards, it is retried like one without a plan. Pure.
 */
public final class AutomaticRun {

  /** Begins the name of every run that an automatic failover creates. */
  public static final String PREFIX = "auto-";

  /**
   * @param groups the automatic response for each group that follows the plan
   * @param runs the open runs, and the finished ones whose name has the prefix
   * @param lostSince when the site was lost
   * @param settledAt until when the groups wait for those that DRBD has not verified yet
   */
  public record Observed(
      String plan,
      Map<GroupId, Result> groups,
      List<Run> runs,
      Instant lostSince,
      Instant settledAt,
      Instant now) {}

  /**
   * @param unattend open runs that must stop waiting for a person
   * @param alone groups that fail over without the plan
   */
  public record Decision(
      Optional<RunEffect.CreateRun> create, List<Run> unattend, List<GroupId> alone) {}

  public static Decision decide(Observed observed) {
    List<GroupId> ready = new ArrayList<>();
    List<GroupId> alone = new ArrayList<>();
    List<Run> unattend = new ArrayList<>();
    observed.groups().keySet().stream()
        .sorted(Comparator.comparing(GroupId::toString))
        .forEachOrdered(group -> {
          if (!(observed.groups().get(group) instanceof StartFailover start)) {
            return;
          }
          List<Run> open =
              observed.runs().stream().filter(run -> recovers(run, group, start)).toList();
          open.stream().filter(AutomaticRun::waitsForUser).forEach(unattend::add);
          if (open.isEmpty()) {
            (wasTried(group, observed) ? alone : ready).add(group);
          }
        });
    boolean settles =
        observed.now().isBefore(observed.settledAt())
            && observed.groups().values().stream().anyMatch(Result.Requeue.class::isInstance);
    Optional<RunEffect.CreateRun> create =
        ready.isEmpty() || settles ? Optional.empty() : Optional.of(run(ready, observed));
    if (create.isPresent()
        && observed.runs().stream().anyMatch(run -> run.name().equals(create.get().name()))) {
      alone.addAll(ready);
      return new Decision(Optional.empty(), unattend.stream().distinct().toList(), alone);
    }
    return new Decision(create, unattend.stream().distinct().toList(), alone);
  }

  /** Whether an open emergency run has yet to fail the group over, and is able to. */
  private static boolean recovers(Run run, GroupId group, StartFailover start) {
    if (run.hasEnded()
        || !run.isEmergency()
        || run.isDryRun()
        || Boolean.TRUE.equals(run.status().needsConfirmation())) {
      return false;
    }
    if (!run.hasStarted()) {
      return lists(run, group);
    }
    // A waiting site recovery is represented by the runs of its plans.
    return run.target().equals(start.target())
        && !(run.isSiteRecovery() && run.status().phase() == Phase.WAITING)
        && run.steps().stream()
            .anyMatch(step -> step.name().equals(group.toString()) && !Steps.isDone(step));
  }

  private static boolean waitsForUser(Run run) {
    return run.status().phase() == Phase.WAITING && !run.isUnattended();
  }

  private static boolean wasTried(GroupId group, Observed observed) {
    return observed.runs().stream()
        .filter(run -> run.name().startsWith(PREFIX) && lists(run, group))
        .map(run -> Objects.requireNonNullElse(run.status().finishedAt(), observed.now()))
        .anyMatch(end -> !end.isBefore(observed.lostSince()));
  }

  private static boolean lists(Run run, GroupId group) {
    return run.listed().stream().map(Run::idOf).anyMatch(group::equals);
  }

  /** The name follows from the groups and their epochs, so all instances create the same run. */
  private static RunEffect.CreateRun run(List<GroupId> groups, Observed observed) {
    List<StartFailover> starts =
        groups.stream()
            .map(group -> (StartFailover) Objects.requireNonNull(observed.groups().get(group)))
            .toList();
    String identity = starts.stream().map(StartFailover::name).collect(Collectors.joining(" "));
    RecoveryRunSpec spec =
        RecoveryRunSpecBuilder.builder()
            .type(RecoveryRunSpec.EMERGENCY)
            .targetCluster(starts.getFirst().target().name())
            .reason("%.512s".formatted(starts.getFirst().reason()))
            .groups(
                groups.stream()
                    .map(group ->
                        new RecoveryRunSpec.Group(
                            group.namespace(), group.name(), null, observed.plan()))
                    .toList())
            .unattended(true)
            .build();
    return new RunEffect.CreateRun(
        PREFIX + "site" + CloneNames.apart(identity).suffix(), spec, Map.of());
  }

  private AutomaticRun() {}
}
