package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.TaintSafety;
import io.siterecovery.failover.core.taint.TaintSafety.Instance;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds groups with VMs on some nodes, by the facts of this deployment only. The result can prove
 * that a taint must stay, never that it may be removed.
 */
record NodeUsers(TenantView view, String deployment) {

  AffectedGroups besides(GroupId group, String cluster, Set<String> nodes) {
    List<Instance> found = new ArrayList<>();
    for (String namespace : view.namespaces(cluster, ResourceKind.VIRTUAL_MACHINE_INSTANCE)) {
      Map<String, ClusterFact> instances =
          view.list(cluster, ResourceKind.VIRTUAL_MACHINE_INSTANCE, namespace);
      instances.forEach((name, fact) -> {
        if (fact instanceof VirtualMachineInstanceFact vmi
            && !vmi.isFinal()
            && vmi.node() != null
            && nodes.contains(vmi.node())) {
          found.add(
              new Instance(
                  Optional.of(vmi.node()),
                  fencingToken(cluster, namespace, name),
                  Optional.empty()));
        }
      });
    }
    return TaintSafety.affectedGroups(deployment, group, nodes, found, Set.of(), _ -> false);
  }

  private Optional<FencingToken> fencingToken(String cluster, String namespace, String vm) {
    return view.get(VirtualMachineFact.class, cluster, ResourceKind.VIRTUAL_MACHINE, namespace, vm)
        .map(fact -> fact.meta().annotations().get(ApiGroups.CLAIM))
        .flatMap(FencingToken::parse);
  }
}
