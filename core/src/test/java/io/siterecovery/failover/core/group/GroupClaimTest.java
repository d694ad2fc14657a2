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

import io.siterecovery.failover.core.group.GroupEffect.CreateOwnership;
import io.siterecovery.failover.core.group.GroupEffect.UpdateCopy;
import io.siterecovery.failover.core.group.GroupEffect.WriteOwnership;
import io.siterecovery.failover.core.group.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.Replication;
import io.siterecovery.failover.core.proof.Replication.GroupVolume;
import io.siterecovery.model.Condition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupClaimTest extends GroupScene {

    @Test
    void one_group_too_many_is_not_claimed_and_says_so_and_one_that_is_held_stays() {
        standing =
                new DeploymentRestrictions(
                        Optional.empty(),
                        Optional.of("the deployment may have 3 groups and has 3"));
        source.up().copied = true;
        target.copied = true;
        List<GroupEffect> held = actions();
        standing = DeploymentRestrictions.GOOD;
        assertThat(held).isEqualTo(actions());
        standing =
                new DeploymentRestrictions(
                        Optional.empty(),
                        Optional.of("the deployment may have 3 groups and has 3"));
        ownership = Optional.of(Ownership.unclaimed());
        assertThat(actions()).noneMatch(WriteOwnership.class::isInstance);
        assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
                .contains("may have 3 groups and has 3");
        standing = DeploymentRestrictions.GOOD;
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
    void is_claimed_where_its_vms_run_once_both_sites_have_answered() {
        ownership = Optional.of(Ownership.unclaimed());
        source.up();
        target.copied = true;
        WriteOwnership write = only(WriteOwnership.class);
        assertThat(write.next().holder()).isEqualTo(new Holder.At(SOURCE));
        assertThat(write.next().actsFor("us")).isTrue();

        target.known = false;
        assertThat(actions()).isEmpty();
    }

    @Test
    void a_name_that_no_vm_has_is_told_and_keeps_the_others_from_nothing() {
        ownership = Optional.of(Ownership.unclaimed());
        source.up().mistyped = true;
        target.mistyped = true;
        target.copied = true;
        assertThat(only(WriteOwnership.class).next().holder()).isEqualTo(new Holder.At(SOURCE));
        assertThat(condition(statuses().getFirst(), "ValidationFailed").message())
                .isEqualTo("VM vn does not exist on cluster1");
        source.placementCount = "1";
        assertThat(actions()).as("the disk decides, not its class").hasSize(1);
        replication = replication(sourceReport());
        assertThat(actions()).isEmpty();
    }

    @Test
    void the_first_claim_does_not_stop_vms_started_at_the_copys_site() {
        ownership = Optional.of(Ownership.unclaimed());
        writtenAt = Optional.empty();
        target.up().copied = true;
        assertThat(only(UpdateCopy.class).spec().desiredState()).isEqualTo("running");
        target.copyDesires = "running";
        assertThat(only(WriteOwnership.class).next().holder()).isEqualTo(new Holder.At(TARGET));
    }

    @Test
    void is_not_claimed_while_vms_run_on_both_sites_and_nothing_is_stopped() {
        ownership = Optional.of(Ownership.unclaimed());
        source.up();
        target.up().copied = true;
        assertThat(actions()).isEmpty();
    }

    @Test
    void is_not_claimed_while_the_other_site_would_start_it_by_itself() {
        ownership = Optional.of(Ownership.unclaimed());
        source.up();
        target.copied = true;
        target.vmRuns = true;
        assertThat(actions()).isEmpty();
    }

    @Test
    void is_claimed_where_it_runs_if_the_other_site_waits_for_a_release_since_its_loss() {
        ownership = Optional.of(Ownership.unclaimed());
        source.vmRuns = true;
        source.unreleasedNodes = Set.of("n1");
        target.up().copied = true;
        target.copyDesires = "running";
        assertThat(only(WriteOwnership.class).next().holder()).isEqualTo(new Holder.At(TARGET));
        Replication sound = replication;
        replication = replication(sourceReport());
        assertThat(actions()).as("the source may have data that the target lacks").isEmpty();
        replication = onTwoVolumes();
        assertThat(actions()).as("the VM of the source has its own disk").isEmpty();
        replication = sound;
        source.unreleasedNodes = Set.of("n9");
        assertThat(actions()).as("the closed node has no disk of the group").isEmpty();
        source.unreleasedNodes = Set.of("n1");
        source.up();
        assertThat(actions()).as("a VM runs there, too").isEmpty();
    }

    /** The claim leads to another volume at each site, and both volumes are replicated. */
    private static Replication onTwoVolumes() {
        return new Replication(
                Stream.of(RESOURCE, "pvc-2")
                        .map(r -> new GroupVolume("vm", "vm-disk", Optional.of(r), 0, ""))
                        .toList(),
                Stream.of(sourceReport(), targetReport())
                        .flatMap(
                                report ->
                                        Stream.of(
                                                report,
                                                with(report, s -> s.recorded("pvc-2", 7, NOW))))
                        .toList());
    }

    @Test
    void a_group_that_fails_validation_is_neither_claimed_nor_copied() {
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
    void another_instances_group_is_taken_before_anything_is_done_and_only_then() {
        settled();
        ownership = Optional.of(AT_SOURCE.takenBy("them"));
        source.marked(AT_SOURCE.takenBy("them"));
        assertThat(actions()).isEmpty();
        target.vmRuns = true;
        assertThat(only(WriteOwnership.class).next().actsFor("us")).isTrue();
    }

    @Test
    void a_claim_of_a_later_epoch_freezes_the_group() {
        settled();
        source.marked(AT_TARGET);
        target.vmRuns = true;
        assertThat(actions()).isEmpty();
        assertThat(condition(statuses().getFirst(), "Owned").reason()).isEqualTo("Frozen");
    }

    @Test
    void an_ownership_that_was_deleted_is_made_again_above_every_claim() {
        settled();
        ownership = Optional.of(Ownership.unclaimed());
        Ownership next = only(WriteOwnership.class).next();
        assertThat(next.holder()).isEqualTo(new Holder.At(SOURCE));
        assertThat(next.claim("prod", GROUP).isHigherThan(AT_SOURCE.claim("prod", GROUP))).isTrue();
        ownership = Optional.of(next);
        assertThat(GroupPolicy.frozenBy(observe())).isEmpty();
        assertThat(actions()).isNotEmpty();
    }

    @Test
    void the_last_holder_is_claimed_again_although_both_sites_run_vms() {
        ownership = Optional.of(Ownership.unclaimed());
        source.up().marked(CLOSED);
        target.up().marked(AT_TARGET).copied = true;
        assertThat(only(UpdateCopy.class).spec().desiredState())
                .as("what runs there is not stopped because nobody has shown the wish yet")
                .isEqualTo("running");
        target.copyDesires = "running";
        assertThat(only(WriteOwnership.class).next().holder()).isEqualTo(new Holder.At(TARGET));
        source.known = false;
        assertThat(actions()).as("what the silent one runs is not known").isEmpty();
    }

    @Test
    void a_group_that_was_stopped_for_a_move_is_held_again_where_it_was_closed() {
        ownership = Optional.of(Ownership.unclaimed());
        source.marked(CLOSED);
        target.marked(AT_SOURCE).copied = true;
        assertThat(only(WriteOwnership.class).next().holder()).isEqualTo(new Holder.At(SOURCE));
    }

    @Test
    void where_only_the_other_site_runs_it_a_human_settles_whose_data_count() {
        ownership = Optional.of(Ownership.unclaimed());
        source.up().marked(CLOSED);
        target.marked(AT_TARGET).copied = true;
        assertThat(actions()).isEmpty();
        assertThat(condition(statuses().getFirst(), "Owned").message())
                .contains(TARGET + " held it last, and VMs run on " + SOURCE + " alone");
        target.claim = Optional.empty();
        assertThat(only(WriteOwnership.class).next().holder()).isEqualTo(new Holder.At(SOURCE));
        target.marked(AT_TARGET);
        source.down();
        assertThat(only(WriteOwnership.class).next().holder()).isEqualTo(new Holder.At(TARGET));
    }
}
