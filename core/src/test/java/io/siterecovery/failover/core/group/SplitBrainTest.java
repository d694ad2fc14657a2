package io.siterecovery.failover.core.group;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.SampleReplica.WROTE_AFTER_FAILOVER;
import static io.siterecovery.failover.core.SampleReplica.WROTE_ALONE;
import static io.siterecovery.failover.core.SampleReplica.WROTE_NOTHING;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.replication.AgentActions;
import io.siterecovery.model.Condition;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import io.siterecovery.model.ResourceJson;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a group reports when its former site returns after an emergency. */
class SplitBrainTest extends GroupScene {

  private final SampleReplica returned = new SampleReplica(SOURCE, "n1", "n2");
  private final SampleReplica active = new SampleReplica(TARGET, "n2", "n1");

  SplitBrainTest() {
    ownership = Optional.of(AT_TARGET.release());
    target.up().marked(AT_TARGET).copied = true;
    active.role = Role.PRIMARY;
    active.open = true;
    active.to("n1").down(CONNECTING).generation = WROTE_AFTER_FAILOVER;
    active.to("n1").outOfSync = 64 * 1024;
    returned.to("n2").down(STAND_ALONE).generation = WROTE_ALONE;
    returned.to("n2").outOfSync = 968 * 1024;
    returned.to("n2").lastInSync = NOW.minusSeconds(600);
  }

  @Test
  void a_split_brain_is_shown_for_the_vm_with_what_the_returned_site_wrote_alone() {
    assertThat(shown("SplitBrainSuspected").reason()).isEqualTo("Diverged");
    assertThat(shown("SplitBrainSuspected").message()).contains("vm on cluster1 (968 KiB)");
    assertThat(shown("Reprotecting").message())
        .endsWith("pgctl reprotect web-tier -n production --discard");
    DivergedData data = Objects.requireNonNull(divergence());
    assertThat(data.cluster()).isEqualTo("cluster1");
    assertThat(data.bytes()).isEqualTo(968 * 1024);
    assertThat(data.since()).as("before DRBD noticed").isBefore(NOW.minusSeconds(621));
    assertThat(data.until()).isAfter(NOW);
    assertThat(data.nodes()).containsExactly("n1");

    returned.role = Role.PRIMARY;
    assertThat(Objects.requireNonNull(divergence()).until()).as("still writing").isNull();
  }

  @Test
  void the_advice_names_the_site_that_keeps_a_vm_that_was_not_recovered() {
    assertThat(shown("Reprotecting").message()).contains("To keep the data on cluster2");

    ownership = ownership.map(o -> o.withMoreNotRecovered(Set.of("vm")));
    target.down();
    active.role = Role.SECONDARY;
    active.open = false;
    assertThat(shown("Reprotecting").message())
        .contains("To keep the data of the site where each VM last ran (cluster1 for vm)");
  }

  @Test
  void without_agent_actions_the_repair_is_printed() {
    returned.actions = AgentActions.MANUAL;
    assertThat(shown("Reprotecting").message())
        .contains("spec.drbdActions: Manual", "on n1: drbdadm secondary pvc-1", "--discard-my-data")
        .containsSubsequence(
            "--discard-my-data",
            "wait 30 seconds",
            "on n1: drbdadm disconnect pvc-1 && drbdadm connect pvc-1");
  }

  @Test
  void an_agent_in_another_network_than_drbd_is_not_asked_to_repair() {
    returned.actions = AgentActions.OTHER_NETWORK;
    assertThat(shown("Reprotecting").message())
        .contains("another network namespace", "--discard-my-data");
  }

  @Test
  void without_agent_actions_a_suspended_former_primary_is_released_first() {
    returned.actions = AgentActions.MANUAL;
    returned.role = Role.PRIMARY;
    returned.open = true;
    returned.suspended = "quorum";
    assertThat(shown("Reprotecting").message())
        .containsSubsequence("on n1: drbdadm secondary --force pvc-1", "--discard-my-data");
  }

  @Test
  void standalone_without_diverged_uuids_is_no_split_brain_and_nothing_is_to_be_discarded() {
    returned.to("n2").generation = WROTE_NOTHING;
    returned.actions = AgentActions.MANUAL;
    assertThat(shown("SplitBrainSuspected").status()).isEqualTo("False");
    assertThat(shown("Reprotecting").message())
        .contains("not because of a split brain", "on n1: drbdadm connect pvc-1:n2")
        .doesNotContain("discard");
    assertThat(divergence()).isNull();
  }

