package io.siterecovery.failover.core.failover;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.model.ResourceJson;
import org.junit.jupiter.api.Test;

/** The source was lost just after a planned transfer, and took the target's quorum with it. */
class PreemptionTest extends PreflightScene {

  private final SampleReplica lostReplica = new SampleReplica(SOURCE, "n1", "n2");
  private final SampleReplica survivor = new SampleReplica(TARGET, "n2", "n1");
  private final ObjectNode spec = ResourceJson.mapper().createObjectNode();
  private String step = "StartingVMs";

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
    spec.put("failoverType", "emergency").put("force", true);

    assertThat(yields()).isFalse();
  }

  @Test
  void at_another_step_only_a_held_failover_yields() {
    step = "Granting";
    assertThat(yields()).isFalse();

    spec.put("hold", true);
    assertThat(yields()).isTrue();
  }

  private boolean yields() {
    replication = replication(lostReplica.report(), survivor.report());
    ObjectNode status = ResourceJson.mapper().createObjectNode().put("step", step);
    return Preemption.yields(spec, status, request(), group(_ -> true), NOW);
  }
}
