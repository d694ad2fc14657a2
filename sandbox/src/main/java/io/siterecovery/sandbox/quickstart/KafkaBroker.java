package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.quickstart.HardwareOrders.Answer;
import java.nio.file.Path;

/** The Kafka broker of a world. It can be stopped and started again on the same port. */
final class KafkaBroker implements AutoCloseable {
    private final StateFolder state;
    private final int port;
    private final Messaging messaging;
    private EmbeddedKafka kafka;
    private Path data;
    private int replacements;
    private boolean running = true;

    KafkaBroker(StateFolder state) {
        this.state = state;
        this.data = state.subfolder("kafka");
        this.kafka = EmbeddedKafka.start(data, 0);
        this.port = kafka.port();
        this.messaging = new Messaging(kafka);
    }

    /** The broker that was started last. */
    synchronized EmbeddedKafka current() {
        return kafka;
    }

    Messaging messaging() {
        return messaging;
    }

    synchronized Answer stop() {
        if (!running) {
            return Answer.done("Kafka is already stopped; nothing was changed");
        }
        close();
        return Answer.done(
                "Kafka is stopped. VMs and replication continue. To start it again:"
                        + " bin/sandbox kafka start [--empty]");
    }

    synchronized Answer start() {
        if (running) {
            return Answer.done("Kafka is already running; nothing was changed");
        }
        launch();
        return Answer.done("Kafka is running, with its data");
    }

    /** Starts as after a reinstallation: only the platform's own users exist. */
    synchronized Answer startEmpty() {
        if (running) {
            return Answer.refused("Kafka is running. Stop it first: bin/sandbox kafka stop");
        }
        data = state.subfolder("kafka-" + ++replacements);
        launch();
        messaging.prepareAnew(kafka);
        return Answer.done(
                "Kafka is running, without its data. The tenant-manager creates the topics and"
                        + " users again");
    }

    private void launch() {
        kafka = EmbeddedKafka.start(data, port);
        running = true;
    }

    @Override
    public synchronized void close() {
        if (running) {
            running = false;
            kafka.close();
        }
    }
}
