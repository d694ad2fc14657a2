package io.siterecovery.failover.core.failover;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.SampleReplica.WROTE_AFTER_FAILOVER;
import static io.siterecovery.failover.core.SampleReplica.WROTE_ALONE;
import static io.siterecovery.failover.core.SampleReplica.WROTE_NOTHING;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.DryRunPassed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.ObservedGroup.Health;
import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.repair.Divergence;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.SplitBrainRepair;
import io.siterecovery.failover.core.repair.StuckReplicas;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The repair of a split brain between n1, which wrote alone, and n2 at the active site. */
class ReprotectionTest {

  private static final Pending PENDING = new Pending(NOW.plusSeconds(60));

  private SampleReplica loser = new SampleReplica(SOURCE, "n1", "n2");
  private SampleReplica winner = new SampleReplica(TARGET, "n2", "n1");
  private final List<SampleReplica> diskless = new ArrayList<>();
  private Ownership ownership = FailoverScene.GRANTED.release();
  private ClusterId kept = TARGET;
  private Optional<String> frozen = Optional.empty();
  private boolean dryRun;
  private List<String> approved;

  ReprotectionTest() {
    loser.to("n2").down(STAND_ALONE).generation = WROTE_ALONE;
    winner.to("n1").down(STAND_ALONE).generation = WROTE_AFTER_FAILOVER;
    winner.role = Role.PRIMARY;
    approved =
        List.of(
            new SplitBrainRepair(
                    replication(loser.report(), winner.report()), TARGET, Set.of(), NOW)
                .diverged()
                .getFirst()
                .id());
  }

  @Test
  void the_winner_connects_only_after_the_loser_is_set_to_discard() {
    assertThat(evaluate(PENDING)).isEqualTo(PENDING);
    assertThat(commands())
        .singleElement()
        .satisfies(discard -> {
          assertThat(discard.action()).contains(DrbdAction.DISCARD_DIVERGED_DATA);
          assertThat(discard.replica().node()).isEqualTo("n1");
          assertThat(discard.expected().own()).isEqualTo(WROTE_ALONE);
          assertThat(discard.expected().peer()).isEqualTo(WROTE_AFTER_FAILOVER);
        });

    loser.to("n2").connection = CONNECTING;
    loser.answered("uid-1-a", DrbdAction.DISCARD_DIVERGED_DATA, ActionOutcome.RUNNING, "");
    assertThat(commands())
        .extracting(DrbdCommand::text)
        .containsExactly("on n2: drbdadm connect pvc-1:n1");

    winner.to("n1").connection = CONNECTING;
    assertThat(evaluate(PENDING)).isEqualTo(PENDING);
    assertRefused(new Pending(NOW.minusSeconds(1)), "NotConnected");

    loser = new SampleReplica(SOURCE, "n1", "n2");
    winner = new SampleReplica(TARGET, "n2", "n1");
    assertThat(evaluate(PENDING)).isInstanceOf(Completed.class);
  }

  @Test
  void the_advice_blames_the_network_only_if_both_ends_try_to_connect() {
    assertThat(advice()).contains("stay StandAlone").doesNotContain("network");

    loser.answered("uid-1-a", DrbdAction.DISCARD_DIVERGED_DATA, ActionOutcome.FAILED, "no");
    assertThat(advice()).contains("error that the node agent reports");

    loser.to("n2").connection = CONNECTING;
    winner.to("n1").connection = CONNECTING;
    assertThat(advice()).contains("check the replication network");
  }

  private String advice() {
    return ((Failed) evaluate(new Pending(NOW.minusSeconds(1)))).why().next();
  }

  @Test
  void a_tie_breaker_without_an_agent_is_reconnected_after_the_discard() {
    loser.to("n3").down(STAND_ALONE).client = true;
    assertThat(commands()).noneMatch(command -> command.text().endsWith(":n3"));

    loser = new SampleReplica(SOURCE, "n1", "n2");
    winner = new SampleReplica(TARGET, "n2", "n1");
    loser.to("n3").down(STAND_ALONE).client = true;
    loser.to("n4").down(STAND_ALONE);
    assertThat(evaluate(PENDING)).isEqualTo(PENDING);
    assertThat(commands())
        .as("n4 has a disk, of which nothing is known")
        .extracting(DrbdCommand::text)
        .containsExactly("on n1: drbdadm connect pvc-1:n3");

    loser.to("n3").connection = CONNECTING;
    assertThat(evaluate(PENDING)).isInstanceOf(Completed.class);
  }

