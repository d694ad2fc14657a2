package io.siterecovery.failover.core.repair;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.ConnectionState.STAND_ALONE;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.Role.PRIMARY;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.DrbdActionResult;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the replicas that DRBD has left disconnected, and the commands that reconnect them while
 * keeping the data of the site where each VM last ran. That is the active site, unless a failover
 * has not recovered the VM there. The active site's replica is then the stale one: it may have been
 * promoted for a start that never came, or hold the losing side of an earlier split brain.
 *
 * <p>After a split brain, one of the two nodes is always StandAlone, and the other may still be
 * Connecting. StandAlone alone proves nothing: mismatched options and administrators cause it too,
 * and discarding without a split brain destroys newer data.
 */
public final class SplitBrainRepair {

  private final ClusterId active;
  private final Predicate<String> lastRanAtStandby;
  private final List<Divergence> diverged = new ArrayList<>();
  private final List<NodeReport> undecided = new ArrayList<>();
  private final List<DrbdCommand> connects = new ArrayList<>();
  private final List<DrbdCommand> connectsToLosers = new ArrayList<>();
  private final List<DrbdCommand> connectsToArmedLosers = new ArrayList<>();

  /**
   * @param notRecovered the VMs that are kept from starting at the active site
   */
  public SplitBrainRepair(
      Replication replication, ClusterId active, Set<String> notRecovered, Instant now) {
    this.active = active;
    this.lastRanAtStandby =
        resource -> {
          Set<String> vms = replication.vmsOf(resource);
          return !vms.isEmpty() && notRecovered.containsAll(vms);
        };
    if (replication.reports().stream().noneMatch(SplitBrainRepair::isStandAlone)) {
      return;
    }
    replication.reports().stream()
        .filter(report -> report.isCurrentAt(now, Freshness.REPORT))
        .sorted(Comparator.comparing(NodeReport::node))
        .collect(
            Collectors.groupingBy(
                report -> report.state().resource(), TreeMap::new, Collectors.toList()))
        .values()
        .forEach(this::examine);
  }

  public List<Divergence> diverged() {
    return List.copyOf(diverged);
  }

  /** Whether some disconnected replicas have agents that do not report divergence. */
  public boolean isUndecided() {
    return !undecided.isEmpty();
  }

  /** An agent that runs actions reports its UUIDs a moment after it has lost a peer. */
  public boolean maySoonBeDecided() {
    return isUndecided()
        && undecided.stream().allMatch(r -> r.actions().canRun(DrbdAction.DISCARD_DIVERGED_DATA));
  }

  /** The whole repair, in the order in which an administrator runs it. */
  public List<DrbdCommand> commands() {
    return Stream.of(
            diverged.stream().map(this::discard),
            undecided.stream().map(DrbdCommand::discardManually),
            connects.stream(),
            connectsToLosers.stream())
        .flatMap(commands -> commands)
        .toList();
  }

  /**
   * The last step of a repair by hand. A replica whose peer has not connected would otherwise wait
   * for it without a limit, and also discard what a failover to its site has written since.
   */
  public List<String> endOfDiscards() {
    return losers().stream().map(DrbdCommand::endDiscard).toList();
  }

  /**
   * The commands that can run now. A winner that connects before the loser is set to discard finds
   * the split brain again.
   */
  public List<DrbdCommand> next() {
    return Stream.of(
            diverged.stream().filter(d -> !isDiscarding(d.loser())).map(this::discard),
            connects.stream(),
            connectsToArmedLosers.stream())
        .flatMap(commands -> commands)
        .toList();
  }

  private DrbdCommand discard(Divergence divergence) {
    return divergence.discard(!isAtKeptSite(divergence.loser()));
  }

  /** Whether the replica is at the site where its VM last ran. */
  public boolean isAtKeptSite(NodeReport replica) {
    return replica.cluster().equals(active) != lastRanAtStandby.test(replica.state().resource());
  }

  /** The replicas that the repair overwrites, or might if a user finds a split brain. */
  public List<NodeReport> losers() {
    return Stream.concat(diverged.stream().map(Divergence::loser), undecided.stream()).toList();
  }

