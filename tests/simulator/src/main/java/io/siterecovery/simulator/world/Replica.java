package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Generation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * One DRBD resource on one node: the state that its kernel knows, and the true content of its disk.
 */
public final class Replica {

  final DrbdResource resource;
  final String site;
  final String node;

  /** DRBD's node ID. */
  final int id;

  /** Whether this is a tie-breaker or a client. */
  final boolean diskless;

  /** Whether it is a diskless node that was added to run a VM. */
  boolean client;

  /** False for a diskless node with {@code tiebreaker no}. */
  boolean votes = true;

  /** Whether it has lost its Primary, and waits for a peer to say whether that one is gone. */
  boolean awaitsPeer;

  /** Whether LINSTOR has deleted it. */
  boolean deleted;

  final List<Link> links = new ArrayList<>();

  /** The users' pods that keep the device open. */
  final List<UserPod> pods = new ArrayList<>();

  boolean up = true;
  boolean open;
  boolean primary;
  boolean quorum = true;

  /** When a connection last restored its quorum, in microseconds. */
  long quorumRestoredAt;

  /** Whether a command made it Primary. It then stays Primary when its device is closed. */
  boolean promoted;

  /** The last write that a Primary made after it had noticed the loss of this replica. */
  long knownToLack;

  /** The blocks written since the node started. */
  long written;

  /** Whether the replication network connects it to no node of the other site. */
  boolean farCut;

  /** Whether it is also disconnected from all nodes of its own site. */
  boolean nearCut;

  /** Whether LINSTOR has suspended writes for a snapshot. */
  boolean suspended;

  /** Whether it was promoted by force and has had no connection since. */
  boolean forced;

  /** The replicas that were no choice at its last forced promotion: Inconsistent, or down. */
  List<Replica> unusableAtPromotion = List.of();

  DiskState disk = DiskState.UP_TO_DATE;

  /** When the disk was last up to date, if it no longer is; 0 if it never was. */
  private long wasGoodUntil;

  /** Whether the last change left it unable to take a VM, and when that was last so. */
  private boolean impaired;

  private long impairedUntil = Long.MIN_VALUE;

  /** Data generations of this disk, newest last. DRBD stores them as UUIDs. */
  List<Long> generations = new ArrayList<>();

  /** Whether the last data generation began after the last loss of a peer. */
  boolean ownLine;

  /** The last write on this disk. */
  long content;

  Replica(DrbdResource resource, String site, String node, boolean diskless) {
    this.resource = resource;
    this.site = site;
    this.node = node;
    this.id = resource.freeId();
    this.diskless = diskless;
    this.generations.add(0L);
    if (diskless) {
      disk = DiskState.DISKLESS;
    }
  }

  public String site() {
    return site;
  }

  public int nodeId() {
    return id;
  }

  public String node() {
    return node;
  }

  public boolean isPrimary() {
    return primary;
  }

  public boolean isUp() {
    return up;
  }

  public DrbdResource resource() {
    return resource;
  }

  public DiskState disk() {
    return disk;
  }

  public long content() {
    return content;
  }

  /** The last write that a reader sees here. Without current data, it reads from a peer. */
  long readable() {
    return upToDate()
        ? content
        : connected()
            .filter(link -> link.peer.upToDate())
            .mapToLong(link -> link.peer.content)
            .max()
            .orElse(content);
  }

  /** Takes the newer blocks of a peer. DRBD counts these as written, too. */
  void catchUpWith(Replica peer) {
    if (peer.content > content) {
      content = peer.content;
      written++;
    }
  }

  /** The peers that it really reaches. */
  public Stream<Replica> livePeers() {
    return links.stream().filter(Link::live).map(link -> link.peer);
  }

  public boolean isStandAloneToward(Replica peer) {
    return to(peer).connection == ConnectionState.STAND_ALONE;
  }

  public boolean isEstablishedWith(Replica peer) {
    return to(peer).connected() && to(peer).established();
  }

  public boolean isCutOffFromItsSite() {
    return nearCut;
  }

  public boolean isOpen() {
    return open;
  }

  public boolean isOpenInPod() {
    return !pods.isEmpty();
  }

  public boolean hasQuorum() {
    return quorum;
  }

  /** Whether I/O is suspended for lack of quorum, or of a disk with current data. */
  public boolean isFrozen() {
    return up
        && (!quorum || (client && primary && !reachesData()))
        && resource.has(Quirk.SUSPENDS_IO);
  }

  /** Whether a process that has the device open waits in the kernel, so that it cannot end. */
  boolean blocksItsUser() {
    return open && (isFrozen() || hasDeadLink());
  }

  /** A change of role needs the consent of all peers, and waits for one that is dead. */
  boolean hasDeadLink() {
    return links.stream().anyMatch(link -> link.dead);
  }

  public boolean upToDate() {
    return up && disk == DiskState.UP_TO_DATE;
  }

  /** Whether the disk is up to date, or was so at that time or later. */
  public boolean upToDateSince(long micros) {
    return upToDate() || wasGoodUntil >= micros;
  }

