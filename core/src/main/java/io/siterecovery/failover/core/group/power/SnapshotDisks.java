package io.siterecovery.failover.core.group.power;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.GroupEffect.SwitchDisks;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the VMs that a failover has recovered from a snapshot, and that still have old disks. */
public final class SnapshotDisks {

  public static List<SwitchDisks> toSwitch(Site active, Ownership ownership) {
    return ownership.fromSnapshots().stream()
        .flatMap(wanted ->
            active.member(wanted.virtualMachine()).flatMap(Member::vm).stream()
                .map(vm ->
                    new SwitchDisks(
                        active.cluster(), wanted.virtualMachine(), vm, lacking(vm, wanted))))
        .filter(effect -> !effect.restored().isEmpty())
        .toList();
  }

  private static Map<String, String> lacking(VirtualMachineFact vm, FromSnapshot wanted) {
    Map<String, String> restored = new TreeMap<>();
    wanted.disks().forEach(disk -> restored.put(disk.pvc(), disk.restored()));
    restored.keySet().retainAll(vm.claims());
    return restored;
  }

  private SnapshotDisks() {}
}
