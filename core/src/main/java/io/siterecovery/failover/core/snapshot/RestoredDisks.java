package io.siterecovery.failover.core.snapshot;

import io.siterecovery.common.Restores;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.List;

/** Finds the disks from {@code pgctl restore} that do not have a replica at each site yet. */
public final class RestoredDisks {

  /** Their resources; none during a failover, or while a site is unreachable. */
  public static List<String> unreplicated(GroupObservation observed) {
    if (observed.operation().isPresent() || !observed.sites().stream().allMatch(Site::known)) {
      return List.of();
    }
    return observed.replication().volumes().stream()
        .flatMap(volume -> volume.resource().stream())
        .filter(resource -> resource.startsWith(Restores.RESOURCE_PREFIX))
        .filter(
            resource ->
                observed.sites().stream()
                    .anyMatch(
                        site ->
                            observed.replication().reportsOf(resource, site.cluster()).stream()
                                .noneMatch(NodeReport::hasDisk)))
        .distinct()
        .toList();
  }

  private RestoredDisks() {}
}
