package io.siterecovery.failover.failovers.store;

import static io.siterecovery.failover.core.Fixtures.CLOSED_AT;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.failover.AcceptedFailover;
import io.siterecovery.failover.core.failover.FailoverRequest;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.failover.NotRecovered;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.loss.LossEstimate;
import io.siterecovery.failover.core.loss.LossEstimate.Outcome;
import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatusMemberProgressBuilder;
import io.siterecovery.model.ResourceJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FailoverStatusesTest {

  private static final Instant LATER = NOW.plusSeconds(60);
  private static final Refusal CANCELLED = new Refusal("Cancelled", "cancelled");
  private static final LossEstimate SOME =
      new LossEstimate(Outcome.LOSSY, Optional.of(4096L), Optional.of(NOW), List.of());

  private Instant now = NOW;
  private boolean dryRun;
  private FailoverStatus status =
      ResourceJson.read("status", JsonNodeFactory.instance.objectNode(), FailoverStatus.class);

  @Test
  void conditions_stay_true_to_the_end_except_the_lock() {
    begin("Admission");
    assertThat(condition("SourceFenced").reason()).isEqualTo("Admission");
    assertThat(condition("LockHeld").status()).isEqualTo("True");
    granted(null);
    store(new Completed(accepted()), reported(null, null));
    assertThat(condition("LockHeld").status()).isEqualTo("False");
    assertThat(condition("LockHeld").lastTransitionTime()).isEqualTo(now);
    assertThat(condition("SourceFenced").status()).isEqualTo("True");
    assertThat(condition("SourceStopped").status()).isEqualTo("True");
    assertThat(condition("Granted").status()).isEqualTo("True");
    assertThat(condition("TargetRunning").status()).isEqualTo("True");
    assertThat(condition("Succeeded").status()).isEqualTo("True");
  }

  @Test
  void a_condition_keeps_the_time_since_when_it_holds() {
    begin("Admission");
    Instant fenced = now;
    now = now.plusSeconds(5);
    store(new StoppingVms(accepted(), LATER), reported(null, null));
    store(new Proving(accepted(), CLOSED_AT, LATER), reported(null, null));
    assertThat(condition("LockHeld").lastTransitionTime()).isEqualTo(fenced);
    assertThat(condition("SourceFenced").lastTransitionTime()).isEqualTo(fenced);
    assertThat(condition("SourceFenced").reason()).isEqualTo("Admission");
  }

  @Test
  void an_undo_takes_back_what_holds_no_more_once_the_source_has_the_group() {
    begin("Admission");
    store(new RollingBack(accepted(), CANCELLED, LATER), closed());
    assertThat(condition("SourceFenced").status()).isEqualTo("True");
    store(new RollingBack(accepted(), CANCELLED, LATER), reported(null, null));
    assertThat(condition("SourceFenced").status()).isEqualTo("False");
    store(new Failed(CANCELLED, true), reported(null, null));
    assertThat(condition("SourceFenced").status()).isEqualTo("False");
    assertThat(condition("LockHeld").status()).isEqualTo("False");
    assertThat(condition("RolledBack").status()).isEqualTo("True");
  }

  @Test
  void a_fence_that_is_not_enforced_is_not_reported_as_admission_control() {
    begin("NotEnforced");
    assertThat(condition("SourceFenced").message()).contains("cluster1 does not enforce the fence");
    status =
        ResourceJson.read("status", JsonNodeFactory.instance.objectNode(), FailoverStatus.class);
    store(new Closing(accepted(), LATER), Progress.NONE);
    store(new Proving(accepted(), CLOSED_AT, LATER), closed());
    assertThat(condition("SourceFenced").status()).isEqualTo("Unknown");
  }

  @Test
  void a_refused_failover_never_had_a_lock() {
    store(new Failed(CANCELLED, false), Progress.NONE);
    assertThat(status.conditions()).extracting(Condition::type).containsExactly("Succeeded");
  }

  @Test
  void the_data_loss_is_reported_after_the_grant_and_at_the_end() {
    begin("Admission");
    granted(SOME);
    assertThat(status.message()).doesNotContain("4096");
    Stored before = stored();
    store(new Completed(accepted()), reported(null, null));
    assertThat(status.message())
        .contains("Data loss: at most 4 KiB (last in sync at 10:00:00 UTC)");
    assertThat(FailoverStore.details(before, new Completed(accepted()), reported(null, null)))
        .isEqualTo(
            Map.of("dataLoss", "Lossy", "dataLossBytes", "4096", "inSyncAt", NOW.toString()));
  }

  @Test
  void a_pending_failover_reports_what_it_is_waiting_for() {
    Pending pending = new Pending(LATER);
    store(pending, Progress.waiting("waiting: cluster2 did not answer"));
    assertThat(status.message())
        .isEqualTo("running safety checks; waiting: cluster2 did not answer");
    assertThat(deadline()).isNull();
    store(new Pending(LATER, true), Progress.waiting("waiting: others"));
    assertThat(deadline()).isEqualTo(LATER);
  }

  @Test
  void the_status_names_the_client_that_set_force() {
    begin("Admission");
    Progress requested =
        new Progress(List.of(), 2L, null, null, "", "kubectl-create", null, null, List.of(), null);
    store(new Granting(accepted(), CLOSED_AT, Rule.F, LATER), requested);
    store(new StartingVms(accepted(), LATER), requested);
    assertThat(condition("SafetyOverridden").message())
        .endsWith("by setting force (requested through kubectl-create, unverified)");
    assertThat(FailoverStore.details(stored(), new Completed(accepted()), requested))
        .containsEntry("forcedThrough", "kubectl-create (unverified)");
  }

  @Test
  void the_status_names_a_taint_that_was_relied_on_and_no_user() {
    String tainted = "n1 has the taint node.kubernetes.io/out-of-service";
    begin("Admission");
    store(new Granting(accepted(), CLOSED_AT, Rule.F, List.of(tainted), LATER), Progress.NONE);
    store(new StartingVms(accepted(), LATER), Progress.NONE);
    assertThat(condition("SafetyOverridden").reason()).isEqualTo("OutOfService");
    assertThat(condition("SafetyOverridden").message())
        .isEqualTo("unreachable nodes of cluster1 count as powered off: " + tainted);
    assertThat(condition("SourceStopped").message()).doesNotContain("user");
  }

  @Test
  void unrecovered_vms_are_stored_from_the_first_step_and_listed_at_the_end() {
    AcceptedFailover accepted =
        accepted().withNotRecovered(List.of(new NotRecovered("typo", "no site has it")));
    store(new Closing(accepted, LATER), Progress.NONE);
    assertThat(requireNonNull(status.operation()).leftBehind())
        .containsExactly(new FailoverStatus.LeftBehind("typo", "no site has it"));
    store(new StartingVms(accepted, LATER), Progress.NONE);
    assertThat(condition("LeftBehind").status()).isEqualTo("True");
    store(new Completed(accepted), Progress.NONE);
    assertThat(status.message())
        .contains("some VMs were not recovered on cluster2", "typo: no site has");
    assertThat(status.result()).isEqualTo("Moved, 1 left behind");
  }

  /** On the day on which a site is lost, users copy the last line into a shell. */
  @Test
  void the_command_for_unrecovered_vms_ends_the_message_and_is_in_the_dry_run() {
    String typed = "Next: type on cluster2: echo '{}' | kubectl create -f -";
    String why = "nothing proves that it has stopped\n" + typed + "\nSeen: n1 is silent";
    AcceptedFailover accepted =
        accepted()
            .withNotRecovered(List.of(new NotRecovered("db", why), new NotRecovered("web", why)));
    store(new Completed(accepted), reported(null, SOME));
    assertThat(status.message())
        .contains("db: nothing proves that it has stopped; web: nothing proves", "Data loss")
        .endsWith("\n" + typed);
    dryRun = true;
    store(new DryRunPassed(accepted, List.of("estimate: 6 s")), Progress.NONE);
    assertThat(status.virtualMachines())
        .extracting(MemberProgress::name, MemberProgress::state, MemberProgress::reason)
        .containsExactly(tuple("db", "LeftBehind", why), tuple("web", "LeftBehind", why));
  }

  @Test
  void vms_that_have_not_joined_are_not_reported_as_running() {
    String expected = "some VMs were not recovered on cluster2: db: it was added late";
    store(
        new Completed(
            accepted().withMoreNotRecovered(List.of(new NotRecovered("db", "it was added late"))),
            Optional.of(VmMessages.notJoined(List.of("db")))),
        reported(null, SOME));
    assertThat(status.message()).startsWith(expected);

    CustomResourceFact fact =
        new CustomResourceFact(
            stored().fact().meta(),
            List.of(),
            ResourceJson.write(stored().request().spec()),
            ResourceJson.write(status));
    Stored read =
        new FailoverRecords(SampleTenant.between("cluster1", "cluster2")).read("fo", fact);
    assertThat(
            FailoverStatuses.withLoss(read, requireNonNull(status.dataLoss()))
                .path("message")
                .asText())
        .as("after the loss has been measured")
        .startsWith(expected);
  }

  @Test
  void vms_that_were_off_before_are_named_at_the_end() {
    List<MemberProgress> members =
        List.of(
            FailoverStatusMemberProgressBuilder.builder()
                .name("web")
                .cluster("cluster2")
                .state("Running")
                .seconds(2.0)
                .build(),
            FailoverStatusMemberProgressBuilder.builder()
                .name("batch")
                .cluster("cluster2")
                .state("Stopped")
                .build());
    store(new Completed(accepted()), new Progress(members, null, null, null, ""));
    assertThat(status.message())
        .isEqualTo(
            "all VMs are running on cluster2; left powered off, as before the failover: batch");
  }

  @Test
  void the_result_shows_the_outcome_and_identifies_dry_runs() {
    store(new Closing(accepted(), LATER), Progress.NONE);
    assertThat(status.result()).isNull();
    store(new Completed(accepted()), reported(null, null));
    assertThat(status.result()).isEqualTo("Moved");
    store(new Completed(accepted()), reported(null, SOME));
    assertThat(status.result()).isEqualTo("Moved, data loss Lossy");
    store(new Failed(CANCELLED, true), reported(null, null));
    assertThat(status.result()).isEqualTo("Cancelled, given back");
    dryRun = true;
    store(new DryRunPassed(accepted(), List.of()), Progress.NONE);
    assertThat(status.result()).isEqualTo("DryRun, would go");
    assertThat(status.state()).as("programs wait for it").isEqualTo("Completed");
    store(new Failed(CANCELLED, false), Progress.NONE);
    assertThat(status.result()).isEqualTo("DryRun, refused: Cancelled");
    assertThat(status.message())
        .isEqualTo("dry run, nothing was changed: it would be refused: cancelled");
  }

  @Test
  void an_approval_counts_only_if_the_failover_was_created_with_it() {
    FailoverSpec spec =
        FailoverSpecBuilder.builder()
            .protectionGroup("web")
            .targetCluster("dr")
            .reprotect(new FailoverSpec.Reprotect(List.of("id")))
            .build();
    FailoverRecords records = new FailoverRecords(SampleTenant.between("east", "west"));
    for (long generation : List.of(1L, 2L)) {
      CustomResourceFact fact =
          new CustomResourceFact(
              new ObjectMeta("uid-1", "1", generation, NOW, null, Map.of()),
              List.of(),
              ResourceJson.write(spec),
              JsonNodeFactory.instance.objectNode());
      assertThat(records.read("fo", fact).request().isReprotect()).isEqualTo(generation == 1);
    }
  }

  @Test
  void the_time_of_a_hold_is_recorded() {
    begin("Admission");
    store(new Proving(accepted(), CLOSED_AT, LATER), closed());
    store(new Proving(accepted(), CLOSED_AT, true, LATER), closed());
    now = now.plusSeconds(62);
    store(new Proving(accepted(), CLOSED_AT, true, LATER), closed());
    store(new Granting(accepted(), CLOSED_AT, Rule.P, LATER), closed());
    store(new StartingVms(accepted(), LATER), reported(null, null));
    assertThat(status.heldSeconds()).isEqualTo(64);
    assertThat(status.durations()).containsEntry("Proving", 65.0);
  }

  private void begin(String fence) {
    store(new Closing(accepted(), LATER), Progress.NONE);
    store(new StoppingVms(accepted(), LATER), new Progress(List.of(), 2L, fence, null, ""));
  }

  private void granted(@Nullable LossEstimate loss) {
    store(new Proving(accepted(), CLOSED_AT, LATER), closed());
    store(new Granting(accepted(), CLOSED_AT, Rule.P, LATER), reported(2L, loss));
    if (loss != null) {
      assertThat(status.message()).contains("Data loss: at most 4 KiB");
    }
    store(new StartingVms(accepted(), LATER), reported(null, null));
  }

  private static Progress closed() {
    return reported(2L, null);
  }

  private static Progress reported(@Nullable Long closedEpoch, @Nullable LossEstimate loss) {
    return new Progress(List.of(), closedEpoch, null, loss, "");
  }

  private void store(FailoverState next, Progress progress) {
    now = now.plusSeconds(1);
    status = FailoverStatuses.write(stored(), next, progress, now);
  }

  private Stored stored() {
    CustomResourceFact fact =
        new CustomResourceFact(
            new ObjectMeta("uid-1", "1", 1, NOW, null, Map.of()),
            List.of(),
            JsonNodeFactory.instance.objectNode(),
            JsonNodeFactory.instance.objectNode());
    FailoverRequest request =
        new FailoverRequest(
            "uid-1",
            "fo",
            "quorum/dr-prod",
            "fo",
            NOW,
            FailoverSpecBuilder.builder()
                .protectionGroup("web")
                .targetCluster("dr")
                .dryRun(dryRun)
                .build());
    return new Stored(fact, request, new Pending(LATER), status, FailoverTimeouts.DEFAULT);
  }

  private @Nullable Instant deadline() {
    return requireNonNull(status.operation()).deadline();
  }

  private Condition condition(String type) {
    return requireNonNull(status.conditions()).stream()
        .filter(c -> c.type().equals(type))
        .findAny()
        .orElseThrow();
  }
}
