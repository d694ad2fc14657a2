package io.siterecovery.simulator.control;

import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.Broker;
import io.siterecovery.simulator.world.Broker.Topic;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/** Reads one topic from the beginning. Some records are delayed or duplicated. */
final class TopicReader {

  private final Process process;
  private final Broker broker;
  private final Topic topic;
  private final RandomSource random;
  private final DoubleSupplier fault;
  private final Consumer<ReceivedEvent> handler;
  private final Runnable caughtUp;
  private final Runnable waiter = this::appended;
  private final long since;
  private final long wanted;
  private long position;
  private boolean waking;
  private boolean closed;
  private boolean logged;

  /**
   * @param since end of the topic when the owner last read it; every record from there on is read,
   *     also tombstones and replaced ones
   * @param fault how often a record is delayed or duplicated
   * @param caughtUp called once when all records from before the start were handled
   */
  TopicReader(
      Process process,
      Broker broker,
      String topic,
      long since,
      RandomSource random,
      DoubleSupplier fault,
      Consumer<ReceivedEvent> handler,
      Runnable caughtUp) {
    this.process = process;
    this.broker = broker;
    this.topic = broker.topic(topic);
    this.random = random;
    this.fault = fault;
    this.handler = handler;
    this.caughtUp = caughtUp;
    this.since = since;
    this.wanted = this.topic.end();
    this.topic.whenAppended(waiter);
    wake(random.around(5 * EventQueue.MILLI), this::first);
  }

  void close() {
    closed = true;
    topic.forget(waiter);
  }

  private void appended() {
    if (!waking) {
      long lag =
          random.chance(fault.getAsDouble())
              ? random.between(1, 8000) * EventQueue.MILLI
              : random.around(EventQueue.MILLI);
      wake(lag, this::read);
    }
  }

  private void wake(long lag, Runnable then) {
    waking = true;
    process.agenda().after(lag, () -> process.deliver(() -> broker.whenThere(then)));
  }

  /** Reads the existing records, without those that compaction has removed. */
  private void first() {
    if (!closed) {
      List<ReceivedEvent> there =
          topic.compacted().filter(event -> event.offset() < since).toList();
      position = since;
      there.forEach(handler);
    }
    read();
  }

  private void read() {
    waking = false;
    if (closed || !process.alive()) {
      return;
    }
    if (position > 3 && random.chance(fault.getAsDouble() / 10)) {
      position -= random.between(1, 3);
    }
    while (position < topic.end() && !closed) {
      if (!topic.isReadable(position)) {
        wake(100 * EventQueue.MILLI, this::read);
        return;
      }
      handler.accept(topic.at(position++));
    }
    if (!logged && position >= wanted) {
      logged = true;
      caughtUp.run();
    }
  }
}
