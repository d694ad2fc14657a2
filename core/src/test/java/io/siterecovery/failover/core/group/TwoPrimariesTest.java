package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TwoPrimariesTest extends GroupScene {

    TwoPrimariesTest() {
        settled();
        target.fenceHolds = Optional.of(false);
        replication =
                replication(
                        with(sourceReport(), s -> peer(s, TwoPrimariesTest::twice)),
                        targetReport());
    }

    @Test
    void two_primaries_that_only_a_late_hand_keeps_apart_are_told_before() {
        assertThat(ready())
                .startsWith("nothing prevents a planned failover")
                .contains(
                        "DRBD allows two primaries of vm-disk, and no admission policy on cluster2");
    }

    @Test
    void where_a_policy_refuses_the_start_there_is_nothing_to_tell() {
        target.fenceHolds = Optional.of(true);
        assertThat(ready()).doesNotContain("two primaries");
    }

    private String ready() {
        return String.valueOf(condition(statuses().getFirst(), "ReadyForFailover").message());
    }

    private static Peer twice(Peer p) {
        return new Peer(
                p.name(),
                p.nodeId(),
                p.connection(),
                p.role(),
                p.apInFlightBytes(),
                p.volumes(),
                "C",
                true,
                true,
                null);
    }
}
