package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Seeds that found a bug, each named after that bug. {@link SimulationTest} and {@link RescuesTest}
 * run the first seeds, so they are not repeated here. A change of the model changes the schedule of
 * a seed. For this reason each of these bugs also has a row in a unit test.
 */
@Tag("thorough")
class SimulationSeedsTest {

    @Test
    void a_deleted_object_that_a_late_answer_shows_is_not_written_for_ever() {
        holds(1316);
        holds(1506);
    }

    @Test
    void a_vm_that_was_scheduled_onto_a_dead_node_does_not_start_when_the_node_returns() {
        holds(9104245, FaultKind.usual());
    }

    @Test
    void a_copy_whose_deletion_was_missed_is_made_again() {
        holds(29844, FaultKind.usual());
    }

    @Test
    void a_group_is_not_claimed_while_the_other_site_is_off_for_a_moment_only() {
        holds(2385);
    }

    @Test
    void a_vm_that_was_just_stopped_at_the_target_does_not_complete_a_move() {
        holds(3421, FaultKind.usual());
    }

    @Test
    void the_data_loss_of_a_move_is_stored_before_the_grant() {
        holds(6824, FaultKind.usual());
    }

    @Test
    void a_group_that_is_first_claimed_where_it_was_started_late_is_not_stopped_there() {
        holds(8442);
    }

    @Test
    void the_lock_of_what_ended_while_the_quorum_cluster_was_silent_refuses_no_emergency() {
        holds(10095, FaultKind.usual());
    }

    @Test
    void vms_of_a_dead_host_are_saved_although_the_api_of_their_site_shows_them_for_ever() {
        holds(3, Set.of(FaultKind.RESCUES, FaultKind.HALF));
    }

    @Test
    void the_last_word_of_a_dead_host_does_not_prove_that_nothing_is_lost() {
        holds(6875, FaultKind.ofRescues());
    }

    @Test
    void agents_of_a_site_that_speaks_again_before_its_api_are_heard() {
        holds(5074, FaultKind.ofRescues());
    }

    @Test
    void a_fence_that_does_not_act_yet_is_tried_again() {
        holds(6064, FaultKind.ofRescues());
        holds(7305, FaultKind.ofRescues());
    }

    @Test
    void a_disk_that_the_lost_site_never_reported_regains_its_quorum() {
        holds(1001374, FaultKind.ofRescues());
    }

    @Test
    void an_incomplete_disk_does_not_rely_on_a_peer_that_has_just_failed() {
        holds(2000236, FaultKind.ofRescues());
    }

    @Test
    void a_returned_site_does_not_start_a_member_that_was_created_again_unseen() {
        holds(2001738, FaultKind.ofRescues());
    }

    @Test
    void a_failover_names_the_closed_node_that_it_waits_for() {
        holds(3000316, FaultKind.ofRescues());
    }

    @Test
    void new_disks_that_are_reported_just_after_the_start_are_too_late() {
        holds(4000243, FaultKind.ofRescues());
    }

    @Test
    void people_are_told_to_type_where_kubevirt_has_put_the_vm() {
        holds(6231, FaultKind.ofRescues());
        holds(8426, FaultKind.ofRescues());
    }

    @Test
    void a_dead_host_that_never_told_of_a_new_disk_does_not_keep_its_vm_down() {
        holds(5770, FaultKind.ofRescues());
        holds(6258, FaultKind.ofRescues());
        holds(8309, FaultKind.ofRescues());
    }

    @Test
    void a_late_write_does_not_open_the_fence_of_a_site_that_was_silent_at_close() {
        holds(14020, FaultKind.usual());
    }

    @Test
    void a_replica_that_still_resyncs_does_not_keep_a_vm_down_beside_a_complete_one() {
        holds(16942, FaultKind.ofRescues());
    }

    @Test
    void a_claim_that_a_lost_site_made_again_is_known_by_its_copy_or_not_started() {
        holds(20338, FaultKind.ofRescues());
        holds(28723, FaultKind.ofRescues());
    }

    @Test
    void a_vm_that_is_fenced_in_a_moment_is_not_left_behind_while_people_type() {
        holds(25735, FaultKind.ofRescues());
    }

    @Test
    void a_host_that_is_known_to_be_lost_only_after_the_stop_began_is_not_waited_for() {
        holds(4400, FaultKind.ofRescues());
    }

    @Test
    void people_are_told_what_to_type_although_a_host_of_the_lost_site_speaks() {
        holds(4480, FaultKind.ofRescues());
        holds(4546, FaultKind.ofRescues());
    }

