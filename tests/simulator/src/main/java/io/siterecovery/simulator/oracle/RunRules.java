package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The invariants of a run among other actors.
 *
 * <ul>
 *   <li>CommittedRunsFinish: after the commit, a held group reaches the target with no loss, unless
 *       a user or the end of its hold takes it away.
 *   <li>RunsYieldToUsers: a run does not take a group that a user's Failover has taken since the
 *       run began.
 *   <li>EveryStepHasAResult: a run that has ended lists every step of its plan in a final state.
 * </ul>
 */
final class RunRules {

  private static final Set<String> TAKEN_AWAY = Set.of("Cancelled", "HoldExpired", "Preempted");
  private static final Set<String> FINAL =
      Set.of("Succeeded", "Failed", "Unknown", "RolledBack", "Skipped");

  private final ApiServer quorum;
  private final BiConsumer<String, String> found;

  /** The GroupOwnerships that users' Failovers have closed, by the UID of each run. */
  private final Map<String, Set<String>> takenByUsers = new HashMap<>();

  private final Set<String> everHeld = new HashSet<>();

  RunRules(World world, BiConsumer<String, String> found) {
    this.quorum = world.at(World.QUORUM);
    this.found = found;
  }

  void written(ApiServer.Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (before == null || now == null) {
      return;
    }
    ResourceKind kind = change.key().kind();
    if (kind.equals(ResourceKind.FAILOVER)) {
      forward(now);
    } else if (kind.equals(ResourceKind.RECOVERY_RUN) && !now.text("status", "state").isEmpty()) {
      recorded(now);
    } else if (kind.equals(ResourceKind.GROUP_OWNERSHIP)
        && now.at("spec", "holder").has("moving")
        && !before.at("spec", "epoch").equals(now.at("spec", "epoch"))) {
      quorum
          .get(ResourceKind.FAILOVER, now.key().namespace(), now.text("spec", "operationName"))
          .ifPresent(failover -> closed(now.key().name(), failover));
    }
  }

  private void forward(Stored failover) {
    if (failover.at("status", "conditions").findValuesAsText("type").contains("Held")) {
      everHeld.add(failover.uid());
    }
    if (!everHeld.contains(failover.uid())
        || runOf(failover).filter(run -> run.at("status", "committedAt").isTextual()).isEmpty()) {
      return;
    }
    String refusal = failover.text("status", "operation", "refusalReason");
    if (!refusal.isEmpty() && !TAKEN_AWAY.contains(refusal)) {
      found.accept(
          "CommittedRunsFinish",
          "%s gave up after the commit: %s".formatted(failover.key(), refusal));
    } else if (failover.text("status", "state").equals("Completed")
        && !failover.text("status", "dataLoss", "verdict").equals("NoLoss")) {
      found.accept(
          "CommittedRunsFinish", failover.key() + " was verified, but does not report no loss");
    }
  }

  private void closed(String ownership, Stored failover) {
    Optional<Stored> run = runOf(failover);
    if (run.isEmpty()) {
      quorum
          .list(ResourceKind.RECOVERY_RUN, null)
          .forEach(open ->
              takenByUsers.computeIfAbsent(open.uid(), _ -> new HashSet<>()).add(ownership));
    } else if (takenByUsers.getOrDefault(run.get().uid(), Set.of()).contains(ownership)) {
      found.accept(
          "RunsYieldToUsers",
          "%s takes %s after a user has moved it".formatted(run.get().key(), ownership));
    }
  }

  private void recorded(Stored run) {
    Set<String> ended = new HashSet<>();
    for (JsonNode step : run.at("status", "steps")) {
      if (FINAL.contains(step.path("state").asText())) {
        ended.add(step.path("name").asText());
      }
    }
    JsonNode plan = run.at("status", "plan", "resolved");
    plan.valueStream()
        .filter(JsonNode::isArray)
        .flatMap(JsonNode::valueStream)
        .forEach(part -> requireEnded(run, ended, part));
  }

  /** A part of a plan with a name is a stage, a group or a step. */
  private void requireEnded(Stored run, Set<String> ended, JsonNode part) {
    if (part.has("groups")) {
      part.valueStream()
          .flatMap(JsonNode::valueStream)
          .forEach(one -> requireEnded(run, ended, one));
      return;
    }
    String name =
        (part.has("namespace") ? part.path("namespace").asText() + "/" : "")
            + part.path("name").asText();
    if (!ended.contains(name)) {
      found.accept(
          "EveryStepHasAResult", "%s has ended without a result for %s".formatted(run.key(), name));
    }
  }

  private Optional<Stored> runOf(Stored failover) {
    return quorum
        .list(ResourceKind.RECOVERY_RUN, null)
        .filter(run -> run.uid().equals(failover.annotation(ApiGroups.RUN_UID)))
        .findFirst();
  }
}
