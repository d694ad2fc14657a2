package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.DrbdResourceState.Interruption;
import io.siterecovery.events.drbd.DrbdResourceState.PeerVolume;
import io.siterecovery.events.drbd.ReplicationState;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records when a peer last had every byte that was acknowledged here. The peer cannot know this,
 * and it later determines the data loss.
 *
 * <p>With protocol C, a kernel event marks the end of that state. With other protocols, data in
 * flight is known only by polling, so the time is that of the last statistics.
 */
final class SyncWatch {

  private final Map<Integer, BitmapWatch> bitmaps = new HashMap<>();
  private final TrafficWatch writes = new TrafficWatch();
  private @Nullable Boolean inSync;
  private @Nullable Instant last;

  /**
   * Updates the result. Must be called after each kernel event.
   *
   * @param at time of the event; absent if unknown
   */
  void observe(
      ResourceTable.Resource resource,
      ResourceTable.Peer peer,
      @Nullable String protocol,
      @Nullable Instant at) {
    boolean synchronous = "C".equals(protocol);
    bitmaps.keySet().retainAll(peer.volumes.keySet());
    peer.volumes.keySet().forEach(volume -> bitmap(volume).observe(resource, peer, volume));
    Boolean now =
        bitmaps.values().stream().anyMatch(BitmapWatch::isVerifyNeeded)
            ? Boolean.FALSE
            : inSync(resource, peer, synchronous);
    boolean was = Boolean.TRUE.equals(inSync);
    if (at != null && (Boolean.TRUE.equals(now) || (was && synchronous))) {
      last = at;
    }
    inSync = now;
    if (at != null) {
      writes.observe(carriesWrites(resource, peer), counters(peer), at);
    }
  }

  /** Records that all statistics were requested at that time and have been read. */
  void sampled(Instant at) {
    writes.sampled(at);
    if (Boolean.TRUE.equals(inSync) && (last == null || last.isBefore(at))) {
      last = at;
    }
  }

  /** See {@link BitmapWatch#inherit}. What this stream took for equal disks was not. */
  boolean inherit(int volume, PeerVolume earlier, boolean stillPrimary) {
    boolean matters = bitmap(volume).inherit(earlier, stillPrimary);
    if (matters) {
      inSync = false;
      last = null;
    }
    return matters;
  }

  BitmapWatch bitmap(int volume) {
    return bitmaps.computeIfAbsent(volume, _ -> new BitmapWatch());
  }

  @Nullable Boolean inSync() {
    return inSync;
  }

  /** When the peer was last in sync; absent while it is, or if it never was. */
  @Nullable Instant lastInSync() {
    return Boolean.TRUE.equals(inSync) ? null : last;
  }

  @Nullable Interruption interruption() {
    return writes.interruption();
  }

  /** Writes for an Outdated disk are only marked. */
  private static boolean carriesWrites(ResourceTable.Resource resource, ResourceTable.Peer peer) {
    return peer.attributes.is(Key.CONNECTION, ConnectionState.CONNECTED)
        && !peer.volumes.isEmpty()
        && peer.volumes.values().stream()
            .allMatch(link -> getsWrites(link) && !link.is(Key.PEER_DISK, DiskState.OUTDATED))
        && resource.volumes.values().stream().noneMatch(v -> v.is(Key.DISK, DiskState.OUTDATED));
  }

  private static TrafficWatch.@Nullable Traffic counters(ResourceTable.Peer peer) {
    long received = 0;
    long sent = 0;
    for (Attributes link : peer.volumes.values()) {
      Long in = link.amount(Key.RECEIVED);
      Long out = link.amount(Key.SENT);
      if (in == null || out == null) {
        return null;
      }
      received += in;
      sent += out;
    }
    return new TrafficWatch.Traffic(
        received, sent, Objects.requireNonNullElse(peer.attributes.amount(Key.AP_IN_FLIGHT), 0L));
  }

  private static @Nullable Boolean inSync(
      ResourceTable.Resource resource, ResourceTable.Peer peer, boolean synchronous) {
    if (peer.volumes.isEmpty()
        || peer.volumes.values().stream().allMatch(volume -> volume.is(Key.PEER_CLIENT, true))) {
      return null;
    }
    if (!peer.attributes.is(Key.CONNECTION, ConnectionState.CONNECTED)
        || !allUpToDate(resource, peer)) {
      return false;
    }
    if (!synchronous && !peer.attributes.contains(Key.AP_IN_FLIGHT)) {
      return null;
    }
    boolean known = true;
    boolean clean = synchronous || peer.attributes.isZero(Key.AP_IN_FLIGHT);
    for (Attributes volume : peer.volumes.values()) {
      known &= volume.contains(Key.OUT_OF_SYNC);
      clean &= volume.isZero(Key.OUT_OF_SYNC);
    }
    return known ? clean : null;
  }

  private static boolean allUpToDate(ResourceTable.Resource resource, ResourceTable.Peer peer) {
    for (Map.Entry<Integer, Attributes> entry : peer.volumes.entrySet()) {
      Attributes there = entry.getValue();
      Attributes here = resource.volumes.get(entry.getKey());
      if (here == null
          || !here.is(Key.DISK, DiskState.UP_TO_DATE)
          || !there.is(Key.PEER_DISK, DiskState.UP_TO_DATE)
          || !getsWrites(there)) {
        return false;
      }
    }
    return true;
  }

  /** An online verify does not hold back any write. */
  private static boolean getsWrites(Attributes link) {
    return link.is(Key.REPLICATION, ReplicationState.ESTABLISHED)
        || link.is(Key.REPLICATION, ReplicationState.VERIFY_S)
        || link.is(Key.REPLICATION, ReplicationState.VERIFY_T);
  }
}
