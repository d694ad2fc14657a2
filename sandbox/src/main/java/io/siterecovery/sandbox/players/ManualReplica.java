package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What drbdsetup has configured of a resource in one kernel. It becomes a {@link Replica} of the
 * model when it gets a disk.
 */
final class ManualReplica {

  /** The result of {@code new-peer}, {@code new-path} and {@code connect}. */
  static final class Peer {
    final String id;
    final String name;
    final Protocol protocol;
    String secret;

    /** The local and the remote address, or nothing. */
    List<String> path = List.of();

    boolean connects;

    Peer(String id, String name, Protocol protocol, String secret) {
      this.id = id;
      this.name = name;
      this.protocol = protocol;
      this.secret = secret;
    }
  }

  final String name;
  final int nodeId;

  /** Empty before {@code new-minor}. */
  String minor = "";

  @Nullable Peer peer;
  @Nullable Replica attached;

  /** The name under which {@link DiskWrites} counts the backing disk. */
  String backing = "";

  ManualReplica(String name, int nodeId) {
    this.name = name;
    this.nodeId = nodeId;
  }

  Optional<PeerLink> link() {
    return Optional.ofNullable(attached).flatMap(replica -> replica.links.stream().findFirst());
  }

  String connection() {
    return peer == null || !peer.connects
        ? "StandAlone"
        : link().map(link -> link.connection).orElse("Connecting");
  }

  /** Whether both want to connect, and each has the address at which the other listens. */
  boolean faces(ManualReplica other) {
    return peer != null
        && other.peer != null
        && peer.connects
        && other.peer.connects
        && peer.id.equals(Integer.toString(other.nodeId))
        && peer.path.equals(other.peer.path.reversed());
  }

  /** Its lines of {@code events2 --now --statistics}, without most statistics. */
  List<String> dump() {
    Replica replica = attached;
    List<String> lines = new ArrayList<>();
    lines.add(
        "exists resource name:%s role:%s suspended:no"
            .formatted(name, replica != null && replica.primary ? "Primary" : "Secondary"));
    Optional<PeerLink> link = link();
    String keys =
        peer == null
            ? ""
            : "name:%s peer-node-id:%s conn-name:%s".formatted(name, peer.id, peer.name);
    if (peer != null) {
      lines.add(
          "exists connection %s connection:%s role:%s"
              .formatted(keys, connection(), link.map(l -> l.peerRole).orElse("Unknown")));
    }
    if (!minor.isEmpty()) {
      lines.add(
          "exists device name:%s volume:0 minor:%s disk:%s client:no open:%s quorum:yes"
              .formatted(
                  name,
                  minor,
                  replica == null ? "Diskless" : replica.disk,
                  PeerLink.yes(replica != null && replica.open())));
    }
    if (peer != null && !minor.isEmpty()) {
      lines.add(
          "exists peer-device %s volume:0 replication:%s peer-disk:%s out-of-sync:%d"
              .formatted(
                  keys,
                  link.map(l -> l.replication).orElse("Off"),
                  link.map(l -> l.peerDisk).orElse("DUnknown"),
                  link.map(PeerLink::outOfSyncKib).orElse(0L)));
    }
    if (peer != null && !peer.path.isEmpty()) {
      lines.add(
          "exists path %s local:%s peer:%s established:%s"
              .formatted(
                  keys,
                  peer.path.getFirst(),
                  peer.path.getLast(),
                  PeerLink.yes(link.filter(l -> l.path).isPresent())));
    }
    return lines;
  }
}