  private void examine(List<NodeReport> replicas) {
    List<NodeReport> kept = kept(replicas);
    List<NodeReport> losers = new ArrayList<>();
    for (NodeReport replica : replicas) {
      if (replica.hasDisk() && !kept.contains(replica) && classify(replica, kept)) {
        losers.add(replica);
      }
    }
    for (NodeReport replica : replicas) {
      for (NodeReport other : replicas) {
        if (!losers.contains(replica) && sees(replica, other, STAND_ALONE)) {
          DrbdCommand connect = DrbdCommand.connect(replica, peer(replica, other).orElseThrow());
          (losers.contains(other) ? connectsToLosers : connects).add(connect);
          if (losers.contains(other) && isDiscarding(other)) {
            connectsToArmedLosers.add(connect);
          }
        }
      }
      if (!losers.contains(replica)) {
        replica.state().peers().stream()
            .filter(SplitBrainRepair::isDroppedTieBreaker)
            .filter(peer -> replicas.stream().noneMatch(r -> r.node().equals(peer.name())))
            .forEach(peer -> connects.add(DrbdCommand.connect(replica, peer)));
      }
    }
  }

  /**
   * A former Primary also drops a tie-breaker that sees the new one. At a third site it has no
   * agent, but it has no data that could have diverged either.
   */
  public static boolean isDroppedTieBreaker(Peer peer) {
    return peer.connection().is(STAND_ALONE)
        && !peer.volumes().isEmpty()
        && peer.volumes().stream().allMatch(v -> Boolean.TRUE.equals(v.client()));
  }

  /**
   * @return whether the replica has, or may have, diverged from one whose data is kept
   */
  private boolean classify(NodeReport replica, List<NodeReport> kept) {
    List<Divergence> links = links(replica, kept).toList();
    Optional<Divergence> shown = links.stream().filter(Divergence::isShown).findFirst();
    if (shown.isPresent()) {
      return diverged.add(shown.get());
    }
    return !links.stream().allMatch(Divergence::isDecidable) && undecided.add(replica);
  }

  /**
   * The nodes whose data stays: those that the VM writes to now, or those of its last site while no
   * VM uses the resource. A node that is connected to one of them has the same data, wherever it
   * is.
   */
  private List<NodeReport> kept(List<NodeReport> replicas) {
    List<NodeReport> there = replicas.stream().filter(this::isAtKeptSite).toList();
    List<NodeReport> inUse =
        there.stream().filter(replica -> replica.state().role().is(PRIMARY)).toList();
    List<NodeReport> latest = inUse.isEmpty() ? whileIdle(there) : inUse;
    return replicas.stream()
        .filter(replica ->
            latest.contains(replica) || latest.stream().anyMatch(o -> follows(replica, o)))
        .toList();
  }

  /**
   * If the site's own replicas have diverged, nothing shows which one a VM used last. The one that
   * has written most stays, because that discards least. No agent discards data at that site, so an
   * administrator has the last word.
   */
  private static List<NodeReport> whileIdle(List<NodeReport> there) {
    return there.stream()
        .filter(NodeReport::hasDisk)
        .flatMap(replica -> links(replica, there))
        .filter(Divergence::isShown)
        .max(Comparator.comparingLong(own -> own.bytes().orElse(0L)))
        .map(most -> List.of(most.loser()))
        .orElse(there);
  }

  /** The replica's StandAlone links to these others, each seen as if the replica had lost. */
  private static Stream<Divergence> links(NodeReport replica, List<NodeReport> others) {
    return others.stream()
        .filter(NodeReport::hasDisk)
        .filter(other -> sees(replica, other, STAND_ALONE) || sees(other, replica, STAND_ALONE))
        .flatMap(other ->
            peer(replica, other)
                .flatMap(
                    out -> peer(other, replica).map(back -> new Divergence(replica, out, back)))
                .stream());
  }

  /** A diskless Primary also connects to a disk that has diverged, unless it is UpToDate. */
  private static boolean follows(NodeReport replica, NodeReport other) {
    return sees(replica, other, CONNECTED)
        && (other.hasDisk()
            || !other.state().role().is(PRIMARY)
            || !replica.hasDisk()
            || replica.state().volumes().stream().allMatch(v -> v.disk().is(UP_TO_DATE)));
  }

  private static boolean isDiscarding(NodeReport replica) {
    DrbdActionResult last = replica.state().lastAction();
    return last != null
        && last.action().is(DrbdAction.DISCARD_DIVERGED_DATA)
        && last.outcome().is(ActionOutcome.RUNNING);
  }

  private static boolean sees(NodeReport report, NodeReport other, ConnectionState connection) {
    return peer(report, other).filter(p -> p.connection().is(connection)).isPresent();
  }

  private static Optional<Peer> peer(NodeReport report, NodeReport other) {
    return report.state().peers().stream().filter(p -> p.name().equals(other.node())).findFirst();
  }

  private static boolean isStandAlone(NodeReport report) {
    return report.state().peers().stream().anyMatch(p -> p.connection().is(STAND_ALONE));
  }
}
