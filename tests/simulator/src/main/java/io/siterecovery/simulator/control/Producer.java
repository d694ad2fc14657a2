package io.siterecovery.simulator.control;

import io.siterecovery.events.EventHeaders;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.Broker;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A process's connection to the broker. Records keep their order, and are late while the broker is
 * down.
 */
final class Producer implements EventWriter {

  private static final long DEADLINE = 5 * EventQueue.SECOND;

  private static final String TERM = "term";

  static final class BrokerUnreachable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BrokerUnreachable() {
      super("the broker is unreachable", null, false, false);
    }
  }

  private final Process process;
  private final long term;
  private final Broker broker;
  private final RandomSource random;
  private final BiConsumer<String, String> listener;
  private final Map<String, String> signed;
  private long lastArrival;

  /**
   * @param term higher for a later assignment of the deployment
   * @param listener called with each record's topic and key
   */
  Producer(
      Process process,
      String instanceId,
      long term,
      Broker broker,
      RandomSource random,
      BiConsumer<String, String> listener) {
    this.process = process;
    this.term = term;
    this.broker = broker;
    this.random = random;
    this.listener = listener;
    this.signed = Map.of(TERM, Long.toString(term), "ce_id", instanceId + "-0");
  }

  @Override
  public Future<Long> publish(
      String topic, String key, @Nullable Record data, EventHeaders headers) {
    return append(topic, key, data);
  }

  Future<Long> append(String topic, String key, @Nullable Record data) {
    listener.accept(topic, key);
    Promise<Long> promise = Promise.promise();
    EventQueue events = process.agenda();
    lastArrival = Math.max(lastArrival, events.micros() + random.around(EventQueue.MILLI));
    events.after(
        lastArrival - events.micros(),
        () ->
            process.deliver(() ->
                broker.whenThere(() -> {
                  long offset = broker.append(topic, key, data, signed);
                  respond(() -> promise.tryComplete(offset));
                })));
    return promise.future();
  }

  /** Whether the record was written by a process with an earlier assignment. */
  boolean wroteBefore(ReceivedEvent event) {
    String other = event.headers().get(TERM);
    return other != null && Long.parseLong(other) < term;
  }

  @Override
  public Future<Long> endOffset(String topic) {
    Promise<Long> promise = Promise.promise();
    EventQueue events = process.agenda();
    EventQueue.Entry deadline =
        events.after(DEADLINE, () -> respond(() -> promise.tryFail(new BrokerUnreachable())));
    promise.future().onComplete(_ -> deadline.cancel());
    events.after(
        random.around(EventQueue.MILLI),
        () -> {
          if (!broker.away()) {
            long end = broker.topic(topic).end();
            events.after(
                random.around(EventQueue.MILLI), () -> respond(() -> promise.tryComplete(end)));
          }
        });
    return promise.future();
  }

  private void respond(Runnable completion) {
    process.deliver(() -> process.agenda().onThread(completion));
  }
}
