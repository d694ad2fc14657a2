package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.common.Restores;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.common.linstor.Volume;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.snapshot.RestorePoints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * LINSTOR's snapshots of some disks, and of the disks that they have replaced.
 *
 * @param all in any state
 * @param restorable for each disk, the successful ones that have its volume, and a time
 */
public record DiskSnapshots(List<Snapshot> all, Map<GroupVolume, List<Snapshot>> restorable) {

  /** Keeps a URL within what LINSTOR accepts. */
  private static final int RESOURCES_PER_CALL = 50;

  /**
   * @param disks each with its resource
   */
  public static DiskSnapshots read(LinstorApi linstor, String namespace, List<GroupVolume> disks) {
    Map<GroupVolume, List<String>> lineages = lineages(linstor, namespace, disks);
    List<Snapshot> all = new ArrayList<>();
    batches(lineages.values().stream().flatMap(List::stream))
        .forEach(some -> all.addAll(linstor.snapshots(some)));
    Map<GroupVolume, List<Snapshot>> restorable = new HashMap<>();
    for (var disk : lineages.entrySet()) {
      List<Snapshot> own =
          all.stream().filter(one -> disk.getValue().contains(one.resource())).toList();
      restorable.put(disk.getKey(), restorable(linstor, disk.getKey(), own));
    }
    return new DiskSnapshots(all, restorable);
  }

  /** For each disk, its resource and those that it has replaced. */
  private static Map<GroupVolume, List<String>> lineages(
      LinstorApi linstor, String namespace, List<GroupVolume> disks) {
    Map<String, JsonNode> properties = new HashMap<>();
    batches(disks.stream().flatMap(disk -> disk.resource().stream()))
        .forEach(some -> properties.putAll(linstor.properties(some)));
    return RestorePoints.lineages(
        disks,
        disk ->
            Restores.predecessors(
                properties.getOrDefault(disk.resource().orElseThrow(), MissingNode.getInstance()),
                namespace,
                disk.vm()));
  }

  private static List<List<String>> batches(Stream<String> resources) {
    return resources.distinct().gather(Gatherers.windowFixed(RESOURCES_PER_CALL)).toList();
  }

  /** A consistency group gives the number of a deleted volume to the next one. */
  private static List<Snapshot> restorable(
      LinstorApi linstor, GroupVolume disk, List<Snapshot> snapshots) {
    boolean isGrouped =
        snapshots.stream()
            .flatMap(one -> one.volumes().values().stream())
            .anyMatch(volume -> !volume.member().isEmpty());
    Optional<String> member =
        isGrouped ? member(linstor.volumes(disk.resource().orElseThrow()), disk) : Optional.empty();
    return snapshots.stream()
        .filter(Snapshot::isRestorePoint)
        .filter(one -> member(one.volumes(), disk).equals(Optional.of(member.orElse(""))))
        .toList();
  }

  private static Optional<String> member(Map<Integer, Volume> volumes, GroupVolume disk) {
    return Optional.ofNullable(volumes.get(disk.number())).map(Volume::member);
  }
}
