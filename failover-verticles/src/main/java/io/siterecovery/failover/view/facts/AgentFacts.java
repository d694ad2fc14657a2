package io.siterecovery.failover.view.facts;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedDrbdState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the node agents of a deployment have reported. Append times are stored as Kafka set them,
 * and returned by the control plane's clock.
 */
public final class AgentFacts {

  private final DrbdReports reports;
  private final Heartbeats heartbeats;
  private final ViewLag lag;

  AgentFacts(DrbdReports reports, Heartbeats heartbeats, ViewLag lag) {
    this.reports = reports;
    this.heartbeats = heartbeats;
    this.lag = lag;
  }

  public Collection<RoutedDrbdState> drbd(String resource) {
    return converted(reports.on(resource));
  }

  /** The last reports of a cluster's nodes on each of their resources. */
  public List<RoutedDrbdState> drbdOf(String cluster) {
    return converted(reports.from(cluster));
  }

  private List<RoutedDrbdState> converted(Collection<RoutedDrbdState> stored) {
    List<RoutedDrbdState> all = new ArrayList<>(stored);
    all.replaceAll(report -> {
      Duration behind = lag.clockBehind(report.cluster());
      return behind.isZero()
          ? report
          : new RoutedDrbdState(
              report.cluster(),
              report.siteId(),
              report.offset(),
              report.appendedAt().plus(behind),
              report.state());
    });
    return all;
  }

  /**
   * Since when a connection in a node's last report is interrupted; empty while it is connected.
   */
  public Optional<Instant> cutSince(RoutedDrbdState report, Peer peer) {
    return reports.cutSince(report, peer).map(at -> at.plus(lag.clockBehind(report.cluster())));
  }

  /**
   * When Kafka appended the node's first report that differs from this one only in its counters.
   */
  public Instant stateSince(RoutedDrbdState report) {
    return reports.stateSince(report).plus(lag.clockBehind(report.cluster()));
  }

  /** Nodes of a cluster that have ever reported a resource. */
  public Set<String> nodes(String cluster) {
    Set<String> nodes = new HashSet<>();
    reports.from(cluster).forEach(report -> nodes.add(report.state().node()));
    heartbeats.of(cluster).ifPresent(b -> nodes.addAll(b.beats().keySet()));
    return nodes;
  }

  public Optional<Instant> reloadingSince(String cluster, String node) {
    return heartbeats.reloadingSince(cluster, node).map(at -> at.plus(lag.clockBehind(cluster)));
  }

  /** How far a node's clock is behind the control plane's. */
  public Duration clockBehind(String cluster, String node) {
    return heartbeats
        .clockBehind(cluster, node)
        .map(lag.clockBehind(cluster)::plus)
        .orElse(Duration.ZERO);
  }

  /** Whether a node's last report on any disk shows writes that are paused as for a snapshot. */
  public boolean hasPausedWrites() {
    return reports.isAnyPaused();
  }

  public Optional<RoutedBeats> heartbeats(String cluster) {
    return heartbeats
        .of(cluster)
        .map(stored -> {
          Map<String, RoutedBeats.RoutedBeat> all = new HashMap<>(stored.beats());
          all.replaceAll((node, heartbeat) -> lag.converted(cluster, node, heartbeat));
          return new RoutedBeats(cluster, stored.siteId(), all);
        });
  }

  public Optional<RoutedBeats.RoutedBeat> heartbeat(String cluster, String node) {
    return heartbeats
        .of(cluster)
        .map(b -> b.beats().get(node))
        .map(heartbeat -> lag.converted(cluster, node, heartbeat));
  }

  /**
   * The highest offset of the site's topic that certainly precedes the node's last report. It is
   * the offset that the node's heartbeat acknowledges. The offset of the heartbeat itself proves
   * nothing, because the heartbeat may have been delayed.
   */
  public long acknowledgedOffset(String cluster, String node) {
    return heartbeats.acknowledgedOffset(cluster, node);
  }
}
