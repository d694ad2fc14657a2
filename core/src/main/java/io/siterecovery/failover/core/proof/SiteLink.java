package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.DiskState.CONSISTENT;
import static io.siterecovery.events.drbd.DiskState.INCONSISTENT;
import static io.siterecovery.events.drbd.DiskState.UP_TO_DATE;
import static io.siterecovery.events.drbd.ReplicationState.AHEAD;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.events.drbd.Role.SECONDARY;

import io.siterecovery.events.drbd.DrbdResourceState.Interruption;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.WriteHistory.End;
import io.siterecovery.failover.core.repair.MarkedLink;
import io.siterecovery.failover.core.replication.Freshness;
import io.siterecovery.failover.core.replication.Links;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the reports prove about the writes of one resource that a target site lacks.
 *
 * <p>The target cannot see which writes it lacks, and the source's figures are samples. A sample is
 * an upper bound only if nothing could write after it was taken.
 *
 * @param sources the last reports of the source, however old they are
 * @param targets the last reports of the target
 */
public record SiteLink(
    List<NodeReport> sources, List<NodeReport> targets, Freshness freshness, Instant now) {

  /** The report of a demotion still has old figures. The agent reads new ones at once. */
  private static final Duration FIGURES_FOLLOW = Duration.ofMillis(500);

  public static SiteLink of(
      Replication replication, String resource, ClusterId source, ClusterId target, Instant now) {
    return new SiteLink(
        replication.reportsOf(resource, source),
        replication.reportsOf(resource, target),
        Freshness.PROOF,
        now);
  }

  /** Whether every write is acknowledged only when the target has it. */
  public boolean isSynchronous() {
    List<Peer> links =
        Stream.concat(
                targets.stream()
                    .filter(NodeReport::hasDisk)
                    .flatMap(r -> r.state().peers().stream())
                    .filter(peer -> !isAmong(peer.name(), targets)),
                sources.stream().flatMap(this::linksToTarget))
            .toList();
    return !links.isEmpty() && links.stream().allMatch(peer -> "C".equals(peer.protocol()));
  }

  /** Whether the source last reported a complete replica at the target that gets all writes. */
  public boolean isReplicating() {
    List<NodeReport> writers = writers();
    return !writers.isEmpty()
        && writers.stream().allMatch(w -> linksToTarget(w).anyMatch(SiteLink::replicates));
  }

  /** Whether the source last reported that no complete replica at the target gets its writes. */
  public boolean isInterrupted() {
    return !writers().isEmpty() && !isReplicating();
  }

  private static boolean replicates(Peer peer) {
    return isConnected(peer)
        && !MarkedLink.hidesWrites(peer)
        && !peer.volumes().isEmpty()
        && peer.volumes().stream()
            .allMatch(v -> v.peerDisk().is(UP_TO_DATE) && !v.replication().is(AHEAD));
  }

  /**
   * Whether the target has every acknowledged write, given that it has kept its quorum.
   *
   * <p>That quorum is not enough if the source had one too, through a node that both sites reach.
   * The source then writes on after a link cut, and can fail before DRBD marks the target as
   * Outdated. An Inconsistent replica also votes, so the source may have written with it alone.
   */
  public boolean sourceCouldNotWriteAlone() {
    List<NodeReport> all = Stream.concat(sources.stream(), targets.stream()).toList();
    boolean layoutAllows =
        reporting(targets).stream()
            .filter(NodeReport::hasDisk)
            .anyMatch(r -> QuorumVotes.of(r, all).isPossibleAmong(node -> !isAmong(node, targets)));
    boolean seenAlone =
        sources.stream()
            .filter(r -> r.state().role().is(PRIMARY))
            .filter(r -> QuorumVotes.of(r, all).hasQuorum())
            .anyMatch(r -> linksToTarget(r).noneMatch(SiteLink::isConnected));
    return isSourceKnown()
        && isSynchronous()
        && hasTargetDisk()
        && !layoutAllows
        && !seenAlone
        && !bypassedAReplica()
        && !hidesWrites()
        && !anyInconsistent();
  }

  /** Whether the source last wrote to one replica of the target, but not to another usable one. */
  private boolean bypassedAReplica() {
    List<NodeReport> usable = mayStartVms(reporting(targets)).toList();
    return writers().stream()
        .filter(writer -> linksToTarget(writer).anyMatch(SiteLink::isConnected))
        .flatMap(writer -> links(writer, usable))
        .anyMatch(peer -> !isConnected(peer) && Links.outOfSync(peer) > 0);
  }

  /** Reports of a lost site can be lost with Kafka's data. */
  private boolean isSourceKnown() {
    return !sources.isEmpty() && sources.stream().noneMatch(r -> r.state().volumes().isEmpty());
  }

  private boolean anyInconsistent() {
    return Stream.concat(
            reporting(targets).stream()
                .flatMap(r -> r.state().volumes().stream())
                .map(Volume::disk),
            sources.stream()
                .flatMap(this::linksToReportingTarget)
                .flatMap(p -> p.volumes().stream())
                .map(PeerVolume::peerDisk))
        .anyMatch(disk -> disk.is(INCONSISTENT));
  }

  /**
   * Whether a stop of the VMs leaves all writes at the target: the sites are connected, and no
   * unreachable node of the source can have writes of its own.
   */
  public boolean drainsOnStop() {
    List<NodeReport> disks = reporting(sources).stream().filter(NodeReport::hasDisk).toList();
    boolean connected =
        reporting(targets).stream()
            .filter(NodeReport::hasDisk)
            .anyMatch(t -> disks.stream().anyMatch(s -> areConnected(s, t)));
    return connected && !hidesWrites() && unreachableDisks().allMatch(this::hasNoWritesOfItsOwn);
  }

  /** Whether the source has blocks for the target that no resync is going to copy. */
  private boolean hidesWrites() {
    return sources.stream()
        .anyMatch(source ->
            linksToTarget(source)
                .anyMatch(peer ->
                    MarkedLink.hidesWrites(peer) || MarkedLink.of(source, peer).isPresent()));
  }

  /** Its agent may have died before the node became Primary, so its last role proves nothing. */
  private boolean hasNoWritesOfItsOwn(NodeReport unheard) {
    List<NodeReport> all = Stream.concat(sources.stream(), targets.stream()).toList();
    List<NodeReport> reporting = reporting(all);
    return isSynchronous()
        && (reporting.stream().anyMatch(r -> LostPeers.isConnected(r, unheard.node()))
            || reporting.stream()
                .noneMatch(r ->
                    QuorumVotes.of(r, all).isPossibleAmong(node -> !isAmong(node, reporting))));
  }

  /**
   * An upper bound of the bytes that the target lacks. There is one only if every node of the
   * source has stopped writing, has noticed the loss of the target, and has counted since.
   */
  public Optional<Long> bound() {
    List<NodeReport> disks = sources.stream().filter(NodeReport::hasDisk).toList();
    boolean counted =
        !disks.isEmpty()
            && hasTargetDisk()
            && sources.stream().allMatch(this::isIdle)
            && disks.stream().allMatch(d -> linksToTarget(d).findAny().isPresent())
            && disks.stream().flatMap(this::linksToTarget).allMatch(SiteLink::isCounted);
    return counted
        ? disks.stream()
            .flatMap(this::linksToTarget)
            .map(p -> Links.outOfSync(p) + Objects.requireNonNull(p.apInFlightBytes()))
            .max(Long::compare)
        : Optional.empty();
  }

  public boolean isIdle(NodeReport report) {
    return report.isCurrentAt(now, freshness)
        && report.state().role().is(SECONDARY)
        && !lastReported(report).isBefore(report.reportedAt().plus(FIGURES_FOLLOW));
  }

  /**
   * A node that was restarted has forgotten what was in flight. Its agent then has no time of the
   * last sync either.
   */
  private static boolean isCounted(Peer peer) {
    return !isConnected(peer)
        && peer.lastInSyncAt() != null
        && peer.apInFlightBytes() != null
        && !peer.volumes().isEmpty()
        && peer.volumes().stream().allMatch(v -> v.outOfSyncBytes() != null);
  }

  /** The bytes that the source last counted as missing at the target. This is no upper bound. */
  public long measured() {
    return writers().stream()
        .flatMap(this::linksToTarget)
        .mapToLong(Links::outOfSync)
        .max()
        .orElse(0);
  }

  /** A time at which the target is known to have had all writes; empty if none is known. */
  public Optional<Instant> lastInSync() {
    return earliest(writers().stream().map(this::lastInSync).toList())
        .map(at -> at.minus(Links.NOTICED_WITHIN).truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * When the target stopped receiving writes, as DRBD noticed it: up to {@link
   * Links#NOTICED_WITHIN} late. Empty if neither end has reported a time.
   *
   * <p>Both ends keep that time. The target's survives the source, and the source's survives a
   * restart of the target's node or agent. The clock of either can stop early, for example while
   * blocks are marked, so the later one counts.
   */
  public Optional<Instant> replicatedUntil() {
    List<NodeReport> replicas = reporting(targets);
    return earliest(
        mayStartVms(replicas)
            .map(replica ->
                withPeers(replica, replicas).stream()
                    .filter(NodeReport::hasDisk)
                    .flatMap(this::timesOfReplication)
                    .max(Instant::compareTo))
            .toList());
  }

  /** The last writes on the link to each replica from which a VM may start, by its node. */
  public Map<String, WriteHistory> histories() {
    List<NodeReport> replicas = reporting(targets);
    // Unlike its disks, a diskless Primary sends the writes itself.
    List<NodeReport> primaries =
        sources.stream().filter(r -> r.state().role().is(PRIMARY)).toList();
    List<NodeReport> senders = primaries.isEmpty() ? writers() : primaries;
    Predicate<Peer> sends =
        peer ->
            senders.isEmpty()
                ? !isAmong(peer.name(), targets) && !QuorumVotes.isDiskless(peer)
                : isAmong(peer.name(), senders);
    Map<String, WriteHistory> histories = new TreeMap<>();
    for (NodeReport replica : mayStartVms(replicas).toList()) {
      List<NodeReport> disks =
          withPeers(replica, replicas).stream().filter(NodeReport::hasDisk).toList();
      histories.put(
          replica.node(),
          new WriteHistory(
              End.latest(senders.stream().flatMap(s -> links(s, disks).map(peer -> end(s, peer)))),
              End.latest(
                  disks.stream()
                      .flatMap(
                          d -> d.state().peers().stream().filter(sends).map(p -> end(d, p))))));
    }
    return histories;
  }

  /**
   * The target's nodes that may have newer data than a replica from which a VM may start, and are
   * not connected to it. One that still reaches the source may get newer data at any time.
   *
   * @param unreported nodes of the target that have sent no report
   */
  public Stream<String> mayBeNewer(Set<String> unreported) {
    DataAge age = new DataAge(sources, () -> sources, now);
    return mayStartVms(reporting(targets))
        .flatMap(replica ->
            replica.state().peers().stream()
                .filter(peer -> !isConnected(peer) && !QuorumVotes.isDiskless(peer))
                .map(Peer::name)
                .filter(node ->
                    unreported.contains(node)
                        || targets.stream()
                            .filter(other -> other.node().equals(node) && other.hasDisk())
                            .anyMatch(
                                other -> !age.isOlder(other, replica) || reachesSource(other))))
        .distinct();
  }

  private boolean reachesSource(NodeReport replica) {
    return replica.isCurrentAt(now, freshness)
        && sources.stream().anyMatch(source -> LostPeers.isConnected(replica, source.node()));
  }

  private End end(NodeReport report, Peer peer) {
    Interruption times = peer.interruption();
    if (times != null) {
      return new End.Interrupted(
          new Interruption(
              report.fromNodeClock(times.at()),
              report.fromNodeClock(times.lastWriteAfter()),
              report.fromNodeClock(times.lastWriteBy())));
    }
    return replicates(peer) || (isConnected(peer) && QuorumVotes.isDiskless(peer))
        ? new End.Replicating(lastReported(report), report.isCurrentAt(now, freshness))
        : new End.Down();
  }

  private Stream<Instant> timesOfReplication(NodeReport replica) {
    List<NodeReport> writers = writers();
    Stream<Instant> received =
        replica.state().peers().stream()
            .filter(peer ->
                writers.isEmpty() ? !isAmong(peer.name(), targets) : isAmong(peer.name(), writers))
            .flatMap(peer -> timeOf(replica, peer, Boolean.TRUE.equals(peer.inSync())));
    // With protocol A, a busy disk is never in sync, so its connection counts.
    Stream<Instant> sent =
        writers.stream()
            .flatMap(writer ->
                links(writer, List.of(replica))
                    .flatMap(peer -> timeOf(writer, peer, replicates(peer))));
    return Stream.concat(received, sent);
  }

  private static Stream<Instant> timeOf(NodeReport report, Peer peer, boolean isCurrent) {
    return isCurrent
        ? Stream.of(lastReported(report))
        : Optional.ofNullable(peer.lastInSyncAt()).map(report::fromNodeClock).stream();
  }

  /** A VM can start from the replica that has the least data, so that one counts. */
  private Optional<Instant> lastInSync(NodeReport writer) {
    List<NodeReport> replicas = hasTargetDisk() ? reporting(targets) : targets;
    List<Optional<Instant>> each =
        mayStartVms(replicas).map(r -> lastInSync(writer, withPeers(r, replicas))).toList();
    return each.isEmpty() ? lastInSync(writer, replicas) : earliest(each);
  }

  private Stream<NodeReport> mayStartVms(List<NodeReport> replicas) {
    DataAge age = new DataAge(sources, () -> sources, now);
    List<NodeReport> complete = replicas.stream().filter(SiteLink::isComplete).toList();
    return complete.stream()
        .filter(one ->
            complete.stream()
                .noneMatch(other -> !other.node().equals(one.node()) && age.isOlder(one, other)));
  }

  private static boolean isComplete(NodeReport replica) {
    return replica.hasDisk()
        && replica.state().volumes().stream()
            .allMatch(v -> v.disk().is(UP_TO_DATE) || v.disk().is(CONSISTENT));
  }

  /** Replicas that are connected share their newest data. */
  private static List<NodeReport> withPeers(NodeReport replica, List<NodeReport> all) {
    return all.stream()
        .filter(r -> r.node().equals(replica.node()) || areConnected(r, replica))
        .toList();
  }

  private static Optional<Instant> earliest(List<Optional<Instant>> times) {
    return times.contains(Optional.<Instant>empty())
        ? Optional.empty()
        : times.stream().flatMap(Optional::stream).min(Instant::compareTo);
  }

  private static Optional<Instant> lastInSync(NodeReport writer, List<NodeReport> replicas) {
    return links(writer, replicas)
        .flatMap(peer -> timeOf(writer, peer, Boolean.TRUE.equals(peer.inSync())))
        .max(Instant::compareTo);
  }

  /** The heartbeats of a later run of the agent say nothing about this report. */
  public static Instant lastReported(NodeReport report) {
    return report.heartbeat() instanceof Heartbeat.Received heartbeat
            && heartbeat.complete()
            && heartbeat.incarnation().equals(report.state().incarnation())
        ? heartbeat.appendedAt()
        : report.fromNodeClock(report.state().observedAt());
  }

  /**
   * The nodes that count the writes of the source: its Primary disk, or else all its disks. A
   * Secondary can be in sync with the target while both lack writes.
   */
  private List<NodeReport> writers() {
    List<NodeReport> disks = sources.stream().filter(NodeReport::hasDisk).toList();
    List<NodeReport> all =
        disks.isEmpty()
            ? sources.stream().filter(r -> !r.state().volumes().isEmpty()).toList()
            : disks;
    List<NodeReport> primaries = all.stream().filter(r -> r.state().role().is(PRIMARY)).toList();
    return primaries.isEmpty() ? all : primaries;
  }

  /** Whether the nodes of the source that may write are all reporting. */
  public boolean areWritersReporting() {
    List<NodeReport> writers = writers();
    return !writers.isEmpty() && reporting(writers).size() == writers.size();
  }

  private boolean hasTargetDisk() {
    return reporting(targets).stream().anyMatch(NodeReport::hasDisk);
  }

  private Stream<NodeReport> unreachableDisks() {
    return sources.stream()
        .filter(r -> r.hasDisk() || r.state().volumes().isEmpty())
        .filter(r -> !r.isCurrentAt(now, freshness));
  }

  private Stream<Peer> linksToTarget(NodeReport source) {
    return links(source, targets);
  }

  private Stream<Peer> linksToReportingTarget(NodeReport source) {
    return links(source, reporting(targets));
  }

  private static Stream<Peer> links(NodeReport from, List<NodeReport> to) {
    return from.state().peers().stream()
        .filter(p -> to.stream().anyMatch(t -> t.hasDisk() && t.node().equals(p.name())));
  }

  private List<NodeReport> reporting(List<NodeReport> reports) {
    return reports.stream().filter(r -> r.isCurrentAt(now, freshness)).toList();
  }

  private static boolean areConnected(NodeReport one, NodeReport other) {
    return LostPeers.isConnected(one, other.node()) && LostPeers.isConnected(other, one.node());
  }

  private static boolean isConnected(Peer peer) {
    return peer.connection().is(CONNECTED);
  }

  private static boolean isAmong(String node, List<NodeReport> reports) {
    return reports.stream().anyMatch(r -> r.node().equals(node));
  }
}
