package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.Host;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Emergencies in which single hosts are silent, or cannot write. */
class UnreachableHostsTest extends EmergencyScene {

  /** The site's last state of this host is from before its death. */
  @Test
  void a_confirmation_covers_a_dead_host_of_a_reachable_source() {
    sourceReachable = true;
    inspection = Optional.of(GONE);
    target.disk = DiskState.CONSISTENT;
    target.quorum = false;
    target.mayPromote = false;
    assertMissing("has no UpToDate disk");
    confirmed = true;
    assertThat(evaluate().missing()).isEmpty();
    assertThat(evaluate().rule()).isEqualTo(Rule.F);
    assertThat(evaluate().commands()).hasSize(1);
  }

  /** A host of the target died before the source did, so its last report is older. */
  @Test
  void an_unreachable_host_proves_nothing_and_is_skipped_after_a_confirmation() {
    third.reportedAt = NOW.minusSeconds(900);
    third.peerRole = Role.PRIMARY;
    three = true;
    assertThat(EmergencyProof.vetoes(situation(both()))).isEmpty();
    assertThat(evaluate().missing())
        .containsExactly(
            "disk vm-disk of VM vm: the node agent on n3 is not reporting (DRBD pvc-1)");
    confirmed = true;
    assertThat(evaluate())
        .isEqualTo(
            new Evidence(
                Rule.Q, List.of(), List.of(), List.of("the node agent on n3 is not reporting")));
    target.quorumOption = "off";
    assertThat(evaluate().rule()).isEqualTo(Rule.F);
    assertThat(evaluate().holds()).isTrue();
    target.disk = DiskState.OUTDATED;
    assertNever("Outdated");
    target.disk = DiskState.UP_TO_DATE;
    target.reportedAt = NOW.minusSeconds(900);
    assertThat(evaluate().missing()).hasSize(2);
  }

  /** A late heartbeat of the only healthy host must not end a proof that it could still give. */
  @Test
  void a_dead_host_is_no_reason_to_give_up_while_another_may_speak_again() {
    three = true;
    third.reportedAt = NOW.minusSeconds(900);
    target.reportedAt = NOW.minusSeconds(4);
    confirmed = true;
    assertThat(evaluate().gaps()).hasSize(2).allMatch(ProofGap::isTransient);
    confirmed = false;
    assertThat(evaluate().gaps()).as("all hosts are asked").anyMatch(l -> !l.isTransient());
  }

  @Test
  void an_isolated_host_is_skipped_only_if_no_vm_can_start_there() {
    theSourceIsStoppedAndConnected();
    confirmed = true;
    three = true;
    third.connection = ConnectionState.CONNECTING;
    third.inSync = false;
    third.lastInSync = NOW.minusSeconds(60);
    assertMissing("n3");

    third.disk = DiskState.CONSISTENT;
    third.quorum = false;
    third.mayPromote = false;
    assertThat(evaluate().missing()).isEmpty();
  }

  @Test
  void a_host_without_drbd_does_not_end_the_wait_for_an_agent_that_restarts() {
    theSourceIsStoppedAndConnected();
    confirmed = true;
    target.quorum = false;
    target.mayPromote = false;
    third.reportedAt = NOW.minusSeconds(5);
    NodeReport last = new Node().report("n4", "n1", TARGET);
    NodeReport withoutModule =
        new NodeReport(
            TARGET,
            last.siteId(),
            last.node(),
            last.state(),
            new Replication.Heartbeat.Received("run-2", NOW, false, false, Optional.empty()),
            last.acknowledgedOffset());

    Evidence evidence =
        evaluate(
            replication(
                source.report("n1", "n2", SOURCE),
                target.report("n2", "n1", TARGET),
                third.report("n3", "n1", TARGET),
                withoutModule));

    assertThat(evidence.commands()).isEmpty();
    assertThat(evidence.gaps()).isNotEmpty().allMatch(ProofGap::isTransient);
  }

