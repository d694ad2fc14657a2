package io.siterecovery.pgctl.forcestart;

import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.pgctl.cluster.Parallel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Starts the groups of {@code pgctl force-start} in the stages of their plans. Plans run side by
 * side, and so do the groups without one. As in an emergency run, a group that fails does not keep
 * later stages down.
 */
final class ForcedStages {

  /**
   * @param start returns when the group is running, or has failed
   */
  static <T> List<T> run(List<ForceStartDecision> groups, Function<ForceStartDecision, T> start) {
    Map<String, Map<Integer, List<Callable<T>>>> plans = new LinkedHashMap<>();
    for (ForceStartDecision group : groups) {
      Optional<PlanStage> stage = group.at().group().planStage();
      // Deployments that share a site can have plans of the same name.
      String deployment = group.at().newestToken().orElseThrow().deployment();
      plans
          .computeIfAbsent(
              deployment + "/" + stage.map(PlanStage::plan).orElse(""), _ -> new TreeMap<>())
          .computeIfAbsent(stage.map(PlanStage::position).orElse(0), _ -> new ArrayList<>())
          .add(() -> start.apply(group));
    }
    List<Callable<List<T>>> tasks = new ArrayList<>();
    plans.values().forEach(stages -> tasks.add(() -> inTurn(stages.values())));
    return Parallel.run(tasks).stream().flatMap(List::stream).toList();
  }

  private static <T> List<T> inTurn(Collection<List<Callable<T>>> stages) {
    List<T> results = new ArrayList<>();
    stages.forEach(stage -> results.addAll(Parallel.run(stage)));
    return results;
  }

  private ForcedStages() {}
}
