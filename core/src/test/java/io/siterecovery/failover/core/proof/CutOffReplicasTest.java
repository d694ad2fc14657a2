package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.peers;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.resource;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One host of the target (n2) lost its replication network an hour before the source was lost. Its
 * agent goes on reporting. The other host (n3) has all data.
 */
class CutOffReplicasTest extends EmergencyScene {

  @BeforeEach
  void one_host_was_cut_off_before() {
    three = true;
    confirmed = true;
    third.connection = ConnectionState.CONNECTING;
    target.inSync = false;
    target.lastInSync = NOW.minusSeconds(3600);
    third.inSync = false;
    third.lastInSync = NOW.minusSeconds(60);
  }

  @Test
  void no_advice_suggests_promoting_the_older_data() {
    for (Node host : Set.of(target, third)) {
      host.disk = DiskState.CONSISTENT;
      host.quorum = false;
      host.mayPromote = false;
    }
    assertThat(evaluate().missing()).isEmpty();
    assertThat(evaluate().commands())
        .singleElement()
        .asString()
        .startsWith("on n3: drbdadm primary --force");
    assertThat(evaluate().overridden())
        .containsExactly("n2 has older data than n3 and is not connected to it");
    assertThat(EmergencyProof.commandsAt(TARGET, both(), Set.of("n2"), NOW))
        .as("although KubeVirt has placed the VM there")
        .singleElement()
        .asString()
        .startsWith("on n3: ");
  }