    @Test
    void a_group_that_no_site_held_does_not_keep_the_nodes_of_a_returned_site_closed() {
        Set<FaultKind> faults =
                Set.of(FaultKind.RESCUES, FaultKind.RETURNS, FaultKind.HALF, FaultKind.HOSTS);
        holds(720019, faults);
        holds(720046, faults);
    }

    @Test
    void a_vm_that_got_its_claim_right_before_a_taint_goes_could_not_be_known() {
        holds(26888, FaultKind.usual());
    }

    @Test
    void a_vm_that_left_its_group_after_an_emergency_is_halted_at_the_site_that_returns() {
        holds(270, FaultKind.aroundRescues());
    }

    @Test
    void disks_are_still_copied_while_the_object_of_their_group_is_invalid() {
        holds(187, FaultKind.aroundRescues());
    }

    @Test
    void a_mistyped_name_does_not_keep_the_nodes_of_a_returned_site_closed() {
        holds(230, FaultKind.aroundRescues());
    }

    @Test
    void an_emergency_does_not_wait_for_a_vm_that_joins_after_grant() {
        holds(367, FaultKind.aroundRescues());
    }

    @Test
    void a_vm_is_saved_although_its_claim_was_made_again_and_then_deleted() {
        holds(886, FaultKind.aroundRescues());
    }

    @Test
    void a_replica_that_missed_the_failover_does_not_open_the_nodes_of_a_returned_site() {
        holds(40007, FaultKind.mixed());
        holds(40248, FaultKind.mixed());
    }

    @Test
    void a_late_copy_of_a_former_claim_does_not_start_the_former_disk() {
        holds(42355, FaultKind.mixed());
    }

    @Test
    void a_new_claim_is_copied_although_it_is_being_deleted() {
        holds(42102, FaultKind.mixed());
    }

    @Test
    void a_host_that_was_cut_off_does_not_keep_the_others_from_starting_a_vm() {
        holds(42515, FaultKind.mixed());
        holds(42809, FaultKind.mixed());
    }

    @Test
    void writes_that_only_a_dead_host_had_are_not_reported_as_saved() {
        holds(
                71785,
                FaultKind.parse(
                        "rescues,hosts,modules,consistent,names,copies,disks,edits,half,calls,outages,"
                                + "watches,topics,broker,crashes,pauses,clocks,replication,nodes,agents,stubborn"));
    }

    @Test
    void a_vm_that_lost_its_annotations_during_an_emergency_is_named() {
        holds(62057, FaultKind.usual());
    }

    @Test
    void a_group_that_is_defined_at_the_other_site_does_not_stop_its_running_vms() {
        holds(63250, FaultKind.usual());
        holds(67366, FaultKind.usual());
    }

    @Test
    void writes_that_only_an_inconsistent_replica_got_are_not_reported_as_saved() {
        holds(71476, FaultKind.usual());
    }

    @Test
    void a_returned_site_starts_no_vm_whose_move_drbd_does_not_show() {
        holds(263, FaultKind.mixed());
        holds(300, FaultKind.mixed());
    }

    @Test
    void all_disks_of_a_vm_are_promoted_on_one_node() {
        holds(251, FaultKind.mixed());
    }

    @Test
    void marked_blocks_are_cleared_between_consistent_disks_and_beside_a_verification() {
        holds(215, FaultKind.mixed());
        holds(9, FaultKind.all());
    }

    @Test
    void a_consistent_disk_does_not_rely_on_a_peer_that_may_be_dead() {
        holds(1002290, FaultKind.ofRescues());
    }

    @Test
    void the_only_replica_of_the_surviving_site_is_released_after_a_reboot() {
        holds(1001682, FaultKind.ofRescues());
    }

    @Test
    void a_fact_that_a_paused_instance_wrote_last_survives_compaction() {
        holds(29, FaultKind.all());
        holds(38, FaultKind.all());
    }

    @Test
    void a_deleted_group_takes_its_copies_at_the_standby_site_with_it() {
        holds(5001221, FaultKind.usual());
    }

    @Test
    void a_disk_that_caught_up_with_a_peer_is_not_discarded_on_an_earlier_approval() {
        holds(5001676, Set.of(FaultKind.REQUESTS));
    }

    @Test
    void a_majority_does_not_replace_a_confirmation_after_the_source_was_promoted_by_force() {
        holds(5002183, FaultKind.usual());
        holds(5002328, FaultKind.usual());
    }

