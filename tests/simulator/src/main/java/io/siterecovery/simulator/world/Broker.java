package io.siterecovery.simulator.world;

import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Topics with one partition each. The broker sets the time of each record. */
public final class Broker {

  /** A topic with its records and waiting readers. */
  public static final class Topic {
    private final String name;
    private final Clocks clocks;
    private final List<ReceivedEvent> records = new ArrayList<>();
    private final Map<String, ReceivedEvent> latest = new TreeMap<>();
    private final List<Runnable> waiting = new ArrayList<>();

    private long readDelay;

    private Topic(String name, Clocks clocks) {
      this.clocks = clocks;
      this.name = name;
    }

    public String name() {
      return name;
    }

    public long end() {
      return records.size();
    }

    public ReceivedEvent at(long offset) {
      return records.get((int) offset);
    }

    /** The last record of each key, tombstones left out, in the order of their offsets. */
    public Stream<ReceivedEvent> compacted() {
      return latest.values().stream()
          .filter(r -> r.data() != null)
          .sorted((a, b) -> Long.compare(a.offset(), b.offset()));
    }

    /** Lets the control plane read each record only after this time, as an overloaded one does. */
    public void delayReaders(long micros) {
      readDelay = micros;
    }

    public boolean isReadable(long offset) {
      return !at(offset)
          .appendedAt()
          .plus(readDelay, ChronoUnit.MICROS)
          .isAfter(clocks.now(Clocks.KAFKA));
    }

    public void whenAppended(Runnable waiter) {
      waiting.add(waiter);
    }

    public void forget(Runnable waiter) {
      waiting.remove(waiter);
    }
  }

  private final Clocks clocks;
  private final Map<String, Topic> topics = new TreeMap<>();
  private final List<Runnable> whenBack = new ArrayList<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private boolean away;
  private double slow;

  Broker(Clocks clocks) {
    this.clocks = clocks;
  }

  public Topic topic(String name) {
    return topics.computeIfAbsent(name, _ -> new Topic(name, clocks));
  }

  public boolean away() {
    return away;
  }

  /** Adds a listener for the start and the end of each outage. */
  public void listen(Runnable listener) {
    listeners.add(listener);
  }

  public void away(boolean now) {
    away = now;
    listeners.forEach(Runnable::run);
    if (!now) {
      List<Runnable> all = List.copyOf(whenBack);
      whenBack.clear();
      all.forEach(Runnable::run);
    }
  }

  /** Sets the share of the agents' records that wait for seconds before they are appended. */
  public void slow(double share) {
    slow = share;
  }

  long lag(RandomSource random) {
    return random.chance(slow)
        ? random.between(100, 4000) * EventQueue.MILLI
        : random.around(EventQueue.MILLI);
  }

  /** Runs the task at once, or as soon as the broker is back. */
  public void whenThere(Runnable what) {
    if (away) {
      whenBack.add(what);
    } else {
      what.run();
    }
  }

  public long append(String topic, String key, @Nullable Record data, Map<String, String> headers) {
    Topic to = topic(topic);
    ReceivedEvent event =
        new ReceivedEvent(topic, key, to.end(), clocks.now(Clocks.KAFKA), data, headers);
    to.records.add(event);
    to.latest.put(key, event);
    List.copyOf(to.waiting).forEach(Runnable::run);
    return event.offset();
  }
}
