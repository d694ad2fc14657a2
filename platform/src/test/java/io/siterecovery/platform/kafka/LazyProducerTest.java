package io.siterecovery.platform.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class LazyProducerTest {

  private final List<MockProducer<String, byte[]>> opened = new ArrayList<>();
  private final LazyProducer producer = new LazyProducer(this::open);

  @Test
  void a_failed_producer_is_closed_and_replaced_once() {
    assertThat(opened).isEmpty();
    Producer<String, byte[]> first = producer.get();
    assertThat(producer.get()).isSameAs(first);

    producer.discard(first, new KafkaException("we are in an error state"));
    Producer<String, byte[]> second = producer.get();
    producer.discard(first, new KafkaException("closed forcefully"));

    assertThat(producer.get()).isSameAs(second);
    assertThat(opened).extracting(MockProducer::closed).containsExactly(true, false);
  }

  @Test
  void the_record_after_a_fatal_failure_is_sent_by_a_new_producer() throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      TopicWriter writer =
          new TopicWriter(vertx.getOrCreateContext(), producer, Future::succeededFuture);
      send(writer, "a");
      opened.getFirst().sendException = new RecordTooLargeException();
      assertThatThrownBy(() -> send(writer, "b")).isInstanceOf(RecordTooLargeException.class);
      opened.getFirst().sendException = new KafkaException("we are in an error state");
      assertThatThrownBy(() -> send(writer, "c")).isInstanceOf(KafkaException.class);

      send(writer, "d");

      assertThat(opened).extracting(MockProducer::closed).containsExactly(true, false);
      assertThat(opened.getLast().history()).extracting(ProducerRecord::key).containsExactly("d");
    } finally {
      vertx.close().await(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void sends_that_block_do_not_use_up_the_worker_pool() throws Exception {
    int topics = VertxOptions.DEFAULT_WORKER_POOL_SIZE + 5;
    CountDownLatch blocked = new CountDownLatch(topics);
    CompletableFuture<RecordMetadata> broker = new CompletableFuture<>();
    LazyProducer blocking =
        new LazyProducer(() ->
            new MockProducer<>() {
              @Override
              @SuppressWarnings("UnsynchronizedOverridesSynchronized")
              public java.util.concurrent.Future<RecordMetadata> send(
                  ProducerRecord<String, byte[]> record, Callback done) {
                blocked.countDown();
                broker.join();
                return broker;
              }
            });
    Vertx vertx = Vertx.vertx();
    try {
      for (int i = 0; i < topics; i++) {
        new TopicWriter(vertx.getOrCreateContext(), blocking, Future::succeededFuture)
            .send(new ProducerRecord<>("topic-" + i, "key", new byte[0]));
      }

      assertThat(blocked.await(30, TimeUnit.SECONDS)).isTrue();
      assertThat(vertx.executeBlocking(() -> "ran").await(30, TimeUnit.SECONDS)).isEqualTo("ran");
    } finally {
      broker.completeExceptionally(new RecordTooLargeException());
      vertx.close().await(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void after_its_end_none_is_opened() {
    producer.get();
    producer.close(Duration.ZERO);
    assertThatThrownBy(producer::get).isInstanceOf(IllegalStateException.class);
    assertThat(opened).singleElement().matches(MockProducer::closed);
  }

  private static void send(TopicWriter writer, String key) throws Exception {
    writer.send(new ProducerRecord<>("topic", key, new byte[0])).await(10, TimeUnit.SECONDS);
  }

  private Producer<String, byte[]> open() {
    opened.add(new MockProducer<>(true, null, new StringSerializer(), new ByteArraySerializer()));
    return opened.getLast();
  }
}
