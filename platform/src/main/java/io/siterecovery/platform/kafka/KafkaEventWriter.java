package io.siterecovery.platform.kafka;

import io.siterecovery.events.EventCodec;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.events.TenantTopic;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.KafkaOutage;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.flowcontrol.TenantPermits;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the records of this process. The producers are idempotent: a record that is sent again
 * keeps its position, so an old state never follows a newer one. Records for a missing topic wait
 * and delay no other topic.
 */
final class KafkaEventWriter implements EventWriter {

    private static final int MAX_UNACKNOWLEDGED = 50_000;

    /** Records that each deployment may always have in flight. Its failovers need far fewer. */
    private static final int GUARANTEED_UNACKNOWLEDGED = 1_000;

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final Vertx vertx;
    private final KafkaClientPool<LazyProducer> producers;
    private final TopicOffsets offsets;
    private final BrokerProbe probe;
    private final LocalLoopback loopback;
    private final Duration deliveryTimeout;
    private final Map<String, TopicQueue> queues = new ConcurrentHashMap<>();
    private final TenantPermits unacknowledged =
            new TenantPermits(MAX_UNACKNOWLEDGED, GUARANTEED_UNACKNOWLEDGED);

    KafkaEventWriter(
            Vertx vertx, Configuration.Kafka kafka, TopicOffsets offsets, LocalLoopback loopback) {
        this.vertx = vertx;
        this.offsets = offsets;
        this.probe = new BrokerProbe(offsets::reachable, System::nanoTime);
        this.loopback = loopback;
        this.deliveryTimeout = kafka.deliveryTimeout();
        this.producers =
                new KafkaClientPool<>(() -> new LazyProducer(() -> open(kafka)), this::close);
    }

    private static Producer<String, byte[]> open(Configuration.Kafka kafka) {
        return new KafkaProducer<>(
                new LinkedHashMap<>(KafkaSettings.producer(kafka)),
                new StringSerializer(),
                new ByteArraySerializer());
    }

    @Override
    public Future<Long> publish(
            String topic, String key, @Nullable Record data, EventHeaders headers) {
        return publish(topic, key, data, headers, encoding(data), null);
    }

    @Override
    public Future<Long> publish(
            String topic, String key, Record data, byte[] value, EventHeaders headers) {
        return publish(topic, key, data, headers, () -> value, null);
    }

    /** A writer for one deployment, with a rate limit for the states of its clusters. */
    EventWriter throttled(Throttle throttle) {
        return new ThrottledWriter(throttle);
    }

    private static Supplier<byte @Nullable []> encoding(@Nullable Record data) {
        return () -> data == null ? null : EventCodec.encode(data);
    }

    @Override
    public boolean tell(String topic, String key, Record data, Instant at) {
        return loopback.deliverOnly(
                new ReceivedEvent(topic, key, ReceivedEvent.AHEAD, at, data, Map.of()));
    }

    /** Publishes a record. Readers in this process receive it before it is encoded. */
    private Future<Long> publish(
            String topic,
            String key,
            @Nullable Record data,
            EventHeaders headers,
            Supplier<byte @Nullable []> value,
            @Nullable Throttle throttle) {
        Map<String, String> texts = EventCodec.texts(headers);
        if (data == null) {
            texts.remove("ce_type");
            texts.remove("content-type");
        }
        // This must happen before the readers of this process are looked up; settled() relies on
        // it.
        Promise<@Nullable Void> decided = queue(topic).begin();
        ReceivedEvent event =
                new ReceivedEvent(topic, key, ReceivedEvent.AHEAD, headers.time(), data, texts);
        boolean ahead = loopback.hasReaders(topic);
        if (ahead) {
            loopback.written(event);
        }
        return send(topic, key, value.get(), EventCodec.encode(texts), throttle)
                .onFailure(
                        _ -> {
                            if (ahead) {
                                loopback.notWritten(event);
                            }
                        })
                .onComplete(_ -> decided.complete());
    }

    /**
     * Completes when each record that was published to a topic until now is in it, or never will
     * be. A reader in this process that subscribes now receives those records from the broker.
     */
    Future<Void> settled(String topic) {
        TopicQueue queue = queues.get(topic);
        return queue == null
                ? Future.succeededFuture()
                : Future.join(List.copyOf(queue.undecided)).mapEmpty();
    }

    @Override
    public long written(String deployment) {
        return Stream.of(TenantTopic.values())
                .map(topic -> queues.get(topic.of(deployment)))
                .filter(Objects::nonNull)
                .mapToLong(queue -> queue.bytes.sum())
                .sum();
    }

    @Override
    public Future<Long> endOffset(String topic) {
        return onCallersContext(offsets.end(topic));
    }

    @Override
    public Optional<KafkaOutage> outage() {
        return probe.outage();
    }

    /** Writes bytes without encoding them. */
    Future<Long> send(
            String topic,
            @Nullable String key,
            byte @Nullable [] value,
            Map<String, byte[]> headers) {
        return send(topic, key, value, headers, null);
    }

