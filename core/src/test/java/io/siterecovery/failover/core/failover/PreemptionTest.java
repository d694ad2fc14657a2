package io.siterecovery.failover.core.failover;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.model.FailoverSpecBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The source was lost just after a planned transfer, and took the target's quorum with it. */
class PreemptionTest extends PreflightScene {

  private final SampleReplica lostReplica = new SampleReplica(SOURCE, "n1", "n2");
  private final SampleReplica survivor = new SampleReplica(TARGET, "n2", "n1");
  private FailoverRequest holder = request();
  private FailoverState state = new StartingVms(accepted(), NOW);

  PreemptionTest() {
    ownership = AT_SOURCE.close(SOURCE, TARGET, OTHER, PAST).grant(TARGET);
    lostReplica.heardAt = NOW.minusSeconds(60);
    survivor.quorum = false;
    survivor.to("n1").down(CONNECTING);
    type = "emergency";
    force = true;
  }

  @Test
  void only_a_request_that_may_force_the_promotion_takes_over() {
    assertThat(yields()).isTrue();

    force = false;
    assertThat(yields()).isFalse();
  }

  @Test
  void a_failover_whose_vms_can_start_goes_on() {
    survivor.quorum = true;

    assertThat(yields()).isFalse();
  }

  @Test
  void a_failover_that_may_force_the_promotion_itself_goes_on() {
    holder = request();
    state = new StartingVms(ConfirmedEmergencyTest.confirmed(), NOW);

    assertThat(yields()).isFalse();
  }

  @Test
  void a_failover_that_waits_for_an_administrator_yields_to_a_confirmation() {
    survivor.quorum = true;
    state = new AwaitingOperator(accepted(), Map.of(), List.of("drbdadm primary --force"), NOW);
    assertThat(yields()).isTrue();
    force = false;
    assertThat(yields()).isFalse();

    force = true;
    state =
        new AwaitingOperator(ConfirmedEmergencyTest.confirmed(), Map.of(), List.of("command"), NOW);
    assertThat(yields()).isFalse();
  }

  @Test
  void at_another_step_only_a_held_failover_yields() {
    state = new Completed(accepted());
    assertThat(yields()).isFalse();

    holder =
        new FailoverRequest(
            "uid",
            "name",
            "origin",
            "name",
            NOW,
            FailoverSpecBuilder.builder(holder.spec()).hold(true).build());
    assertThat(yields()).isTrue();
  }

  private boolean yields() {
    replication = replication(lostReplica.report(), survivor.report());
    return Preemption.yields(holder, state, request(), group(_ -> true), NOW);
  }
}
