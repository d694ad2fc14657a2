package io.siterecovery.failover.core.loss;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Layout;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.model.FailoverStatus.LossCaveat;
import org.junit.jupiter.api.Test;

class LossCaveatsTest {

  private final Layout disk = new Layout("a1 b1 b2");

  @Test
  void connected_replicas_need_no_caveat() {
    disk.powerOff(NOW.minusSeconds(20));

    assertThat(estimate(Rule.F).caveats()).isEmpty();
  }

  @Test
  void a_replica_that_is_cut_off_and_not_known_to_be_older_is_named() {
    disk.powerOff(NOW.minusSeconds(20)).apart.add("b2");

    assertThat(estimate(Rule.F).caveats())
        .extracting(LossCaveat::reason)
        .containsExactly("ReplicaMayBeOlder");

    disk.heartbeats.put("b2", new Heartbeat.Missing());
    assertThat(estimate(Rule.F).caveats().getFirst().message()).contains("newer data: b2.");
  }

  @Test
  void a_verified_target_has_no_older_replica() {
    disk.apart.add("b2");

    assertThat(estimate(Rule.P).caveats()).isEmpty();
  }

  @Test
  void a_planned_failover_loses_nothing_but_names_an_earlier_crash_of_its_source() {
    disk.crashedBefore = NOW.minusSeconds(3600);

    assertThat(estimate(Rule.P).outcome()).isEqualTo(LossEstimate.Outcome.NO_LOSS);
    assertThat(estimate(Rule.P).caveats())
        .singleElement()
        .satisfies(caveat -> {
          assertThat(caveat.reason()).isEqualTo("EarlierCrash");
          assertThat(caveat.message()).contains("a1 crashed before");
        });
    assertThat(LossCaveats.ofCrashes(disk.replication(), TARGET)).isEmpty();
  }

  private LossEstimate estimate(Rule rule) {
    return LossEstimate.of(rule, disk.replication(), SOURCE, TARGET, NOW);
  }
}
