package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.CreateOwnership;
import io.siterecovery.failover.core.group.model.GroupEffect.SetRunning;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteOwnership;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.model.Condition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ActiveSiteSelectionTest extends GroupScene {

  @Test
  void a_group_beyond_the_limit_is_reported_and_gets_no_owner_but_an_owned_one_keeps_it() {
    standing =
        new DeploymentRestrictions(
            Optional.empty(), Optional.of("the deployment may have 3 groups and has 3"));
    source.up().copied = true;
    target.copied = true;
    List<GroupEffect> held = actions();
    standing = DeploymentRestrictions.NONE;
    assertThat(held).isEqualTo(actions());
    standing =
        new DeploymentRestrictions(
            Optional.empty(), Optional.of("the deployment may have 3 groups and has 3"));
    ownership = Optional.of(Ownership.unclaimed());
    assertThat(actions()).noneMatch(WriteOwnership.class::isInstance);
    assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
        .contains("may have 3 groups and has 3");
    standing = DeploymentRestrictions.NONE;
    assertThat(actions()).anyMatch(WriteOwnership.class::isInstance);
  }

  @Test
  void a_new_group_is_first_unclaimed_and_nothing_is_touched() {
    ownership = Optional.empty();
    source.up().copied = true;
    target.copied = true;
    assertThat(actions()).hasSize(1).first().isInstanceOf(CreateOwnership.class);
  }

  @Test
  void the_site_that_runs_the_vms_becomes_active_once_both_sites_are_reachable() {
    ownership = Optional.of(Ownership.unclaimed());
    source.up();
    target.copied = true;
    WriteOwnership write = only(WriteOwnership.class);
    assertThat(write.next().owner()).isEqualTo(new Owner.At(SOURCE));
    assertThat(write.next().actsFor("us")).isTrue();

    target.known = false;
    assertThat(actions()).isEmpty();
  }

  @Test
  void an_unknown_vm_name_is_reported_and_does_not_block_the_others() {
    ownership = Optional.of(Ownership.unclaimed());
    source.up().mistyped = true;
    target.mistyped = true;
    target.copied = true;
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(SOURCE));
    assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
        .isEqualTo("VM vn does not exist on cluster1");
    source.placementCount = "1";
    assertThat(actions()).as("the disk decides, not its class").hasSize(1);
    replication = replication(sourceReport());
    assertThat(actions()).isEmpty();
  }

  @Test
  void selecting_the_first_active_site_does_not_stop_vms_started_at_the_copys_site() {
    ownership = Optional.of(Ownership.unclaimed());
    writtenAt = Optional.empty();
    target.up().copied = true;
    assertThat(only(SetRunning.class).cluster()).isEqualTo(TARGET);
    target.copyDesires = "running";
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(TARGET));
  }

  @Test
  void no_site_becomes_active_and_nothing_is_stopped_while_vms_run_at_both() {
    ownership = Optional.of(Ownership.unclaimed());
    source.up();
    target.up().copied = true;
    assertThat(actions()).isEmpty();
  }

  @Test
  void no_site_becomes_active_while_the_other_would_start_the_vms_automatically() {
    ownership = Optional.of(Ownership.unclaimed());
    source.up();
    target.copied = true;
    target.vmRuns = true;
    assertThat(actions()).isEmpty();
  }

  @Test
  void the_running_site_becomes_active_if_the_other_awaits_release_after_an_outage() {
    ownership = Optional.of(Ownership.unclaimed());
    source.vmRuns = true;
    source.heldVms = Set.of("vm");
    target.up().copied = true;
    target.copyDesires = "running";
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(TARGET));
    Replication sound = replication;
    replication = replication(sourceReport());
    assertThat(actions()).as("the source may have data that the target lacks").isEmpty();
    replication = onTwoVolumes();
    assertThat(actions()).as("the VM of the source has its own disk").isEmpty();
    replication = sound;
    source.heldVms = Set.of("of-another-group");
    assertThat(actions()).as("its VM can be scheduled at any moment").isEmpty();
    source.heldVms = Set.of("vm");
    source.up();
    assertThat(actions()).as("a VM runs there, too").isEmpty();
  }

  /** The PVC refers to a different volume at each site, and both volumes are replicated. */
  private static Replication onTwoVolumes() {
    return new Replication(
        Stream.of(RESOURCE, "pvc-2")
            .map(r -> new GroupVolume("vm", "vm-disk", Optional.of(r), 0, ""))
            .toList(),
        Stream.of(sourceReport(), targetReport())
            .flatMap(report -> Stream.of(report, with(report, s -> s.recorded("pvc-2", 7, NOW))))
            .toList());
  }

  @Test
  void a_group_that_fails_validation_gets_no_owner_and_no_copy() {
    ownership = Optional.of(Ownership.unclaimed());
    placementCount = "1";
    replication = replication(sourceReport());
    source.up();
    assertThat(actions()).isEmpty();
    WriteStatus status = statuses().getFirst();
    assertThat(status.status().state()).isEqualTo("Failed");
    assertThat(status.status().vmCount()).isZero();
    assertThat(condition(status, "ValidationFailed"))
        .extracting(Condition::status, Condition::reason, Condition::message)
        .containsExactly(
            "True",
            "InvalidConfiguration",
            "PVC vm-disk for VM vm: Storage class linstor has placementCount=1, minimum"
                + " 2 required for geo-replication");
  }

  @Test
  void the_refusal_of_a_disk_on_other_storage_says_how_to_move_it() {
    ownership = Optional.of(Ownership.unclaimed());
    source.provisioner = "topolvm.io";
    replication = replication(sourceReport());
    source.up();

    assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
        .isEqualTo(
            "PVC vm-disk for VM vm: Storage class linstor has provisioner topolvm.io,"
                + " linstor.csi.linbit.com required for geo-replication. To fix this, move the disk"
                + " to a replicated storage class (see docs/guides/existing-vms.md)");
  }

  @Test
  void another_instances_group_is_taken_before_anything_is_done_and_only_then() {
    settled();
    ownership = Optional.of(AT_SOURCE.takenBy("them"));
    source.marked(AT_SOURCE.takenBy("them"));
    assertThat(actions()).isEmpty();
    target.vmRuns = true;
    assertThat(only(WriteOwnership.class).next().actsFor("us")).isTrue();
  }

  @Test
  void a_token_of_a_later_epoch_freezes_the_group() {
    settled();
    source.marked(AT_TARGET);
    target.vmRuns = true;
    assertThat(actions()).isEmpty();
    assertThat(condition(statuses().getFirst(), "Owned").reason()).isEqualTo("Frozen");
  }

  @Test
  void a_deleted_ownership_is_recreated_with_an_epoch_above_every_token() {
    settled();
    ownership = Optional.of(Ownership.unclaimed());
    Ownership next = only(WriteOwnership.class).next();
    assertThat(next.owner()).isEqualTo(new Owner.At(SOURCE));
    assertThat(next.fencingToken("prod", GROUP).isHigherThan(AT_SOURCE.fencingToken("prod", GROUP)))
        .isTrue();
    ownership = Optional.of(next);
    assertThat(observe().frozenBy()).isEmpty();
    assertThat(actions()).isNotEmpty();
  }

  @Test
  void a_deleted_ownership_is_recreated_although_no_member_is_valid_any_more() {
    settled();
    ownership = Optional.of(Ownership.unclaimed());
    source.claimGoes = true;
    assertThat(statuses()).extracting(write -> write.status().vmCount()).contains(0);
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(SOURCE));
  }

  @Test
  void the_last_active_site_is_selected_again_although_both_sites_run_vms() {
    ownership = Optional.of(Ownership.unclaimed());
    source.up().marked(CLOSED);
    target.up().marked(AT_TARGET).copied = true;
    assertThat(only(SetRunning.class).cluster())
        .as("the VMs that run there are not stopped")
        .isEqualTo(TARGET);
    target.copyDesires = "running";
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(TARGET));
    source.known = false;
    assertThat(actions()).as("what the silent one runs is not known").isEmpty();
  }

  @Test
  void a_group_stopped_for_a_failover_becomes_active_again_where_it_was_fenced() {
    ownership = Optional.of(Ownership.unclaimed());
    source.fenced(CLOSED);
    target.fenced(AT_SOURCE).copied = true;
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(SOURCE));
  }

  @Test
  void if_only_the_other_site_runs_the_vms_an_operator_decides_which_data_to_keep() {
    ownership = Optional.of(Ownership.unclaimed());
    source.up().marked(CLOSED);
    target.marked(AT_TARGET).copied = true;
    assertThat(actions()).isEmpty();
    assertThat(condition(statuses().getFirst(), "Owned").message())
        .contains(TARGET + " was the last active site, but VMs are running only on " + SOURCE);
    target.fencingToken = Optional.empty();
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(SOURCE));
    target.marked(AT_TARGET);
    source.down();
    assertThat(actions()).as("tokens on stopped VMs are only a hint").isEmpty();
    assertThat(condition(statuses().getFirst(), "Owned").message())
        .contains("the fences do not show", "{\"at\":\"cluster2\"");
    source.fenced(AT_TARGET);
    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(TARGET));
  }

  @Test
  void the_standby_site_does_not_become_active_because_only_its_vms_have_tokens() {
    settled();
    ownership = Optional.of(Ownership.unclaimed());
    source.down().fencingToken = Optional.empty();

    assertThat(only(WriteOwnership.class).next().owner()).isEqualTo(new Owner.At(SOURCE));
  }

  @Test
  void a_fence_that_is_newer_than_the_record_freezes_the_group_without_any_token() {
    source.up().fenced(CLOSED);

    assertThat(observe().frozenBy()).isPresent();
  }
}
