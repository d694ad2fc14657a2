package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.group.membership.LeftoverFence;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Step;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The fence is that of the source. */
class LeftoverFenceTest {

  private static final Ownership NEW = Ownership.unclaimed().takenBy("us");
  private static final String TOKEN = NEW.ownedBy(TARGET).fencingToken("prod", GROUP).toString();
  private static final Member GONE = member(Optional.empty(), false);

  private Optional<Ownership> ownership = Optional.empty();
  private boolean isDefined;
  private Member here = vm(Map.of());
  private Member elsewhere = vm(Map.of());

  @Test
  void a_vm_that_exists_at_both_sites_stays_fenced() {
    assertThat(goneFrom()).isEmpty();
  }

  @Test
  void the_name_of_a_deleted_vm_is_free_again() {
    here = GONE;
    assertThat(goneFrom()).contains(SOURCE);
  }

  @Test
  void the_last_vm_is_unfenced_once_the_guest_of_its_namesake_has_stopped() {
    elsewhere = member(Optional.empty(), true);
    assertThat(goneFrom()).isEmpty();
    elsewhere = GONE;
    assertThat(goneFrom()).contains(TARGET);
  }

  @Test
  void a_group_of_that_name_that_is_now_active_here_does_not_keep_the_entry() {
    ownership = Optional.of(NEW.ownedBy(SOURCE));
    isDefined = true;
    here = GONE;
    assertThat(goneFrom()).contains(SOURCE);
  }

  @Test
  void a_deleted_group_keeps_its_entries_until_it_has_been_released() {
    ownership = Optional.of(NEW.ownedBy(TARGET));
    elsewhere = GONE;
    assertThat(goneFrom()).isEmpty();
    ownership = ownership.map(Ownership::retired);
    assertThat(goneFrom()).contains(TARGET);
  }

  @Test
  void a_vm_that_its_group_is_still_releasing_is_left_to_that_group() {
    here = vm(Map.of(ApiGroups.CLAIM, TOKEN));
    elsewhere = GONE;
    assertThat(goneFrom()).isEmpty();

    ownership = Optional.of(NEW.ownedBy(TARGET));
    isDefined = true;
    here = GONE;
    assertThat(goneFrom()).isEmpty();
  }

  private Optional<ClusterId> goneFrom() {
    FenceFact fence = new FenceFact(meta(Map.of()), Map.of("vm", TOKEN));
    return new LeftoverFence(GROUP, ownership, isDefined, SOURCE, fence, here, TARGET, elsewhere)
        .removal()
        .map(Step.UnfenceLast::goneFrom);
  }

  private static Member vm(Map<String, String> annotations) {
    return member(
        Optional.of(
            new VirtualMachineFact(
                meta(annotations), false, null, List.of(), List.of(), null, null)),
        false);
  }

  private static Member member(Optional<VirtualMachineFact> vm, boolean runs) {
    return new Member(
        "vm",
        vm,
        Optional.of(new VirtualMachineInstanceFact(meta(Map.of()), "Running", "n", true, null))
            .filter(_ -> runs),
        List.of(),
        List.of(),
        Optional.empty());
  }

  private static ObjectMeta meta(Map<String, String> annotations) {
    return new ObjectMeta("u", "5", 1, NOW, null, annotations);
  }
}
