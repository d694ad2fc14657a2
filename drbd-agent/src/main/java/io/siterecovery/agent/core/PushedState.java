package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.events.drbd.Word;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of a resource's state that DRBD pushes, for comparing two views. Statistics are omitted
 * because they are only as fresh as the last poll.
 *
 * @param parts by name of the part
 */
record PushedState(Word<?> role, List<String> suspended, Map<String, List<Word<?>>> parts) {

  static PushedState of(DrbdResourceState state) {
    Map<String, List<Word<?>>> parts = new TreeMap<>();
    for (Volume volume : state.volumes()) {
      parts.put("volume " + volume.volume() + " " + volume.quorum(), List.of(volume.disk()));
    }
    for (Peer peer : state.peers()) {
      String name = "peer " + peer.nodeId() + " " + peer.name();
      parts.put(name, List.of(peer.connection(), peer.role()));
      for (PeerVolume volume : peer.volumes()) {
        parts.put(name + " " + volume.volume(), List.of(volume.replication(), volume.peerDisk()));
      }
    }
    return new PushedState(state.role(), state.suspended(), parts);
  }
}
