package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.Obstacle.Cause;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Preflight for VMs that could not start at the target. */
class ObstaclesTest extends PreflightScene {

  @Test
  void a_lasting_obstacle_refuses_at_once_and_a_temporary_one_at_the_deadline() {
    obstacles = List.of(new Obstacle("shop", "vm", Cause.CORDONED, "node n2 is cordoned"));
    assertRefused("NoFitNode", "vm: node n2 is cordoned", "uncordon a node");
    obstacles = List.of(new Obstacle("shop", "vm", Cause.NOT_READY, "node n2 is not ready"));
    assertWaitsThenRefused("NoFitNode");
  }

  @Test
  void a_partial_failover_leaves_the_vm_for_which_there_is_no_room() {
    source = both(Power.UP);
    target = both(Power.DOWN);
    obstacles = List.of(new Obstacle("shop", "vm-2", Cause.CAPACITY, "no node has room"));
    assertRefused("InsufficientCapacity", "leave vm-2 stopped");

    partial = "Allow";
    assertThat(evaluate(new Pending(NOW.plusSeconds(1))))
        .isInstanceOfSatisfying(
            Closing.class,
            closing ->
                assertThat(NotRecovered.describe(closing.accepted().notRecovered()))
                    .contains("vm-2", "cannot start on cluster2: no node has room"));
  }
}
