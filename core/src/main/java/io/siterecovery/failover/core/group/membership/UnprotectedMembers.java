package io.siterecovery.failover.core.group.membership;

import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.BootOrder;
import io.siterecovery.model.ProtectionGroupSpecMemberBuilder;
import io.siterecovery.model.UnprotectedVm;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the VMs that a group lists or selects, and cannot protect. */
public final class UnprotectedMembers {
  /**
   * @param isValid whether the group passed validation at this site, so that its members need no
   *     check
   */
  public static List<UnprotectedVm> of(
      GroupObservation observed, GroupObservation.Site active, boolean isValid) {
    Map<String, UnprotectedVm> all = new TreeMap<>();
    observed.selection().refused().forEach(vm -> all.put(vm.name(), vm));
    active.members().forEach(member -> all.remove(member.name()));
    if (!isValid) {
      active.members().stream()
          .filter(member -> member.vm().isPresent() && member.takenBy().isEmpty())
          .flatMap(member ->
              notReplicated(observed, active.cluster(), member.name())
                  .or(() -> refusedGroup(observed, member))
                  .stream())
          .forEach(vm -> all.put(vm.name(), vm));
    }
    observed.restrictions().pending().unprotected().forEach(vm -> all.put(vm.name(), vm));
    ExcessMembers excess = observed.restrictions().excess();
    excess
        .vms()
        .forEach(vm ->
            all.put(
                vm,
                new UnprotectedVm(
                    vm,
                    UnprotectedVm.OVER_LIMIT,
                    "the deployment is limited to %d VMs".formatted(excess.allowed()))));
    return all.values().stream().limit(UnprotectedVm.MAX_ENTRIES).toList();
  }

  private static Optional<UnprotectedVm> refusedGroup(GroupObservation observed, Member member) {
    return observed
        .restrictions()
        .refusesProtection()
        .filter(_ ->
            observed.ownership().flatMap(current -> current.ownership().owner().home()).isEmpty())
        .map(why ->
            new UnprotectedVm(
                member.name(),
                observed.restrictions().refusesFailovers().isPresent()
                    ? UnprotectedVm.NO_GROUP
                    : UnprotectedVm.OVER_LIMIT,
                why));
  }

  static Optional<UnprotectedVm> notReplicated(
      GroupObservation observed, ClusterId site, String vm) {
    return Validation.asPrimary(
            observed.site(site).orElseThrow().with(member -> member.name().equals(vm)),
            _ -> false,
            BootOrder.of(List.of(ProtectionGroupSpecMemberBuilder.builder().name(vm).build())),
            new ReplicatedDisks(observed))
        .faults()
        .stream()
        .findFirst()
        .map(why -> new UnprotectedVm(vm, UnprotectedVm.NOT_REPLICATED, why));
  }

  private UnprotectedMembers() {}
}
