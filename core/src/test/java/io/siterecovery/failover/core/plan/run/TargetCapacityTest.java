package io.siterecovery.failover.core.plan.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.fit.Sites;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.TargetCapacity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TargetCapacityTest extends RunScene {

  /** A VM that may be suspended fills node a, and the database needs all of that node. */
  private static TargetCapacity capacity(long freeOnB) {
    Map<String, Long> large = Map.of("memory", 4 * Sites.GIB);
    return new TargetCapacity(
        Sites.nodes(Map.of("a", Sites.node(4), "b", Sites.node(freeOnB))),
        new Usage(
            Map.of("a", large),
            Map.of("ci/large", new Usage.Pod("a", large)),
            List.of("ci/large"),
            Map.of(),
            List.of()),
        List.of(List.of(Sites.vm("db-1", 4)), List.of(Sites.vm("web-1", 2))));
  }

  @Test
  void an_obstacle_that_appears_after_the_first_check_ends_the_run_before_anything_stops() {
    capacity = Optional.of(capacity(2));
    done.put(
        new RunEffect.CheckTarget(WEST),
        new TargetCapacity(
                Sites.nodes(Map.of("a", Sites.cordoned())), Usage.UNREAD, capacity(2).stages())
            .problems());
    startPlanned();

    assertThat(progress()).isEqualTo("Failed RolledBack: Skipped Skipped");
    assertThat(run.status().message())
        .contains("cannot start on west: shop/db-1, shop/web-1: node a is cordoned. Uncordon");
    assertThat(done).doesNotContainKey(new RunEffect.SuspendVms(WEST, List.of("ci/large")));
  }

  @Test
  void a_shortfall_refuses_a_planned_run_which_then_suspends_nothing() {
    capacity = Optional.of(capacity(0));

    startPlanned();

    assertThat(progress()).startsWith("Failed Refused");
    assertThat(run.status().message())
        .contains("cannot start on west: shop/web-1: no node has room for 2048 MiB of memory");
    assertThat(run.suspended()).isEmpty();
    assertThat(done).isEmpty();
  }

  @Test
  void an_emergency_waits_neither_for_the_check_nor_for_room() {
    capacity = Optional.empty();
    start("'type':'emergency'");
    assertThat(progress()).isEqualTo("Recovering: Running Pending");

    capacity = Optional.of(capacity(0));
    reconcile();

    assertThat(done).containsOnlyKeys(new RunEffect.SuspendVms(WEST, List.of("ci/large")));
    assertThat(run.status().warnings())
        .singleElement()
        .asString()
        .contains("shop/web-1: no node has room");
  }

  @Test
  void a_vm_that_cannot_be_suspended_ends_the_run_before_anything_stops() {
    capacity = Optional.of(capacity(2));
    done.put(
        new RunEffect.SuspendVms(WEST, List.of("ci/large")),
        List.of("VM ci/large may no longer be suspended"));

    startPlanned();

    assertThat(progress()).isEqualTo("Failed RolledBack: Skipped Skipped");
    assertThat(done).containsKey(new RunEffect.ResumeVms(WEST, List.of("ci/large")));
    assertThat(run.status().releasedAt()).isEqualTo(NOW);
  }
}