  @Test
  void a_forced_promotion_waits_half_a_minute_for_an_agent_that_is_reloading() {
    confirmed = true;
    target.quorum = false;
    target.mayPromote = false;
    NodeReport last = third.report("n3", "n1", TARGET);
    for (int seconds : List.of(5, 29, 31)) {
      var heartbeat =
          new Replication.Heartbeat.Received(
              "run-2", NOW, false, true, Optional.of(NOW.minusSeconds(seconds)));
      Evidence evidence =
          evaluate(
              replication(
                  source.report("n1", "n2", SOURCE),
                  target.report("n2", "n1", TARGET),
                  new NodeReport(
                      TARGET,
                      last.siteId(),
                      last.node(),
                      last.state(),
                      heartbeat,
                      last.acknowledgedOffset())));
      assertThat(evidence.commands()).as("after %d s", seconds).hasSize(seconds > 30 ? 1 : 0);
    }
  }

  @Test
  void an_incomplete_disk_waits_for_drbd_to_notice_the_failure_of_its_only_complete_peer() {
    confirmed = true;
    target.disk = DiskState.INCONSISTENT;
    target.connection = ConnectionState.CONNECTED;
    for (int silentSeconds : List.of(4, 29, 31)) {
      third.reportedAt = NOW.minusSeconds(silentSeconds);
      Evidence evidence =
          evaluate(
              replication(
                  source.report("n1", "n2", SOURCE),
                  target.report("n2", "n3", TARGET),
                  third.report("n3", "n2", TARGET)));
      assertThat(evidence.holds()).as("after %d s", silentSeconds).isEqualTo(silentSeconds > 30);
      assertThat(evidence.gaps()).allMatch(ProofGap::isTransient);
    }
  }

  /** If Kafka or the control plane was down, no single host is at fault. */
  @Test
  void if_no_host_is_reporting_the_proof_waits_for_late_records() {
    three = true;
    confirmed = true;
    third.reportedAt = NOW.minusSeconds(900);
    target.reportedAt = NOW.minusSeconds(900);
    assertThat(evaluate().gaps()).hasSize(2).allMatch(ProofGap::isTransient);
    target.reportedAt = NOW;
    target.disk = DiskState.INCONSISTENT;
    assertThat(evaluate().gaps()).noneMatch(ProofGap::isTransient);
  }

  @Test
  void the_active_site_gets_the_commands_to_run_once_the_other_site_is_unreachable() {
    target.disk = DiskState.CONSISTENT;
    target.quorum = false;
    target.mayPromote = false;
    assertThat(EmergencyProof.commandsAt(TARGET, both(), Set.of(), NOW))
        .singleElement()
        .asString()
        .contains("on n2: drbdadm primary --force pvc-1");
    target.disk = DiskState.OUTDATED;
    assertThat(EmergencyProof.commandsAt(TARGET, both(), Set.of(), NOW)).isEmpty();
    target.disk = DiskState.CONSISTENT;
    source.reportedAt = NOW;
    assertThat(EmergencyProof.commandsAt(TARGET, both(), Set.of(), NOW)).isEmpty();
  }

  @Test
  void commands_do_not_need_a_report_of_the_other_site() {
    target.disk = DiskState.CONSISTENT;
    target.quorum = false;
    target.mayPromote = false;
    Replication observed = replication(target.report("n2", "n1", TARGET));
    assertThat(EmergencyProof.commandsAt(TARGET, observed, Set.of(), NOW))
        .singleElement()
        .asString()
        .contains("on n2: drbdadm primary --force pvc-1");
  }

  @Test
  void likewise_where_only_the_last_writer_of_the_other_site_is_gone() {
    target.disk = DiskState.CONSISTENT;
    target.quorum = false;
    target.mayPromote = false;
    third.connection = ConnectionState.CONNECTED;
    Replication observed =
        replication(
            source.report("n1", "n2", SOURCE),
            third.report("n1b", "n2", SOURCE),
            target.report("n2", "n1", TARGET));
    assertThat(EmergencyProof.commandsAt(TARGET, observed, Set.of(), NOW))
        .singleElement()
        .asString()
        .contains("on n2: drbdadm primary --force pvc-1");
    third.role = Role.PRIMARY;
    assertThat(
            EmergencyProof.commandsAt(
                TARGET,
                replication(
                    source.report("n1", "n2", SOURCE),
                    third.report("n1b", "n2", SOURCE),
                    target.report("n2", "n1", TARGET)),
                Set.of(),
                NOW))
        .isEmpty();
  }

