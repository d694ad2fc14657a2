package io.siterecovery.failover.failovers;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.failover.Observation.Fence;
import org.junit.jupiter.api.Test;

class FailoverMemoryTest {

  private final FailoverMemory memory = new FailoverMemory();

  @Test
  void a_new_fence_is_tried_again_until_it_refuses() {
    assertThat(memory.nextFenceCheck(NOW)).as("nothing was tried").isEmpty();
    memory.fenceTried(Fence.UNTRIED, NOW);
    assertThat(memory.nextFenceCheck(NOW)).isPresent();
    memory.fenceTried(Fence.HOLDS, NOW.plusSeconds(1));
    assertThat(memory.fence).isEqualTo(Fence.HOLDS);
    assertThat(memory.nextFenceCheck(NOW)).isEmpty();
  }

  @Test
  void a_fence_that_refuses_nothing_for_seconds_is_not_waited_for() {
    memory.fenceTried(Fence.UNTRIED, NOW);
    memory.fenceTried(Fence.UNTRIED, NOW.plusSeconds(4));
    assertThat(memory.fence).isEqualTo(Fence.UNTRIED);
    memory.fenceTried(Fence.UNTRIED, NOW.plusSeconds(6));
    assertThat(memory.fence).isEqualTo(Fence.NOT_ENFORCED);
  }

  @Test
  void the_next_step_counts_anew() {
    memory.enter(FailoverStep.CLOSING);
    memory.fenceTried(Fence.UNTRIED, NOW);
    memory.enter(FailoverStep.STOPPING_VMS);
    assertThat(memory.nextFenceCheck(NOW)).isEmpty();
  }
}
