package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The disks that a VM's spec has replaced while its guest still writes to the old ones. KubeVirt
 * leaves a VM like this until it restarts, for example when it declines to migrate its volumes. The
 * new PVCs may be blank, so only the old ones count. A disk that was only added or only removed is
 * no swap.
 *
 * @param inUse PVCs of the guest that the spec no longer names
 * @param unused PVCs of the spec that the guest does not have
 */
public record SwappedDisks(List<String> inUse, List<String> unused) {
  public static Optional<SwappedDisks> of(Member member) {
    return of(member.vm(), member.instance());
  }

  public static Optional<SwappedDisks> of(
      Optional<VirtualMachineFact> vm, Optional<VirtualMachineInstanceFact> instance) {
    List<String> used =
        instance
            .filter(guest -> !guest.isFinal())
            .map(VirtualMachineInstanceFact::claims)
            .orElse(List.of());
    if (vm.isEmpty() || vm.get().claims().containsAll(used)) {
      return Optional.empty();
    }
    List<String> unused = new ArrayList<>(vm.get().claims());
    unused.removeAll(used);
    instance.map(VirtualMachineInstanceFact::addedClaims).ifPresent(unused::removeAll);
    vm.map(VirtualMachineFact::definition)
        .map(VirtualMachineDefinition::discs)
        .ifPresent(unused::removeAll);
    List<String> inUse = used.stream().filter(claim -> !vm.get().claims().contains(claim)).toList();
    return unused.isEmpty() ? Optional.empty() : Optional.of(new SwappedDisks(inUse, unused));
  }

  /** The PVCs that hold the VM's data. */
  public List<String> in(List<String> spec) {
    return Stream.concat(spec.stream().filter(claim -> !unused.contains(claim)), inUse.stream())
        .toList();
  }

  /**
   * It never advises a restart. The PVC in the spec may be blank, or be the damaged disk that a
   * restore has replaced and that a GitOps tool has put back.
   */
  public String describe() {
    return "its guest still uses PVC %1$s, but its spec names %2$s, so a restart would start it on other data. Unless you want that, put %1$s back in the spec, and in Git if a GitOps tool manages the VM"
        .formatted(String.join(", ", inUse), String.join(", ", unused));
  }
}