    @Test
    void an_isolated_site_that_was_confirmed_off_restarts_its_vms() {
        holds(5002539, FaultKind.usual());
        holds(5002895, FaultKind.usual());
    }

    @Test
    void vms_start_on_a_node_that_reboots_twice_in_a_row() {
        holds(5004669, FaultKind.usual());
    }

    @Test
    void a_repeated_failover_does_not_wait_again_for_a_vm_that_still_cannot_start() {
        holds(5004018, FaultKind.mixed());
    }

    @Test
    void a_vm_waits_for_one_that_boots_although_a_stopped_replica_is_standalone() {
        holds(5003602, FaultKind.mixed());
    }

    @Test
    void a_node_is_released_after_a_group_that_ran_at_both_sites_is_stopped_there() {
        holds(5000442, FaultKind.mixed());
    }

    @Test
    void a_source_that_was_overwritten_after_a_forced_promotion_is_not_reported_as_no_loss() {
        holds(6000643, FaultKind.usual());
    }

    @Test
    void of_two_disconnected_replicas_the_one_that_lacks_fewer_blocks_is_promoted() {
        holds(6003601, FaultKind.mixed());
        holds(6004052, FaultKind.mixed());
    }

    @Test
    void a_vm_that_was_not_recovered_is_released_at_its_old_site_when_its_group_is_deleted() {
        holds(6000394, FaultKind.usual());
    }

    @Test
    void the_administrator_does_not_discard_a_disk_that_a_vm_still_writes_to() {
        holds(6000461, FaultKind.usual());
    }

    @Test
    void no_second_replica_is_promoted_while_the_agent_of_the_first_restarts() {
        holds(7000419, FaultKind.mixed());
        holds(7001147, FaultKind.mixed());
    }

    @Test
    void a_newer_replica_is_awaited_while_only_its_agent_is_down() {
        holds(9102464, FaultKind.mixed());
    }

    @Test
    void an_isolated_replica_does_not_block_one_that_still_reaches_the_source() {
        holds(9101824, FaultKind.mixed());
    }

    @Test
    void a_failover_outlasts_the_startup_taint_of_a_surviving_node() {
        holds(7000455, FaultKind.mixed());
        holds(7001019, FaultKind.mixed());
    }

    @Test
    void an_instance_that_takes_over_after_a_failover_does_not_stop_its_vms() {
        holds(9001071, FaultKind.usual());
    }

    @Test
    void a_copy_that_is_created_while_its_vm_leaves_the_group_stays_fenced() {
        holds(9204794, FaultKind.mixed());
    }

    @Test
    void an_instance_that_was_paused_during_a_failover_does_not_demote_the_new_primary() {
        holds(9201147, FaultKind.usual());
    }

    @Test
    void a_link_that_fails_just_after_a_vm_has_stopped_loses_no_write() {
        holds(9401355, FaultKind.usual());
    }

    @Test
    void the_start_up_taint_covers_a_group_whose_site_was_lost_just_after_its_first_sync() {
        holds(9404807, FaultKind.mixed());
        holds(9300081, FaultKind.mixed());
    }

    @Test
    void a_removed_vm_that_never_got_a_token_is_halted_when_its_site_returns() {
        holds(9502830, FaultKind.mixed());
    }

    @Test
    void a_delayed_stop_has_no_effect_after_a_rollback() {
        holds(9204997);
    }

    @Test
    void a_rollback_keeps_a_start_that_a_user_requested_during_the_failover() {
        holds(9201863);
    }

    @Test
    void only_one_of_two_disconnected_nodes_is_promoted_for_a_vm() {
        holds(9201723, FaultKind.mixed());
        holds(9201070, FaultKind.mixed());
        holds(9204291, FaultKind.mixed());
    }

    @Test
    void a_quorum_that_is_lost_after_the_transfer_is_regained() {
        holds(9204975, FaultKind.mixed());
    }

    private static void holds(long seed) {
        holds(seed, FaultKind.aroundPlannedOnes());
    }

    private static void holds(long seed, Set<FaultKind> faults) {
        List<Outcome> outcomes = new ArrayList<>();
        Workers.ALL.run(
                List.<Job>of(new Job.Seeded(seed, faults, "", false)).iterator(),
                (_, outcome) -> outcomes.add(outcome));
        assertThat(outcomes).hasSize(1);
        assertThat(outcomes.getFirst().violation()).isEmpty();
    }
}
