package io.siterecovery.failover.adapter;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.Topics;
import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.operation.OperationStep;
import io.siterecovery.failover.ManualTime;
import io.siterecovery.failover.SampleServices;
import io.siterecovery.failover.SampleTenant;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.group.GroupScene;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.power.DrbdRepairs;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a needed demotion of n2 becomes requests to its agent. */
class DrbdRequestsTest extends GroupScene {

  private final SampleReplica leftover = new SampleReplica(TARGET, "n2", "n1");
  private final List<String> topics = new ArrayList<>();
  private final List<DrbdActionRequest> sent = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final DrbdRequests requests;
  private Future<Optional<ObservedOwnership>> stored;

  DrbdRequestsTest() {
    settled();
    stored = Future.succeededFuture(observe().ownership());
    leftover.role = Role.PRIMARY;
    leftover.reportedAt = NOW.minusSeconds(60);
    KubernetesApi cluster = SampleServices.answering(KubernetesApi.class, (_, _) -> null);
    EventWriter writer =
        SampleServices.answering(
            EventWriter.class,
            (_, arguments) -> {
              if (arguments[2] instanceof DrbdActionRequest request) {
                topics.add((String) arguments[0]);
                sent.add(request);
              } else {
                events.add(((OperationStep) arguments[2]).step());
              }
              return Future.succeededFuture(0L);
            });
    Ports ports =
        new Ports(
            SampleTenant.between(SOURCE.name(), TARGET.name()),
            "us",
            cluster,
            cluster,
            cluster,
            writer,
            new ManualTime(NOW));
    requests = new DrbdRequests(ports, new DrbdActionLog(ports, _ -> {}), _ -> stored);
  }

  @Test
  void a_lost_request_is_sent_again_under_its_id_until_it_expires() {
    at(0);
    at(1);
    assertThat(topics).containsExactly(Topics.siteActions("site2"));
    at(4);
    assertThat(sent).hasSize(2).containsOnly(sent.getFirst());
    assertThat(events).containsExactly("DRBDActionRequested");
    at(21);
    assertThat(sent).hasSize(2);
    at(23);
    assertThat(sent.getLast().id()).isNotEqualTo(sent.getFirst().id());
    assertThat(sent.getLast().expiresAt()).isEqualTo(NOW.plusSeconds(43));
  }

  @Test
  void a_running_action_is_left_alone_and_a_failed_one_is_retried_with_a_growing_backoff() {
    at(0);
    answer(ActionOutcome.RUNNING);
    at(40);
    assertThat(sent).hasSize(1);
    answer(ActionOutcome.FAILED);
    at(41);
    at(44);
    assertThat(sent).hasSize(2);
    answer(ActionOutcome.REFUSED);
    at(45);
    at(48);
    assertThat(sent).hasSize(2);
    at(50);
    assertThat(sent).extracting(DrbdActionRequest::id).hasSize(3).doesNotHaveDuplicates();
  }

  @Test
  void a_forced_promotion_that_is_still_running_is_not_replaced_by_a_demotion() {
    replication = replication(leftover.report());
    DrbdCommand promote =
        new DrbdCommand(
            leftover.report(),
            Optional.of(DrbdAction.REGAIN_QUORUM),
            Optional.empty(),
            DrbdActionRequest.Expected.NOTHING,
            "");
    requests.request(observe().at(NOW), new ActionOrigin.Automatic("o"), List.of(promote));
    at(5);
    assertThat(sent).hasSize(1);

    leftover.answered(sent.getLast().id(), DrbdAction.REGAIN_QUORUM, ActionOutcome.FAILED, "");
    at(6);
    assertThat(events)
        .containsExactly("DRBDActionRequested", "DRBDActionFailed", "DRBDActionRequested");
    assertThat(sent.getLast().action().is(DrbdAction.DEMOTE)).isTrue();
  }

  @Test
  void a_restarted_agent_gets_a_new_request_at_once() {
    at(0);
    leftover.incarnation = "run-2";
    at(1);
    assertThat(sent).extracting(DrbdActionRequest::incarnation).containsExactly("run-1", "run-2");
  }

  @Test
  void the_outcome_is_published_once_although_the_action_is_no_longer_needed() {
    at(0);
    leftover.role = Role.SECONDARY;
    answer(ActionOutcome.SUCCEEDED);
    assertThat(at(1)).isPresent();
    assertThat(at(62)).as("nothing is remembered").isEmpty();
    assertThat(events).containsExactly("DRBDActionRequested", "DRBDActionSucceeded");
  }

  @Test
  void nothing_is_sent_until_the_api_server_confirms_the_epoch() {
    ObservedOwnership observed = observe().ownership().orElseThrow();
    stored =
        Future.succeededFuture(
            Optional.of(
                new ObservedOwnership(
                    observed.uid(),
                    observed.resourceVersion(),
                    observed.ownership().grant(TARGET))));
    at(0);
    stored = Future.failedFuture("unreachable");
    at(4);
    assertThat(sent).isEmpty();
    assertThat(events).isEmpty();

    stored = Future.succeededFuture(observe().ownership());
    at(8);
    assertThat(sent).hasSize(1);
    assertThat(events).containsExactly("DRBDActionRequested");
  }

  @Test
  void nothing_is_sent_in_a_manual_deployment() {
    leftover.actions = AgentActions.MANUAL;
    at(0);
    assertThat(sent).isEmpty();
  }

  private void answer(ActionOutcome outcome) {
    leftover.answered(sent.getLast().id(), DrbdAction.DEMOTE, outcome, "");
  }

  private Optional<Instant> at(int second) {
    leftover.heardAt = NOW.plusSeconds(second);
    replication = replication(leftover.report());
    GroupObservation observed = observe().at(leftover.heardAt);
    requests.request(observed, new ActionOrigin.Automatic("o"), new DrbdRepairs(observed).due());
    return requests.collectResults(observed);
  }
}
