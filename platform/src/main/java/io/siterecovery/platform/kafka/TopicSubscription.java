package io.siterecovery.platform.kafka;

import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.siterecovery.platform.flowcontrol.TimeSlice;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes records from the reader's context to the subscriber's, in order and one at a time, even if
 * the handler waits.
 */
final class TopicSubscription implements Subscription {

  private static final Logger LOG = LoggerFactory.getLogger(TopicSubscription.class);
  private static final int MAX_QUEUED = 1_000;
  private static final int RESUME_BELOW = 250;

  /** After this many records, other work of the context runs. */
  private static final int BATCH_SIZE = 100;

  private final String topic;
  private final @Nullable String tenant;
  private final Context context;
  private final Handler<ReceivedEvent> handler;
  private final Consumer<TopicSubscription> changed;
  private final Promise<Void> caughtUp = Promise.promise();
  private final Queue<Item> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicBoolean draining = new AtomicBoolean();
  private final TimeSlice slice = new TimeSlice();
  private long offered = -1;
  private volatile long position;
  private volatile long endAtStart = Long.MAX_VALUE;
  private volatile boolean closed;

  /**
   * Prepares the subscription.
   *
   * @param changed called when it is closed or has room again
   */
  TopicSubscription(
      String topic,
      @Nullable String tenant,
      Context context,
      Handler<ReceivedEvent> handler,
      Consumer<TopicSubscription> changed) {
    this.topic = topic;
    this.tenant = tenant;
    this.context = context;
    this.handler = handler;
    this.changed = changed;
  }

  @Override
  public Future<Void> caughtUp() {
    return caughtUp.future();
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public void close() {
    closed = true;
    caughtUp.tryFail("closed");
    changed.accept(this);
  }

  String topic() {
    return topic;
  }

  @Nullable String tenant() {
    return tenant;
  }

  boolean isClosed() {
    return closed;
  }

  /** Number of records that wait for the subscriber. */
  int depth() {
    return closed ? 0 : queued.get();
  }

  boolean isFull() {
    return queued.get() >= MAX_QUEUED;
  }

  boolean hasRoom() {
    return queued.get() <= RESUME_BELOW;
  }

  /** Sets the offsets that the topic had when this subscription was made. */
  void caughtUpAt(long first, long end) {
    endAtStart = first >= end ? 0 : end;
    context.runOnContext(now -> checkCaughtUp());
  }

  void offer(ReceivedEvent event) {
    add(new Item(event.offset(), event));
  }

  /** Skips a record that fits no schema. */
  void skip(long offset) {
    add(new Item(offset, null));
  }

  void startOver() {
    offered = -1;
  }

  private void add(Item item) {
    if (closed || item.offset() <= offered) {
      return;
    }
    offered = item.offset();
    queue.add(item);
    queued.incrementAndGet();
    drainSoon();
  }

  private void drainSoon() {
    if (draining.compareAndSet(false, true)) {
      context.runOnContext(now -> drain());
    }
  }

  private void drain() {
    for (int i = 0; i < BATCH_SIZE; i++) {
      Item item = queue.poll();
      if (item == null) {
        break;
      }
      boolean wasFull = queued.getAndDecrement() == RESUME_BELOW + 1;
      slice.run(() -> handle(item.event()));
      position = item.offset() + 1;
      checkCaughtUp();
      if (wasFull) {
        changed.accept(this);
      }
    }
    draining.set(false);
    if (!queue.isEmpty()) {
      drainSoon();
    }
  }

  private void handle(@Nullable ReceivedEvent event) {
    if (closed || event == null) {
      return;
    }
    try {
      handler.handle(event);
    } catch (RuntimeException e) {
      LOG.atError()
          .addKeyValue("tenant", tenant)
          .addKeyValue("topic", topic)
          .addKeyValue("offset", event.offset())
          .setCause(e)
          .log("handler failed; continuing with the next record");
    }
  }

  private void checkCaughtUp() {
    if (position >= endAtStart) {
      caughtUp.tryComplete();
    }
  }

  /** A record, or only its offset if it was skipped. */
  private record Item(long offset, @Nullable ReceivedEvent event) {}
}
