package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.refusal.Cause;
import io.siterecovery.failover.core.refusal.ReadinessCause;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.DrbdCommands;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What keeps VMs from being confirmed as stopped at the source, although its API server is
 * reachable.
 *
 * @param hosts unreachable, disconnected nodes, each with the VMs that ran on it
 * @param attachments VolumeAttachments on nodes where no VM uses them, as text
 * @param locked VMs that must not be stopped until a snapshot, restore or volume migration has
 *     finished, as text
 * @param primaries demotions of leftover Primaries that no node agent runs
 * @param hostsConfirmedLost the nodes have been unreachable for too long to wait for them
 * @param alive those of the nodes that have just reported, or that are still Ready
 */
public record StopObstacles(
    Map<String, Set<String>> hosts,
    List<String> attachments,
    List<String> locked,
    List<DrbdCommand> primaries,
    boolean hostsConfirmedLost,
    Set<String> alive) {

  public static final StopObstacles NOTHING =
      new StopObstacles(Map.of(), List.of(), List.of(), List.of(), false);

  public StopObstacles {
    hosts = new TreeMap<>(hosts);
    attachments = List.copyOf(attachments);
    locked = List.copyOf(locked);
    primaries = List.copyOf(primaries);
    alive = Set.copyOf(alive);
  }

  public StopObstacles(
      Map<String, Set<String>> hosts,
      List<String> attachments,
      List<String> locked,
      List<DrbdCommand> primaries,
      boolean hostsConfirmedLost) {
    this(hosts, attachments, locked, primaries, hostsConfirmedLost, Set.of());
  }

  /** The same without these nodes, which are confirmed to be off. */
  StopObstacles without(Set<String> off) {
    Map<String, Set<String>> others = new TreeMap<>(hosts);
    others.keySet().removeAll(off);
    return new StopObstacles(others, attachments, locked, primaries, hostsConfirmedLost, alive);
  }

  /** These operations finish automatically, so the failover waits for them. */
  Optional<Refusal> locked(GroupId group, ClusterId source) {
    return locked.isEmpty()
        ? Optional.empty()
        : refusal(new ReadinessCause.SnapshotRunning(group, source, locked));
  }

  /** {@code force: true} overrides this refusal: a user has confirmed that the nodes are off. */
  Optional<Refusal> onLostHosts(GroupId group, ClusterId source, ClusterId target) {
    return hosts.isEmpty()
        ? Optional.empty()
        : refusal(
            new ReadinessCause.NodesLost(
                group,
                source,
                target,
                hosts,
                hosts.keySet().stream().filter(alive::contains).toList()));
  }

  Optional<Refusal> leftoverPrimaries(GroupId group) {
    return primaries.isEmpty()
        ? Optional.empty()
        : refusal(new ReadinessCause.LeftoverPrimary(group, DrbdCommands.manual(primaries)));
  }

  Optional<Refusal> attached(GroupId group, ClusterId source) {
    return attachments.isEmpty()
        ? Optional.empty()
        : refusal(new ReadinessCause.VolumeAttached(group, source, attachments));
  }

  private static Optional<Refusal> refusal(Cause cause) {
    return Optional.of(new Refusal(cause));
  }
}
