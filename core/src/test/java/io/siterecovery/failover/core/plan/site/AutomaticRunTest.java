package io.siterecovery.failover.core.plan.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.run.RunScene;
import io.siterecovery.failover.core.status.AutomaticResponse.Result;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AutomaticRunTest extends RunScene {

  private final Map<GroupId, Result> due =
      new HashMap<>(Map.of(GroupId.parse(DB), due("db-1"), GroupId.parse(WEB), due("web-1")));
  private final List<Run> runs = new ArrayList<>();

  @Test
  void the_groups_of_a_plan_start_in_one_unattended_run_without_force() {
    RunEffect.CreateRun created = automatic().create().orElseThrow();
    assertThat(ResourceJson.write(created.spec()))
        .isEqualTo(
            json(
                "{'type':'emergency','targetCluster':'west','reason':'east is down','unattended':true,'groups':["
                    + "{'namespace':'shop','name':'db','plan':'shop'},{'namespace':'shop','name':'web','plan':'shop'}]}"));
    due.put(GroupId.parse(DB), due("db-3"));
    assertThat(automatic().create().orElseThrow().name()).isNotEqualTo(created.name());
  }

  @Test
  void an_unverified_group_delays_the_others_only_until_the_site_has_settled() {
    due.put(GroupId.parse(DB), new Result.Requeue(NOW.plusSeconds(5)));
    assertThat(automatic().create()).isEmpty();
    assertThat(automatic().alone()).isEmpty();
    now = NOW.plusSeconds(30);
    assertThat(automatic().create().orElseThrow().spec().groups()).hasSize(1);
  }

  @Test
  void a_group_waits_for_its_run_and_is_retried_alone_afterwards() {
    RunEffect.CreateRun created = automatic().create().orElseThrow();
    Run open = new Run(created.name(), run.meta(), created.spec(), run.status());
    runs.add(open);
    assertThat(automatic().create()).isEmpty();
    assertThat(automatic().alone()).isEmpty();

    for (var finished : List.of(NOW, NOW.minusSeconds(3600))) {
      runs.set(
          0,
          open.with(
              ResourceJson.read(
                  "status",
                  json("{'state':'Failed','finishedAt':'%s'}".formatted(finished)),
                  RecoveryRunStatus.class)));
      assertThat(automatic().create()).isEmpty();
      assertThat(automatic().alone()).hasSize(2);
    }
    due.put(GroupId.parse(DB), due("db-3"));
    assertThat(automatic().create()).as("a later outage").isPresent();
  }

  @Test
  void a_run_that_waits_for_an_approval_is_made_to_continue() {
    stages = DATA + APPROVAL + "}," + FRONT;
    start("'type':'emergency'");
    end(DB, "Completed");
    due.put(GroupId.parse(DB), new Result.Nothing());
    runs.add(run);
    assertThat(automatic().unattend()).containsExactly(run);
    assertThat(automatic().create()).isEmpty();
  }

  private static Result due(String failover) {
    return new Result.StartFailover(failover, WEST, "east is down");
  }

  private AutomaticRun.Decision automatic() {
    return AutomaticRun.decide(
        new AutomaticRun.Observed(
            "shop", due, runs, NOW.minusSeconds(60), NOW.plusSeconds(30), now));
  }
}