  @Test
  void an_agent_that_reports_no_uuids_leaves_the_cause_open() {
    returned.to("n2").generation = null;
    assertThat(shown("SplitBrainSuspected").status()).isEqualTo("False");
    assertThat(shown("Reprotecting").message()).contains("Only if it shows a split brain");
  }

  @Test
  void a_vm_that_only_the_api_server_of_a_restarted_site_shows_has_not_run() {
    source.up();
    returned.to("n2").down(CONNECTING).generation = WROTE_NOTHING;
    assertThat(shown("SplitBrainSuspected").status()).isEqualTo("False");

    returned.role = Role.PRIMARY;
    returned.heardAt = NOW.minusSeconds(60);
    assertThat(shown("SplitBrainSuspected").status()).as("from before the loss").isEqualTo("False");
    assertThat(shown("Reprotecting").message())
        .contains("when cluster1 reconnects, DRBD will overwrite");

    returned.heardAt = NOW;
    assertThat(shown("SplitBrainSuspected").reason()).isEqualTo("RanAtBothSites");
    target.instanceRuns = false;
    assertThat(shown("SplitBrainSuspected").reason()).isEqualTo("RanElsewhere");
  }

  @Test
  void the_warning_after_a_double_run_does_not_cite_the_present_state_of_the_vm() {
    returned.to("n2").down(CONNECTING).generation = WROTE_NOTHING;
    target.instanceStarted = NOW.minusSeconds(60);
    source.up().instanceStarted = NOW.minusSeconds(25);
    replication = replication(returned.report(), active.report());
    target.status = statuses().getLast().status();
    source.instanceRuns = false;
    target.instanceStarted = NOW.plusSeconds(1);
    target.pausedBy = "PausedByUser";

    assertThat(statuses().getLast().status().findings())
        .filteredOn(finding -> finding.reason().equals("RanAtBothSites"))
        .singleElement()
        .satisfies(finding -> assertThat(finding.details()).isNullOrEmpty());
  }

  @Test
  void a_vm_that_ran_at_both_sites_is_reported_until_it_is_restarted() {
    returned.to("n2").down(CONNECTING).generation = WROTE_NOTHING;
    target.instanceStarted = NOW.minusSeconds(60);
    source.up().instanceStarted = NOW.minusSeconds(25);
    assertThat(shown("SplitBrainSuspected").message())
        .startsWith("vm ran at both sites at the same time");

    target.status = statuses().getLast().status();
    source.instanceRuns = false;
    assertThat(shown("SplitBrainSuspected").reason()).isEqualTo("RanAtBothSites");

    target.instanceStarted = NOW.plusSeconds(1);
    assertThat(shown("SplitBrainSuspected").status()).isEqualTo("False");
    target.status = statuses().getLast().status();
    assertThat(target.status.findings()).extracting(Finding::reason).contains("RanAtBothSites");
    ownership =
        Optional.of(
            AT_TARGET.close(
                Fixtures.TARGET,
                Fixtures.SOURCE,
                Fixtures.accepted().lock(),
                Fixtures.accepted().historyEntry()));
    assertThat(shown("SplitBrainSuspected").status()).isEqualTo("False");
    assertThat(statuses().getLast().status().virtualMachines())
        .as("the record outlasts a failover")
        .singleElement()
        .matches(vm -> vm.ranAtBothSites() != null);
  }

  private @Nullable DivergedData divergence() {
    replication = replication(returned.report(), active.report());
    ProtectionGroupStatus status = statuses().getLast().status();
    return Objects.requireNonNull(status.virtualMachines()).getFirst().divergence();
  }

  private Condition shown(String type) {
    replication = replication(returned.report(), active.report());
    return condition(statuses().getLast(), type);
  }

  @Test
  void a_double_run_that_format_9_stored_as_a_message_is_still_reported() {
    returned.to("n2").down(CONNECTING).generation = WROTE_NOTHING;
    ObjectNode stored = ResourceJson.mapper().createObjectNode();
    stored
        .putArray("conditions")
        .add(
            ResourceJson.write(
                new Condition(
                    "SplitBrainSuspected",
                    "True",
                    "RanAtBothSites",
                    "vm ran at both sites at the same time, so the disks may be corrupted",
                    NOW,
                    1L)));
    target.status = ResourceJson.read("status", stored, ProtectionGroupStatus.class);
    assertThat(shown("SplitBrainSuspected").reason()).isEqualTo("RanAtBothSites");
  }
}