    private Future<Long> send(
            String topic,
            @Nullable String key,
            byte @Nullable [] value,
            Map<String, byte[]> headers,
            @Nullable Throttle throttle) {
        String deployment = deployment(topic);
        if (!unacknowledged.tryAcquire(deployment)) {
            return Future.failedFuture(
                    new IllegalStateException(
                            MAX_UNACKNOWLEDGED + " records are already waiting for the brokers"));
        }
        ProducerRecord<String, byte[]> record = new ProducerRecord<>(topic, 0, key, value);
        headers.forEach(record.headers()::add);
        TopicQueue queue = queue(topic);
        int size = (key == null ? 0 : key.length()) + (value == null ? 0 : value.length);
        Future<Long> sent =
                throttle == null || key == null
                        ? queue.send(record, size)
                        : throttle.send(topic, key, size, () -> queue.send(record, size));
        return onCallersContext(sent.onComplete(done -> unacknowledged.release(deployment)));
    }

    private TopicQueue queue(String topic) {
        return queues.computeIfAbsent(topic, TopicQueue::new);
    }

    /** The deployment of a topic. All its topics begin with its name. */
    private static String deployment(String topic) {
        int dot = topic.indexOf('.');
        return dot < 0 ? topic : topic.substring(0, dot);
    }

    Future<Void> close() {
        return producers.close();
    }

    private Future<Void> close(LazyProducer producer) {
        Callable<Boolean> closing =
                () -> {
                    producer.close(FLUSH_TIMEOUT);
                    return true;
                };
        return vertx.executeBlocking(closing, false).mapEmpty();
    }

    private <T> Future<T> onCallersContext(Future<T> future) {
        Context context = vertx.getOrCreateContext();
        Promise<T> promise = Promise.promise();
        future.onComplete(result -> context.runOnContext(now -> promise.handle(result)));
        return promise.future();
    }

    private final class ThrottledWriter implements EventWriter {

        private final Throttle throttle;

        ThrottledWriter(Throttle throttle) {
            this.throttle = throttle;
        }

        @Override
        public Future<Long> publish(
                String topic, String key, @Nullable Record data, EventHeaders headers) {
            return KafkaEventWriter.this.publish(
                    topic, key, data, headers, encoding(data), throttle);
        }

        @Override
        public Future<Long> publish(
                String topic, String key, Record data, byte[] value, EventHeaders headers) {
            return KafkaEventWriter.this.publish(topic, key, data, headers, () -> value, throttle);
        }

        @Override
        public long written(String deployment) {
            return KafkaEventWriter.this.written(deployment);
        }

        @Override
        public void drop() {
            throttle.drop();
        }

        @Override
        public Optional<KafkaOutage> outage() {
            return probe.outage();
        }

        @Override
        public Future<Long> endOffset(String topic) {
            return KafkaEventWriter.this.endOffset(topic);
        }
    }

    private record PendingRecord(ProducerRecord<String, byte[]> record, Promise<Long> sent) {}

    /**
     * The queue of one topic. The producer blocks while it has no metadata of a topic, and while
     * its buffer is full. Each topic therefore has a thread of its own while it has records to
     * send. Records wait in order until the topic is known to exist.
     */
    private final class TopicQueue {

        private final String topic;
        private final LazyProducer producer;
        private final LongAdder bytes = new LongAdder();
        private final Set<Future<@Nullable Void>> undecided = ConcurrentHashMap.newKeySet();
        private final Queue<PendingRecord> waiting = new ArrayDeque<>();
        private boolean open;
        private boolean checking;
        private boolean sending;

        TopicQueue(String topic) {
            this.topic = topic;
            this.producer = producers.of(deployment(topic));
        }

        /**
         * Registers a record. The promise must be completed when it is known whether the record is
         * in the topic.
         */
        Promise<@Nullable Void> begin() {
            Promise<@Nullable Void> decided = Promise.promise();
            undecided.add(decided.future());
            decided.future().onComplete(_ -> undecided.remove(decided.future()));
            return decided;
        }

        synchronized Future<Long> send(ProducerRecord<String, byte[]> record, int size) {
            bytes.add(size);
            Promise<Long> sent = Promise.promise();
            waiting.add(new PendingRecord(record, sent));
            if (open) {
                startSending();
            } else if (!checking) {
                checking = true;
                offsets.exists(topic, deliveryTimeout)
                        .onComplete(found -> checked(found.succeeded()));
            }
            return sent.future();
        }

        private synchronized void checked(boolean exists) {
            checking = false;
            open = exists;
            if (exists) {
                startSending();
                return;
            }
            for (PendingRecord next = waiting.poll(); next != null; next = waiting.poll()) {
                next.sent().fail("the topic " + topic + " does not exist, or no broker answers");
            }
        }

        private void startSending() {
            if (!sending) {
                sending = true;
                Thread.startVirtualThread(this::sendAll);
            }
        }

        private void sendAll() {
            for (PendingRecord next = next(); next != null; next = next()) {
                Promise<Long> sent = next.sent();
                try {
                    producer.send(
                            next.record(),
                            (at, failure) -> {
                                if (failure == null) {
                                    sent.complete(at.offset());
                                } else {
                                    sent.fail(failure);
                                }
                            });
                } catch (RuntimeException e) {
                    sent.tryFail(e);
                }
            }
        }

        private synchronized @Nullable PendingRecord next() {
            PendingRecord next = waiting.poll();
            sending = next != null;
            return next;
        }
    }
}
