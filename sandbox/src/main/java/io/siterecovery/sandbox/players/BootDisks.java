package io.siterecovery.sandbox.players;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What pods and the test guest have stored on disks, by the names of {@link WriteLog#opened}. It
 * follows snapshots and changes of the storage below a disk, and loses what DRBD loses.
 */
final class BootDisks {

  /** The simulated guests write this much in a second, and the test guest one number. */
  private static final long BYTES_PER_NUMBER = 64 << 10;

  /**
   * @param bootSector one character for each byte
   * @param highest the last number that the test guest wrote
   */
  record Content(String bootSector, long highest) {}

  private final Map<String, Content> disks = new HashMap<>();
  private final Map<String, Long> knownLoss = new HashMap<>();
  private final Map<String, Object> lastGuests = new HashMap<>();
  private final Set<String> diverged = new HashSet<>();

  synchronized void store(String disk, Content content) {
    disks.put(disk, content);
  }

  /**
   * Stores a guest's write. In a split brain, the earlier guest writes to a replica of its own, so
   * what DRBD loses while the later one writes on is not missing from that one's disk.
   *
   * @param lostBytes as for {@link #read}
   */
  synchronized void write(String disk, Object guest, Content content, long lostBytes) {
    if (!guest.equals(lastGuests.get(disk))) {
      diverged.add(disk);
      return;
    }
    store(disk, content);
    if (diverged.contains(disk)) {
      knownLoss.put(disk, lostBytes);
    }
  }

  /**
   * Reads a disk that a guest has just opened.
   *
   * @param lostBytes all acknowledged writes that DRBD has lost on it so far
   */
  synchronized Optional<Content> read(String disk, Object guest, long lostBytes) {
    lastGuests.put(disk, guest);
    diverged.remove(disk);
    long fresh = lostBytes - knownLoss.getOrDefault(disk, 0L);
    knownLoss.put(disk, lostBytes);
    long lost = Math.ceilDiv(Math.max(0, fresh), BYTES_PER_NUMBER);
    return Optional.ofNullable(
        disks.computeIfPresent(
            disk, (_, was) -> new Content(was.bootSector(), Math.max(0, was.highest() - lost))));
  }

  synchronized void copy(String from, String to) {
    Content content = disks.get(from);
    disks.compute(to, (_, _) -> content);
  }

  /** Two names stand for one disk, which has what was written under either. */
  synchronized void merge(String from, String to) {
    Content content = disks.get(from);
    if (content != null) {
      disks.merge(to, content, (a, b) -> a.highest() < b.highest() ? b : a);
    }
  }
}
