package io.siterecovery.failover.core.repair;

import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the links between the sites that DRBD gave up because linstor-csi changed an option while
 * they were connecting.
 *
 * <p>A site that returns attaches the volumes of its old pods. For an RWX block volume that is in
 * use elsewhere, the driver sets {@code allow-two-primaries}, and each satellite applies it in its
 * own time. If the nodes meet in between, DRBD reports incompatible settings and stays StandAlone.
 *
 * <p>DRBD does not say why a link is StandAlone, and an administrator may have disconnected it to
 * save data. So a link is connected only while both ends have that option, and only if the standby
 * replica is known to have no writes of its own, which the resync would overwrite or spread.
 */
public final class MismatchedLinks {

  public static List<DrbdCommand> connects(Replication replication, ClusterId active, Instant now) {
    List<NodeReport> candidates =
        replication.reports().stream()
            .filter(report -> report.state().peers().stream().anyMatch(MismatchedLinks::allowsTwo))
            .filter(report -> report.isCurrentAt(now, Freshness.REPORT))
            .toList();
    return candidates.stream()
        .filter(standby -> !standby.cluster().equals(active))
        .filter(standby -> standby.state().role().is(Role.SECONDARY))
        .flatMap(standby ->
            candidates.stream()
                .filter(other -> other.cluster().equals(active))
                .filter(other -> other.state().resource().equals(standby.state().resource()))
                .flatMap(other -> connects(standby, other)))
        .toList();
  }

  private static Stream<DrbdCommand> connects(NodeReport standby, NodeReport active) {
    Optional<Peer> toActive =
        link(standby, active).filter(link -> !standby.hasDisk() || wroteNothing(link));
    Optional<Peer> toStandby = link(active, standby);
    return toActive.isEmpty() || toStandby.isEmpty()
        ? Stream.empty()
        : Stream.concat(connect(standby, toActive.get()), connect(active, toStandby.get()));
  }

  private static Stream<DrbdCommand> connect(NodeReport from, Peer link) {
    return link.connection().is(STAND_ALONE)
        ? Stream.of(DrbdCommand.connect(from, link))
        : Stream.empty();
  }

  private static Optional<Peer> link(NodeReport from, NodeReport to) {
    return from.state().peers().stream()
        .filter(peer -> peer.name().equals(to.node()) && allowsTwo(peer))
        .findFirst();
  }

  private static boolean allowsTwo(Peer link) {
    return Boolean.TRUE.equals(link.allowTwoPrimaries());
  }

  private static boolean wroteNothing(Peer link) {
    return !link.volumes().isEmpty()
        && link.volumes().stream()
            .allMatch(v -> v.generation() != null && !v.generation().hasOwnWrites());
  }

  private MismatchedLinks() {}
}