  @Test
  void the_node_of_the_vm_is_promoted_unless_it_is_cut_off_from_one_that_can_write() {
    SampleReplica writable = new SampleReplica(TARGET, "n2", "n3");
    SampleReplica host = new SampleReplica(TARGET, "n3", "n2");
    writable.forcedQuorum = true;
    host.quorum = false;
    Replication observed =
        replication(source.report("n1", "n2", SOURCE), writable.report(), host.report());
    assertThat(EmergencyProof.commandsAt(TARGET, observed, Set.of(), NOW)).isEmpty();
    assertThat(EmergencyProof.commandsAt(TARGET, observed, Set.of("n2"), NOW)).isEmpty();
    assertThat(EmergencyProof.commandsAt(TARGET, observed, Set.of("n3"), NOW))
        .singleElement()
        .asString()
        .contains("on n3: drbdadm primary --force pvc-1");

    writable.to("n3").down(ConnectionState.CONNECTING);
    host.to("n2").down(ConnectionState.CONNECTING);
    observed = replication(source.report("n1", "n2", SOURCE), writable.report(), host.report());
    assertThat(EmergencyProof.commandsAt(TARGET, observed, Set.of("n3"), NOW)).isEmpty();
  }

  @Test
  void one_host_with_suspended_io_does_not_block_while_another_can_write() {
    three = true;
    third.suspended = "user";
    assertThat(EmergencyProof.vetoes(situation(both()))).isEmpty();
    assertMissing("I/O on n3 is suspended (user)");
    confirmed = true;
    assertThat(evaluate().overridden())
        .singleElement()
        .asString()
        .startsWith("I/O on n3 is suspended (user)");
    assertThat(evaluate().holds()).isTrue();
  }

  @Test
  void a_live_writer_that_any_host_sees_is_never_skipped() {
    three = true;
    confirmed = true;
    third.peerRole = Role.PRIMARY;
    assertNever("n3 is connected to n1, which is Primary");
  }

  @Test
  void a_reachable_source_that_lost_a_host_can_be_left_after_a_confirmation() {
    theSourceIsStoppedAndConnected();
    three = true;
    third.reportedAt = NOW.minusSeconds(900);
    assertMissing("the node agent on n3 is not reporting");
    confirmed = true;
    assertThat(evaluate().missing()).isEmpty();
    assertThat(evaluate().rule()).isEqualTo(Rule.R);
  }

  @Test
  void a_replica_that_still_resyncs_beside_a_complete_one_is_left_out_on_a_confirmation() {
    theSourceIsStoppedAndConnected();
    three = true;
    third.disk = DiskState.INCONSISTENT;
    assertMissing("disk on n3 is Inconsistent");
    confirmed = true;
    assertThat(evaluate().missing()).isEmpty();
    target.disk = DiskState.INCONSISTENT;
    assertMissing("disk on n3 is Inconsistent");
  }

  /** The host was off when the disk was created, so its agent never reported the disk. */
  @Test
  void a_dead_host_that_never_reported_the_disk_is_skipped_after_a_confirmation() {
    theSourceIsStoppedAndConnected();
    target.morePeers = 1;
    target.toThem = ConnectionState.CONNECTING;
    assertMissing("x0 has a replica but has not reported it");
    confirmed = true;
    assertThat(evaluate().missing()).isEmpty();
    assertThat(evaluate().overridden())
        .containsExactly("x0 is disconnected and never reported the disk");
    target.toThem = ConnectionState.CONNECTED;
    assertMissing("x0 has a replica but has not reported it");
  }

  @Test
  void a_dead_host_of_the_source_that_never_reported_the_disk_may_have_been_its_writer() {
    sourceReachable = true;
    inspection = Optional.of(GONE);
    confirmed = true;
    waited = true;
    target.disk = DiskState.CONSISTENT;
    target.quorum = false;
    NodeReport alone = target.report("n2", "n1", TARGET);
    Host dead = new Host(SOURCE, "n1", new Heartbeat.Missing());
    Replication observed =
        new Replication(replication(alone).volumes(), List.of(alone), Set.of(), List.of(dead));
    Evidence evidence = evaluate(observed);
    assertThat(evidence.rule()).isEqualTo(Rule.F);
    assertThat(evidence.missing()).isEmpty();
    assertThat(evidence.commands()).singleElement().asString().contains("on n2: ");
  }
}