  /** An agent runs one action at a time, so the disks can be connected before its last link. */
  @Test
  void the_request_lasts_until_the_diskless_node_of_the_vm_has_connected_the_tie_breaker() {
    loser = new SampleReplica(SOURCE, "n1", "n2", "n3");
    winner = new SampleReplica(TARGET, "n2", "n1", "n3");
    SampleReplica formerPrimary = disklessNode("n3", "n1", "n2");
    formerPrimary.to("n4").down(STAND_ALONE).client = true;
    assertThat(evaluate(PENDING)).isEqualTo(PENDING);
    assertThat(commands())
        .extracting(DrbdCommand::text)
        .containsExactly("on n3: drbdadm connect pvc-1:n4");
    assertThat(((Failed) evaluate(new Pending(NOW.minusSeconds(1)))).why().message())
        .contains("the connection from n3 to n4 is StandAlone");

    formerPrimary.to("n4").connection = CONNECTING;
    assertThat(evaluate(PENDING)).isInstanceOf(Completed.class);
  }

  @Test
  void two_diskless_nodes_are_reconnected_unless_one_of_them_is_off() {
    loser = new SampleReplica(SOURCE, "n1", "n2");
    winner = new SampleReplica(TARGET, "n2", "n1");
    disklessNode("n3").to("n4").down(STAND_ALONE);
    SampleReplica other = disklessNode("n4");
    other.to("n3").down(CONNECTING);
    assertThat(evaluate(PENDING)).isEqualTo(PENDING);
    assertThat(commands())
        .extracting(DrbdCommand::text)
        .containsExactly("on n3: drbdadm connect pvc-1:n4");

    other.heardAt = NOW.minusSeconds(60);
    assertThat(evaluate(PENDING)).isInstanceOf(Completed.class);
  }

  /** A diskless Primary stays connected to a disk whose data it does not use. */
  @Test
  void a_split_brain_is_found_although_the_loser_is_connected_to_a_diskless_primary() {
    winner.role = Role.SECONDARY;
    loser.disk = DiskState.OUTDATED;
    winner.to("n3").client = true;
    loser.to("n3").client = true;
    SampleReplica writer = new SampleReplica(TARGET, "n3", "n1", "n2");
    writer.disk = DiskState.DISKLESS;
    writer.role = Role.PRIMARY;
    diskless.add(writer);

    assertThat(commands())
        .singleElement()
        .satisfies(discard -> {
          assertThat(discard.action()).contains(DrbdAction.DISCARD_DIVERGED_DATA);
          assertThat(discard.replica().node()).isEqualTo("n1");
        });
  }

  private SampleReplica disklessNode(String name, String... peers) {
    SampleReplica node = new SampleReplica(SOURCE, name, peers);
    node.disk = DiskState.DISKLESS;
    diskless.add(node);
    return node;
  }

  @Test
  void the_newest_data_of_a_vm_that_was_not_recovered_is_never_discarded() {
    ownership = ownership.withMoreNotRecovered(Set.of("vm"));
    winner.role = Role.SECONDARY;
    assertRefused(PENDING, "ApprovalNeeded");

    approved =
        new SplitBrainRepair(replication(loser.report(), winner.report()), SOURCE, Set.of(), NOW)
            .diverged().stream().map(Divergence::id).toList();
    assertThat(commands())
        .singleElement()
        .satisfies(discard -> {
          assertThat(discard.action()).contains(DrbdAction.DISCARD_DIVERGED_DATA);
          assertThat(discard.replica().node()).isEqualTo("n2");
        });
  }

  @Test
  void nothing_is_discarded_without_an_approval() {
    approved = List.of();
    assertRefused(PENDING, "ApprovalNeeded");
    assertThat(refusal()).contains("requires your approval");
  }

  @Test
  void an_approval_does_not_cover_a_block_that_was_rewritten_after_it() {
    loser.to("n2").generation =
        new Generation(
            WROTE_ALONE.currentUuid(), WROTE_ALONE.bitmapUuid(), WROTE_ALONE.writtenKib() + 4);
    assertRefused(PENDING, "ApprovalNeeded");
    assertThat(refusal()).contains("is not what you approved");
  }

  @Test
  void without_a_split_brain_the_replicas_are_only_connected() {
    loser.to("n2").generation = WROTE_NOTHING;
    assertThat(commands())
        .extracting(DrbdCommand::text)
        .containsExactly("on n1: drbdadm connect pvc-1:n2", "on n2: drbdadm connect pvc-1:n1");
  }

