package io.siterecovery.simulator.world;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The nodes of a cluster on which a VM with these disks may start. */
final class Scheduler {

  private final ApiServer server;
  private final List<String> nodes;
  private final Set<String> shunned = new TreeSet<>();
  private boolean enableTaints;

  Scheduler(ApiServer server, List<String> nodes) {
    this.server = server;
    this.nodes = nodes;
  }

  /** From now on, DRBD's agents keep VMs off nodes that could not open their disks. */
  void enableTaints() {
    enableTaints = true;
  }

  /** Excludes a node that is lost or has no disks. */
  void exclude(String node, boolean now) {
    if (now) {
      shunned.add(node);
    } else {
      shunned.remove(node);
    }
  }

  /**
   * @param tolerated keys of taints that the VM tolerates
   */
  List<String> eligibleNodes(Collection<DrbdResource> disks, Collection<String> tolerated) {
    List<String> able =
        nodes.stream()
            .filter(node -> blockingTaints(node, tolerated).findAny().isEmpty())
            .filter(node -> disks.stream().allMatch(disk -> disk.isUsableOn(node)))
            .filter(node -> !shunned.contains(node))
            .toList();
    List<String> best =
        able.stream()
            .filter(_ -> enableTaints)
            .filter(node -> disks.stream().allMatch(disk -> disk.mayOpenOn(node)))
            .toList();
    return best.isEmpty() ? able : best;
  }

  /** Whether the agent's admission policy keeps a VM that is already scheduled from booting. */
  boolean deniesBoot(String node, Collection<String> tolerated) {
    return blockingTaints(node, tolerated).anyMatch(ApiGroups.NODE_NOT_READY::equals);
  }

  private Stream<String> blockingTaints(String node, Collection<String> tolerated) {
    return server.get(ResourceKind.NODE, "", node).stream()
        .flatMap(n -> StreamSupport.stream(n.at("spec", "taints").spliterator(), false))
        .filter(taint -> taint.path("effect").asText().equals("NoSchedule"))
        .map(taint -> taint.path("key").asText())
        .filter(key -> !tolerated.contains(key));
  }
}
