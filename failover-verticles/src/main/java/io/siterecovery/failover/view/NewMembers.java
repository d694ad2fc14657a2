package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.ExcessMembers;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.util.List;
import java.util.Optional;

/** Finds VMs that were added to an active group, and checks them against the limit. */
record NewMembers(TenantView view, Tenant tenant, List<ClusterId> sites) {

  /** The VMs that exceed the limit, in a group with an active site. */
  ExcessMembers surplus(GroupId group, List<String> members) {
    if (tenant.granted().virtualMachines().isEmpty()) {
      return ExcessMembers.NONE;
    }
    List<String> newcomers = members.stream().filter(vm -> isNew(group.namespace(), vm)).toList();
    return newcomers.isEmpty()
        ? ExcessMembers.NONE
        : ExcessMembers.of(
            members,
            newcomers,
            tenant.granted().virtualMachines().getAsInt(),
            view.countWithFencingToken(tenant.name()));
  }

  /**
   * Whether a VM exists and was never protected. If it was recreated, its copy at the other site or
   * the fence still has the fencing token.
   */
  private boolean isNew(String namespace, String vm) {
    boolean exists = false;
    for (ClusterId site : sites) {
      Optional<VirtualMachineFact> observed =
          view.get(
              VirtualMachineFact.class, site.name(), ResourceKind.VIRTUAL_MACHINE, namespace, vm);
      if (observed.filter(v -> v.meta().annotations().containsKey(ApiGroups.CLAIM)).isPresent()) {
        return false;
      }
      exists |= observed.isPresent();
    }
    return exists && sites.stream().noneMatch(site -> isFenced(site, namespace, vm));
  }

  private boolean isFenced(ClusterId site, String namespace, String vm) {
    return view.fence(site.name(), namespace)
        .filter(fence -> fence.claims().containsKey(vm))
        .isPresent();
  }
}
