package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.group.model.UnjoinedVms;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupStatus;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** By default, a VM that has not joined its group runs at both sites on one disk. */
class DoubleWritersTest extends GroupScene {

  private final SampleReplica first = new SampleReplica(SOURCE, "n1", "n2");
  private final SampleReplica second = new SampleReplica(TARGET, "n2", "n1");

  private boolean hasJoined;

  DoubleWritersTest() {
    source.up();
    target.up().copied = true;
    first.role = Role.PRIMARY;
    second.role = Role.PRIMARY;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_finding_is_critical_and_names_the_standby_site(boolean isMember) {
    hasJoined = isMember;

    Finding finding = finding().orElseThrow();

    assertThat(finding.severity()).isEqualTo("Critical");
    assertThat(finding.message())
        .endsWith("1 VM running at both sites on the same disk, which corrupts it: vm");
    assertThat(finding.details())
        .containsExactly("Stop vm on cluster2 now: virtctl stop vm -n production");
    ownership = Optional.of(AT_TARGET.release());
    assertThat(advice()).startsWith("Stop vm on cluster1 now");
  }

  @Test
  void no_site_is_named_unless_one_is_certain_to_be_active() {
    hasJoined = true;
    ownership = Optional.of(Ownership.unclaimed());
    assertThat(advice()).startsWith("Stop vm on one of the sites");

    ownership = Optional.of(AT_SOURCE);
    target.marked(AT_TARGET);
    assertThat(advice()).as("frozen").startsWith("Stop vm on one of the sites");
  }

  @Test
  void neither_a_failover_nor_an_unreachable_api_server_hides_it() {
    source.known = false;
    assertThat(finding()).isPresent();

    source.known = true;
    source.vmRuns = false;
    ownership = Optional.of(CLOSED);
    assertThat(advice()).isEqualTo("vm is being stopped on cluster1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_guest_counts_until_it_has_shut_down(boolean vmStillExists) {
    target.exists = vmStillExists;
    target.vmRuns = false;
    target.instanceDeleted = NOW;

    assertThat(advice()).isEqualTo("vm is being stopped on cluster2");
  }

  @Test
  void namesakes_with_disks_of_their_own_are_no_finding() {
    target.volumeHandle = "pvc-1/1";

    assertThat(finding()).isEmpty();
  }

  @Test
  void a_guest_that_only_its_api_server_shows_is_no_finding() {
    second.role = Role.SECONDARY;

    assertThat(finding()).isEmpty();
  }

  @Test
  void a_node_that_may_have_died_before_the_other_guest_started_is_no_finding() {
    hasJoined = true;
    second.heardAt = NOW.minusSeconds(5);
    source.instanceStarted = NOW.plusSeconds(1);
    assertThat(finding()).isEmpty();
    assertThat(decision().report().awaitsHeartbeats()).isTrue();

    second.heardAt = NOW.minusSeconds(11);
    assertThat(finding()).isEmpty();
    assertThat(decision().report().awaitsHeartbeats()).isFalse();
  }

  @Test
  void the_reports_of_a_busy_disk_do_not_delay_the_finding() {
    first.stateSince = NOW.minusSeconds(2);
    second.stateSince = NOW.minusSeconds(2);
    first.heardAt = NOW.minusSeconds(1);
    second.heardAt = NOW.minusSeconds(1);

    assertThat(advice()).startsWith("Stop vm");
  }

  @Test
  void an_expired_heartbeat_does_not_confirm_it_because_its_age_may_be_unknown() {
    first.stateSince = NOW.minusSeconds(60);
    second.stateSince = NOW.minusSeconds(60);
    second.heardAt = NOW.minusSeconds(4);

    assertThat(finding()).isEmpty();
  }

  @Test
  void a_late_heartbeat_does_not_withdraw_the_finding() {
    source.status = status();
    second.heardAt = NOW.minusSeconds(5);

    assertThat(advice()).startsWith("Stop vm");
  }

  @Test
  void the_damage_is_reported_after_the_vm_has_joined_until_it_is_restarted() {
    source.status = status();
    target.down();
    second.role = Role.SECONDARY;
    hasJoined = true;

    source.status = status();
    assertThat(advice()).contains("Restart the VMs and check their file systems");

    source.instanceStarted = NOW.plusSeconds(1);
    assertThat(finding()).isEmpty();
  }

  @Test
  void a_group_that_only_the_quorum_cluster_has_remembers_the_damage_too() {
    onlyStatus = Optional.of(status());
    target.down();
    second.role = Role.SECONDARY;
    hasJoined = true;

    assertThat(advice()).contains("Restart the VMs and check their file systems");
  }

  @Test
  void a_planned_failover_is_refused_until_one_guest_has_stopped() {
    assertThat(preflightInput(false).refused().orElseThrow().message())
        .startsWith("VMs are running at both sites on the same disk")
        .contains("Next: Stop vm on cluster2 now");
    assertThat(preflightInput(true).refused().map(Refusal::reason))
        .as("an emergency")
        .isNotEqualTo(Optional.of("SplitBrainSuspected"));

    second.role = Role.SECONDARY;
    source.down();
    assertThat(preflightInput(false).refused()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_group_without_members_does_not_leave_a_site_where_its_vm_runs(boolean emergency) {
    second.role = Role.SECONDARY;

    assertThat(preflightInput(emergency).refused().orElseThrow().message())
        .startsWith("no VM has joined the group, so a failover would leave its VMs on cluster1")
        .contains("VM vm runs on the standby site cluster2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_dry_run_names_a_vm_that_has_not_joined(boolean emergency) {
    second.role = Role.SECONDARY;

    assertThat(preflightInput(emergency).remarks())
        .anyMatch(remark ->
            remark.startsWith("VM vm runs on the standby site cluster2, so it has not joined"));
  }

  private ObservedGroup preflightInput(boolean emergency) {
    return new GroupReport(unjoined()).preflightInput(Optional.of(TARGET), emergency);
  }

  private String advice() {
    return finding().orElseThrow().details().getFirst();
  }

  private Optional<Finding> finding() {
    return Objects.requireNonNull(status().findings()).stream()
        .filter(one -> one.reason().equals("SplitBrainSuspected"))
        .findFirst();
  }

  private ProtectionGroupStatus status() {
    replication = replication(first.report(), second.report());
    return (hasJoined ? statuses() : GroupPolicy.decide(unjoined()).statuses()).getLast().status();
  }

  private GroupObservation unjoined() {
    replication = replication(first.report(), second.report());
    GroupObservation listed = observe();
    standing =
        standing.with(
            ExcessMembers.NONE,
            new PendingMembers(
                Map.of(
                    "vm",
                    new PendingMembers.Wait(
                        TARGET,
                        "VM vm runs on the standby site cluster2, so it has not joined",
                        true))),
            Optional.of(new UnjoinedVms(listed.sites(), replication)));
    GroupObservation withoutVm = observe().of(Set.of());
    standing = DeploymentRestrictions.NONE;
    return withoutVm;
  }
}
