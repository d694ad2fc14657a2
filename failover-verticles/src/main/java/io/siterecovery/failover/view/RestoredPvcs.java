package io.siterecovery.failover.view;

import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.FailoverSpec.FromSnapshot;
import io.siterecovery.model.FailoverSpec.RestoredPvc;
import io.siterecovery.model.ResourceKind;
import java.util.Optional;

/**
 * Checks the disks that a Failover's {@code fromSnapshot} names. The control plane attaches them to
 * a VM with its own rights, and the right to create a Failover must not be enough to attach any
 * PVC. So only a volume counts that an administrator has restored from that very disk.
 */
record RestoredPvcs(TenantView view, String site, String namespace) {

  Optional<String> problem(FromSnapshot vm) {
    return vm.disks().stream()
        .flatMap(disk -> problem(vm.virtualMachine(), disk).stream())
        .findFirst();
  }

  private Optional<String> problem(String vm, RestoredPvc disk) {
    if (!view.users(site, namespace, disk.pvc()).contains(vm)) {
      return Optional.of("VM %s does not use PVC %s".formatted(vm, disk.pvc()));
    }
    if (!view.users(site, namespace, disk.restored()).isEmpty()) {
      return Optional.of("PVC %s is used by a VM".formatted(disk.restored()));
    }
    boolean isRestored =
        new PvcBinding(view, namespace, disk.restored())
            .usableAt(site)
            .flatMap(name ->
                view.get(
                    PersistentVolumeFact.class, site, ResourceKind.PERSISTENT_VOLUME, "", name))
            .filter(pv -> disk.pvc().equals(pv.meta().annotations().get(Restores.RESTORED_FROM)))
            .isPresent();
    return isRestored
        ? Optional.empty()
        : Optional.of(
            "PVC %s has no volume that was restored from PVC %s"
                .formatted(disk.restored(), disk.pvc()));
  }
}
