package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.status.LastCopy;
import io.siterecovery.failover.view.facts.Facts;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the copies of VMs and disks that stay because their originals are gone. */
public record LastCopies(TenantView view, GroupViews views) {
  /** Empty unless both sites are listed. */
  public List<LastCopy> all() {
    if (!views.sites().stream().allMatch(views::known)) {
      return List.of();
    }
    List<LastCopy> found = new ArrayList<>();
    for (ClusterId site : views.sites()) {
      for (ResourceKind kind :
          List.of(ResourceKind.VIRTUAL_MACHINE, ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
        for (String namespace : view.namespaces(site.name(), kind)) {
          view.list(site.name(), kind, namespace)
              .forEach((name, fact) -> {
                if (!existsElsewhere(site, kind, namespace, name)
                    && isUnusedCopy(site, namespace, name, fact)) {
                  found.add(
                      new LastCopy(site.name(), new Finding.Subject(kind.kind(), namespace, name)));
                }
              });
        }
      }
    }
    return List.copyOf(found);
  }

  private boolean existsElsewhere(
      ClusterId site, ResourceKind kind, String namespace, String name) {
    ClusterId other = views.sites().get(1 - views.sites().indexOf(site));
    return view.list(other.name(), kind, namespace).containsKey(name);
  }

  private boolean isUnusedCopy(ClusterId site, String namespace, String name, ClusterFact fact) {
    boolean unused =
        switch (fact) {
          case VirtualMachineFact vm -> vm.halted() && views.memberOf(namespace, name).isEmpty();
          case PersistentVolumeClaimFact pvc ->
              pvc.stateOf() == null
                  && view.users(site.name(), namespace, name).isEmpty()
                  && view.needing(
                          new FactKey(
                              site.name(),
                              ResourceKind.PERSISTENT_VOLUME_CLAIM.qualified(),
                              namespace,
                              name))
                      .isEmpty();
          default -> false;
        };
    ObjectMeta meta = Objects.requireNonNull(Facts.meta(fact));
    return unused && !meta.deleting() && Provenance.of(namespace, name, meta, "").mayDelete();
  }
}
