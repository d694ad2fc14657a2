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
        replication(with(sourceReport(), s -> peer(s, TwoPrimariesTest::twice)), targetReport());
  }

  @Test
  void warns_of_two_primaries_without_an_admission_policy() {
    assertThat(ready())
        .startsWith("ready for a planned failover")
        .contains("DRBD allows two primaries for vm-disk, and cluster2 has no admission policy");
  }

  @Test
  void where_a_policy_refuses_the_start_there_is_nothing_to_report() {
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
