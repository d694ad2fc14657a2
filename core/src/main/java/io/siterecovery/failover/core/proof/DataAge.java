package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides which of two replicas at the target has older data. {@link TargetReplicas} explains why a
 * failover has to know, and gives an example.
 *
 * <p>A replica that lost its network does not know that it has missed writes, so its disk state
 * does not tell. DRBD finds out when the two connect, but a failover cannot wait for that. The
 * times at which they lost the source are not enough either: each connection times out separately,
 * so two nodes notice the same power cut seconds apart, and an agent that restarts may no longer
 * know the time.
 *
 * <p>{@link #isOlder} therefore uses the first of these that applies:
 *
 * <ol>
 *   <li>If the replicas are connected, or one has caught up with the other since the source was
 *       lost, that one is not older.
 *   <li>DRBD's data generations decide if one replica has left the other's generation behind. They
 *       are stored on disk, so they need no agent to have been watching.
 *   <li>The times at which each was last in sync with the source decide if they are more than
 *       {@link Links#NOTICED_WITHIN} apart.
 *   <li>The source's last reports decide if it had lost one replica while it still wrote to the
 *       other, or had marked more blocks as missing on one. Reports that contradict each other
 *       decide nothing.
 * </ol>
 *
 * <p><b>A replica is called older only on positive evidence.</b> "Not older" therefore does not
 * mean "as recent": it is also the answer in both directions if nothing is known. A guess could set
 * aside the best replica, or all of them.
 *
 * @param sources the last reports of the site that wrote, however old they are
 * @param sourcesOfVm the same for all disks of the VM; lazy, because finding them scans the group
 */
record DataAge(List<NodeReport> sources, Supplier<List<NodeReport>> sourcesOfVm, Instant now) {

  /**
   * With default settings DRBD usually notices a dead peer after 7 to 14 s, and each node at
   * another moment.
   */
  static final Duration NOTICED_WITHIN = Duration.ofSeconds(15);

  static DataAge of(Situation situation, String resource) {
    Replication all = situation.replication();
    return new DataAge(
        all.reportsOf(resource, situation.source()),
        () ->
            all.usedWith(resource).stream()
                .flatMap(disk -> all.reportsOf(disk, situation.source()).stream())
                .toList(),
        situation.now());
  }

  /** Whether the first replica certainly lacks writes that the second one has. */
  boolean isOlder(NodeReport one, NodeReport other) {
    Optional<Instant> ones = lastInSync(one);
    Optional<Instant> others = lastInSync(other);
    if (areConnected(one, other) || hasCaughtUp(one, other)) {
      return false;
    }
    if (precedes(one, other) != precedes(other, one)) {
      return precedes(one, other);
    }
    if (others.isEmpty()) {
      return ones.isEmpty() && missedWrites(one, other);
    }
    Duration later =
        ones.filter(_ -> !mayHaveBeenInSyncLonger(one))
            .map(at -> Duration.between(at, others.get()))
            .orElse(Duration.ZERO);
    return later.compareTo(Links.NOTICED_WITHIN) > 0
        || (later.compareTo(NOTICED_WITHIN.negated()) >= 0 && missedWrites(one, other));
  }

  /**
   * Whether the peer has left the replica's data generation behind, so that DRBD would resync the
   * replica from it. A Primary that writes without a replica gives a new generation to all others.
   * DRBD stores it on disk, so it outlasts an outage of the agents or of Kafka.
   */
  private static boolean precedes(NodeReport replica, NodeReport peer) {
    Map<Integer, Generation> theirs = generations(peer, replica);
    return generations(replica, peer).entrySet().stream()
        .anyMatch(own -> {
          Generation later = theirs.get(own.getKey());
          String current = own.getValue().currentUuid();
          return later != null
              && later.bitmapUuid().equals(current)
              && !later.currentUuid().equals(current);
        });
  }

  private static Map<Integer, Generation> generations(NodeReport report, NodeReport toward) {
    Map<Integer, Generation> byVolume = new HashMap<>();
    for (PeerVolume volume :
        peers(report, toward.node()).flatMap(peer -> peer.volumes().stream()).toList()) {
      if (volume.generation() != null) {
        byVolume.put(volume.volume(), volume.generation());
      }
    }
    return byVolume;
  }

  /**
   * Two source nodes can disagree, and so can two disks, because each connection times out by
   * itself. Setting both nodes aside would leave the VM without one.
   */
  private boolean missedWrites(NodeReport replica, NodeReport peer) {
    return wroteWithout(sources, replica, peer) && !wroteWithout(sourcesOfVm.get(), peer, replica);
  }

  /**
   * Whether the first replica was in sync with the second one after that had lost the source, and
   * so has all its writes. A VM may have run on either since, so the times at which they lost the
   * source no longer matter.
   */
  boolean hasCaughtUp(NodeReport one, NodeReport other) {
    return lastInSync(other)
        .filter(lost ->
            Stream.concat(lastInSync(one, other), lastInSync(other, one))
                .anyMatch(at -> at.isAfter(lost.plus(NOTICED_WITHIN))))
        .isPresent();
  }

  /**
   * Whether the first replica was in sync about as long as the Outdated one, or longer. If no agent
   * remembers when the Outdated one was last in sync, its report is the latest possible time.
   */
  boolean isAsRecent(NodeReport one, NodeReport outdated) {
    Instant atLatest =
        lastInSync(outdated).orElse(outdated.fromNodeClock(outdated.state().observedAt()));
    return isOlder(outdated, one)
        || lastInSync(one).filter(at -> !at.plus(NOTICED_WITHIN).isBefore(atLatest)).isPresent();
  }

  /**
   * Whether the last Primary, or a source node that is still reporting, had lost the first replica
   * while still replicating all writes to the second one. If it had lost both, it has marked more
   * blocks for the one that it lost first.
   */
  private boolean wroteWithout(List<NodeReport> writers, NodeReport one, NodeReport other) {
    return writers.stream()
        .filter(
            source -> source.state().role().is(PRIMARY) || source.isCurrentAt(now, Freshness.PROOF))
        .filter(source -> peers(source, one.node()).noneMatch(p -> p.connection().is(CONNECTED)))
        .anyMatch(source ->
            peers(source, other.node()).anyMatch(DataAge::getsAllWrites)
                || marksMore(source, one, other));
  }

  private static boolean marksMore(NodeReport source, NodeReport one, NodeReport other) {
    return source.state().role().is(PRIMARY)
        && marked(source, one.node())
            .anyMatch(more -> marked(source, other.node()).anyMatch(less -> less < more));
  }

  /** Empty if the node is connected, or its figures are unknown. */
  private static LongStream marked(NodeReport source, String node) {
    return peers(source, node)
        .filter(peer -> !peer.connection().is(CONNECTED))
        .filter(peer -> !peer.volumes().isEmpty())
        .filter(peer -> peer.volumes().stream().allMatch(v -> v.outOfSyncBytes() != null))
        .mapToLong(Links::outOfSync);
  }

  /** A disk is also Consistent for a moment after another Primary has vanished. */
  private static boolean getsAllWrites(Peer peer) {
    return peer.connection().is(CONNECTED)
        && peer.volumes().stream()
            .map(PeerVolume::peerDisk)
            .allMatch(disk -> disk.is(UP_TO_DATE) || disk.is(CONSISTENT));
  }

  /**
   * The bytes that the source last counted as missing on a node that it had lost. With protocol A,
   * a busy disk is never in sync, so only this shows which node was lost first.
   */
  long markedAsMissingOn(String node) {
    return sources.stream().flatMapToLong(source -> marked(source, node)).max().orElse(0);
  }

  /**
   * Whether the replica's agent has restarted, and the source stopped reporting while the replica
   * still got its writes. {@link #lastInSync(NodeReport)} is then only the earliest possible time.
   */
  boolean mayHaveBeenInSyncLonger(NodeReport replica) {
    return sources.stream().flatMap(source -> lastInSync(replica, source)).findAny().isEmpty()
        && sources.stream()
            .flatMap(source -> peers(source, replica.node()))
            .allMatch(DataAge::getsAllWrites);
  }

  /** Both ends of a connection remember this; the agent of one may have restarted since. */
  Optional<Instant> lastInSync(NodeReport replica) {
    return sources.stream()
        .flatMap(source -> Stream.concat(lastInSync(replica, source), lastInSync(source, replica)))
        .max(Instant::compareTo);
  }

  private static Stream<Instant> lastInSync(NodeReport report, NodeReport with) {
    return peers(report, with.node()).flatMap(peer -> lastInSync(report, peer));
  }

  /** When the peer last had all data of the reporting node; empty if that is not known. */
  static Stream<Instant> lastInSync(NodeReport report, Peer peer) {
    if (!Boolean.TRUE.equals(peer.inSync())) {
      return Optional.ofNullable(peer.lastInSyncAt()).map(report::fromNodeClock).stream();
    }
    return report.heartbeat() instanceof Heartbeat.Received heartbeat
        ? Stream.of(heartbeat.appendedAt())
        : Stream.empty();
  }

  static boolean areConnected(NodeReport one, NodeReport other) {
    return peers(one, other.node()).anyMatch(p -> p.connection().is(CONNECTED))
        || peers(other, one.node()).anyMatch(p -> p.connection().is(CONNECTED));
  }

  private static Stream<Peer> peers(NodeReport report, String name) {
    return report.state().peers().stream().filter(peer -> peer.name().equals(name));
  }
}
