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
