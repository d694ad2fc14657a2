package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataAgeTest {

    @Test
    void a_replica_that_got_all_writes_of_a_busy_disk_is_not_older_after_its_agent_restarts() {
        SampleReplica primary = new SampleReplica(SOURCE, "s1", "n2", "n3");
        SampleReplica restarted = new SampleReplica(TARGET, "n2", "s1");
        SampleReplica other = new SampleReplica(TARGET, "n3", "s1");
        primary.to("n2").writesInFlight = true;
        primary.to("n2").lastInSync = NOW.minusSeconds(600);
        restarted.to("s1").down(CONNECTING);
        other.to("s1").down(CONNECTING).lastInSync = NOW;
        var sources = List.of(primary.report());

        assertThat(
                        new DataAge(sources, () -> sources, NOW)
                                .isOlder(restarted.report(), other.report()))
                .isFalse();
    }

    @Test
    void neither_replica_is_older_if_two_source_nodes_disagree() {
        SampleReplica primary = new SampleReplica(SOURCE, "s1", "n2", "n3");
        SampleReplica secondary = new SampleReplica(SOURCE, "s2", "n2", "n3");
        var two = new SampleReplica(TARGET, "n2").report();
        var three = new SampleReplica(TARGET, "n3").report();
        primary.role = Role.PRIMARY;
        primary.to("n2").down(CONNECTING);
        secondary.to("n3").down(CONNECTING);
        var first = List.of(primary.report());
        var all = List.of(primary.report(), secondary.report());
        assertThat(new DataAge(first, () -> first, NOW).isOlder(two, three)).isTrue();

        DataAge both = new DataAge(all, () -> all, NOW);
        assertThat(both.isOlder(two, three)).isFalse();
        assertThat(both.isOlder(three, two)).isFalse();
        assertThat(new DataAge(first, () -> all, NOW).isOlder(two, three))
                .as("another disk of the VM disagrees")
                .isFalse();
    }
}
