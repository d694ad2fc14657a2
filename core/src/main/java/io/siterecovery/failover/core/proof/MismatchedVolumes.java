package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds PVCs that are bound to different volumes at the two sites.
 *
 * <p>Safety: a disk is identified by its volume. A proof about one volume says nothing about the
 * other one, which has older data.
 */
public final class MismatchedVolumes {

  private record Disk(String vm, String claim) {}

  public static List<ProofGap> of(Replication replication) {
    Map<Disk, List<GroupVolume>> disks = new LinkedHashMap<>();
    for (GroupVolume volume : replication.volumes()) {
      if (volume.resource().isPresent()) {
        disks
            .computeIfAbsent(new Disk(volume.vm(), volume.pvc()), _ -> new ArrayList<>())
            .add(volume);
      }
    }
    return disks.entrySet().stream()
        .filter(disk -> disk.getValue().size() > 1)
        .map(disk -> lack(disk.getKey(), disk.getValue()))
        .toList();
  }

  private static ProofGap lack(Disk disk, List<GroupVolume> volumes) {
    ReplicaIssue issue =
        new ReplicaIssue.DifferentVolumes(
            disk.vm(), disk.claim(), volumes.getFirst().handle(), volumes.getLast().handle());
    return new ProofGap(Set.of(disk.vm()), issue, false);
  }

  private MismatchedVolumes() {}
}
