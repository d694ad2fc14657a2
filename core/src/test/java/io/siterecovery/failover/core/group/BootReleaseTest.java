package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.guard.BootRelease;
import io.siterecovery.failover.core.ownership.Ownership;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node of the source has booted. */
class BootReleaseTest extends GroupScene {

  private static final BootRelease HELD = new BootRelease(Set.of("vm"), Set.of());
  private static final BootRelease IF_OFF = new BootRelease(Set.of(), Set.of("vm"));
  private static final BootRelease RELEASED = new BootRelease(Set.of(), Set.of());

  private boolean isNewGuard;

  @BeforeEach
  void failedOver() {
    ownership = Optional.of(AT_TARGET);
    target.up().marked(AT_TARGET);
    source.marked(AT_TARGET).fenced(AT_TARGET);
  }

  @Test
  void a_vm_of_the_other_site_is_released_once_it_is_halted_and_fenced_and_gone() {
    assertThat(release()).isEqualTo(IF_OFF);
    source.vmRuns = true;
    assertThat(release()).as("virt-controller would start it").isEqualTo(HELD);
    source.vmRuns = false;
    source.instanceRuns = true;
    assertThat(release()).as("it was told to stop, and still runs").isEqualTo(HELD);
    source.instanceRuns = false;
    source.fencedBy = Optional.empty();
    assertThat(release()).as("a user could start it").isEqualTo(HELD);
  }

  @Test
  void a_former_member_is_released_only_if_its_api_server_shows_that_it_is_off() {
    assertThat(BootRelease.of(observe(), SOURCE, Set.of("left"), false).held())
        .containsExactly("left");
    assertThat(BootRelease.of(observe(), SOURCE, Set.of("left"), true).mustBeOff())
        .containsExactly("left");
    assertThat(BootRelease.of(observe(), TARGET, Set.of("left"), false)).isEqualTo(RELEASED);
  }

  @Test
  void during_a_failover_neither_site_owns_the_vms() {
    moving(FailoverStep.PROVING);
    source.marked(CLOSED);
    target.down().marked(CLOSED);
    assertThat(release()).isEqualTo(IF_OFF);
    source.vmRuns = true;
    assertThat(release()).isEqualTo(HELD);
  }

  @Test
  void vms_may_start_at_the_active_site_unless_the_group_is_frozen() {
    source.up().marked(AT_SOURCE).fencedBy = Optional.empty();
    ownership = Optional.of(AT_SOURCE);
    assertThat(release()).as("a VM at the other site has a newer token").isEqualTo(HELD);
    target.down().marked(AT_SOURCE);
    assertThat(release()).isEqualTo(RELEASED);
    target.known = false;
    assertThat(release()).as("the standby site is down").isEqualTo(RELEASED);
  }

  @Test
  void a_group_whose_ownership_was_lost_waits_for_an_active_site() {
    source.up();
    target.down();
    ownership = Optional.of(Ownership.unclaimed());
    assertThat(release()).isEqualTo(HELD);
    ownership = Optional.empty();
    isNewGuard = true;
    assertThat(release()).isEqualTo(HELD);
  }

  @Test
  void a_group_that_never_had_an_active_site_may_start_if_the_other_site_is_idle() {
    ownership = Optional.of(Ownership.unclaimed());
    source.up().fencingToken = Optional.empty();
    source.fencedBy = Optional.empty();
    target.fencingToken = Optional.empty();
    target.fencedBy = Optional.empty();
    assertThat(release()).isEqualTo(HELD);
    target.down();
    assertThat(release()).isEqualTo(RELEASED);
    target.known = false;
    assertThat(release()).isEqualTo(HELD);
    isNewGuard = true;
    assertThat(release()).as("creating a group holds nothing").isEqualTo(RELEASED);
  }

  @Test
  void the_first_guard_after_an_upgrade_holds_a_vm_that_has_failed_over() {
    isNewGuard = true;
    source.fencedBy = Optional.empty();
    assertThat(release()).isEqualTo(IF_OFF);
    source.vmRuns = true;
    assertThat(release()).isEqualTo(HELD);
  }

  private BootRelease release() {
    return BootRelease.of(observe(), SOURCE, Set.of("vm"), isNewGuard);
  }
}
