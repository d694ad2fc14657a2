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
        Attributes said = resource.said;
        boolean quorumOff = options != null && "off".equals(options.resource().quorum());
        return new DrbdResourceState(
                node,
                name,
                incarnation,
                0,
                Instant.EPOCH,
                said.word(Role.class, Key.ROLE),
                said.reasons(Key.SUSPENDED),
                said.truth(Key.FORCE_IO_FAILURES),
                Promotion.isPossible(resource),
                said.number(Key.PROMOTION_SCORE),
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
        volumes.forEach(
                (number, said) ->
                        all.add(
                                new Volume(
                                        number,
                                        said.word(DiskState.class, Key.DISK),
                                        said.truth(Key.QUORUM),
                                        said.truth(Key.OPEN),
                                        said.amount(Key.SIZE),
                                        said.amount(Key.UPPER_PENDING),
                                        said.truth(Key.CLIENT))));
        return all;
    }

    private static List<Peer> peers(
            ResourceTable.Resource resource,
            @Nullable ResourceOptions options,
            ResourceMemory memory) {
        List<Peer> all = new ArrayList<>(resource.peers.size());
        resource.peers.forEach(
                (nodeId, peer) -> {
                    ResourceOptions.Peer configured = options == null ? null : options.peer(nodeId);
                    SyncWatch sync = memory.sync(nodeId);
                    all.add(
                            new Peer(
                                    peer.name,
                                    nodeId,
                                    peer.said.word(ConnectionState.class, Key.CONNECTION),
                                    peer.said.word(Role.class, Key.ROLE),
                                    peer.said.amount(Key.AP_IN_FLIGHT),
                                    peerVolumes(nodeId, peer.volumes, memory),
                                    configured == null ? null : configured.protocol(),
                                    configured == null ? null : configured.allowTwoPrimaries(),
                                    sync.inSync(),
                                    sync.lastInSync(),
                                    configured == null ? null : configured.tiebreaker()));
                });
        return all;
    }

    private static List<PeerVolume> peerVolumes(
            int peer, Map<Integer, Attributes> volumes, ResourceMemory memory) {
        List<PeerVolume> all = new ArrayList<>(volumes.size());
        volumes.forEach(
                (number, said) -> {
                    BitmapWatch bitmap = memory.sync(peer).bitmap(number);
                    Long marked = said.amount(Key.OUT_OF_SYNC);
                    all.add(
                            new PeerVolume(
                                    number,
                                    said.word(ReplicationState.class, Key.REPLICATION),
                                    said.word(DiskState.class, Key.PEER_DISK),
                                    said.reasons(Key.RESYNC_SUSPENDED),
                                    said.percent(Key.DONE),
                                    marked == null ? null : marked + bitmap.forgottenBytes(),
                                    said.amount(Key.PENDING),
                                    said.amount(Key.UNACKED),
                                    said.truth(Key.PEER_CLIENT),
                                    said.mebibytes(Key.DBDT1),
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
