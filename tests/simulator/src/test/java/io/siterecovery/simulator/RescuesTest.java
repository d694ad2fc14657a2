package io.siterecovery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Schedules that lose a site or one host for good, with other faults. All VMs that can run at the
 * other site must run there. No VM may run twice or with old data.
 */
@Tag("thorough")
class RescuesTest {

    private static final Set<Trouble> FAULTS = Trouble.ofRescues();

    @Test
    void all_runs_that_can_in_1000_schedules() {
        run(1_000);
    }

    @Test
    void all_faults_of_rescues_and_of_the_control_plane_in_300_schedules() {
        run(300, Trouble.mixed());
    }

    @Test
    void every_fault_in_100_schedules() {
        run(100, Trouble.all());
    }

    @Test
    @Tag("full")
    void every_fault_in_2000_schedules() {
        run(2_000, Trouble.all());
    }

    @Test
    @Tag("full")
    void all_runs_that_can_in_10000_schedules() {
        run(10_000);
    }

    @Test
    @Tag("full")
    void all_faults_of_rescues_and_of_the_control_plane_in_5000_schedules() {
        run(5_000, Trouble.mixed());
    }

    @Test
    void a_site_that_returns_before_the_control_plane_starts_nothing() {
        run(60, EnumSet.of(Trouble.RESCUES, Trouble.RETURNS));
    }

    @Test
    void a_member_of_another_namespace_keeps_no_group_down() {
        run(60, EnumSet.of(Trouble.RESCUES, Trouble.NAMESPACES));
    }

    @Test
    void a_group_tells_that_a_claim_of_it_is_being_deleted() {
        run(60, EnumSet.of(Trouble.RESCUES, Trouble.CLAIMS));
    }

    @Test
    void a_host_that_was_cut_off_before_neither_starts_old_data_nor_blocks_the_others() {
        run(60, EnumSet.of(Trouble.RESCUES, Trouble.CABLES, Trouble.HOSTS));
    }

    private static void run(int schedules) {
        run(schedules, FAULTS);
    }

    private static void run(int schedules, Set<Trouble> faults) {
        Tally tally = Workers.check(schedules, faults, "");
        // A schedule without any rescue would break no rule either.
        assertThat(tally.ended("Completed Completed")).isGreaterThan(schedules / 3);
    }
}
