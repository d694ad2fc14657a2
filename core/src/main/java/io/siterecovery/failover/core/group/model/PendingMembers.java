package io.siterecovery.failover.core.group.model;

import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.UnprotectedVm;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The VMs that a group lists and that cannot join it now, as {@link Membership} decides, or because
 * they are still being provisioned. The group neither fences, starts nor stops them, and fails over
 * without them.
 */
public record PendingMembers(Map<String, Wait> vms) {

  public static final PendingMembers NONE = new PendingMembers(Map.of());

  /**
   * Why a VM has not joined yet.
   *
   * @param site where the VM is
   * @param hasFailed whether a user has to act
   */
  public record Wait(ClusterId site, String why, boolean hasFailed) {}

  /**
   * Adds the VMs that are being provisioned. One that could not join afterwards keeps its reason.
   */
  public PendingMembers and(Map<String, Wait> newVms) {
    Map<String, Wait> all = new TreeMap<>(newVms);
    all.putAll(vms);
    return new PendingMembers(all);
  }

  /** The reasons of the VMs that join without a user's help. */
  public List<String> waits() {
    return vms.values().stream().filter(wait -> !wait.hasFailed()).map(Wait::why).toList();
  }

  /** The reasons of the other VMs. */
  public List<String> faults() {
    return vms.values().stream().filter(Wait::hasFailed).map(Wait::why).toList();
  }

  public boolean runsAt(ClusterId site, String vm) {
    Wait wait = vms.get(vm);
    return wait != null && wait.site().equals(site);
  }

  public Site without(Site site) {
    return vms.isEmpty() ? site : site.with(member -> !vms.containsKey(member.name()));
  }

  public List<UnprotectedVm> unprotected() {
    return vms.entrySet().stream()
        .map(vm -> new UnprotectedVm(vm.getKey(), UnprotectedVm.NO_GROUP, vm.getValue().why()))
        .toList();
  }
}
