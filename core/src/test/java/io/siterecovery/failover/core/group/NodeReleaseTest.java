package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.power.NodeRelease;
import io.siterecovery.failover.core.ownership.Ownership;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A returned node of the source stays closed while a VM at the target uses one of its disks. */
class NodeReleaseTest extends GroupScene {

    private static final Map<String, Set<String>> ONCE_VM_IS_OFF = Map.of(RESOURCE, Set.of("vm"));

    @BeforeEach
    void moved() {
        ownership = Optional.of(AT_TARGET);
        target.up().marked(AT_TARGET);
        source.marked(AT_TARGET).fenced(AT_TARGET);
    }

    @Test
    void a_disk_is_released_once_its_vm_is_halted_and_fenced_and_gone() {
        assertThat(release()).isEqualTo(ONCE_VM_IS_OFF);
        source.vmRuns = true;
        assertThat(release()).as("virt-controller would start it").isEmpty();
        source.vmRuns = false;
        source.instanceRuns = true;
        assertThat(release()).as("it was told to stop, and still runs").isEmpty();
        source.instanceRuns = false;
        source.fencedBy = Optional.empty();
        assertThat(release()).as("a user could start it").isEmpty();
    }

    @Test
    void facts_of_an_unreachable_site_release_no_node() {
        source.known = false;
        assertThat(release()).isEmpty();
    }

    @Test
    void disks_of_others_are_not_released() {
        assertThat(NodeRelease.of(observe(), SOURCE, Set.of("pvc-of-others"))).isEmpty();
    }

    @Test
    void during_a_failover_the_vms_must_be_off_at_both_sites() {
        moving(FailoverStep.PROVING);
        source.marked(CLOSED);
        target.down().marked(CLOSED);
        assertThat(release()).isEqualTo(ONCE_VM_IS_OFF);
        source.vmRuns = true;
        assertThat(release()).isEmpty();
    }

    @Test
    void vms_may_run_at_the_active_site() {
        source.up().fencedBy = Optional.empty();
        target.down().marked(AT_SOURCE);
        ownership = Optional.of(AT_SOURCE);
        assertThat(release()).as("frozen: a VM carries a higher claim").isEmpty();
        source.marked(AT_SOURCE);
        assertThat(release()).isEqualTo(Map.of(RESOURCE, Set.of()));
        assertThat(NodeRelease.of(observe(), TARGET, Set.of(RESOURCE))).isEmpty();
    }

    @Test
    void nothing_is_released_while_no_site_is_known_to_hold_the_group() {
        ownership = Optional.of(Ownership.unclaimed());
        assertThat(release()).isEmpty();
        ownership = Optional.empty();
        assertThat(release()).isEmpty();
    }

    private Map<String, Set<String>> release() {
        return NodeRelease.of(observe(), SOURCE, Set.of(RESOURCE, "pvc-of-others"));
    }
}
