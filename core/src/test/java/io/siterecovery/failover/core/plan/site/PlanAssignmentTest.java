package io.siterecovery.failover.core.plan.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.failover.core.plan.run.RunScene;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus.SiteRecovery;
import io.siterecovery.model.ResourceJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanAssignmentTest extends RunScene {

  @Test
  void a_group_follows_its_largest_plan_and_then_the_first_by_name() {
    PlanAssignment all = assign(Map.of("a", DATA + "}", "z", stages, "m", stages));
    assertThat(all.describe("z").stages()).isEmpty();
    assertThat(all.describe("m").stages())
        .containsExactly(
            new SiteRecovery.Stage("data", List.of(DB)),
            new SiteRecovery.Stage("web", List.of(WEB)));
    assertThat(all.describe("a").stages()).isEmpty();
  }

  @Test
  void an_invalid_plan_keeps_the_groups_that_exist() {
    inventory.removeFirst();
    assertThat(assign(Map.of("shop", stages)).describe("shop").stages())
        .containsExactly(new SiteRecovery.Stage("web", List.of(WEB)));
  }

  @Test
  void approvals_are_listed_for_the_runs_that_include_them() {
    String step =
        ",'after':[{'name':'dba','when':{'types':['emergency','test'],'targets':['west']},'approval':{'users':['dba']}}]}";
    assertThat(assign(Map.of("shop", DATA + step)).describe("shop").approvals())
        .containsExactly(new SiteRecovery.Approval("dba", "emergency", "west", List.of("dba")));
  }

  private PlanAssignment assign(Map<String, String> stagesByPlan) {
    Map<String, RecoveryPlanSpec> plans = new HashMap<>();
    stagesByPlan.forEach((name, own) ->
        plans.put(
            name,
            ResourceJson.read("spec", json("{'stages':[" + own + "]}"), RecoveryPlanSpec.class)));
    return new PlanAssignment(
        plans,
        new Inventory(
            inventory,
            true,
            List.of(EAST, WEST),
            name -> Stream.of(EAST, WEST).filter(site -> site.name().equals(name)).findFirst()));
  }
}
