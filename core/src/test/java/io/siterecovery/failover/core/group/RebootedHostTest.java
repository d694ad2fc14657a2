package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.role;
import static io.siterecovery.failover.core.Fixtures.silent;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.power.Sides;
import org.junit.jupiter.api.Test;

/** KubeVirt shows a guest as running on a node whose agent is silent. */
class RebootedHostTest extends GroupScene {

  RebootedHostTest() {
    settled();
    source.host = sourceReport().node();
  }

  @Test
  void the_guest_runs_if_a_peer_sees_its_node_as_primary() {
    assertThat(powerIfPeerSees(Role.PRIMARY)).isEqualTo(Power.UP);
  }

  @Test
  void a_failover_does_not_count_it_if_the_node_has_none_of_its_disks_open() {
    assertThat(powerIfPeerSees(Role.SECONDARY)).isEqualTo(Power.UNKNOWN);
  }

  @Test
  void nor_if_no_peer_sees_the_node() {
    replication = replication(silent(with(sourceReport(), state -> role(state, Role.PRIMARY))));

    assertThat(power()).isEqualTo(Power.UNKNOWN);
  }

  @Test
  void an_agent_that_is_back_confirms_the_guest_only_if_it_has_a_disk_open() {
    replication = replication(sourceReport());
    assertThat(power()).isEqualTo(Power.UNKNOWN);

    replication = replication(with(sourceReport(), state -> role(state, Role.PRIMARY)));
    assertThat(power()).isEqualTo(Power.UP);
  }

  private Power powerIfPeerSees(Role role) {
    replication =
        replication(
            silent(sourceReport()),
            with(
                targetReport(),
                state -> peer(state, node -> peer(node, ConnectionState.CONNECTED, role, 0L))));
    return power();
  }

  private Power power() {
    GroupObservation observed = observe();
    return new Sides(observed).of(observed.site(SOURCE).orElseThrow()).vms().getFirst().power();
  }
}
