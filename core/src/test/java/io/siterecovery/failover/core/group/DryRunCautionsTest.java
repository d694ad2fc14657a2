package io.siterecovery.failover.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.group.model.PendingMembers;
import io.siterecovery.failover.core.group.status.DryRunCautions;
import io.siterecovery.failover.core.loss.DiskTimes;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.FailoverStatus.Forecast;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.FailoverStatusMemberProgressBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DryRunCautionsTest extends GroupScene {

  private List<DiskTimes> mismatches = List.of();

  private static final ClusterId WEST = new ClusterId("cluster2");

  @Test
  void what_was_not_checked_is_a_warning_of_the_first_vm_that_fails_over() {
    settled();
    assertThat(warnings(Storage.UNREAD)).containsOnly("");

    Storage unknown =
        new Storage(
            Map.of(),
            Storage.Controller.UNREAD,
            CsiDriver.UNKNOWN,
            false,
            Set.of(),
            List.of("no answer"));
    assertThat(warnings(unknown))
        .containsExactly(
            "",
            "may not start on cluster2: it is unknown whether the disks can be attached, because no answer",
            "");
  }

  @Test
  void a_vm_that_has_not_joined_is_named() {
    settled();
    standing =
        standing.with(
            ExcessMembers.NONE,
            new PendingMembers(
                Map.of(
                    "late",
                    new PendingMembers.Wait(
                        WEST,
                        "VM late runs on the standby site cluster2, so it has not joined",
                        true))),
            Optional.empty());

    assertThat(warnings(Storage.UNREAD).get(1))
        .contains("VM late runs on the standby site cluster2, so it has not joined");
  }

  @Test
  void disks_from_different_times_are_a_warning_of_their_vm() {
    mismatches = List.of(new DiskTimes("c", "Different", "has disks from different times"));

    assertThat(warnings(Storage.UNREAD)).containsExactly("", "", "has disks from different times");
  }

  private List<String> warnings(Storage storage) {
    List<MemberProgress> vms =
        List.of(vm("a", Forecast.BLOCKED), vm("b", Forecast.READY), vm("c", Forecast.READY));
    return new DryRunCautions(observe(), WEST, storage)
        .addTo(vms, mismatches).stream()
            .map(vm ->
                Objects.requireNonNullElse(Objects.requireNonNull(vm.forecast()).warning(), ""))
            .toList();
  }

  private static MemberProgress vm(String name, String outcome) {
    return FailoverStatusMemberProgressBuilder.builder()
        .name(name)
        .cluster("cluster2")
        .state("Stopped")
        .forecast(new Forecast(outcome, "cluster1", null, null, null))
        .build();
  }
}