  @Test
  void the_data_of_the_active_site_is_never_discarded() {
    kept = SOURCE;
    assertRefused(PENDING, "NotActiveSite");
  }

  @Test
  void an_agent_that_cannot_act_or_reports_no_uuids_leaves_the_repair_to_an_administrator() {
    winner.actions = AgentActions.DISABLED;
    assertRefused(PENDING, "ManualActionRequired");
    winner.actions = AgentActions.ENABLED;
    winner.to("n1").generation = null;
    assertThat(evaluate(PENDING)).as("the agent may still be reading them").isEqualTo(PENDING);
    assertRefused(new Pending(NOW.minusSeconds(1)), "ManualActionRequired");
  }

  @Test
  void nothing_is_requested_in_a_dry_run_during_a_failover_or_for_a_frozen_group() {
    dryRun = true;
    assertThat(evaluate(PENDING)).isInstanceOf(DryRunPassed.class);
    assertThat(commands()).isEmpty();
    dryRun = false;
    frozen = Optional.of("vm carries a later fencing token");
    assertThat(commands()).isEmpty();
    frozen = Optional.empty();
    ownership = FailoverScene.GRANTED;
    assertThat(commands()).isEmpty();
  }

  @Test
  void differing_replicas_are_resynced_only_as_far_as_approved() {
    loser = new SampleReplica(SOURCE, "n1", "n2");
    winner = new SampleReplica(TARGET, "n2", "n1");
    winner.role = Role.PRIMARY;
    loser.to("n2").role = Role.PRIMARY;
    winner.to("n1").outOfSync = 4096;
    assertRefused(PENDING, "ApprovalNeeded");

    approved =
        List.of(
            new StuckReplicas(replication(loser.report(), winner.report()), NOW)
                .differences(TARGET)
                .getFirst()
                .id());
    assertThat(evaluate(PENDING)).isEqualTo(PENDING);
    assertThat(commands())
        .extracting(DrbdCommand::text)
        .containsExactly("on n2: drbdadm invalidate-remote --reset-bitmap=no pvc-1:n1");
    assertThat(commands().getFirst().expected().approvedBytes()).isEqualTo(4096);
    assertThat(((Failed) evaluate(new Pending(NOW.minusSeconds(1)))).why().reason())
        .isEqualTo("ManualActionRequired");

    winner.to("n1").outOfSync = 8192;
    assertRefused(PENDING, "ApprovalNeeded");
    winner.to("n1").replication = ReplicationState.SYNC_SOURCE;
    assertThat(evaluate(PENDING)).isInstanceOf(FailoverState.Completed.class);
  }

  private void assertRefused(Pending pending, String reason) {
    assertThat(((Failed) evaluate(pending)).why().reason()).isEqualTo(reason);
    assertThat(commands()).isEmpty();
  }

  private String refusal() {
    return Message.of(((Failed) evaluate(PENDING)).why().cause()).summary();
  }

  private FailoverState evaluate(Pending pending) {
    return Preflight.evaluate(pending, request(), observed());
  }

  private List<DrbdCommand> commands() {
    return Reprotection.commands(request(), observed());
  }

  private FailoverRequest request() {
    FailoverSpec spec =
        FailoverSpecBuilder.builder()
            .protectionGroup(GROUP.name())
            .targetCluster(kept.name())
            .dryRun(dryRun)
            .reprotect(new FailoverSpec.Reprotect(approved))
            .build();
    return new FailoverRequest("uid-1", "repair", "cluster2/production", "repair", NOW, spec);
  }

  private Preflight.Observed observed() {
    ObservedGroup group =
        new ObservedGroup(
            Optional.of(ownership),
            Optional.empty(),
            new Health(Health.State.DEGRADED, ""),
            List.of(),
            Map.of(),
            replication(
                Stream.concat(Stream.of(loser, winner), diskless.stream())
                    .map(SampleReplica::report)
                    .toArray(NodeReport[]::new)),
            false,
            Optional.empty(),
            frozen,
            List.of(),
            StopObstacles.NOTHING);
    return new Preflight.Observed(
        NOW,
        true,
        new Preflight.Subject.Known(GROUP, group),
        Optional.of(kept),
        Map.of(),
        Taints.NONE,
        FailoverTimeouts.DEFAULT);
  }
}
