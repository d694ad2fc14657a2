package io.siterecovery.sandbox.players;

import static io.siterecovery.sandbox.players.GuestWrites.BLOCK_KIB;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Computes the amounts that guests write and that DRBD resyncs. There is no running task: the
 * amounts are computed when they are read, and before each change.
 */
final class DiskTraffic {

  /** The rate at which a guest writes while its volume is open. */
  private static final long WRITE_KIB_PER_SECOND = 64;

  private static final long NANOS_PER_BLOCK = 1_000_000_000L * BLOCK_KIB / WRITE_KIB_PER_SECOND;

  /** One resync or verification, which ends {@code millis} after its start. */
  record Work(PeerLink source, long since, long millis) {}

  private final Map<PeerLink, Long> workSince = new HashMap<>();
  private final Map<String, Long> writtenUntil = new HashMap<>();
  private long resyncKibPerSecond = 200 * 1024;

  void resyncRate(long bytesPerSecond) {
    resyncKibPerSecond = Math.max(1, bytesPerSecond / 1024);
  }

  long resyncKibPerSecond() {
    return resyncKibPerSecond;
  }

  void account(Collection<ReplicatedResource> resources) {
    long now = System.nanoTime();
    for (ReplicatedResource resource : resources) {
      for (Replica replica : resource.replicas) {
        String key = resource.name + "/" + replica.node;
        if (!replica.writing()) {
          writtenUntil.remove(key);
          continue;
        }
        long since = writtenUntil.getOrDefault(key, now);
        long blocks = (now - since) / NANOS_PER_BLOCK;
        writtenUntil.put(key, since + blocks * NANOS_PER_BLOCK);
        if (blocks > 0) {
          resource.writes.write(replica, blocks * BLOCK_KIB);
        }
      }
    }
    workSince.forEach(
        (source, since) -> source.resynced((now - since) / 1_000_000 * resyncKibPerSecond / 1000));
  }

  Work start(PeerLink source) {
    long since = System.nanoTime();
    workSince.put(source, since);
    long kib = source.devices.stream().mapToLong(d -> d.workKib).sum();
    return new Work(source, since, Math.max(1, kib * 1000 / resyncKibPerSecond));
  }

  /** False if the work was interrupted; another one may run by now. */
  boolean finish(Work work) {
    return workSince.remove(work.source(), work.since());
  }
}
