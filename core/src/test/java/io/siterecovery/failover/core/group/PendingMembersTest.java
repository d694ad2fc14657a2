package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceJson;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** By default, the added VM runs at the standby site, and its namesake is fenced. */
class PendingMembersTest extends GroupScene {
  PendingMembersTest() {
    source.fenced(AT_SOURCE);
    target.up().copied = true;
    target.vmAnnotations.put(ApiGroups.COPY_OF, "vm");
  }

  @Test
  void it_waits_until_it_is_stopped() {
    assertThat(pending().vms()).containsEntry("vm", TARGET);
    target.instanceRuns = false;
    assertThat(pending().vms()).as("during a restart").containsKey("vm");
    target.down();
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void it_waits_until_its_site_is_active() {
    ownership = Optional.of(CLOSED);
    assertThat(pending().vms()).containsKey("vm");
    ownership = Optional.of(AT_TARGET);
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void a_running_namesake_is_spared_but_one_that_cannot_start_is_not() {
    source.up();
    assertThat(pending().vms()).containsKey("vm");
    target.instancePhase = "Scheduling";
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void a_token_at_either_site_or_the_fence_shows_that_it_has_joined() {
    source.marked(AT_SOURCE);
    assertThat(pending().vms()).isEmpty();
    source.fencingToken = Optional.empty();
    target.marked(AT_SOURCE);
    assertThat(pending().vms()).isEmpty();
    target.fenced(AT_SOURCE).fencingToken = Optional.empty();
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void an_outage_of_its_site_neither_unfences_nor_marks_its_namesake() {
    target.known = false;
    assertThat(actions()).isEmpty();
    desired = "stopped";
    assertThat(actions()).isEmpty();
  }

  @Test
  void the_start_guard_releases_it_and_the_boot_order_omits_it() {
    standing = standing.with(ExcessMembers.NONE, pending(), Optional.empty());

    assertThat(BootRelease.of(observe(), TARGET, Set.of("vm"), false).held()).isEmpty();
    assertThat(observe().desiredMembers()).isEmpty();
  }

  @Test
  void a_former_member_with_its_old_tokens_waits_until_its_guest_is_gone() {
    readdAfterFailback();
    assertThat(pending().vms()).containsEntry("vm", TARGET);

    target.vmRuns = false;
    assertThat(pending().vms()).as("while it shuts down").containsKey("vm");

    target.down();
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void a_former_member_is_stopped_if_its_namesake_could_run() {
    readdAfterFailback();
    source.fencedBy = Optional.empty();
    assertThat(pending().vms()).isEmpty();

    source.fenced(CLOSED).up();
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void the_namesake_of_a_former_member_stays_fenced_during_an_outage() {
    readdAfterFailback();
    target.known = false;

    assertThat(actions()).isEmpty();
  }

  @Test
  void a_member_whose_site_returns_after_an_emergency_failover_is_stopped() {
    readdAfterFailback();
    target.status = status("running", "vm");

    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void a_running_vm_joins_a_stopped_group_when_their_power_states_agree() {
    addToStoppedGroup();
    assertThat(pending().vms()).containsEntry("vm", SOURCE);
    assertThat(pending().unprotected().getFirst().message()).contains("desiredState");

    desired = "running";
    assertThat(pending().vms()).isEmpty();

    desired = "stopped";
    source.down();
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void consent_to_a_stop_applies_only_at_the_active_site() {
    stopOnJoin = true;
    assertThat(pending().vms()).containsEntry("vm", TARGET);

    addToStoppedGroup();
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void a_stopped_group_fails_over_without_it_unless_its_site_is_lost() {
    addToStoppedGroup();
    Ownership moving =
        AT_SOURCE.close(
            SOURCE,
            TARGET,
            accepted().lock(),
            accepted().historyEntry(),
            Ownership.DesiredPower.STOPPED);
    for (Ownership step : List.of(moving, moving.grant(SOURCE), moving.grant(TARGET))) {
      ownership = Optional.of(step);
      assertThat(pending().vms()).containsEntry("vm", SOURCE);
    }

    source.known = false;
    ownership = Optional.of(moving);
    assertThat(pending().vms()).isEmpty();
  }

  @Test
  void a_vm_from_another_group_waits_before_that_group_has_released_it() {
    addToStoppedGroup();
    source.takenBy = Optional.of("shop/other");

    assertThat(pending().vms()).containsKey("vm");
  }

  @Test
  void a_former_member_of_a_stopped_group_waits_too() {
    addToStoppedGroup();
    source.marked(AT_SOURCE);
    assertThat(pending().vms()).containsKey("vm");

    source.status = status("running", "other");
    assertThat(pending().vms()).as("it joined just before the group was stopped").isEmpty();
  }

  @Test
  void a_stopped_group_stops_its_members_and_the_vms_that_it_is_created_with() {
    addToStoppedGroup();
    for (ProtectionGroupStatus stored : List.of(NO_STATUS, status("stopped", "vm"))) {
      source.status = stored;
      assertThat(pending().vms()).isEmpty();
    }
  }

  private void readdAfterFailback() {
    ownership =
        Optional.of(
            AT_TARGET
                .close(TARGET, SOURCE, accepted().lock(), accepted().historyEntry())
                .grant(SOURCE)
                .release()
                .settled());
    source.marked(CLOSED).fenced(CLOSED);
    target.marked(AT_TARGET).status = status("stopped", "other");
  }

  private void addToStoppedGroup() {
    desired = "stopped";
    source.up().fencedBy = Optional.empty();
    source.status = status("stopped", "other");
    target.down().exists = false;
  }

  private static ProtectionGroupStatus status(String currentState, String member) {
    ObjectNode status = ResourceJson.mapper().createObjectNode();
    status.put("ownershipEpoch", 1).put("currentState", currentState);
    status.putArray("virtualMachines").addObject().put("name", member).put("state", "Stopped");
    return ResourceJson.read("status", status, ProtectionGroupStatus.class);
  }

  private PendingMembers pending() {
    return PendingMembers.of(
        observe().sites(), ownership.orElseThrow(), AT_SOURCE.fencingToken("prod", GROUP));
  }
}
