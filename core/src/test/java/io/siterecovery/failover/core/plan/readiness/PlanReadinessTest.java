package io.siterecovery.failover.core.plan.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.core.plan.resolve.Inventory;
import io.siterecovery.model.Condition;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryPlanStatus.Forecast;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanReadinessTest {

  private static final Instant NOW = Instant.parse("2027-01-09T02:00:00Z");
  private static final ClusterId EAST = new ClusterId("east");
  private static final ClusterId WEST = new ClusterId("west");
  private static final Inventory INVENTORY =
      new Inventory(
          Stream.of("db", "api", "web")
              .map(name ->
                  new Inventory.Group(
                      new GroupId("shop", name), Map.of(), 3, Set.of(EAST), Optional.empty()))
              .toList(),
          true,
          List.of(EAST, WEST),
          name -> Optional.of(name.equals("dr") ? WEST : EAST));

  private final List<Run> runs = new ArrayList<>();
  private RecoveryPlanStatus status = read("{}", RecoveryPlanStatus.class);
  private String database = "db";
  private String after = "";

  @Test
  void adds_the_slowest_group_of_each_stage_and_leaves_out_the_time_that_groups_were_held() {
    repeat(5, "planned", 40, 10, 30);
    assertThat(forecast())
        .isEqualTo(new Forecast(70, 70, 5, "planned", List.of("shop/db", "shop/web")));
    assertThat(objective()).isEqualTo("True WithinObjective");
  }

  @Test
  void does_not_add_up_percentiles() {
    // Each stage is slow in a tenth of the runs, so both are in a hundredth.
    repeat(16, "test", 10, 10, 10);
    repeat(2, "test", 100, 10, 10);
    repeat(2, "test", 10, 10, 100);
    assertThat(forecast().p50Seconds()).isEqualTo(20);
    assertThat(forecast().p95Seconds()).isEqualTo(110);
    assertThat(objective()).isEqualTo("False OverObjective");
  }

  @Test
  void counts_each_run_once_and_draws_no_conclusion_from_four() {
    repeat(4, "test", 10, 10, 10);
    RecoveryPlanStatus first = reconcile();
    assertThat(reconcile()).isEqualTo(first);
    assertThat(forecast().samples()).isEqualTo(4);
    assertThat(objective()).isEqualTo("Unknown TooFewSamples");
    assertThat(status.lastTestedAt()).isEqualTo(runs.getLast().status().finishedAt());
  }

  @Test
  void keeps_the_last_twenty_when_the_runs_are_deleted_or_the_plan_has_a_typo() {
    repeat(5, "test", 500, 10, 10);
    repeat(20, "test", 10, 10, 10);
    reconcile();
    runs.clear();
    database = "bd";
    assertThat(reconcile().forecast()).isNull();
    assertThat(objective()).isEqualTo("Unknown Invalid");
    database = "db";
    assertThat(forecast())
        .extracting(Forecast::p95Seconds, Forecast::samples)
        .containsExactly(20L, 20);
  }

  @Test
  void prefers_emergencies_once_there_are_enough() {
    repeat(9, "test", 10, 10, 10);
    repeat(4, "emergency", 30, 10, 10);
    assertThat(forecast())
        .extracting(Forecast::p50Seconds, Forecast::basis)
        .containsExactly(20L, "test");
    repeat(1, "emergency", 30, 10, 10);
    assertThat(forecast())
        .extracting(Forecast::p50Seconds, Forecast::basis)
        .containsExactly(40L, "emergency");
  }

  @Test
  void gives_no_figure_while_a_step_of_an_emergency_is_unmeasured() {
    repeat(5, "test", 10, 10, 10);
    after = "{'name':'dba','approval':{'users':['dba']}}";
    assertThat(reconcile().forecast()).isNull();
    assertThat(condition().message()).contains(": dba.");
    assertThat(reconcile().estimateSeconds()).as("without the approval").isEqualTo(20);
    after = "{'name':'dba','when':{'types':['planned']},'approval':{'users':['dba']}}";
    assertThat(forecast().p95Seconds()).isEqualTo(20);
    after = "{'name':'dba','approval':{'users':['dba'],'expectedSeconds':180}}";
    assertThat(forecast())
        .isEqualTo(new Forecast(200, 200, 5, "test", List.of("shop/db", "dba", "shop/api")));
  }

  /** Runs whose groups all began a minute before the commit, and then took these seconds. */
  private void repeat(int times, String type, int db, int api, int web) {
    for (int i = 0; i < times; i++) {
      Instant began = NOW.plusSeconds(1000L * runs.size());
      String step =
          "{'name':'shop/%s','stage':'%s','state':'Succeeded','attempt':1,'startedAt':'"
              + began
              + "','seconds':%d}";
      runs.add(
          new Run(
              "run",
              new ObjectMeta("uid", "1", 1, began, null, Map.of()),
              read(
                  "{'plan':'shop','targetCluster':'dr','type':'%s'}".formatted(type),
                  RecoveryRunSpec.class),
              read(
                  "{'startedAt':'%s','committedAt':'%s','finishedAt':'%s','steps':[%s,%s,%s]}"
                      .formatted(
                          began,
                          began.plusSeconds(60),
                          began.plusSeconds(900),
                          step.formatted("db", "data", 60 + db),
                          step.formatted("api", "app", 60 + db + api),
                          step.formatted("web", "app", 60 + db + web)),
                  RecoveryRunStatus.class)));
    }
  }

  private RecoveryPlanStatus reconcile() {
    RecoveryPlanSpec plan =
        read(
            """
            {'rtoSeconds':100,'stages':[
              {'name':'data','groups':[{'namespace':'shop','name':'%s'}],'after':[%s]},
              {'name':'app','groups':[{'namespace':'shop','name':'api'},{'namespace':'shop','name':'web'}]}]}\
            """
                .formatted(database, after),
            RecoveryPlanSpec.class);
    status =
        PlanReadiness.of(
            plan,
            1,
            status,
            INVENTORY,
            runs,
            new HookChecks(Map.of(), _ -> Optional.of(new GroupId("shop", "db")), Map.of()),
            NOW);
    return status;
  }

  private Forecast forecast() {
    return Objects.requireNonNull(reconcile().forecast());
  }

  private Condition condition() {
    return Objects.requireNonNull(status.conditions()).getLast();
  }

  private String objective() {
    return condition().status() + " " + condition().reason();
  }

  private static <T extends Record> T read(String json, Class<T> type) {
    try {
      return ResourceJson.read("", ResourceJson.mapper().readTree(json.replace('\'', '"')), type);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(json, e);
    }
  }
}