  void hasQuorumFrom(boolean has, long now) {
    if (has && !quorum) {
      quorumRestoredAt = now;
    }
    quorum = has;
  }

  void worsens(DiskState next, long now) {
    if (diskless) {
      return;
    }
    if (disk == DiskState.UP_TO_DATE) {
      wasGoodUntil = now;
    }
    disk = next;
  }

  /** Notes a change of its state. */
  void changed(long now) {
    boolean was = impaired;
    impaired =
        !up
            || !quorum
            || farCut
            || (!diskless && disk != DiskState.UP_TO_DATE)
            || links.stream()
                .anyMatch(link -> link.connected() ? !link.established() : link.peer.up);
    if (was) {
      impairedUntil = now;
    }
  }

  /**
   * Whether it was off, without quorum, behind, or cut off from a live peer at that time or later.
   */
  boolean wasImpairedSince(long micros) {
    return !up || impaired || impairedUntil >= micros;
  }

  /** Whether the disk has every write that was acknowledged to a guest. */
  public boolean complete() {
    return !diskless && content == resource.acknowledged();
  }

  /** Whether the disk lacks only a quorum, or some time, to be up to date. */
  public boolean isConsistent() {
    return up && disk == DiskState.CONSISTENT;
  }

  /** Whether writes of a guest that has opened the device here are acknowledged. */
  public boolean canWrite() {
    return up && open && primary && quorum && !suspended && reachesData();
  }

  public String described() {
    return this + " " + disk.word() + " up to " + content + " of " + resource.acknowledged();
  }

  /** The state, role and connections, for the trace of a schedule with a violation. */
  public String detailed() {
    return !up
        ? this + " is down"
        : described() + (primary ? ", Primary" : "") + (quorum ? "" : ", no quorum") + ", " + links;
  }

  boolean reachesData() {
    return disk == DiskState.UP_TO_DATE
        || connected().anyMatch(l -> l.peerDisk() == DiskState.UP_TO_DATE);
  }

  /** Whether it is in sync with an UpToDate disk. */
  boolean hasCurrentPeer() {
    return links.stream().anyMatch(l -> l.live() && l.established() && l.peer.upToDate());
  }

  boolean mayPromote() {
    return mayPromote(false);
  }

  /**
   * @param besideOthers whether there may be two Primaries
   */
  boolean mayPromote(boolean besideOthers) {
    return !primary
        && quorum
        && reachesData()
        && (besideOthers || connected().noneMatch(Link::peerIsPrimary));
  }

  /** Connected Primaries. Normally connected replicas have only one. */
  Stream<Replica> primariesAround() {
    return Stream.concat(Stream.of(this), connected().map(link -> link.peer))
        .filter(r -> r.primary);
  }

  /** Whether its data is the same as the other's, or an earlier generation of it. */
  boolean precedes(Replica other) {
    return other.generations.size() >= generations.size()
        && other.generations.subList(0, generations.size()).equals(generations);
  }

  /** Whether both disks have data generations that the other one lacks: a split brain. */
  public boolean hasDivergedFrom(Replica other) {
    return !diskless && !other.diskless && !precedes(other) && !other.precedes(this);
  }

  /** What {@code drbdsetup get-gi} and the {@code written} counter show toward a peer. */
  Generation generation(Replica peer) {
    int shared = 0;
    while (shared < Math.min(generations.size(), peer.generations.size())
        && generations.get(shared).equals(peer.generations.get(shared))) {
      shared++;
    }
    long bitmap = shared < generations.size() ? generations.get(shared - 1) + 1 : 0;
    return new Generation(
        uuid(generations.getLast() + 1), uuid(bitmap), written * WriteLog.BLOCK_BYTES / 1024);
  }

  private static String uuid(long number) {
    return HexFormat.of().withUpperCase().toHexDigits(2 * number);
  }

  boolean sees(Replica other) {
    return !other.equals(this) && to(other).live();
  }

  /**
   * Replicas with a disk vote. A tie-breaker keeps the quorum if votes are even, but it cannot
   * restore a lost quorum.
   */
  boolean hasMajority() {
    long voters = resource.replicas().stream().filter(r -> !r.diskless).count();
    long visible = (diskless ? 0 : 1) + connected().filter(link -> !link.peer.diskless).count();
    boolean tieBroken = quorum && (diskless || connected().anyMatch(link -> link.peer.diskless));
    return 2 * visible > voters || (2 * visible == voters && tieBroken);
  }

  /** Whether its agent sees a majority. A tie-breaker at a third site does not convince it. */
  boolean showsMajority() {
    return resource.relays ? DisklessRules.seesMostDisks(this) : hasMajority();
  }

  Stream<Link> connected() {
    return links.stream().filter(Link::connected);
  }

  Link to(Replica peer) {
    if (deleted || peer.deleted) {
      // A command can arrive after its node has left the resource.
      return Link.unconnected(this, peer);
    }
    return links.stream().filter(l -> l.peer.equals(peer)).findFirst().orElseThrow();
  }

  @Override
  public String toString() {
    return resource.name() + "@" + node;
  }
}
