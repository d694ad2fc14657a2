package io.siterecovery.failover.core.fit;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.HostNeeds;
import io.siterecovery.events.cluster.NodeFact;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EditObstaclesTest {

  @ParameterizedTest
  @CsvSource({
    "ready,    ready,    1,  8, ",
    "ready,    ready,    1,  32, CAPACITY",
    "ready,    ready,    32, 64, ",
    "cordoned, cordoned, 1,  8, ",
    "down,     down,     1,  8, ",
    "cordoned, cordoned, 1,  32, CAPACITY",
    "down,     down,     1,  32, CAPACITY",
    "ready,    cordoned, 8,  12, ",
    "ready,    cordoned, 1,  8,  CAPACITY"
  })
  void only_an_obstacle_that_the_previous_size_lacks_counts(
      String small,
      String large,
      long previousGib,
      long editedGib,
      Obstacle.@Nullable Cause cause) {
    Nodes nodes = Sites.nodes(Map.of("small", node(4, small), "large", node(16, large)));

    assertThat(
            StartCheck.addedByEdit(
                    nodes, Usage.UNREAD, Sites.vm("web", previousGib), Sites.vm("web", editedGib))
                .map(Obstacle::cause))
        .isEqualTo(Optional.ofNullable(cause));
  }

  @Test
  void a_selector_or_device_that_no_node_has_counts_unless_it_is_overridden() {
    Nodes nodes = Sites.nodes(Map.of("only", node(4, "cordoned")));
    Demand previous = Sites.vm("web", HostNeeds.NONE);
    for (Demand edited :
        List.of(
            Sites.vm("web", HostNeeds.NONE, "zone=a"),
            Sites.vm("web", new HostNeeds(null, null, Map.of("example.com/gpu", 1L))))) {
      assertThat(StartCheck.addedByEdit(nodes, Usage.UNREAD, previous, edited))
          .map(Obstacle::cause)
          .contains(Obstacle.Cause.REQUIREMENTS);
      assertThat(
              StartCheck.addedByEdit(
                  nodes, Usage.UNREAD, previous, edited.with(Optional.empty(), Demand.Ignored.ALL)))
          .isEmpty();
      assertThat(StartCheck.addedByEdit(Nodes.UNKNOWN, Usage.UNREAD, previous, edited)).isEmpty();
    }
  }

  private static NodeFact node(long gibibytes, String state) {
    boolean isUp = !state.equals("down");
    return new NodeFact(
        Sites.META,
        isUp,
        state.equals("cordoned"),
        isUp ? List.of() : List.of("node.kubernetes.io/unreachable:NoSchedule"),
        Map.of("kubevirt.io/schedulable", String.valueOf(isUp)),
        null,
        Sites.node(gibibytes).allocatable());
  }
}
