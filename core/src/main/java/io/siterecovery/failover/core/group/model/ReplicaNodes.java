package io.siterecovery.failover.core.group.model;

import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The nodes of one site that hold the replicas of a group's VMs. The last report of a node counts,
 * whatever its age and disk state: a replica does not move when its node is down or resyncs.
 */
public final class ReplicaNodes {

  /** The highest weight that Kubernetes allows. */
  private static final int BEST = 100;

  /** What a node holds of a VM. Each disk on another node adds a diskless DRBD resource. */
  private record Share(int disks, long bytes) {

    static final Comparator<Share> ORDER =
        Comparator.comparingInt(Share::disks).thenComparingLong(Share::bytes);

    Share plus(Share other) {
      return new Share(disks + other.disks, bytes + other.bytes);
    }
  }

  private final Replication replication;
  private final ClusterId site;
  private final Indexed<GroupVolume> volumes;

  public ReplicaNodes(Replication replication, ClusterId site) {
    this.replication = replication;
    this.site = site;
    this.volumes = Indexed.by(GroupVolume::vm, replication.volumes());
  }

  /**
   * How much a VM prefers each node, from 1 to 100. The other nodes get at most half the weight of
   * the best, because the scheduler also rewards free capacity.
   */
  public Map<String, Integer> weights(String vm) {
    Map<String, Share> shares = new TreeMap<>();
    for (GroupVolume volume : volumes.with(vm)) {
      holders(volume).forEach((node, share) -> shares.merge(node, share, Share::plus));
    }
    if (shares.isEmpty()) {
      return Map.of();
    }
    Share best = Collections.max(shares.values(), Share.ORDER);
    Map<String, Integer> weights = new TreeMap<>();
    shares.forEach((node, share) ->
        weights.put(
            node,
            share.equals(best) ? BEST : Math.max(1, BEST / 2 * share.disks() / best.disks())));
    return Collections.unmodifiableMap(weights);
  }

  /** Whether a replica of each of the VM's disks has been reported at this site. */
  public boolean areKnown(String vm) {
    return volumes.with(vm).stream().noneMatch(volume -> holders(volume).isEmpty());
  }

  /** Says that a VM on this node reads a disk over the network; empty if no report shows that. */
  public Optional<String> remoteDisk(String vm, String node) {
    for (GroupVolume volume : volumes.with(vm)) {
      Map<String, Share> holders = holders(volume);
      if (!holders.isEmpty()
          && !holders.containsKey(node)
          && reports(volume).stream().anyMatch(report -> report.node().equals(node))) {
        return Optional.of(
            "runs on %s, which has no replica of disk %s; the replica is on %s"
                .formatted(node, volume.pvc(), holders.keySet().iterator().next()));
      }
    }
    return Optional.empty();
  }

  private Map<String, Share> holders(GroupVolume volume) {
    Map<String, Share> holders = new TreeMap<>();
    long bytes = 0;
    List<NodeReport> reports = reports(volume);
    // One size for all replicas, so that nodes with the same disks are equal.
    for (NodeReport report : reports) {
      Long size = report.disk(volume.number()).map(Volume::sizeBytes).orElse(null);
      bytes = Math.max(bytes, Objects.requireNonNullElse(size, 0L));
    }
    for (NodeReport report : reports) {
      if (report.disk(volume.number()).isPresent()) {
        holders.put(report.node(), new Share(1, bytes));
      }
    }
    return holders;
  }

  private List<NodeReport> reports(GroupVolume volume) {
    return volume.resource().map(name -> replication.reportsOf(name, site)).orElse(List.of());
  }
}
