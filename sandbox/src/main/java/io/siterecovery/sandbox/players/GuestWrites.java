package io.siterecovery.sandbox.players;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Applies a guest's writes to the replicas of a resource, and counts the acknowledged writes that
 * were lost. Replicas that do not receive a write get a bitmap entry and fall behind by a
 * generation.
 */
final class GuestWrites {

  static final int BLOCK_KIB = 4;

  private final ReplicatedResource resource;
  private long acknowledgedKib;
  private long lostKib;

  GuestWrites(ReplicatedResource resource) {
    this.resource = resource;
  }

  /** Acknowledged writes that a later user of the disk did not find, or that no replica has. */
  long lostKib() {
    return lostKib;
  }

  /** A guest always has a write pending, which completes as soon as DRBD allows it. */
  void completePending(Replica writer) {
    if (writer.writing()) {
      write(writer, BLOCK_KIB);
    }
  }

  void write(Replica writer, long kib) {
    newGenerationIfAlone(writer);
    for (int i = 0; i < resource.volumes.size(); i++) {
      if (writer.devices.get(i).open) {
        write(writer, i, kib);
      }
    }
  }

  private void write(Replica writer, int volume, long kib) {
    acknowledgedKib += kib;
    writer.acknowledgedKib += kib;
    writer.store(volume, kib);
    for (PeerLink link : writer.links) {
      if (!link.peer.diskful) {
        continue;
      }
      if (link.live()) {
        deliver(link, volume, kib);
      } else if (link.connected()) {
        link.devices.get(volume).inFlightKib += kib;
      } else {
        missed(writer, link.peer, volume, kib);
      }
    }
  }

  /** The network came back before the timeout: the peer gets what protocol A had queued. */
  void deliverQueued(PeerLink link) {
    for (int i = 0; i < link.devices.size(); i++) {
      deliver(link, i, link.devices.get(i).inFlightKib);
      link.devices.get(i).inFlightKib = 0;
    }
  }

  private static void deliver(PeerLink link, int volume, long kib) {
    link.devices.get(volume).sentKib += kib;
    link.back().devices.get(volume).receivedKib += kib;
    link.peer.store(volume, kib);
  }

  /** Notes on the replicas with the data how much an absent one lacks. */
  private void missed(Replica writer, Replica absent, int volume, long kib) {
    List<PeerDevice> bitmaps =
        Stream.concat(Stream.of(writer), writer.liveLinks().map(l -> l.peer))
            .filter(r -> r.diskful)
            .map(r -> r.linkTo(absent))
            .filter(l -> !l.connected())
            .map(l -> l.devices.get(volume))
            .toList();
    long max = bitmaps.stream().mapToLong(d -> d.outOfSyncKib).max().orElse(0);
    long all = Math.min(resource.volumes.get(volume).sizeKib(), max + kib);
    bitmaps.forEach(d -> d.outOfSyncKib = all);
  }

  /** The first write after the loss of a peer starts a generation. Later writes keep it. */
  private void newGenerationIfAlone(Replica writer) {
    List<Replica> current =
        Stream.concat(
                Stream.of(writer), writer.liveLinks().filter(PeerLink::replicates).map(l -> l.peer))
            .filter(r -> r.diskful && r.upToDate())
            .toList();
    if (current.isEmpty()) {
      return;
    }
    long generation = current.getFirst().generation();
    if (writer.links.stream()
        .anyMatch(l -> !l.connected() && l.peer.generations.contains(generation))) {
      List<Long> history = new ArrayList<>(current.getFirst().generations);
      history.add(resource.kernel.newGeneration());
      current.forEach(r -> r.generations = new ArrayList<>(history));
      writer.startedGeneration = true;
    }
  }

  /** A guest starts to use the data that this replica can read. */
  void opened(Replica reader) {
    recordLoss(
        Stream.concat(Stream.of(reader), reader.liveLinks().map(l -> l.peer))
            .filter(Replica::upToDate));
  }

  /** A resync has begun to overwrite a replica. */
  void overwritten() {
    recordLoss(resource.replicas.stream().filter(r -> r.diskful));
  }

  private void recordLoss(Stream<Replica> copies) {
    copies
        .mapToLong(r -> r.contentKib)
        .max()
        .ifPresent(best -> lostKib = Math.max(lostKib, acknowledgedKib - best));
  }
}
