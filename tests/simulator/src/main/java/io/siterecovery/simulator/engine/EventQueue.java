package io.siterecovery.simulator.engine;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.PriorityQueue;

/**
 * Virtual time and all future events, ordered by time and then by their insertion. Virtual threads
 * that an event wakes run before the next event.
 */
public final class EventQueue {

  public static final long MILLI = 1_000;
  public static final long SECOND = 1_000 * MILLI;
  private static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");

  private final PriorityQueue<Entry> entries = new PriorityQueue<>();
  private final VirtualThreads threads = new VirtualThreads();
  private long micros;
  private long sequence;

  /** A future event, unless it is cancelled. */
  public static final class Entry implements Comparable<Entry> {
    private final long at;
    private final long sequence;
    private final Runnable what;
    private boolean cancelled;

    private Entry(long at, long sequence, Runnable what) {
      this.at = at;
      this.sequence = sequence;
      this.what = what;
    }

    public void cancel() {
      cancelled = true;
    }

    @Override
    public int compareTo(Entry other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(sequence, other.sequence);
    }
  }

  /** Microseconds since the beginning. */
  public long micros() {
    return micros;
  }

  public Instant now() {
    return instant(micros);
  }

  public static Instant instant(long micros) {
    return BEGINNING.plus(micros, ChronoUnit.MICROS);
  }

  public Entry after(long delayMicros, Runnable what) {
    Entry entry = new Entry(micros + Math.max(0, delayMicros), sequence++, what);
    entries.add(entry);
    return entry;
  }

  /**
   * Runs a task on a virtual thread of this queue. The task may await the result of a later event.
   */
  public void onThread(Runnable what) {
    threads.start(what);
  }

  /**
   * Runs the next event and all threads that it wakes.
   *
   * @return false if there is none until then
   */
  public boolean step(long untilMicros) {
    Entry next = entries.peek();
    while (next != null && next.cancelled) {
      entries.poll();
      next = entries.peek();
    }
    if (next == null || next.at > untilMicros) {
      micros = Math.max(micros, untilMicros);
      return false;
    }
    entries.poll();
    micros = next.at;
    next.what.run();
    threads.run();
    return true;
  }
}
