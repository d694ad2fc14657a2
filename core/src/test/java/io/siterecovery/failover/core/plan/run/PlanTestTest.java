package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlanTestTest extends RunScene {

  private static final String SNAPSHOT =
      "{'phase':'CreatingVolumes','writePause':{'until':'2027-01-09T02:00:00Z'}}";
  private static final String COPIED = "{'phase':'CreatingVMs'}";
  private static final String SUCCEEDED = "{'phase':'Succeeded','message':'passed'}";

  private void copyAll() {
    copyAll("'type':'test'");
  }

  private void copyAll(String spec) {
    start(spec);
    List.of(WEB, DB).forEach(group -> report(group, SNAPSHOT));
    List.of(WEB, DB).forEach(group -> report(group, COPIED));
  }

  @Test
  void clients_are_snapshotted_before_their_database_and_start_after_it() {
    start("'type':'test'");
    assertThat(progress()).isEqualTo("Preparing: Pending Running");
    report(WEB, SNAPSHOT);
    report(WEB, COPIED);
    assertThat(progress()).isEqualTo("Preparing: Running Held");
    report(DB, SNAPSHOT);
    report(DB, COPIED);
    assertThat(spec(DB).at("/shared/hold").asBoolean()).isFalse();
    assertThat(spec(WEB).at("/shared/hold").asBoolean()).isTrue();

    report(DB, SUCCEEDED);
    report(WEB, SUCCEEDED);

    assertThat(progress()).isEqualTo("Completed Unverified: Succeeded Succeeded");
    assertThat(failovers).isEmpty();
  }

  @Test
  void a_test_runs_only_probes_and_the_hooks_that_ask_for_it() {
    extras =
        ",'verify':[{'name':'live','http':{'secret':'shop/a'}},{'name':'port','probe':{'vm':'shop/web-1','tcp':{'port':80}}},{'name':'drill','http':{'secret':'shop/a'},'when':{'types':['test']}}]";
    copyAll();
    report(DB, SUCCEEDED);
    report(WEB, SUCCEEDED);
    exit("port", 0);
    exit("drill", 0);

    assertThat(started)
        .extracting(RunEffect.StartHook::job)
        .containsExactly("dr-test-isolated/run-run-port-1", "shop/run-run-drill-1");
    assertThat(run.status().warnings())
        .containsExactly("the test does not include these steps: live");
    assertThat(progress()).startsWith("Completed Verified");
  }

  @Test
  void a_group_that_loses_its_copies_ends_the_whole_test() {
    copyAll();
    report(DB, SUCCEEDED);

    report(DB, "{'phase':'CleaningUp','message':'a failover of the group started'}");

    assertThat(progress()).isEqualTo("Failed Partial: Failed Skipped");
    assertThat(run.status().message()).endsWith("shop/db: a failover of the group started");
    assertThat(failovers).isEmpty();
  }

  @Test
  void an_old_crd_that_drops_the_hold_ends_the_test() {
    start("'type':'test'");

    spec(WEB).remove("shared");
    reconcile();

    assertThat(run.status().message()).contains("Apply the current CRDs");
    assertThat(failovers).isEmpty();
  }

  @Test
  void a_group_at_the_target_refuses_the_test() {
    groups.put(WEB, new GroupState(Optional.of(WEST), true, false));

    start("'type':'test'");

    assertThat(progress()).startsWith("Failed Refused");
    assertThat(run.status().message()).contains("shop/web: it is not active on east");
  }

  @Test
  void the_copies_are_kept_on_request() {
    copyAll("'type':'test','keep':true");
    report(DB, SUCCEEDED);
    report(WEB, SUCCEEDED);
    assertThat(progress()).startsWith("Completed");
    assertThat(failovers).hasSize(2);
    assertThat(run.status().warnings())
        .singleElement()
        .asString()
        .contains("kept in namespace dr-test-isolated");
  }
}
