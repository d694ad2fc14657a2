package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.group.power.BootRelease;
import io.siterecovery.model.ApiGroups;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The VM runs at the standby site when it is added. Its namesake at the active site is fenced. */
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
        source.claim = Optional.empty();
        target.marked(AT_SOURCE);
        assertThat(pending().vms()).isEmpty();
        target.fenced(AT_SOURCE).claim = Optional.empty();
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
        standing = standing.with(ExcessMembers.NONE, pending());

        assertThat(BootRelease.of(observe(), TARGET, Set.of("vm"), false).held()).isEmpty();
        assertThat(observe().desiredMembers()).isEmpty();
    }

    private PendingMembers pending() {
        return PendingMembers.of(
                observe().sites(), ownership.orElseThrow(), AT_SOURCE.fencingToken("prod", GROUP));
    }
}
