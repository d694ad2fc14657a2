package io.siterecovery.simulator;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Schedules with faults that change the protected objects or the control plane's records of them.
 */
@Tag("thorough")
class RareTroublesTest {

    private static final int SCHEDULES = 50;

    /** The holder of a group is recovered from the claims on its VMs. */
    @Test
    void no_group_runs_twice_or_stays_dark_for_want_of_its_record() {
        holds(Trouble.RECORDS);
    }

    @Test
    void nor_while_vms_leave_their_groups_and_come_back() {
        holds(Trouble.MEMBERS);
    }

    private static void holds(Trouble trouble) {
        Set<Trouble> faults =
                EnumSet.of(
                        trouble,
                        Trouble.ORDERS,
                        Trouble.SITES,
                        Trouble.EMERGENCIES,
                        Trouble.CRASHES,
                        Trouble.PAUSES,
                        Trouble.CALLS);
        Workers.check(SCHEDULES, faults, "");
    }
}
