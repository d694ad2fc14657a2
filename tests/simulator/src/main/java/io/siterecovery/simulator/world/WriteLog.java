package io.siterecovery.simulator.world;

import java.util.ArrayList;
import java.util.List;

/**
 * The acknowledged writes of one resource, numbered from 1. Each write builds on the last one that
 * its disk had, so after a split brain they form a tree.
 */
public final class WriteLog {
  /** The size of each write. No block is written twice. */
  public static final long BLOCK_BYTES = 4096;

  /**
   * Writes that a disk lacks.
   *
   * @param since when the first of them was acknowledged, in microseconds
   */
  public record Missing(long bytes, long since) {
    public static final Missing NOTHING = new Missing(0, Long.MAX_VALUE);

    public Missing plus(Missing other) {
      return new Missing(bytes + other.bytes, Math.min(since, other.since));
    }
  }

  private record Entry(long parent, long micros) {}

  private final List<Entry> entries = new ArrayList<>();

  /** Returns the number of the new write. */
  long add(long parent, long micros) {
    entries.add(new Entry(parent, micros));
    return entries.size();
  }

  long timeOf(long write) {
    return entry(write).micros();
  }

  long last() {
    return entries.size();
  }

  /** The writes up to {@code head} that a disk with this content lacks. */
  Missing missing(long head, long content) {
    long count = 0;
    long since = Long.MAX_VALUE;
    long shared = lastShared(head, content);
    for (long write = head; write != shared; write = entry(write).parent()) {
      count++;
      since = entry(write).micros();
    }
    return new Missing(count * BLOCK_BYTES, since);
  }

  /** The last write that two disks both have; 0 if there is none. */
  long lastShared(long one, long other) {
    long first = one;
    long second = other;
    while (first != second) {
      if (first > second) {
        first = entry(first).parent();
      } else {
        second = entry(second).parent();
      }
    }
    return first;
  }

  private Entry entry(long number) {
    return entries.get((int) number - 1);
  }
}
