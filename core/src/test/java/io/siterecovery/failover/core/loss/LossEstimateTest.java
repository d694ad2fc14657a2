package io.siterecovery.failover.core.loss;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.proof.Layout.NOTICED_AT;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.loss.LossEstimate.Outcome;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.model.FailoverStatus.LastContact;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LossEstimateTest {

  private static final Instant POWER_OFF = NOW.minusSeconds(20);

  @Test
  void a_planned_failover_loses_nothing_and_lists_each_replica() {
    LossEstimate loss = of(Rule.P, stopped("a1 b1"));
    assertThat(loss.outcome()).isEqualTo(Outcome.NO_LOSS);
    assertThat(loss.volumes())
        .containsExactly(
            "vm-disk (pvc-1): a1 Secondary UpToDate (0 s ago), b1 Secondary UpToDate (0"
                + " s ago)");
  }

  @ParameterizedTest
  @CsvSource({
    "a1 b1 b2:tb, C, NO_LOSS",
    "a1 b1 b2,    C, NO_LOSS",
    "a1 b1 b2:tb, A, UNKNOWN",
    "a1 b1 b2:tb, B, UNKNOWN",
    "a1 b1 b2:tb,  , UNKNOWN",
    "a1 b1 t1:tb, C, UNKNOWN",
    "a1 b1 t1,    C, UNKNOWN"
  })
  void quorum_proves_no_loss_only_if_the_source_could_not_acknowledge_a_write_alone(
      String nodes, String protocol, Outcome expected) {
    Layout layout = new Layout(nodes).powerOff(POWER_OFF);
    layout.protocol = protocol;
    assertThat(of(Rule.Q, layout).outcome()).isEqualTo(expected);
  }

  @Test
  void a_source_that_is_in_sync_after_a_forced_promotion_may_have_been_overwritten() {
    Layout layout = stopped("a1 b1");
    assertThat(of(Rule.R, layout).outcome()).isEqualTo(Outcome.NO_LOSS);
    LossEstimate loss =
        LossEstimate.afterPromotion(Rule.R, layout.replication(), SOURCE, TARGET, NOW);
    assertThat(loss.outcome()).isEqualTo(Outcome.UNKNOWN);
    assertThat(loss.inSyncAt()).isEmpty();
  }

  @Test
  void a_disk_that_the_vm_starts_without_makes_the_loss_unknown() {
    Replication replication =
        stopped("a1 b1")
            .replication()
            .withOmitted(List.of(new GroupVolume("vm", "logs", Optional.empty(), 0, "not there")));

    LossEstimate loss = LossEstimate.of(Rule.R, replication, SOURCE, TARGET, NOW);

    assertThat(loss.outcome()).isEqualTo(Outcome.UNKNOWN);
    assertThat(loss.volumes()).contains("logs (): not there");
    assertThat(replication.without(Set.of("vm")).omitted()).isEmpty();
  }

  @Test
  void the_last_sample_of_a_lost_source_is_no_bound() {
    Layout layout = new Layout("a1 b1 b2:tb").powerOff(POWER_OFF);
    layout.protocol = "A";
    LossEstimate loss = of(Rule.Q, layout);
    assertThat(loss.bytes()).isEmpty();
    assertThat(loss.inSyncAt()).contains(POWER_OFF.minusSeconds(30));
  }

  @Test
  void a_lost_source_keeps_its_last_contact_and_its_last_count() {
    Layout layout = new Layout("a1 b1").powerOff(POWER_OFF);
    assertThat(of(Rule.F, layout).lastContact())
        .contains(new LastContact("cluster1", POWER_OFF, true));
    layout.protocol = "A";
    assertThat(of(Rule.F, layout).lastContact())
        .contains(new LastContact("cluster1", POWER_OFF, false));
    LossEstimate behind = of(Rule.F, new Layout("a1 b1").cut().powerOff(POWER_OFF));
    assertThat(behind.lastContact()).contains(new LastContact("cluster1", POWER_OFF, false));
    assertThat(behind.countedBytes()).isEqualTo(4096);
    assertThat(of(Rule.F, new Layout("a1 b1").cut()).lastContact())
        .as("it still reports")
        .isEmpty();
  }

  @Test
  void a_source_that_kept_quorum_without_the_target_may_have_written() {
    Layout layout = new Layout("a1 b1 b2:tb").cut().powerOff(POWER_OFF);
    assertThat(of(Rule.Q, layout).outcome()).isEqualTo(Outcome.UNKNOWN);
    layout.withoutQuorum.add("a1");
    assertThat(of(Rule.Q, layout).outcome()).isEqualTo(Outcome.NO_LOSS);
  }

  @Test
  void a_quorum_with_an_inconsistent_replica_does_not_show_that_nothing_is_lost() {
    Layout layout = new Layout("a1 b1 b2").powerOff(POWER_OFF);
    layout.disks.put("b2", DiskState.INCONSISTENT);
    assertThat(of(Rule.Q, layout).outcome()).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void a_disk_without_reports_or_without_a_replica_has_an_unknown_loss() {
    Replication unknown =
        new Replication(
            List.of(new GroupVolume("vm", "disk", Optional.empty(), 0, "no PV")), List.of());
    for (Rule rule : List.of(Rule.R, Rule.Q, Rule.F)) {
      assertThat(LossEstimate.of(rule, unknown, SOURCE, TARGET, NOW).outcome())
          .isEqualTo(Outcome.UNKNOWN);
      assertThat(of(rule, stopped("a1 b1:tb")).outcome()).isEqualTo(Outcome.UNKNOWN);
    }
    assertThat(of(Rule.Q, stopped("x1 b1 b2")).outcome()).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void a_vm_stopped_while_connected_loses_no_data() {
    Layout layout = stopped("a1 b1");
    layout.protocol = "A";
    assertThat(of(Rule.R, layout).outcome()).isEqualTo(Outcome.NO_LOSS);
  }

  @Test
  void a_vm_stopped_while_disconnected_loses_what_the_source_has_counted() {
    LossEstimate loss = of(Rule.R, stopped("a1 b1").cut());
    assertThat(loss.outcome()).isEqualTo(Outcome.LOSSY);
    assertThat(loss.bytes()).contains(4608L);
    assertThat(loss.inSyncAt()).contains(NOTICED_AT.minusSeconds(30));
  }

  @Test
  void a_count_is_no_bound_unless_it_is_complete_and_was_taken_after_the_last_write() {
    List<Consumer<Layout>> doubts =
        List.of(
            layout -> layout.primary = "a1",
            layout -> layout.observedAt = NOW,
            layout -> layout.outOfSync = null,
            layout -> layout.inFlight = null,
            layout -> layout.lastInSync = null,
            layout -> layout.cut.remove("a1"),
            layout -> layout.heartbeats.put("a1", new Heartbeat.Missing()));
    assertThat(doubts)
        .allSatisfy(doubt -> {
          Layout layout = stopped("a1 b1").cut();
          doubt.accept(layout);
          assertThat(of(Rule.R, layout).outcome()).isEqualTo(Outcome.UNKNOWN);
        });
  }

  @Test
  void a_dead_target_node_that_was_connected_proves_nothing() {
    Layout layout = stopped("a1 b1 b2").cut();
    layout.cut.remove("b2");
    layout.heartbeats.put("b2", new Heartbeat.Missing());
    assertThat(of(Rule.R, layout).outcome()).isEqualTo(Outcome.LOSSY);
  }

  @ParameterizedTest
  @CsvSource({"A, UNKNOWN", "C, NO_LOSS"})
  void an_unreachable_source_node_may_have_had_writes_in_flight(String protocol, Outcome expected) {
    Layout layout = stopped("a1 a2 b1");
    layout.protocol = protocol;
    layout.heartbeats.put("a2", new Heartbeat.Missing());
    assertThat(of(Rule.R, layout).outcome()).isEqualTo(expected);
  }

  @Test
  void heartbeats_of_a_restarted_agent_do_not_extend_an_old_report() {
    Layout layout = new Layout("a1 b1").powerOff(POWER_OFF);
    layout.heartbeats.put("a1", new Heartbeat.Received("run-2", NOW, true));
    assertThat(of(Rule.F, layout).inSyncAt()).contains(layout.observedAt.minusSeconds(30));
  }

  @Test
  void a_secondary_that_is_in_sync_says_nothing_about_a_primary_that_is_not() {
    Layout layout = new Layout("a1 a2 b1").powerOff(POWER_OFF);
    layout.cut.add("a1");
    assertThat(of(Rule.F, layout).inSyncAt()).contains(NOTICED_AT.minusSeconds(30));
  }

  @Test
  void a_clock_that_is_ahead_does_not_make_the_last_sync_later() {
    Layout layout = new Layout("a1 b1").cut();
    layout.clockAhead = Duration.ofMinutes(10);
    assertThat(of(Rule.F, layout).inSyncAt()).contains(NOTICED_AT.minusSeconds(30));
  }

  @ParameterizedTest
  @CsvSource({"0, false, NO_LOSS", "4096, false, UNKNOWN", "4096, true, UNKNOWN"})
  void a_connection_does_not_deliver_blocks_for_which_no_resync_runs(
      long marked, boolean verifying, Outcome expected) {
    SampleReplica source = new SampleReplica(SOURCE, "n1", "n2");
    source.to("n2").outOfSync = marked;
    if (verifying) {
      source.to("n2").verifyNeeded = true;
      source.to("n2").replication = ReplicationState.VERIFY_S;
    }
    Replication replication =
        Fixtures.replication(source.report(), new SampleReplica(TARGET, "n2", "n1").report());
    assertThat(LossEstimate.of(Rule.R, replication, SOURCE, TARGET, NOW).outcome())
        .isEqualTo(expected);
  }

  private static Layout stopped(String nodes) {
    Layout layout = new Layout(nodes);
    layout.primary = "";
    return layout;
  }

  private static LossEstimate of(Rule rule, Layout layout) {
    return LossEstimate.of(rule, layout.replication(), SOURCE, TARGET, NOW);
  }
}
