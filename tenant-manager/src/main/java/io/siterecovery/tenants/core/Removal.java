package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.RestartStep;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionZoneStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Decides whether a deployment may be removed. */
public final class Removal {

  /**
   * How long a forced removal waits for groups to be released and operations to finish. After that
   * it proceeds, even if a site is unreachable or an operation is still running.
   */
  static final Duration FORCED_WAIT = Duration.ofSeconds(60);

  /**
   * What blocks a removal; empty if nothing does.
   *
   * @param ownerships the GroupOwnerships of the deployment
   * @param failovers its Failovers
   * @param runs its RecoveryRuns
   * @param requests its ProtectionRequests, and copies of those at the sites
   * @param primary name of its primary cluster
   */
  public static List<String> blockers(
      List<JsonNode> ownerships,
      List<JsonNode> failovers,
      List<JsonNode> runs,
      List<JsonNode> requests,
      String primary) {
    List<String> blockers = new ArrayList<>();
    for (JsonNode ownership : ownerships) {
      JsonNode spec = ownership.path("spec");
      String group = spec.path("namespace").asText() + "/" + spec.path("group").asText();
      String at = spec.path("holder").path("at").asText("");
      if (spec.path("holder").has("moving")) {
        blockers.add("group " + group + " is failing over");
      } else if (!at.isEmpty() && !at.equals(primary)) {
        blockers.add("group " + group + " is failed over to " + at);
      }
    }
    for (JsonNode failover : failovers) {
      if ("InProgress".equals(failover.at("/status/status").asText())) {
        blockers.add("Failover " + failover.at("/metadata/name").asText() + " is running");
      }
    }
    for (JsonNode run : runs) {
      // It may have suspended VMs, which only its end starts again.
      if (!run.path("status").has("state") && !run.at("/spec/dryRun").asBoolean()) {
        blockers.add("RecoveryRun " + run.at("/metadata/name").asText() + " has not finished");
      }
    }
    for (JsonNode request : requests) {
      RestartStep step = RestartStep.parse(request.at("/status/step").asText());
      if (step.keepsVmStopped() || step == RestartStep.STARTING) {
        blockers.add(
            "ProtectionRequest " + request.at("/metadata/name").asText() + " is restarting its VM");
      }
    }
    return blockers;
  }

  /**
   * Whether a forced removal has waited long enough.
   *
   * @param zone status of the ProtectionZone, whose Removable condition records when the wait began
   */
  public static boolean isOverdue(ProtectionZoneStatus zone, Instant now) {
    List<Condition> conditions = zone.conditions() == null ? List.of() : zone.conditions();
    return conditions.stream()
        .filter(c -> c.type().equals(ZoneProgress.REMOVABLE) && c.status().equals("True"))
        .map(Condition::lastTransitionTime)
        .filter(Objects::nonNull)
        .anyMatch(since -> !since.plus(FORCED_WAIT).isAfter(now));
  }

  private Removal() {}
}
