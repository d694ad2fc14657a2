package io.siterecovery.tests.bench;

import io.siterecovery.events.Topics;
import io.siterecovery.tests.bench.Fleet.Group;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A deployment that causes a steady load over a time. */
final class BackgroundLoad implements AutoCloseable {

    private static final int TICK_MILLIS = 10;

    /** Limit for concurrent calls; the load does not grow further. */
    private static final int AT_ONCE = 64;

    /**
     * The amount of the load.
     *
     * @param poison records that fit no schema
     * @param failovers orders
     * @param changes of VMs
     */
    record Amount(int poison, int failovers, int changes) {

        static final Amount NOTHING = new Amount(0, 0, 0);

        Amount plus(Amount more) {
            return new Amount(
                    poison + more.poison, failovers + more.failovers, changes + more.changes);
        }

        Amount in(int parts) {
            return new Amount(poison / parts, failovers / parts, changes / parts);
        }

        @Override
        public String toString() {
            return "%d records of poison, %d failovers, %d changes of VMs"
                    .formatted(poison, failovers, changes);
        }
    }

    private final Fleet fleet;
    private final Group group;
    private final String name;
    private final long nanos;
    private final KafkaProducer<String, byte[]> producer;
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(3);
    private final Semaphore calls = new Semaphore(AT_ONCE);
    private final AtomicInteger poison = new AtomicInteger();
    private final AtomicInteger failovers = new AtomicInteger();
    private final AtomicInteger changes = new AtomicInteger();
    private long begun;

    /**
     * @param name different from that of every earlier load
     */
    BackgroundLoad(Fleet fleet, Group group, String name, int seconds) {
        this.fleet = fleet.onOtherConnections();
        this.group = group;
        this.name = name;
        this.nanos = TimeUnit.SECONDS.toNanos(seconds);
        this.producer =
                new KafkaProducer<>(
                        Map.copyOf(fleet.world().kafka().adminProperties()),
                        new StringSerializer(),
                        new ByteArraySerializer());
        connect();
    }

    /** Opens all connections now, because their handshakes are no part of the load. */
    private void connect() {
        producer.partitionsFor(Topics.clusters(group.deployment()));
        for (String cluster : List.of(Fleet.QUORUM, Fleet.PRIMARY, Fleet.DR)) {
            fleet.api(cluster).list("/api/v1/namespaces").join();
        }
    }

    /** Causes this load until the time is over. */
    void begin(Amount all) {
        begun = System.nanoTime();
        String topic = Topics.clusters(group.deployment());
        evenly(
                poison,
                all.poison(),
                n -> {
                    var record = new ProducerRecord<>(topic, "poison-" + n, new byte[] {1, 2});
                    var _ = producer.send(record);
                });
        evenly(
                failovers,
                all.failovers(),
                n ->
                        call(
                                fleet.order(
                                        group,
                                        n % 2 == 0 ? Fleet.DR : Fleet.PRIMARY,
                                        "planned",
                                        order(n))));
        String vm =
                "/apis/kubevirt.io/v1/namespaces/%s/virtualmachines/%s-vm-1/status"
                        .formatted(group.deployment(), group.name());
        evenly(
                changes,
                all.changes(),
                n ->
                        call(
                                fleet.api(n % 2 == 0 ? Fleet.PRIMARY : Fleet.DR)
                                        .merge(vm, "{\"status\": {\"noise\": %d}}".formatted(n))));
    }

    private String order(int number) {
        return name + "-" + number;
    }

    boolean isOver() {
        return System.nanoTime() - begun > nanos;
    }

    /** The load that was really caused. */
    Amount sent() {
        return new Amount(poison.get(), failovers.get(), changes.get());
    }

    /** Returns when the last order has been judged, so that no work of the load is left. */
    void awaitEnd() {
        if (failovers.get() > 0) {
            fleet.ended(group, order(failovers.get() - 1));
        }
        fleet.free(List.of(group));
    }

    private void evenly(AtomicInteger done, int all, IntConsumer one) {
        var _ =
                timer.scheduleAtFixedRate(
                        () -> {
                            double part = Math.min(1, (System.nanoTime() - begun) / (double) nanos);
                            while (done.get() < all * part) {
                                one.accept(done.getAndIncrement());
                            }
                        },
                        TICK_MILLIS,
                        TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void call(CompletableFuture<?> call) {
        calls.acquireUninterruptibly();
        var _ = call.whenComplete((_, _) -> calls.release());
    }

    @Override
    public void close() {
        timer.shutdownNow();
        producer.close();
        fleet.hangUp();
    }
}
