package io.siterecovery.simulator;

import static io.siterecovery.simulator.world.World.EAST;
import static io.siterecovery.simulator.world.World.QUORUM;
import static io.siterecovery.simulator.world.World.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.oracle.Excuse;
import io.siterecovery.simulator.world.Agent;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.Stored;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A site is cut off, and its VM fails over without a confirmation, because the target has the
 * quorum. The link then returns to an RWX disk, which accepts a second Primary.
 */
class ReturningLinkTest extends ScriptedScene {

  /** Which site's pod is still waiting to open the disk when the link returns. */
  enum Waiting {
    /** The VM has restarted during the outage, which the control plane could not see. */
    AT_SOURCE,
    /** No node had room for it, so the old guest resumes first. */
    AT_TARGET
  }

  @ParameterizedTest
  @EnumSource
  void the_second_guest_does_not_boot_while_the_control_plane_is_down(Waiting waiting) {
    failOver(waiting);
    control.processes().forEach(Process::kill);
    restoreLink();

    assertThat(oracle.violation()).isEmpty();
    assertThat(oracle.excused()).containsExactly(Excuse.POD_OPENS_DISK);
    assertThat(running()).containsExactly(waiting == Waiting.AT_SOURCE ? WEST : EAST);

    control.start();
    reach(true);
    pass(60);
    assertThat(oracle.violation()).isEmpty();
    assertThat(running()).containsExactly(WEST);
  }

  @ParameterizedTest
  @EnumSource
  void without_the_guard_both_guests_write(Waiting waiting) {
    world.servers().forEach(server -> server.admission().ignoreDualPrimaries());
    failOver(waiting);
    restoreLink();

    assertThat(oracle.violation().orElseThrow().toString()).startsWith("SingleWriter");
  }

  @Test
  void a_boot_at_the_target_is_not_released_for_a_disk_that_the_old_guest_uses() {
    world.servers().forEach(server -> server.admission().ignoreDualPrimaries());
    failOver(Waiting.AT_TARGET);
    world.replicationCut(false);
    pass(5);
    world.hosts().power(layout.nodes(WEST).getFirst(), false);
    world.hosts().power(layout.nodes(WEST).getFirst(), true);
    restoreLink();

    assertThat(oracle.violation()).isEmpty();
    assertThat(running()).containsExactly(EAST);

    reach(true);
    pass(60);
    assertThat(oracle.violation()).isEmpty();
    assertThat(running()).containsExactly(WEST);
  }

  private void failOver(Waiting waiting) {
    world.add(Quirk.TWO_PRIMARIES);
    control.start();
    pass(20);
    reach(false);
    world.replicationCut(true);
    pass(60);
    if (waiting == Waiting.AT_SOURCE) {
      ObjectKey vmi =
          new ObjectKey(ResourceKind.VIRTUAL_MACHINE_INSTANCE, vm.namespace(), vm.name());
      world.at(EAST).delete(USER, vmi, null);
    } else {
      layout.nodes(WEST).forEach(node -> world.hosts().schedulable(node, false));
    }
    world
        .at(QUORUM)
        .create(USER, ResourceKind.FAILOVER, Objects.emergency("dr-prod", "f", group, WEST, false));
    pass(20);
    Stored ownership =
        world
            .at(QUORUM)
            .get(ResourceKind.GROUP_OWNERSHIP, "dr-prod", group.ownershipName())
            .orElseThrow();
    assertThat(ownership.text("spec", "holder", "at")).isEqualTo(WEST);
  }

  private void restoreLink() {
    world.replicationCut(false);
    layout.nodes(WEST).forEach(node -> world.hosts().schedulable(node, true));
    pass(60);
  }

  private void reach(boolean reached) {
    world.reached(EAST, reached);
    network.down(EAST, !reached);
    layout.nodes(EAST).stream()
        .map(world.agents()::get)
        .forEach(reached ? Agent::start : Agent::cutOff);
  }

  private List<String> running() {
    return world.guests(vm).filter(Guest::isRunning).map(Guest::site).toList();
  }
}
