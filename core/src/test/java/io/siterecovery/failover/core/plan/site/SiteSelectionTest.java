package io.siterecovery.failover.core.plan.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.run.RunScene;
import io.siterecovery.failover.core.plan.run.RunStart;
import io.siterecovery.model.RecoveryRunStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which groups and plans a run with {@code allGroups.followPlans} chooses. */
class SiteSelectionTest extends RunScene {

  private static final String OTHER = "stranger/web";

  @Test
  void it_lists_the_groups_by_priority_with_the_plans_that_clients_are_shown() {
    inventory.add(group("urgent/db", Map.of(), 0));
    assertThat(chosen("planned"))
        .containsExactly("urgent/db null", "shop/db shop", "shop/web shop", "stranger/web null");
  }

  @Test
  void without_the_field_a_run_keeps_its_stages_by_priority() {
    for (String field : List.of("", ",'followPlans':false")) {
      Run released = newRun("site", "'allGroups':{'from':'east'" + field + "}");
      released = released.with(accept(released).orElseThrow());
      assertThat(released.isSiteRecovery()).isFalse();
      assertThat(released.steps())
          .extracting(RecoveryRunStatus.Step::stage)
          .containsExactly("priority-1", "priority-3", "priority-3");
    }
  }

  @Test
  void it_takes_what_earlier_failovers_have_left_unfinished() {
    groups.put(DB, new GroupState(Optional.of(WEST), true, false));
    groups.put(WEB, new GroupState(Optional.of(WEST), false, false));
    groups.put(OTHER, new GroupState(Optional.empty(), false, false));
    assertThat(chosen("emergency")).containsExactly("shop/web shop", "stranger/web null");

    List.of(WEB, OTHER)
        .forEach(group -> groups.put(group, new GroupState(Optional.of(WEST), true, false)));
    assertThat(refusal("emergency")).contains("no protected VMs remain on east");
  }

  @Test
  void it_never_overtakes_the_stages_of_an_open_run() {
    start("'type':'emergency'");
    others.add(run);
    assertThat(chosen("emergency")).containsExactly("stranger/web null");
    assertThat(site("emergency").status().warnings())
        .singleElement()
        .asString()
        .contains("RecoveryRun run is already recovering shop/db");

    inventory.removeLast();
    assertThat(refusal("emergency")).contains("RecoveryRun run is already recovering", "cancel it");
  }

  @Test
  void an_emergency_does_not_rely_on_a_planned_run_that_needs_the_source() {
    startPlanned();
    others.add(run);
    assertThat(chosen("planned")).containsExactly("stranger/web null");
    assertThat(chosen("emergency")).hasSize(3);
  }

  @Test
  void it_waits_for_the_list_of_groups_and_then_only_an_emergency_goes_on() {
    listed = false;
    assertThat(accept(request("emergency"))).isEmpty();
    now = NOW.plus(RunStart.LIST_TIMEOUT);
    assertThat(refusal("planned")).contains("cannot be listed");
    assertThat(site("emergency").unresolved())
        .singleElement()
        .asString()
        .contains("could not all be listed");
  }

  @Test
  void a_site_that_exceeds_a_run_is_refused_instead_of_being_cut_short() {
    IntStream.range(0, 253).forEach(i -> inventory.add(group("many/g" + i, Map.of(), 3)));
    assertThat(chosen("emergency")).hasSize(256);
    inventory.add(group("many/last", Map.of(), 3));
    assertThat(refusal("emergency")).contains("257 groups", "pgctl failover --all");
  }

  @Test
  void a_test_cannot_follow_all_plans() {
    assertThat(refusal("test")).contains("a test cannot follow all plans");
  }

  private static Run request(String type) {
    return newRun(
        "site", "'type':'%s','allGroups':{'from':'east','followPlans':true}".formatted(type));
  }

  private Run site(String type) {
    return request(type).with(accept(request(type)).orElseThrow());
  }

  private List<String> chosen(String type) {
    return site(type).listed().stream().map(one -> Run.idOf(one) + " " + one.plan()).toList();
  }

  private String refusal(String type) {
    RecoveryRunStatus status = site(type).status();
    assertThat(status.result()).isEqualTo(RecoveryRunStatus.Result.REFUSED);
    return String.valueOf(status.message());
  }
}
