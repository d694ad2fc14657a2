package io.siterecovery.events.internal;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Generation;
import io.siterecovery.events.drbd.Role;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a report that says only that a VM has gone on writing.
 *
 * <p>Each write moves some of DRBD's counters: the requests in flight and, while a peer is
 * disconnected, how much it has missed. These differ at every poll, so most reports on a busy disk
 * change nothing else.
 *
 * <p>Three changes of the counters are more than that, and are never recognized: a peer has missed
 * its first write, the counters change while no node is Primary, or a connected peer's out-of-sync
 * count changes. Failovers and repairs wait for those.
 */
public final class WriteCounters {

  public static boolean areAllThatChanged(DrbdResourceState before, DrbdResourceState after) {
    return hasPrimary(after) && without(before).equals(without(after));
  }

  public static boolean hasPrimary(DrbdResourceState state) {
    return state.role().is(Role.PRIMARY)
        || state.peers().stream().anyMatch(peer -> peer.role().is(Role.PRIMARY));
  }

  private static DrbdResourceState without(DrbdResourceState state) {
    return new DrbdResourceState(
        state.node(),
        state.resource(),
        state.incarnation(),
        0,
        Instant.EPOCH,
        state.role(),
        state.suspended(),
        state.forceIoFailures(),
        state.mayPromote(),
        state.promotionScore(),
        state.volumes().stream().map(WriteCounters::without).toList(),
        state.peers().stream().map(WriteCounters::without).toList(),
        state.options(),
        state.quorumWithoutPeer(),
        state.lastAction(),
        state.bootId(),
        state.crashedBefore());
  }

  private static Volume without(Volume v) {
    return new Volume(
        v.volume(),
        v.disk(),
        v.quorum(),
        v.open(),
        v.sizeBytes(),
        ifKnown(v.upperPending()),
        v.client());
  }

  private static Peer without(Peer peer) {
    boolean connected = peer.connection().is(ConnectionState.CONNECTED);
    return new Peer(
        peer.name(),
        peer.nodeId(),
        peer.connection(),
        peer.role(),
        ifKnown(peer.apInFlightBytes()),
        peer.volumes().stream().map(volume -> without(volume, connected)).toList(),
        peer.protocol(),
        peer.allowTwoPrimaries(),
        peer.inSync(),
        peer.lastInSyncAt(),
        peer.tiebreaker(),
        peer.interruption());
  }

  private static PeerVolume without(PeerVolume v, boolean connected) {
    Long missed = v.outOfSyncBytes();
    Generation generation = v.generation();
    return new PeerVolume(
        v.volume(),
        v.replication(),
        v.peerDisk(),
        v.resyncSuspended(),
        v.donePercent(),
        connected || missed == null ? missed : Long.valueOf(Math.min(missed, 1)),
        ifKnown(v.pending()),
        ifKnown(v.unacked()),
        v.client(),
        v.resyncBytesPerSecond(),
        generation == null
            ? null
            : new Generation(generation.currentUuid(), generation.bitmapUuid(), 0),
        v.verifyNeeded(),
        v.newer(),
        v.unexplained(),
        v.verifiedBytes());
  }

  /** A counter that becomes known, or unknown, has changed by more than its value. */
  private static @Nullable Long ifKnown(@Nullable Long counter) {
    return counter == null ? null : Long.valueOf(0);
  }

  private WriteCounters() {}
}
