package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.failover.AcceptedFailover.Kind;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership.DesiredPower;
import io.siterecovery.failover.core.replication.NodeState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** n2 has rebooted and keeps its start-up taint, because n3 does not connect. */
class HeldDisksTest extends FailoverScene {
  private final SampleReplica n2 = new SampleReplica(TARGET, "n2");
  private final SampleReplica n3 = new SampleReplica(TARGET, "n3", "n2");
  private NodeState state = NodeState.NOT_READY;

  HeldDisksTest() {
    n3.heardAt = NOW.minusSeconds(60);
    world.target =
        new Side(true, side(Power.DOWN).vms(), DesiredPower.RUNNING, false, Set.of("n2"));
  }

  @Test
  void only_a_forced_failover_releases_the_disk() {
    assertThat(releases(SOURCE, Kind.CONFIRMED_EMERGENCY))
        .containsExactly(
            new Effect.ReleaseDisks(TARGET, "n2", Set.of(n2.report().state().resource())));
    assertThat(releases(SOURCE, Kind.EMERGENCY)).isEmpty();
  }

  @Test
  void a_node_that_may_run_or_has_run_the_vm_is_waited_for() {
    state = NodeState.READY;
    assertThat(releases(SOURCE, Kind.CONFIRMED_EMERGENCY)).isEmpty();

    state = NodeState.NOT_READY;
    n3.role = Role.PRIMARY;
    assertThat(releases(SOURCE, Kind.CONFIRMED_EMERGENCY)).isEmpty();
  }

  @Test
  void a_retry_needs_a_node_that_was_connected_until_it_died() {
    assertThat(releases(TARGET, Kind.CONFIRMED_EMERGENCY)).isNotEmpty();

    n3.to("n2").down(ConnectionState.CONNECTING);
    assertThat(releases(TARGET, Kind.CONFIRMED_EMERGENCY)).isEmpty();
  }

  @Test
  void a_node_that_is_only_cut_off_is_passed_over_if_it_has_written_nothing() {
    state = NodeState.READY;
    n3.heardAt = NOW;
    SampleReplica.Link link = n3.to("n2").down(ConnectionState.CONNECTING);
    assertThat(releases(SOURCE, Kind.CONFIRMED_EMERGENCY))
        .as("its generation is unknown")
        .isEmpty();

    link.generation = SampleReplica.WROTE_ALONE;
    assertThat(releases(SOURCE, Kind.CONFIRMED_EMERGENCY)).isEmpty();

    link.generation = SampleReplica.WROTE_NOTHING;
    assertThat(releases(SOURCE, Kind.CONFIRMED_EMERGENCY)).hasSize(1);
  }

  private List<Effect> releases(ClusterId from, Kind kind) {
    world.replication = replication(n2.report(), n3.report()).withNodes(Map.of("n3", state));
    AcceptedFailover failover =
        new AcceptedFailover(
            "uid",
            "f",
            "quorum/dr-prod",
            "f",
            GROUP,
            from,
            TARGET,
            kind,
            true,
            NOW,
            accepted().limits());
    return new HeldDisks(failover, world.observe()).releases();
  }
}
