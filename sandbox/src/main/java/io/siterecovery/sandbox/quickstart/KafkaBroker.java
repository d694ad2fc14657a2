package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.quickstart.FaultInjector.Response;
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

  synchronized Response stop() {
    if (!running) {
      return Response.done("Kafka is already stopped; nothing was changed");
    }
    close();
    return Response.done(
        "Kafka is stopped. VMs and replication keep running. To start it again:"
            + " bin/sandbox kafka start [--empty]");
  }

  synchronized Response start() {
    if (running) {
      return Response.done("Kafka is already running; nothing was changed");
    }
    launch();
    return Response.done("Kafka is running with its previous data");
  }

  /** Starts as after a reinstallation: only the platform's own users exist. */
  synchronized Response startEmpty() {
    if (running) {
      return Response.refused("Kafka is running. Stop it first: bin/sandbox kafka stop");
    }
    data = state.subfolder("kafka-" + ++replacements);
    launch();
    messaging.prepareReplacement(kafka);
    return Response.done(
        "Kafka is running with no data. The tenant-manager will recreate the topics and users");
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
