package io.siterecovery.failover.view.facts;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The durations of past planned failovers, which remain in {@code dr-<d>} as the audit trail. */
final class PastFailovers {

  private record Move(GroupId group, Duration took) {}

  private final Map<String, Move> moves = new HashMap<>();
  private final Map<GroupId, Map<String, Duration>> byGroup = new HashMap<>();

  void update(FactKey key, @Nullable ClusterFact fact) {
    if (!key.cluster().equals(FactKey.QUORUM)
        || !key.kind().equals(ResourceKind.FAILOVER.qualified())) {
      return;
    }
    Move before = moves.remove(key.name());
    if (before != null) {
      byGroup.getOrDefault(before.group(), Map.of()).remove(key.name());
    }
    if (fact instanceof CustomResourceFact failover && counts(failover)) {
      GroupId group = GroupId.parse(failover.status().at("/operation/group").asText());
      Move move = new Move(group, took(failover));
      moves.put(key.name(), move);
      byGroup.computeIfAbsent(group, _ -> new HashMap<>()).put(key.name(), move.took());
    }
  }

  FailoverDurations of(GroupId group) {
    Map<String, Duration> took = byGroup.getOrDefault(group, Map.of());
    return took.isEmpty()
        ? FailoverDurations.NONE
        : new FailoverDurations(List.copyOf(took.values()));
  }

  private static boolean counts(CustomResourceFact failover) {
    JsonNode status = failover.status();
    return status.path("state").asText().equals("Completed")
        && status.at("/operation/group").asText().contains("/")
        && !failover.spec().path("dryRun").asBoolean()
        && !failover.spec().path("failoverType").asText().equals("emergency")
        && !status.path("durations").path("StoppingVMs").isMissingNode();
  }

  /** Without the waits for a user, for the turn in a run, and in the queue. */
  private static Duration took(CustomResourceFact failover) {
    JsonNode durations = failover.status().path("durations");
    // Earlier releases did not record how long a run held its failovers.
    double unrecorded =
        failover.meta().annotations().containsKey(ApiGroups.RUN_UID)
            ? durations.path(FailoverStep.PROVING.value()).asDouble()
            : 0;
    double seconds =
        durations.valueStream().mapToDouble(JsonNode::asDouble).sum()
            - durations.path(FailoverStep.CHECKING_SAFETY.value()).asDouble()
            - durations.path(FailoverStep.AWAITING_OPERATOR.value()).asDouble()
            - failover.status().path("heldSeconds").asDouble(unrecorded);
    return Duration.ofMillis(Math.max(0, Math.round(seconds * 1000)));
  }
}