  @Test
  void the_older_data_is_not_promoted_while_the_agent_of_the_other_host_restarts() {
    for (Node host : Set.of(target, third)) {
      host.quorum = false;
      host.mayPromote = false;
    }
    third.reportedAt = NOW.minusSeconds(5);

    assertThat(evaluate().commands()).isEmpty();
    assertThat(evaluate().gaps()).isNotEmpty().allMatch(ProofGap::isTransient);

    third.reportedAt = NOW.minusSeconds(60);
    assertThat(evaluate().commands()).singleElement().asString().startsWith("on n2: ");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 10, 11, 60})
  void the_older_data_is_not_used_while_the_other_host_is_ready_without_its_agent(int seconds) {
    third.reportedAt = NOW.minusSeconds(seconds);

    Evidence ready =
        evaluate(both().withNodes(Map.of("n2", NodeState.READY, "n3", NodeState.READY)));

    assertThat(ready.commands()).isEmpty();
    assertThat(ready.gaps()).allMatch(ProofGap::isTransient);
    assertThat(ready.missing())
        .singleElement()
        .asString()
        .contains("n3 is Ready and may have the newest data", "power the node off");
    assertThat(
            evaluate(both().withNodes(Map.of("n2", NodeState.READY, "n3", NodeState.NOT_READY)))
                .missing())
        .as("n3 is dead once its last heartbeat is over 10 s old")
        .hasSize(seconds > 10 ? 0 : 1);
  }

  @Test
  void a_ready_host_whose_age_is_unknown_is_awaited_once_it_cannot_have_lost_its_power() {
    target.lastInSync = null;
    third.lastInSync = null;

    third.reportedAt = NOW.minusSeconds(30);
    assertThat(evaluate(both().withNodes(Map.of("n3", NodeState.READY))).missing()).isEmpty();

    third.reportedAt = NOW.minusSeconds(61);
    assertThat(evaluate(both().withNodes(Map.of("n3", NodeState.READY))).missing())
        .singleElement()
        .asString()
        .contains("n3 is Ready");
  }

  @Test
  void the_older_data_is_not_promoted_while_the_source_still_reaches_the_other_host() {
    target.quorum = false;
    target.mayPromote = false;
    third.reportedAt = NOW.minusSeconds(60);
    source.role = Role.SECONDARY;
    source.reportedAt = NOW;
    assertThat(evaluate(primaryWroteToN3Only()).commands()).isEmpty();
    assertThat(evaluate(primaryWroteToN3Only()).gaps())
        .isNotEmpty()
        .allMatch(ProofGap::isTransient);

    source.reportedAt = NOW.minusSeconds(60);
    assertThat(evaluate(primaryWroteToN3Only()).commands())
        .singleElement()
        .asString()
        .startsWith("on n2: ");
  }

  @Test
  void without_a_quorum_option_the_older_replica_has_to_be_taken_down_first() {
    target.quorumOption = "off";
    third.quorumOption = "off";
    assertThat(evaluate().rule()).isEqualTo(Rule.F);
    assertThat(evaluate().commands())
        .extracting(DrbdCommand::text)
        .containsExactly("on n2, which may have older data: drbdadm down pvc-1");
    target.mayPromote = false;
    assertThat(evaluate().holds()).isTrue();
  }

  @Test
  void that_its_disk_is_outdated_is_no_reason_to_leave_the_vm_down() {
    target.disk = DiskState.OUTDATED;
    target.mayPromote = false;
    assertThat(evaluate().holds()).isTrue();
    assertThat(evaluate().overridden()).containsExactly("n2 has no UpToDate disk");
    confirmed = false;
    assertThat(EmergencyProof.vetoes(situation(both()))).isEmpty();
    assertMissing("n2 has no UpToDate disk");
  }

  @Test
  void a_standalone_connection_is_not_evidence_either() {
    target.connection = ConnectionState.STAND_ALONE;
    target.quorum = false;
    target.mayPromote = false;
    assertThat(evaluate().holds()).isTrue();
    third.connection = ConnectionState.STAND_ALONE;
    assertNever("n3 is StandAlone toward n1");
  }

  @Test
  void an_outdated_disk_forbids_the_start_where_no_host_is_known_to_have_more() {
    target.disk = DiskState.OUTDATED;
    target.lastInSync = NOW.minusSeconds(60);
    assertThat(EmergencyProof.vetoes(situation(both()))).as("both lost it together").isEmpty();
    target.lastInSync = NOW.minusSeconds(40);
    assertNever("Outdated");
    target.lastInSync = NOW.minusSeconds(3600);
    third.lastInSync = null;
    assertNever("Outdated");
  }

  /** The agent of the host has restarted since, and cannot know. */
  @Test
  void the_last_primary_reports_which_host_it_had_lost() {
    target.quorum = false;
    target.mayPromote = false;
    target.lastInSync = null;
    assertThat(evaluate().overridden()).as("without that report").isEmpty();
    assertThat(evaluate(primaryWroteToN3Only()).overridden())
        .singleElement()
        .asString()
        .startsWith("n2 has older data");
    third.lastInSync = null;
    assertThat(evaluate(primaryWroteToN3Only()).overridden())
        .as("no agent remembers a time")
        .singleElement()
        .asString()
        .startsWith("n2 has older data");
  }

  @Test
  void an_outdated_disk_of_unknown_age_is_no_newer_than_its_report() {
    target.disk = DiskState.OUTDATED;
    target.lastInSync = null;
    assertNever("Outdated");
    assertThat(EmergencyProof.vetoes(situation(primaryWroteToN3Only()))).isEmpty();
    third.lastInSync = NOW.minusSeconds(5);
    assertThat(EmergencyProof.vetoes(situation(both()))).isEmpty();
  }

  @Test
  void an_outdated_disk_does_not_end_the_wait_for_a_late_report_of_a_better_one() {
    target.disk = DiskState.OUTDATED;
    third.reportedAt = NOW.minusSeconds(8);
    assertThat(evaluate().gaps()).isNotEmpty().allMatch(ProofGap::isTransient);
    third.reportedAt = NOW.minusSeconds(900);
    assertThat(EmergencyProof.vetoes(situation(both()))).anyMatch(gap -> !gap.isTransient());
  }

  @Test
  void an_isolated_replica_is_passed_over_while_another_still_has_the_source() {
    theSourceIsStoppedAndConnected();
    third.connection = ConnectionState.CONNECTED;
    third.inSync = true;
    // The source has not noticed the loss yet, so nothing shows that n2 is older.
    NodeReport unaware = source.report("n1", "n2", SOURCE);
    List<Peer> peers = new ArrayList<>(unaware.state().peers());
    peers.addAll(source.report("n1", "n3", SOURCE).state().peers());
    NodeReport isolated = new Node().report("n2", "n3", TARGET);
    Replication observed =
        replication(
            with(unaware, state -> peers(state, peers)),
            with(
                isolated,
                state -> peer(state, p -> peer(p, ConnectionState.CONNECTING, Role.UNKNOWN, 0L))),
            third.report("n3", "n1", TARGET));

    assertThat(evaluate(observed).missing()).isEmpty();
    assertThat(evaluate(observed).commands())
        .extracting(DrbdCommand::text)
        .containsExactly("on n2, which may have older data: drbdadm down pvc-1");
  }

  @Test
  void a_vm_is_not_started_if_its_disks_are_usable_only_on_different_nodes() {
    target.lastInSync = third.lastInSync;
    List<NodeReport> reports = new ArrayList<>();
    for (String disk : List.of("pvc-1", "pvc-2")) {
      target.disk = disk.equals("pvc-1") ? DiskState.INCONSISTENT : DiskState.UP_TO_DATE;
      third.disk = disk.equals("pvc-2") ? DiskState.INCONSISTENT : DiskState.UP_TO_DATE;
      both().reports().forEach(report -> reports.add(with(report, state -> resource(state, disk))));
    }
    GroupVolume first = new GroupVolume("vm", "root", Optional.of("pvc-1"), 0, "");

    for (String owner : List.of("vm", "other")) {
      GroupVolume second = new GroupVolume(owner, "data", Optional.of("pvc-2"), 0, "");
      assertThat(evaluate(new Replication(List.of(first, second), reports)).missing().isEmpty())
          .as("the second disk is of %s", owner)
          .isEqualTo(owner.equals("other"));
    }
  }

  private Replication primaryWroteToN3Only() {
    NodeReport primary = source.report("n1", "n2", SOURCE);
    List<Peer> peers = new ArrayList<>(primary.state().peers());
    peers.addAll(new Node().report("n1", "n3", SOURCE).state().peers());
    return replication(
        with(primary, state -> peers(state, peers)),
        target.report("n2", "n1", TARGET),
        third.report("n3", "n1", TARGET));
  }

  /** Both lost the source within seconds, and the one that was last may have a few writes more. */
  @Test
  void the_advice_names_the_host_that_lost_the_source_last() {
    for (Node host : Set.of(target, third)) {
      host.disk = DiskState.CONSISTENT;
      host.quorum = false;
      host.mayPromote = false;
    }
    target.lastInSync = NOW.minusSeconds(64);
    assertThat(evaluate().commands()).singleElement().asString().startsWith("on n3: ");
    assertThat(EmergencyProof.commandsAt(TARGET, both(), Set.of("n2"), NOW))
        .singleElement()
        .asString()
        .startsWith("on n3: ");
    target.lastInSync = NOW.minusSeconds(56);
    assertThat(evaluate().commands()).singleElement().asString().startsWith("on n2: ");
  }

  /** The VM has run on n2 since, so its data may be the newest. */
  @Test
  void a_host_that_caught_up_after_the_loss_is_not_older() {
    for (Node host : Set.of(target, third)) {
      host.disk = DiskState.CONSISTENT;
      host.quorum = false;
      host.mayPromote = false;
    }
    NodeReport caughtUp = target.report("n2", "n1", TARGET);
    List<Peer> peers = new ArrayList<>(caughtUp.state().peers());
    target.lastInSync = NOW.minusSeconds(30);
    peers.addAll(target.report("n2", "n3", TARGET).state().peers());
    Replication observed =
        replication(
            source.report("n1", "n2", SOURCE),
            with(caughtUp, state -> peers(state, peers)),
            third.report("n3", "n1", TARGET));
    assertThat(evaluate(observed).overridden()).isEmpty();
    assertThat(EmergencyProof.commandsAt(TARGET, observed, Set.of("n2"), NOW))
        .singleElement()
        .asString()
        .startsWith("on n2: drbdadm primary --force");
  }

  @Test
  void hosts_that_lost_the_source_together_are_equal() {
    target.lastInSync = NOW.minusSeconds(50);
    assertThat(evaluate().holds()).isTrue();
    assertThat(evaluate().overridden()).isEmpty();
  }
}
