package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.plan.hook.HookJob;
import io.siterecovery.failover.core.plan.model.HookState;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.RunObservation.GroupState;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.model.RecoveryDecisionSpec.Action;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Step;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HooksTest extends RunScene {

  private static final String JOB = "'job':{'cronJob':'shop/wal'}";
  private static final String VERIFY =
      ",'verify':[{'name':'check','probe':{'vm':'shop/web-1','tcp':{'port':80}}}]";
  private static final String DRAIN =
      ",'beforeStop':[{'name':'drain',"
          + JOB
          + "}],'afterRollback':[{'name':'undrain',"
          + JOB
          + "}]";

  private void hookAfterData(String settings) {
    stages = DATA + ",'after':[{'name':'wal'," + JOB + settings + "}]}," + FRONT;
  }

  private void recoverData() {
    startPlanned();
    hold(WEB);
    hold(DB);
    end(DB, "Completed");
  }

  @Test
  void a_run_is_verified_only_when_its_checks_have_succeeded() {
    hookAfterData("");
    extras = VERIFY;
    recoverData();
    assertThat(progress()).isEqualTo("Recovering: Succeeded Running Held Pending");
    exit("wal", 0);
    end(WEB, "Completed");
    assertThat(progress()).isEqualTo("Verifying: Succeeded Succeeded Succeeded Running");

    pass(40);
    exit("check", 0);

    assertThat(progress()).startsWith("Completed Verified");
    assertThat(run.status().rtoSeconds()).isEqualTo(40);
    assertThat(started).extracting(RunEffect.StartHook::site).containsExactly(WEST, WEST);
  }

  @Test
  void a_failed_check_fails_an_emergency_that_recovered_every_group() {
    extras = VERIFY;
    start("'type':'emergency'");
    end(DB, "Completed");
    end(WEB, "Completed");

    exit("check", 1);

    assertThat(progress()).isEqualTo("Failed Unverified: Succeeded Succeeded Failed");
    assertThat(run.status().message()).contains("VM shop/web-1 did not respond");
    assertThat(run.status().rtoSeconds()).isNull();
  }

  @Test
  void an_emergency_goes_on_after_a_failed_hook_and_is_not_verified() {
    hookAfterData("");
    extras = VERIFY + DRAIN;
    start("'type':'emergency'");
    end(DB, "Completed");
    exit("wal", 7);
    end(WEB, "Completed");
    exit("check", 0);

    assertThat(progress()).isEqualTo("Completed Unverified: Succeeded Failed Succeeded Succeeded");
  }

  @Test
  void a_hook_is_retried_after_a_delay_and_then_waits_for_a_user() {
    hookAfterData(",'retries':1");
    recoverData();
    exit("wal", 7);
    assertThat(started).hasSize(1);
    pass(2);
    exit("wal", 8);
    assertThat(progress()).isEqualTo("Waiting: Succeeded Failed Held");

    answer("alice", "wal", 2, Action.RETRY);

    assertThat(started)
        .extracting(RunEffect.StartHook::job)
        .containsExactly("shop/run-run-wal-1", "shop/run-run-wal-2", "shop/run-run-wal-3");
    assertThat(run.status().earlierAttempts())
        .extracting(RecoveryRunStatus.Step::exitCode)
        .containsExactly(7, 8);
  }

  @Test
  void a_failed_job_counts_as_running_until_its_pod_has_ended() {
    JsonNode job =
        json(
            "{'status':{'conditions':[{'type':'Failed','status':'True','reason':'DeadlineExceeded'}]}}");

    assertThat(HookState.of(job, List.of(json("{'status':{'phase':'Running'}}"))).state())
        .isEqualTo(ProbeState.RUNNING);
    assertThat(HookState.of(job, List.of()))
        .extracting(HookState.Found::state, HookState.Found::timedOut)
        .containsExactly(ProbeState.FAILED, true);
  }

  @Test
  void a_vanished_job_is_not_retried_automatically() {
    hookAfterData(",'retries':3");
    recoverData();

    jobs.clear();
    pass(60);

    assertThat(progress()).isEqualTo("Waiting: Succeeded Unknown Held");
    assertThat(started).hasSize(1);
  }

  @Test
  void an_unreachable_site_makes_a_hook_unknown_after_its_timeout() {
    hookAfterData(",'retries':3,'timeoutSeconds':100");
    recoverData();
    sitesRespond = false;

    pass(160);
    assertThat(progress()).isEqualTo("Recovering: Succeeded Running Held");
    pass(1);
    assertThat(progress()).isEqualTo("Waiting: Succeeded Unknown Held");
  }

  @Test
  void a_new_instance_waits_for_the_site_of_a_hook_that_has_timed_out_in_the_outage() {
    hookAfterData(",'timeoutSeconds':10");
    recoverData();
    now = now.plusSeconds(120);
    watchedSince = now;
    sitesRespond = false;

    pass(70);
    assertThat(progress()).isEqualTo("Recovering: Succeeded Running Held");
    pass(1);
    assertThat(progress()).isEqualTo("Waiting: Succeeded Unknown Held");
  }

  @Test
  void a_confirmation_gives_a_hook_its_time_again() {
    hookAfterData(",'timeoutSeconds':10");
    recoverData();
    now = now.plusSeconds(310);
    watchedSince = now;
    sitesRespond = false;
    pass(120);

    Step hook = run.steps().get(1);
    answer("alice", hook.name(), hook.attempt(), Action.CONFIRM);

    assertThat(progress()).isEqualTo("Recovering: Succeeded Running Held");
  }

  @Test
  void a_failure_before_the_stop_rolls_back_without_stopping_a_group() {
    extras = DRAIN;
    startPlanned();

    exit("drain", 1);
    assertThat(progress()).isEqualTo("RollingBack: Failed Pending Pending Running");
    exit("undrain", 1);

    assertThat(progress()).isEqualTo("Failed RolledBack: Failed Skipped Skipped Failed");
    assertThat(started).extracting(RunEffect.StartHook::site).containsExactly(EAST, EAST);
  }

  @Test
  void a_rollback_waits_for_a_vm_that_went_down_late() {
    extras = DRAIN;
    startPlanned();
    exit("drain", 0);
    hold(WEB);
    cancel();
    end(DB, "Failed");
    groups.put(DB, new GroupState(Optional.of(EAST), false, false));
    end(WEB, "Failed");
    assertThat(progress()).isEqualTo("RollingBack: Succeeded RolledBack RolledBack");

    groups.clear();
    reconcile();
    exit("undrain", 0);

    assertThat(progress()).startsWith("Failed RolledBack");
  }

  @Test
  void a_cancelled_hook_is_stopped_before_it_is_undone() {
    extras = DRAIN;
    startPlanned();

    cancel();

    assertThat(jobs.get(child("drain")))
        .isInstanceOfSatisfying(HookState.Found.class, job -> assertThat(job.stopping()).isTrue());
    assertThat(started).hasSize(1);
    exit("drain", 137);
    assertThat(started).hasSize(2);
  }

  @Test
  void a_cancel_after_the_commit_does_not_keep_groups_waiting_for_a_hook() {
    hookAfterData("");
    recoverData();

    cancel();
    end(WEB, "Completed");

    assertThat(progress()).isEqualTo("CleaningUp: Succeeded Running Succeeded");
    exit("wal", 137);
    assertThat(progress()).startsWith("Failed Unverified");
  }

  @Test
  void hooks_are_not_undone_under_an_emergency_run() {
    extras = DRAIN;
    startPlanned();
    Run planned = run;
    Run emergency = newRun("rescue", "'plan':'shop','type':'emergency'");
    run = emergency.with(accept(emergency).orElseThrow());
    decide();
    others.add(run);
    run = planned;

    exit("drain", 0);

    assertThat(progress()).isEqualTo("Failed RolledBack: Succeeded Skipped Skipped Skipped");
  }

  @Test
  void a_hook_that_cannot_run_refuses_a_planned_run_but_not_an_emergency() {
    hookAfterData("");
    extras = VERIFY.replace("shop/web-1", "stranger/web-1");
    objections.put(new HookChecks.At(WEST, "wal"), "no consent");

    assertThat(accept(run).orElseThrow().message())
        .contains(
            "spec.stages[0].after[0].job.cronJob: no consent",
            "spec.verify[0].probe.vm: stranger/web-1 is not a VM of the plan's groups");
    start("'type':'emergency'");
    assertThat(progress()).startsWith("Recovering");
  }

  @Test
  void consent_names_the_deployment_and_the_plan_exactly() {
    JsonNode object =
        json(
            "{'metadata':{'annotations':{'siterecovery.trilio.io/hook-for':'prod/shop-2, test/shop'}}}");

    assertThat(HookJob.consents(object, "test", "shop")).isTrue();
    assertThat(HookJob.consents(object, "prod", "shop")).isFalse();
    assertThat(HookJob.consents(json("{}"), "prod", "shop")).isFalse();
  }

  @Test
  void a_template_cannot_outlast_its_timeout_or_replace_the_context() {
    hookAfterData(",'timeoutSeconds':20");
    recoverData();

    JsonNode spec =
        new HookJob(run, started.getFirst())
            .of(
                json(
                    "{'spec':{'jobTemplate':{'spec':{'suspend':true,'backoffLimit':6,'ttlSecondsAfterFinished':0,'template':{'spec':{'restartPolicy':'OnFailure','containers':[{'env':[{'name':'RECOVERY_TARGET','value':'x'},{'name':'OWN','value':'y'}]}]}}}}}}"))
            .path("spec");

    assertThat(spec.has("suspend")).isFalse();
    assertThat(spec.at("/template/spec/tolerations").findValuesAsText("key"))
        .contains("drbd.linbit.com/lost-quorum");
    assertThat(spec.path("backoffLimit").asInt()).isZero();
    assertThat(spec.path("activeDeadlineSeconds").asInt()).isEqualTo(20);
    assertThat(spec.path("ttlSecondsAfterFinished").asInt()).isPositive();
    assertThat(spec.findValuesAsText("value"))
        .containsExactly("shop", "run", "planned", "east", "west", "wal", "1", "run/wal", "y");
  }

  @Test
  void a_webhook_meets_the_restricted_profile_and_gets_the_ca_of_its_secret() {
    extras = ",'verify':[{'name':'check','http':{'secret':'shop/pager'}}]";
    recoverData();
    end(WEB, "Completed");

    JsonNode pod =
        new HookJob(run, started.getFirst())
            .webhook(new HookJob.Platform("image", "", false))
            .at("/spec/template/spec");

    assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
    assertThat(pod.at("/securityContext/seccompProfile/type").asText()).isEqualTo("RuntimeDefault");
    JsonNode container = pod.at("/containers/0");
    assertThat(container.at("/securityContext/allowPrivilegeEscalation").asBoolean(true)).isFalse();
    assertThat(container.at("/securityContext/capabilities")).isEqualTo(json("{'drop':['ALL']}"));
    assertThat(container.path("env"))
        .contains(
            json(
                "{'name':'HOOK_CA','valueFrom':{'secretKeyRef':{'name':'pager','key':'ca.crt','optional':true}}}"));
  }

  @Test
  void a_probe_has_time_to_start_a_label_for_policies_and_no_sidecar() {
    extras = VERIFY.replace("'name':'check'", "'name':'check','timeoutSeconds':10");
    recoverData();
    end(WEB, "Completed");
    JsonNode spec =
        new HookJob(run, started.getFirst())
            .probe(new HookJob.Platform("image", "", false), "192.0.2.1")
            .path("spec");
    assertThat(spec.path("activeDeadlineSeconds").asInt()).isEqualTo(130);
    assertThat(spec.at("/template/spec/tolerations").findValuesAsText("key"))
        .containsExactlyInAnyOrder("drbd.linbit.com/lost-quorum", "drbd.linbit.com/force-io-error");
    assertThat(spec.at("/template/metadata"))
        .isEqualTo(
            json(
                "{'labels':{'siterecovery.trilio.io/hook':'probe','sidecar.istio.io/inject':'false'},'annotations':{'linkerd.io/inject':'disabled'}}"));

    pass(129);
    exit("check", 0);
    assertThat(progress()).startsWith("Completed Verified");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_timeout_says_whether_the_pod_was_rejected(boolean rejected) {
    hookAfterData("");
    recoverData();
    String job =
        "{'metadata':{'uid':'%s','labels':{'siterecovery.trilio.io/run-uid':'run'}},'status':{%s'conditions':[{'type':'Failed','status':'True','reason':'DeadlineExceeded'}]}}"
            .formatted(child("wal"), rejected ? "" : "'failed':1,");
    jobs.put(child("wal"), HookState.of(json(job), List.of()));
    reconcile();
    assertThat(run.status().toString().contains("no pod was created")).isEqualTo(rejected);
  }
}
