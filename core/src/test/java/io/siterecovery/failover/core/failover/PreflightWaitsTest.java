package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.failover.ObservedGroup.Health.State;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.status.Diagnosis;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Orders that wait for their turn, for a lock or for missing facts. */
class PreflightWaitsTest extends PreflightScene {

  @Test
  void one_too_many_waits_and_an_emergency_does_not() {
    crowded = Optional.of("2 failovers are under way");
    assertThat(evaluate()).isInstanceOf(Pending.class);
    dryRun = true;
    assertThat(evaluate()).isInstanceOf(DryRunPassed.class);
    dryRun = false;
    type = "emergency";
    force = true;
    FailoverState emergency = evaluate();
    crowded = Optional.empty();
    assertThat(emergency).isEqualTo(evaluate());
  }

  @Test
  void a_queued_request_does_not_become_stale_while_it_is_checked() {
    crowded = Optional.of("2 failovers are under way");
    FailoverState queued = evaluate(new Pending(NOW.minusSeconds(1)));
    assertThat(queued).isInstanceOfSatisfying(Pending.class, p -> assertThat(p.queued()).isTrue());
    requestedAt = NOW.minus(Duration.ofHours(1));
    assertThat(evaluate((Pending) queued)).isEqualTo(queued);
    assertThat(evaluate(new Pending(NOW.plusSeconds(20), true)))
        .isEqualTo(new Pending(((Pending) queued).deadline(), true));
    crowded = Optional.empty();
    assertThat(evaluate((Pending) queued)).isInstanceOf(Closing.class);
    assertThat(evaluate(new Pending(NOW.minusSeconds(60), true)))
        .isInstanceOfSatisfying(Failed.class, f -> assertThat(f.why().reason()).isEqualTo("Stale"));
  }

  @Test
  void definitions_that_are_being_copied_are_awaited() {
    missing = List.of(lacks("vm", "VM vm-1"));
    copying = true;
    assertWaitsThenRefused("DefinitionsMissing");
    copying = false;
    assertRefused("DefinitionsMissing", "VM vm-1");
    type = "emergency";
    assertRefused("DefinitionsMissing", "VM vm-1");
    copying = true;
    assertWaitsThenRefused("DefinitionsMissing");
  }

