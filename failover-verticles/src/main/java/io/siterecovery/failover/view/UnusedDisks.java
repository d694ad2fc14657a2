package io.siterecovery.failover.view;

import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.failover.core.status.UnusedDisk;
import io.siterecovery.failover.core.status.UnusedDisk.Claim;
import io.siterecovery.failover.core.status.UnusedDisk.Volume;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds the LINSTOR volumes that we have left behind: disks that a restore has replaced, restored
 * disks that no VM has or has any more, and disks that were taken out of a protected VM.
 *
 * @param sites both of them, with all their objects listed
 */
public record UnusedDisks(TenantView view, List<String> sites) {

  /** They are on PersistentVolumes, which tenants cannot write. */
  private static final List<String> OUR_MARKS =
      List.of(Restores.RESTORED_FROM, ApiGroups.RECLAIM_POLICY, ApiGroups.COPY_OF);

  private record Found(String site, String name, PersistentVolumeFact pv) {

    String namespace() {
      return Objects.requireNonNullElse(pv.claimNamespace(), "");
    }

    String claim() {
      return Objects.requireNonNullElse(pv.claimName(), "");
    }

    boolean has(String annotation) {
      return pv.meta().annotations().containsKey(annotation);
    }
  }

  public List<UnusedDisk> all() {
    Map<VolumeHandle, List<Found>> byData = new HashMap<>();
    for (String site : sites) {
      view.list(site, ResourceKind.PERSISTENT_VOLUME, "")
          .forEach((name, fact) -> {
            if (fact instanceof PersistentVolumeFact pv
                && CsiDriver.NAME.equals(pv.driver())
                && pv.volumeHandle() != null) {
              byData
                  .computeIfAbsent(VolumeHandle.of(pv.volumeHandle()), _ -> new ArrayList<>())
                  .add(new Found(site, name, pv));
            }
          });
    }
    return byData.entrySet().stream()
        .filter(data -> data.getValue().stream().noneMatch(this::isUsed))
        .filter(data -> data.getValue().stream().anyMatch(UnusedDisks::isOurs))
        .filter(data -> !isOpen(data.getKey()))
        .map(data -> data.getValue().stream().flatMap(this::volume).toList())
        .filter(volumes -> !volumes.isEmpty())
        .map(UnusedDisk::new)
        .toList();
  }

  private static boolean isOurs(Found found) {
    return OUR_MARKS.stream().anyMatch(found::has);
  }

  /** A VM at either site counts. So does one that has a new PVC of that name, as NewDisks says. */
  private boolean isUsed(Found found) {
    return found.claim().isEmpty()
        || view.attached(found.site(), found.name())
        || sites.stream()
            .anyMatch(site -> !view.users(site, found.namespace(), found.claim()).isEmpty());
  }

  /** The role of a consistency group says nothing about one of its volumes. */
  private boolean isOpen(VolumeHandle data) {
    return view.agents().drbd(data.resource()).stream()
        .anyMatch(report ->
            report.state().volumes().size() < 2 && report.state().role().is(Role.PRIMARY));
  }

  private Stream<Volume> volume(Found found) {
    boolean hasPvc =
        view.get(
                PersistentVolumeClaimFact.class,
                found.site(),
                ResourceKind.PERSISTENT_VOLUME_CLAIM,
                found.namespace(),
                found.claim())
            .filter(pvc -> found.name().equals(pvc.volumeName()))
            .isPresent();
    boolean isReleased = found.pv().phase().equals("Released");
    if (found.pv().meta().deleting() && !hasPvc) {
      return Stream.empty();
    }
    return Stream.of(
        new Volume(
            found.site(),
            found.name(),
            new Subject(
                ResourceKind.PERSISTENT_VOLUME_CLAIM.kind(), found.namespace(), found.claim()),
            hasPvc ? Claim.EXISTS : isReleased ? Claim.DELETED : Claim.NEVER_BOUND,
            found.has(ApiGroups.COPY_OF)));
  }
}
