package io.siterecovery.events.drbd;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The full merged state of one DRBD resource as one node sees it. Fields that the node's drbd-utils
 * do not report are absent and have no default. A state that DRBD did not report is the empty
 * string.
 *
 * @param incarnation identifies one run of the agent's stream; a new run starts without any state
 * @param sequence grows by one with each record of the agent; never reused within an incarnation
 * @param observedAt the node's clock
 * @param suspended reasons why I/O is suspended; empty if it is not; one empty string if DRBD did
 *     not report it
 * @param options as configured; absent until they were read
 * @param quorumWithoutPeer whether quorum may come from a forced promotion. True: in this stream
 *     quorum returned while no majority of the replicas was connected, and none has been since.
 *     False: a majority was seen, and no such return since. Absent: unknown
 * @param lastAction the outcome of the last request for this resource; absent if there was none
 * @param bootId identifies this boot of the node; absent if it is unknown
 * @param crashedBefore set if an earlier boot ended while the node was Primary and replicated
 *     asynchronously: when the agent found that out. Absent again once the other site was Primary
 */
public record DrbdResourceState(
    String node,
    String resource,
    String incarnation,
    long sequence,
    Instant observedAt,
    Word<Role> role,
    List<String> suspended,
    @Nullable Boolean forceIoFailures,
    @Nullable Boolean mayPromote,
    @Nullable Integer promotionScore,
    List<Volume> volumes,
    List<Peer> peers,
    @Nullable Options options,
    @Nullable Boolean quorumWithoutPeer,
    @Nullable DrbdActionResult lastAction,
    @Nullable String bootId,
    @Nullable Instant crashedBefore) {

  public DrbdResourceState {
    suspended = List.copyOf(suspended);
    volumes = List.copyOf(volumes);
    peers = List.copyOf(peers);
  }

  /** A state without {@code lastAction}. */
  public DrbdResourceState(
      String node,
      String resource,
      String incarnation,
      long sequence,
      Instant observedAt,
      Word<Role> role,
      List<String> suspended,
      @Nullable Boolean forceIoFailures,
      @Nullable Boolean mayPromote,
      @Nullable Integer promotionScore,
      List<Volume> volumes,
      List<Peer> peers,
      @Nullable Options options,
      @Nullable Boolean quorumWithoutPeer) {
    this(
        node,
        resource,
        incarnation,
        sequence,
        observedAt,
        role,
        suspended,
        forceIoFailures,
        mayPromote,
        promotionScore,
        volumes,
        peers,
        options,
        quorumWithoutPeer,
        null,
        null,
        null);
  }

  /** A state without options and without {@code quorumWithoutPeer}. */
  public DrbdResourceState(
      String node,
      String resource,
      String incarnation,
      long sequence,
      Instant observedAt,
      Word<Role> role,
      List<String> suspended,
      @Nullable Boolean forceIoFailures,
      @Nullable Boolean mayPromote,
      @Nullable Integer promotionScore,
      List<Volume> volumes,
      List<Peer> peers) {
    this(
        node,
        resource,
        incarnation,
        sequence,
        observedAt,
        role,
        suspended,
        forceIoFailures,
        mayPromote,
        promotionScore,
        volumes,
        peers,
        null,
        null);
  }

  /** The same content in another record. */
  public DrbdResourceState recorded(String name, long number, Instant at) {
    return new DrbdResourceState(
        node,
        name,
        incarnation,
        number,
        at,
        role,
        suspended,
        forceIoFailures,
        mayPromote,
        promotionScore,
        volumes,
        peers,
        options,
        quorumWithoutPeer,
        lastAction,
        bootId,
        crashedBefore);
  }

  public DrbdResourceState withLastAction(@Nullable DrbdActionResult result) {
    return new DrbdResourceState(
        node,
        resource,
        incarnation,
        sequence,
        observedAt,
        role,
        suspended,
        forceIoFailures,
        mayPromote,
        promotionScore,
        volumes,
        peers,
        options,
        quorumWithoutPeer,
        result,
        bootId,
        crashedBefore);
  }

  public DrbdResourceState withBoot(@Nullable String id, @Nullable Instant crashed) {
    return new DrbdResourceState(
        node,
        resource,
        incarnation,
        sequence,
        observedAt,
        role,
        suspended,
        forceIoFailures,
        mayPromote,
        promotionScore,
        volumes,
        peers,
        options,
        quorumWithoutPeer,
        lastAction,
        id,
        crashed);
  }

  public DrbdResourceState withPeers(List<Peer> others) {
    return new DrbdResourceState(
        node,
        resource,
        incarnation,
        sequence,
        observedAt,
        role,
        suspended,
        forceIoFailures,
        mayPromote,
        promotionScore,
        volumes,
        others,
        options,
        quorumWithoutPeer,
        lastAction,
        bootId,
        crashedBefore);
  }

  /**
   * The resource's options as {@code drbdsetup show} prints them.
   *
   * @param quorum {@code off}, {@code majority}, {@code all} or a number of nodes
   * @param onNoQuorum {@code io-error} or {@code suspend-io}
   */
  public record Options(@Nullable String quorum, @Nullable String onNoQuorum) {}

  /**
   * A local volume.
   *
   * @param open whether a process holds the device open; absent before drbd-utils 9.29
   * @param upperPending number of pending application requests
   * @param client whether it is intentionally diskless
   */
  public record Volume(
      int volume,
      Word<DiskState> disk,
      @Nullable Boolean quorum,
      @Nullable Boolean open,
      @Nullable Long sizeBytes,
      @Nullable Long upperPending,
      @Nullable Boolean client) {

    public Volume(
        int volume,
        Word<DiskState> disk,
        @Nullable Boolean quorum,
        @Nullable Boolean open,
        @Nullable Long sizeBytes,
        @Nullable Long upperPending) {
      this(volume, disk, quorum, open, sizeBytes, upperPending, null);
    }
  }

  /**
   * A connection to a peer node.
   *
   * @param name {@code conn-name}: the peer's node name
   * @param role the peer's role
   * @param apInFlightBytes application data sent or queued and not yet acknowledged
   * @param protocol {@code A}, {@code B} or {@code C}; absent until the options were read
   * @param allowTwoPrimaries as configured; absent until the options were read
   * @param inSync whether the peer has every byte that was acknowledged here, by the last figures
   *     read. That needs: replication Established, both disks UpToDate, nothing out of sync, and
   *     nothing in flight unless the protocol is C. Absent if DRBD did not report it or the peer
   *     has no disk
   * @param lastInSyncAt when {@code inSync} was last true; absent while it is, and if this stream
   *     never saw it
   * @param tiebreaker {@code peer-tiebreaker} as configured: false if a diskless peer has no part
   *     in the quorum. Absent if DRBD did not print it; a diskless peer then is a tie-breaker
   * @param interruption absent while writes cross this connection, and if this stream never saw
   *     them do so
   */
  public record Peer(
      String name,
      int nodeId,
      Word<ConnectionState> connection,
      Word<Role> role,
      @Nullable Long apInFlightBytes,
      List<PeerVolume> volumes,
      @Nullable String protocol,
      @Nullable Boolean allowTwoPrimaries,
      @Nullable Boolean inSync,
      @Nullable Instant lastInSyncAt,
      @Nullable Boolean tiebreaker,
      @Nullable Interruption interruption) {

    public Peer {
      volumes = List.copyOf(volumes);
    }

    /** A connection without {@code interruption}. */
    public Peer(
        String name,
        int nodeId,
        Word<ConnectionState> connection,
        Word<Role> role,
        @Nullable Long apInFlightBytes,
        List<PeerVolume> volumes,
        @Nullable String protocol,
        @Nullable Boolean allowTwoPrimaries,
        @Nullable Boolean inSync,
        @Nullable Instant lastInSyncAt,
        @Nullable Boolean tiebreaker) {
      this(
          name,
          nodeId,
          connection,
          role,
          apInFlightBytes,
          volumes,
          protocol,
          allowTwoPrimaries,
          inSync,
          lastInSyncAt,
          tiebreaker,
          null);
    }

    public Peer withInterruption(@Nullable Interruption other) {
      return new Peer(
          name,
          nodeId,
          connection,
          role,
          apInFlightBytes,
          volumes,
          protocol,
          allowTwoPrimaries,
          inSync,
          lastInSyncAt,
          tiebreaker,
          other);
    }

    /** Where a verify of all volumes may resume, in bytes. */
    public long resumableAt() {
      return volumes.stream()
          .map(PeerVolume::verifiedBytes)
          .mapToLong(bytes -> bytes == null ? 0 : bytes)
          .min()
          .orElse(0);
    }

    public Peer(
        String name,
        int nodeId,
        Word<ConnectionState> connection,
        Word<Role> role,
        @Nullable Long apInFlightBytes,
        List<PeerVolume> volumes) {
      this(name, nodeId, connection, role, apInFlightBytes, volumes, null, null, null, null, null);
    }
  }

  /**
   * When a connection stopped carrying writes, and when the last one crossed it, by the node's
   * clock. A write has crossed when this node has received it, or the peer has confirmed it. If the
   * stream saw none, both bounds are the time at which it first saw the connection work.
   *
   * @param at when DRBD noticed it
   * @param lastWriteAfter the last reading of DRBD's counters that did not yet include that write
   * @param lastWriteBy the first reading that did
   */
  public record Interruption(Instant at, Instant lastWriteAfter, Instant lastWriteBy) {}

  /**
   * A volume of a peer as this node sees it.
   *
   * @param outOfSyncBytes bytes that the peer lacks, as far as this node knows; during a resync
   *     from the peer, bytes that this node lacks
   * @param donePercent progress of a resync; absent outside one
   * @param client whether the peer is intentionally diskless, as far as this node knows
   * @param resyncBytesPerSecond recent speed of a resync; absent outside one and while DRBD has no
   *     figure yet
   * @param generation of the local volume relative to this peer; present only while both have a
   *     disk and are not connected
   * @param verifyNeeded true if DRBD has connected the disks without copying the blocks that were
   *     out of sync; these count in {@code outOfSyncBytes} until an online verify has ended
   * @param newer true if that verify or a resync left differences, and this node has the newer
   *     blocks
   * @param unexplained true if the disks may differ for another reason than writes that the peer
   *     has missed, such as a corrupt block on either of them
   * @param verifiedBytes how much of the disk interrupted runs of the needed verify have covered
   */
  public record PeerVolume(
      int volume,
      Word<ReplicationState> replication,
      Word<DiskState> peerDisk,
      List<String> resyncSuspended,
      @Nullable Double donePercent,
      @Nullable Long outOfSyncBytes,
      @Nullable Long pending,
      @Nullable Long unacked,
      @Nullable Boolean client,
      @Nullable Long resyncBytesPerSecond,
      @Nullable Generation generation,
      @Nullable Boolean verifyNeeded,
      @Nullable Boolean newer,
      @Nullable Boolean unexplained,
      @Nullable Long verifiedBytes) {

    public PeerVolume {
      resyncSuspended = List.copyOf(resyncSuspended);
    }

    public PeerVolume withGeneration(@Nullable Generation other) {
      return new PeerVolume(
          volume,
          replication,
          peerDisk,
          resyncSuspended,
          donePercent,
          outOfSyncBytes,
          pending,
          unacked,
          client,
          resyncBytesPerSecond,
          other,
          verifyNeeded,
          newer,
          unexplained,
          verifiedBytes);
    }

    public PeerVolume(
        int volume,
        Word<ReplicationState> replication,
        Word<DiskState> peerDisk,
        List<String> resyncSuspended,
        @Nullable Double donePercent,
        @Nullable Long outOfSyncBytes,
        @Nullable Long pending,
        @Nullable Long unacked,
        @Nullable Boolean client,
        @Nullable Long resyncBytesPerSecond,
        @Nullable Generation generation) {
      this(
          volume,
          replication,
          peerDisk,
          resyncSuspended,
          donePercent,
          outOfSyncBytes,
          pending,
          unacked,
          client,
          resyncBytesPerSecond,
          generation,
          null,
          null,
          null,
          null);
    }

    public PeerVolume(
        int volume,
        Word<ReplicationState> replication,
        Word<DiskState> peerDisk,
        List<String> resyncSuspended,
        @Nullable Double donePercent,
        @Nullable Long outOfSyncBytes,
        @Nullable Long pending,
        @Nullable Long unacked) {
      this(
          volume,
          replication,
          peerDisk,
          resyncSuspended,
          donePercent,
          outOfSyncBytes,
          pending,
          unacked,
          null,
          null,
          null,
          null,
          null,
          null,
          null);
    }
  }
}
