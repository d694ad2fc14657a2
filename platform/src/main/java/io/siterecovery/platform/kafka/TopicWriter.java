package io.siterecovery.platform.kafka;

import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import io.vertx.kafka.client.producer.KafkaWriteStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of one topic in order. A write stream blocks while the producer has no
 * metadata for a topic, so each topic has its own stream, and records wait here until the topic
 * exists. Any thread may send; the state belongs to one context.
 */
final class TopicWriter {

  private record Pending(ProducerRecord<String, byte[]> record, Promise<Long> offset) {}

  private final Context context;
  private final LazyProducer producer;
  private final Supplier<Future<?>> topicExists;
  private final List<Pending> waiting = new ArrayList<>();
  private @Nullable KafkaWriteStream<String, byte[]> stream;

  TopicWriter(Context context, LazyProducer producer, Supplier<Future<?>> topicExists) {
    this.context = context;
    this.producer = producer;
    this.topicExists = topicExists;
  }

  Future<Long> send(ProducerRecord<String, byte[]> record) {
    Pending pending = new Pending(record, Promise.promise());
    context.runOnContext(_ -> sendOrWait(pending));
    return pending.offset().future();
  }

  private void sendOrWait(Pending pending) {
    KafkaWriteStream<String, byte[]> open = stream;
    if (open != null) {
      open.send(pending.record())
          .onFailure(cause -> failed(open, cause))
          .map(RecordMetadata::offset)
          .onComplete(pending.offset());
      return;
    }
    waiting.add(pending);
    if (waiting.size() == 1) {
      topicExists
          .get()
          .compose(_ -> context.executeBlocking(producer::get))
          .onComplete(result -> context.runOnContext(_ -> opened(result)));
    }
  }

  private void opened(AsyncResult<Producer<String, byte[]>> result) {
    List<Pending> all = List.copyOf(waiting);
    waiting.clear();
    if (result.succeeded()) {
      // Each sender gets its own failure. Without a handler, Vert.x would log it as well.
      stream =
          KafkaWriteStream.create(withoutWorkerPool(context.owner()), result.result())
              .exceptionHandler(_ -> {});
      all.forEach(this::sendOrWait);
    } else {
      all.forEach(pending -> pending.offset().fail(result.cause()));
    }
  }

  /**
   * While Kafka is down, each send of a stream can block for seconds. On the shared worker pool, a
   * few deployments would delay all other blocking work, so streams get virtual threads.
   */
  private static Vertx withoutWorkerPool(Vertx vertx) {
    return new VertxWrapper((VertxInternal) vertx) {
      @Override
      public ContextInternal createWorkerContext() {
        return createVirtualThreadContext();
      }
    };
  }

  /** An {@link ApiException} concerns one record. Any other failure is fatal to the producer. */
  private void failed(KafkaWriteStream<String, byte[]> used, Throwable cause) {
    if (!(cause instanceof ApiException) && used.equals(stream)) {
      stream = null;
      context.executeBlocking(Executors.callable(() -> producer.discard(used.unwrap(), cause)));
    }
  }
}
