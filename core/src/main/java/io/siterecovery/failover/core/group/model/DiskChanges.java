package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * How the disks of a VM differ from those of the same VM at the other site.
 *
 * @param added PVCs that only this site's VM uses
 * @param replaces whether the other site's VM has a disk that this one lacks. An added disk may
 *     then have taken over its data
 */
public record DiskChanges(Set<String> added, boolean replaces) {
  private static final DiskChanges NONE = new DiskChanges(Set.of(), false);

  public static DiskChanges of(
      Optional<VirtualMachineFact> vm, Optional<VirtualMachineFact> other) {
    if (vm.isEmpty() || other.isEmpty() || vm.get().claims().equals(other.get().claims())) {
      return NONE;
    }
    Set<String> added = new TreeSet<>(vm.get().claims());
    other.get().claims().forEach(added::remove);
    Set<String> removed = new TreeSet<>(other.get().claims());
    vm.get().claims().forEach(removed::remove);
    other
        .map(VirtualMachineFact::definition)
        .map(VirtualMachineDefinition::discs)
        .orElse(List.of())
        .forEach(removed::remove);
    return new DiskChanges(added, !removed.isEmpty());
  }

  /** Whether the other site's VM is complete except for this disk. */
  public boolean isExtra(String claim) {
    return !replaces && added.contains(claim);
  }
}
