package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the reported values of a resource to its published state. Missing and unreadable values
 * are absent. A missing DRBD state is the empty string, which matches no real one.
 */
public final class StateProjection {

  /** The state without sequence number and time. {@link #stamped} sets them when it is sent. */
  static DrbdResourceState of(
      String node,
      String incarnation,
      String name,
      ResourceTable.Resource resource,
      @Nullable ResourceOptions options,
      ResourceMemory memory) {
    Attributes attributes = resource.attributes;
    boolean quorumOff = options != null && "off".equals(options.resource().quorum());
    return new DrbdResourceState(
        node,
        name,
        incarnation,
        0,
        Instant.EPOCH,
        attributes.word(Role.class, Key.ROLE),
        attributes.reasons(Key.SUSPENDED),
        attributes.truth(Key.FORCE_IO_FAILURES),
        Promotion.isPossible(resource),
        attributes.number(Key.PROMOTION_SCORE),
        volumes(resource.volumes),
        peers(resource, options, memory),
        options == null ? null : options.resource(),
        quorumOff ? null : memory.quorum().regainedAlone());
  }

  /** A copy with the sequence number and time of its record. */
  public static DrbdResourceState stamped(
      DrbdResourceState state, long sequence, Instant observedAt) {
    return state.recorded(state.resource(), sequence, observedAt);
  }

  private static List<Volume> volumes(Map<Integer, Attributes> volumes) {
    List<Volume> all = new ArrayList<>(volumes.size());
    volumes.forEach((number, attributes) ->
        all.add(
            new Volume(
                number,
                attributes.word(DiskState.class, Key.DISK),
                attributes.truth(Key.QUORUM),
                attributes.truth(Key.OPEN),
                attributes.amount(Key.SIZE),
                attributes.amount(Key.UPPER_PENDING),
                attributes.truth(Key.CLIENT))));
    return all;
  }

  private static List<Peer> peers(
      ResourceTable.Resource resource, @Nullable ResourceOptions options, ResourceMemory memory) {
    List<Peer> all = new ArrayList<>(resource.peers.size());
    resource.peers.forEach((nodeId, peer) -> {
      ResourceOptions.Peer configured = options == null ? null : options.peer(nodeId);
      SyncWatch sync = memory.sync(nodeId);
      all.add(
          new Peer(
              peer.name,
              nodeId,
              peer.attributes.word(ConnectionState.class, Key.CONNECTION),
              peer.attributes.word(Role.class, Key.ROLE),
              peer.attributes.amount(Key.AP_IN_FLIGHT),
              peerVolumes(nodeId, peer.volumes, memory),
              configured == null ? null : configured.protocol(),
              configured == null ? null : configured.allowTwoPrimaries(),
              sync.inSync(),
              sync.lastInSync(),
              configured == null ? null : configured.tiebreaker(),
              sync.interruption()));
    });
    return all;
  }

  private static List<PeerVolume> peerVolumes(
      int peer, Map<Integer, Attributes> volumes, ResourceMemory memory) {
    List<PeerVolume> all = new ArrayList<>(volumes.size());
    volumes.forEach((number, attributes) -> {
      BitmapWatch bitmap = memory.sync(peer).bitmap(number);
      Long marked = attributes.amount(Key.OUT_OF_SYNC);
      all.add(
          new PeerVolume(
              number,
              attributes.word(ReplicationState.class, Key.REPLICATION),
              attributes.word(DiskState.class, Key.PEER_DISK),
              attributes.reasons(Key.RESYNC_SUSPENDED),
              attributes.percent(Key.DONE),
              marked == null ? null : marked + bitmap.forgottenBytes(),
              attributes.amount(Key.PENDING),
              attributes.amount(Key.UNACKED),
              attributes.truth(Key.PEER_CLIENT),
              attributes.mebibytes(Key.DBDT1),
              memory.generations().of(peer, number),
              bitmap.isVerifyNeeded() ? true : null,
              bitmap.isNewer() ? true : null,
              bitmap.isUnexplained() ? true : null,
              bitmap.verifiedBytes() > 0 ? bitmap.verifiedBytes() : null));
    });
    return all;
  }

  private StateProjection() {}
}
