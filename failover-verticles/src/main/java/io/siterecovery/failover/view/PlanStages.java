package io.siterecovery.failover.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.model.ResourceKind;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The plan and stage of each group, from the plans' status, which is what a preview shows. */
final class PlanStages {

  private final TenantView view;
  private final String namespace;
  private Map<String, ClusterFact> plans = Map.of();
  private Map<GroupId, PlanStage> stages = Map.of();

  PlanStages(TenantView view, String namespace) {
    this.view = view;
    this.namespace = namespace;
  }

  /** Cached, because every observation of a group needs it. */
  Map<GroupId, PlanStage> all() {
    Map<String, ClusterFact> current =
        view.list(FactKey.QUORUM, ResourceKind.RECOVERY_PLAN, namespace);
    if (!current.equals(plans)) {
      plans = new TreeMap<>(current);
      Map<GroupId, PlanStage> found = new HashMap<>();
      plans.forEach((name, fact) -> {
        if (fact instanceof CustomResourceFact plan) {
          collect(name, plan.status().at("/siteRecovery/stages"), found);
        }
      });
      stages = Map.copyOf(found);
    }
    return stages;
  }

  private static void collect(String plan, JsonNode stages, Map<GroupId, PlanStage> found) {
    for (int i = 0; i < stages.size(); i++) {
      PlanStage stage = new PlanStage(plan, stages.path(i).path("name").asText(), i + 1);
      for (JsonNode group : stages.path(i).path("groups")) {
        found.putIfAbsent(GroupId.parse(group.asText()), stage);
      }
    }
  }
}
