package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.EventObject.Field;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A replica's view of one peer: the connection, the path and the peer's disk. */
final class PeerLink {

  final Replica owner;
  final Replica peer;
  final String local;
  final String remote;
  final List<PeerDevice> devices;

  String connection = "StandAlone";
  String peerRole = "Unknown";
  boolean path;
  String replication = "Off";
  String peerDisk = "DUnknown";

  /** Set by an administrator or after a split brain. The link does not reconnect automatically. */
  boolean standAlone;

  /** {@code --discard-my-data}: the owner's own writes are invalid. */
  boolean discards;

  /** As configured on the owner. A handshake fails if the peer has another one. */
  Protocol protocol;

  /** Set while the peer is unreachable and DRBD has not noticed it; identifies the outage. */
  @Nullable Object outage;

  PeerLink(Replica owner, Replica peer, int port) {
    this.owner = owner;
    this.peer = peer;
    this.protocol = owner.resource.options.protocol();
    this.local = owner.address + ":" + port;
    this.remote = peer.address + ":" + port;
    this.devices = owner.resource.volumes.stream().map(v -> new PeerDevice(this, v)).toList();
  }

  PeerLink back() {
    return peer.linkTo(owner);
  }

  boolean connected() {
    return connection.equals("Connected");
  }

  /** Whether it is connected, and packets arrive. */
  boolean live() {
    return connected() && outage == null;
  }

  /** Protocol C waits for the peer's acknowledgement, until the connection times out. */
  boolean blocksWrites() {
    return outage != null && peer.diskful && (protocol == Protocol.C || !owner.diskful);
  }

  boolean verifying() {
    return replication.startsWith("Verify");
  }

  boolean resyncing() {
    return replication.startsWith("Sync");
  }

  /** Whether a resync or verification runs. */
  boolean works() {
    return verifying() || resyncing();
  }

  /** Whether all writes of the owner arrive at the peer. */
  boolean replicates() {
    return replication.equals("Established") || verifying();
  }

  /** A peer that was marked Outdated while it was away stays so until it connects. */
  void lost(String why) {
    if (connected()) {
      peerDisk = "DUnknown";
    }
    outage = null;
    connection = why;
    peerRole = "Unknown";
    replication = "Off";
    devices.forEach(PeerDevice::disconnected);
  }

  /** Calls a connection's helper for each volume. */
  void callHelper(String helper) {
    for (Volume volume : owner.resource.volumes) {
      owner.resource.kernel.helper(owner, keys() + volume.suffix(), helper);
    }
  }

  long outOfSyncKib() {
    return devices.stream().mapToLong(d -> d.outOfSyncKib).sum();
  }

  String keys() {
    return "name:%s peer-node-id:%d conn-name:%s"
        .formatted(owner.resource.name, peer.nodeId, peer.node);
  }

  List<EventObject> peerObjects() {
    var objects = new ArrayList<EventObject>();
    devices.forEach(d -> objects.add(d.event()));
    String keys = keys() + " local:ipv4:%s peer:ipv4:%s".formatted(local, remote);
    objects.add(
        new EventObject(
            "path", owner.resource.name, keys, keys, List.of(Field.of("established", yes(path)))));
    return objects;
  }

  EventObject connectionObject() {
    return new EventObject(
        "connection",
        owner.resource.name,
        keys(),
        keys(),
        List.of(
            Field.of("connection", connection),
            Field.of("role", peerRole),
            Field.statistic("congested", "no"),
            Field.statistic("ap-in-flight", inFlightSectors()),
            Field.statistic("rs-in-flight", 0)));
  }

  /** Notes the amount that the running resync has copied. */
  void resynced(long kib) {
    if (!replication.equals("SyncSource") || !live()) {
      return;
    }
    long left = kib;
    for (int i = 0; i < devices.size(); i++) {
      PeerDevice device = devices.get(i);
      if (device.workKib > 0) {
        long copied = Math.min(left, device.workKib);
        device.outOfSyncKib = Math.max(4, device.workKib - copied);
        back().devices.get(i).outOfSyncKib = device.outOfSyncKib;
        left -= copied;
      }
    }
  }

  /**
   * Protocol A acknowledges a write before the peer has it, so some writes are always in flight.
   */
  long inFlightSectors() {
    boolean busy = protocol == Protocol.A && connected() && peer.diskful && owner.writing();
    return (busy ? 64 : 0) + 2 * devices.stream().mapToLong(d -> d.inFlightKib).sum();
  }

  static String yes(boolean value) {
    return value ? "yes" : "no";
  }
}
