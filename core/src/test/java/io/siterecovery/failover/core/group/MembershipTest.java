package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.ObservedGroup;
import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.Fence;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Unfence;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteOwnership;
import io.siterecovery.failover.core.group.model.Membership;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.group.power.Sides;
import io.siterecovery.failover.core.group.status.GroupReport;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.UnprotectedVm;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** By default, the group lists a VM that it has not recorded, and that runs at the active site. */
class MembershipTest extends GroupScene {

  private static final Ownership WITHOUT = AT_SOURCE.withMembers(Map.of());
  private static final Ownership MOVING =
      WITHOUT.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());
  private static final Ownership MOVED = MOVING.grant(TARGET).release().settled();
  private static final Set<String> DISK = Set.of("pvc_vm-disk");

  MembershipTest() {
    ownership = Optional.of(WITHOUT);
    source.up().diskEntries = DISK;
    target.diskEntries = DISK;
    target.copied = true;
  }

  @Test
  void a_vm_is_fenced_with_its_disks_then_recorded_and_only_then_copied() {
    source.marked(AT_SOURCE);
    target.exists = false;
    assertThat(only(Fence.class).entries()).containsExactlyInAnyOrder("vm", "pvc_vm-disk");
    assertThat(membership().isSettled()).isFalse();

    target.fenced(AT_SOURCE);
    assertThat(only(Fence.class).entries()).as("its name is not enough").isEqualTo(DISK);

    target.fencedDisks = DISK;
    assertThat(membership().isSettled()).isFalse();
    ownership = Optional.of(only(WriteOwnership.class).next());

    assertThat(ownership.orElseThrow().recorded()).isEqualTo(Map.of("vm", Set.of("vm-disk")));
    assertThat(membership().isSettled()).isTrue();
    assertThat(actions()).isEmpty();
  }

  @Test
  void a_disk_is_unfenced_at_the_active_site_only_after_it_is_fenced_at_the_other() {
    ownership = Optional.of(AT_SOURCE.withMembers(Map.of("vm", Set.of("vm-disk"))));
    source.down().fenced(AT_SOURCE).fencedDisks = DISK;
    target.marked(AT_SOURCE).fenced(AT_SOURCE);
    assertThat(only(Fence.class).cluster()).isEqualTo(TARGET);

    target.fencedDisks = DISK;
    assertThat(only(Unfence.class).entries()).containsExactlyInAnyOrder("vm", "pvc_vm-disk");
  }

  @Test
  void a_member_without_any_token_starts_although_the_lost_site_still_shows_its_guest() {
    ownership = Optional.of(MOVED.withMembers(Map.of("vm", Set.of("vm-disk"))));
    source.known = false;
    target.copyDesires = "running";

    assertThat(only(PatchVm.class).power()).isEqualTo(GroupEffect.Power.START);
  }

  @Test
  void a_vm_that_runs_at_the_standby_site_waits_until_its_guest_is_gone() {
    source.down().fenced(AT_SOURCE);
    target.up().marked(AT_SOURCE);
    assertThat(waitsAt()).contains(TARGET);

    target.instanceRuns = false;
    assertThat(waitsAt()).as("during a restart").contains(TARGET);

    target.up().vmRuns = false;
    assertThat(waitsAt()).as("while it shuts down, it can be fenced").isEmpty();
    target.fenced(AT_SOURCE).fencedDisks = DISK;
    source.fencedBy = Optional.empty();
    assertThat(membership().updated().hasMember("vm")).isFalse();

    target.down();
    assertThat(membership().updated().hasMember("vm")).isTrue();
  }

  @Test
  void it_also_joins_when_its_site_becomes_active() {
    source.down();
    target.up();
    ownership = Optional.of(MOVING);
    assertThat(waitsAt()).contains(TARGET);

    ownership = Optional.of(MOVING.grant(TARGET));
    assertThat(waitsAt()).isEmpty();
  }

  @Test
  void a_running_namesake_is_spared_but_one_that_cannot_start_is_not() {
    target.up();
    assertThat(waitsAt()).contains(TARGET);

    target.instancePhase = "Scheduling";
    assertThat(waitsAt()).isEmpty();
  }

  @Test
  void a_member_is_never_pending() {
    ownership = Optional.of(AT_TARGET);
    assertThat(waitsAt()).isEmpty();
  }

  @Test
  void a_vm_that_is_added_during_a_failover_stays_at_the_source() {
    target.fenced(AT_SOURCE).fencedDisks = DISK;
    for (Ownership step : List.of(MOVING, MOVING.grant(TARGET), MOVED)) {
      ownership = Optional.of(step);
      assertThat(waitsAt()).contains(SOURCE);
    }
  }

  @Test
  void a_vm_that_was_never_fenced_does_not_join_while_its_site_is_unreachable() {
    source.known = false;
    assertThat(waitsAt()).contains(SOURCE);

    target.fenced(AT_SOURCE).fencedDisks = DISK;
    assertThat(membership().updated().hasMember("vm")).isTrue();
  }

  @Test
  void a_former_member_of_the_lost_site_joins_only_through_a_failover() {
    ownership = Optional.of(MOVED);
    source.known = false;
    target.fenced(AT_SOURCE).copyDesires = "running";

    assertThat(actions()).isEmpty();
    assertThat(observe().notRecoveredAt(TARGET)).containsExactly("vm");
  }

  @Test
  void a_failover_sees_a_vm_that_is_not_recovered_but_does_not_wait_for_it() {
    ownership = Optional.of(MOVED.withMoreNotRecovered(Set.of("vm")));

    Side side = new Sides(observe()).of(observe().site(TARGET).orElseThrow());

    assertThat(side.notRecovered()).containsExactly("vm");
    assertThat(side.vms()).isEmpty();
  }

  @Test
  void so_does_one_that_was_left_at_a_reachable_site() {
    ownership = Optional.of(MOVED);
    source.up().fenced(MOVED).fencedDisks = DISK;
    target.fenced(AT_SOURCE).copyDesires = "running";
    assertThat(observe().notRecoveredAt(TARGET)).containsExactly("vm");

    source.down();
    assertThat(observe().notRecoveredAt(TARGET)).as("its disks may differ").containsExactly("vm");
    assertThat(membership().updated().hasMember("vm")).isFalse();

    source.exists = false;
    assertThat(observe().notRecoveredAt(TARGET)).isEmpty();
    assertThat(membership().updated().hasMember("vm")).isTrue();
  }

  @Test
  void a_former_member_is_left_running_at_the_standby_site_unless_its_node_is_dead() {
    ownership = Optional.of(MOVED);
    source.up();
    assertThat(membership().pending("production", _ -> true).vms())
        .as("never protected")
        .containsKey("vm");

    target.fenced(AT_SOURCE);
    assertThat(waitsAt()).contains(SOURCE);
    assertThat(membership().pending("production", _ -> true).vms()).isEmpty();
  }

  @Test
  void the_active_site_lacks_only_the_pending_vms_of_the_other_site() {
    target.up();
    standing = standing.with(ExcessMembers.NONE, pending(), Optional.empty());
    assertThat(unjoinedAtActiveSite()).containsExactly("vm");

    PendingMembers here =
        PendingMembers.NONE.and(Map.of("vm", new PendingMembers.Wait(SOURCE, "importing", false)));
    standing = standing.with(ExcessMembers.NONE, here, Optional.empty());
    assertThat(unjoinedAtActiveSite()).isEmpty();
  }

  private Stream<String> unjoinedAtActiveSite() {
    ObservedGroup input = new GroupReport(observe()).preflightInput(Optional.of(SOURCE), false);
    return requireNonNull(input.sides().get(SOURCE)).unjoined().stream().map(UnprotectedVm::name);
  }

  @Test
  void a_vm_that_exists_only_at_the_standby_site_is_left_alone() {
    source.down().exists = false;

    assertThat(pending().faults()).singleElement().asString().contains("exists only on cluster2");
  }

  @Test
  void the_start_guard_releases_a_pending_vm_and_the_boot_order_omits_it() {
    target.up();
    standing = standing.with(ExcessMembers.NONE, pending(), Optional.empty());

    assertThat(BootRelease.of(observe(), TARGET, Set.of("vm"), false).held()).isEmpty();
    assertThat(observe().desiredMembers()).isEmpty();
  }

  @Test
  void the_start_guard_holds_the_pvcs_of_a_returning_site_until_they_are_fenced() {
    ownership = Optional.of(MOVED.withMembers(Map.of("vm", Set.of("vm-disk"))));
    source.fenced(MOVED);
    assertThat(BootRelease.of(observe(), SOURCE, DISK, false).held()).isEqualTo(DISK);
    assertThat(BootRelease.of(observe(), TARGET, DISK, false).held()).isEmpty();

    source.fencedDisks = DISK;
    assertThat(BootRelease.of(observe(), SOURCE, DISK, false).held()).isEmpty();
  }

  @Test
  void a_running_vm_joins_a_stopped_group_when_their_power_states_agree_or_with_consent() {
    desired = "stopped";
    target.fenced(AT_SOURCE);
    assertThat(pending().faults()).singleElement().asString().contains("desiredState");

    stopOnJoin = true;
    assertThat(waitsAt()).isEmpty();

    stopOnJoin = null;
    source.down();
    assertThat(waitsAt()).isEmpty();
  }

  @Test
  void a_group_that_is_created_as_stopped_stops_its_vms() {
    desired = "stopped";
    ownership = Optional.of(Ownership.unclaimed().takenBy("us").ownedBy(SOURCE));

    assertThat(waitsAt()).isEmpty();
  }

  @Test
  void a_record_without_members_gets_those_that_the_sites_show() {
    ownership =
        Optional.of(
            Ownership.unclaimed()
                .takenBy("us")
                .ownedBy(SOURCE)
                .close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry()));
    assertThat(waitsAt()).contains(SOURCE);

    target.fenced(AT_SOURCE);
    assertThat(waitsAt()).as("in the middle of a failover").isEmpty();
  }

  @Test
  void the_first_vms_of_a_group_join_although_its_active_site_is_lost() {
    ownership = Optional.of(Ownership.unclaimed().takenBy("us").ownedBy(SOURCE));
    source.known = false;

    assertThat(waitsAt()).isEmpty();
    assertThat(membership().updated().members()).as("before one has joined").isEmpty();
    assertThat(actions()).hasAtLeastOneElementOfType(Fence.class);

    target.fenced(AT_SOURCE).fencedDisks = DISK;
    assertThat(membership().updated().hasMember("vm")).isTrue();
  }

  private Membership membership() {
    return observe().membership().orElseThrow();
  }

  private PendingMembers pending() {
    return membership().pending("production", _ -> false);
  }

  private Optional<ClusterId> waitsAt() {
    return Optional.ofNullable(pending().vms().get("vm")).map(PendingMembers.Wait::site);
  }
}
