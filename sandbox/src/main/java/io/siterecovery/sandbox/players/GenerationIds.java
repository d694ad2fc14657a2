package io.siterecovery.sandbox.players;

import java.util.List;
import java.util.SplittableRandom;

/** The line of {@code drbdsetup get-gi}: current, bitmap and two history UUIDs, then flags. */
final class GenerationIds {

  private GenerationIds() {}

  static String of(PeerLink link) {
    Replica replica = link.owner;
    List<Long> newestFirst = replica.generations.reversed();
    long shared =
        newestFirst.stream().filter(link.peer.generations::contains).findFirst().orElse(0L);
    return "%016X:%016X:%016X:%016X:%d:%d:%d:%d:0:0:0:%d:%d:0:0:1"
        .formatted(
            uuid(replica.generation()) | bit(replica.startedGeneration),
            shared == replica.generation() ? 0 : uuid(shared),
            newestFirst.size() > 1 ? uuid(newestFirst.get(1)) : 0,
            newestFirst.size() > 2 ? uuid(newestFirst.get(2)) : 0,
            bit(!replica.inconsistentOnDisk),
            bit(replica.upToDate()),
            bit(replica.primary || replica.primaryPeer().isPresent()),
            bit(replica.primary),
            bit(link.connected()),
            bit(link.peerDisk.equals("Outdated")));
  }

  /** The lowest bit is left for the role. */
  private static long uuid(long generation) {
    return generation == 0 ? 0 : new SplittableRandom(generation).nextLong() & ~1L;
  }

  private static int bit(boolean set) {
    return set ? 1 : 0;
  }
}