  @Test
  void unknown_facts_are_awaited_until_the_deadline() {
    health = new Health(State.UNKNOWN, "the node agent on node1 is not reporting");
    assertWaitsThenRefused("ReplicationNotHealthy");
    health = new Health(State.HEALTHY, "");
    source = SILENT;
    assertWaitsThenRefused("NotAnswering");
    source = UP;
    target = SILENT;
    assertWaitsThenRefused("NotAnswering");
    target = DOWN;
    ownership = Ownership.unclaimed();
    assertWaitsThenRefused("Unclaimed");
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST).release();
    assertWaitsThenRefused("BetweenSites");
    subject = Optional.of(new Subject.Unknown());
    worldKnown = false;
    assertWaitsThenRefused("NotAnswering");
  }

  @Test
  void the_lock_of_what_has_ended_is_waited_for_however_long_it_takes() {
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST);
    leaving = Optional.of("Failover other has ended");
    for (String each : List.of("planned", "emergency")) {
      type = each;
      assertThat(evaluate(new Pending(NOW.minusSeconds(1)))).isInstanceOf(Pending.class);
    }
  }

  @Test
  void an_emergency_waits_for_the_lock_of_an_operation_that_its_unreachable_site_ends() {
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST);
    type = "emergency";
    assertRefused("LockHeld", "production/other");
    source = SILENT;
    assertWaitsThenRefused("LockHeld");
    type = "planned";
    assertRefused("LockHeld", "production/other");
  }

  /** On the worst day a user must not wait for an answer that is known. */
  @Test
  void a_request_that_a_lost_site_makes_impossible_is_refused_at_once_with_an_alternative() {
    String emergency = "run: pgctl failover web-tier -n production --to cluster2 --emergency";
    source = SILENT;
    lost = Set.of(SOURCE);
    assertRefused("NotAnswering", "cluster1 is unreachable", emergency);
    wanted = SOURCE;
    for (String each : List.of("planned", "emergency")) {
      type = each;
      assertRefused(
          "NotAnswering",
          "cluster1 is already the active site of production/web-tier, and it is down",
          "to recover the group on cluster2, " + emergency);
    }
    wanted = TARGET;
    type = "planned";
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST).release();
    assertRefused("BetweenSites", emergency);
  }

  @Test
  void a_reachable_target_that_cannot_be_read_is_not_reported_as_unreachable() {
    Diagnosis observed =
        new Diagnosis(
            TARGET,
            io.siterecovery.failover.core.status.SiteHealth.HEALTHY,
            true,
            NOW,
            NOW,
            List.of(),
            "watch interrupted: VolumeAttachment.storage.k8s.io",
            Optional.empty(),
            List.of(),
            false);
    assertThat(
            new Refusal(Readiness.targetUnavailable(TARGET, Map.of(TARGET, Optional.of(observed))))
                .message())
        .startsWith("cluster2 is reachable, but the control plane cannot read all")
        .contains("VolumeAttachment");
    assertThat(new Refusal(Readiness.targetUnavailable(TARGET, Map.of())).message())
        .startsWith("cluster2 is unreachable");
  }

  @Test
  void a_refusal_has_the_command_that_helps() {
    source = SILENT;
    String emergency = "run: pgctl failover web-tier -n production --to cluster2 --emergency";
    assertThat(refusal()).contains(emergency).doesNotContain("force");
    source = UP;
    target = SILENT;
    assertThat(refusal()).as("it runs where it is").doesNotContain("--emergency");
    target = DOWN;
    source = DOWN;
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST).release();
    assertThat(refusal()).contains(emergency);
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST);
    assertThat(refusal()).contains("run: pgctl cancel other -n production");
  }

  @Test
  void a_lost_host_is_waited_for_only_while_it_may_come_back() {
    for (String each : List.of("planned", "emergency")) {
      type = each;
      stuck = lostHost(false);
      assertWaitsThenRefused("HostLost");
      stuck = lostHost(true);
      assertRefused("HostLost", "--emergency --force");
    }
    force = true;
    assertThat(evaluate()).isInstanceOf(Closing.class);
  }

  @Test
  void the_out_of_service_taint_replaces_force_for_that_node_in_an_emergency() {
    replication = OutOfServiceTest.tainted(OutOfServiceTest.dead(), OutOfServiceTest.survivor());
    stuck = lostHost(true);
    assertRefused("HostLost", "because node n1 is unreachable");
    type = "emergency";
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            Closing.class, c -> assertThat(c.accepted().isConfirmed()).isFalse());
    dryRun = true;
    assertThat(((DryRunPassed) evaluate()).remarks())
        .contains(
            "these node problems would be overridden: n1 has the taint node.kubernetes.io/out-of-service");

    stuck =
        new StopObstacles(
            Map.of("n1", Set.of("vm"), "n3", Set.of("vm")), List.of(), List.of(), List.of(), true);
    assertRefused("HostLost", "because node n3 is unreachable");
  }

  @Test
  void the_out_of_service_taint_does_not_confirm_a_forced_promotion() {
    SampleReplica survivor = OutOfServiceTest.survivor();
    survivor.quorum = false;
    replication = OutOfServiceTest.tainted(OutOfServiceTest.dead(), survivor);
    stuck = lostHost(true);
    type = "emergency";
    assertRefused("ConfirmationNeeded", "a forced promotion requires your confirmation");
  }

  private static StopObstacles lostHost(boolean staysAway) {
    return new StopObstacles(
        Map.of("n1", Set.of("vm")), List.of(), List.of(), List.of(), staysAway);
  }

  private String refusal() {
    return evaluate(new Pending(NOW.minusSeconds(1))) instanceof Failed failed
        ? failed.why().message()
        : "";
  }
}
