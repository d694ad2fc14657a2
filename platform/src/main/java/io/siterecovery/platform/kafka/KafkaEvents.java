package io.siterecovery.platform.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.EventReader;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The Kafka clients of this process: an admin client, a producer and two consumers. */
public final class KafkaEvents {

  private final Vertx vertx;
  private final TopicOffsets offsets;
  private final KafkaEventWriter writer;
  private final Readers readers;

  public KafkaEvents(Vertx vertx, Configuration.Kafka kafka, MeterRegistry metrics) {
    this.vertx = vertx;
    this.offsets = new TopicOffsets(vertx, kafka);
    this.writer = new KafkaEventWriter(vertx, kafka, offsets);
    this.readers =
        new Readers(
            new KafkaEventReader(vertx, kafka, offsets, writer, metrics),
            new KafkaEventReader(vertx, kafka, offsets, writer, metrics));
  }

  public EventReader reader() {
    return readers;
  }

  public EventWriter writer() {
    return writer;
  }

  /**
   * A writer for one deployment.
   *
   * @param bytesPerSecond limit for the states of its clusters; records of failovers are not
   *     limited
   */
  public EventWriter writer(String deployment, OptionalInt bytesPerSecond) {
    return bytesPerSecond.isPresent()
        ? writer.throttled(new Throttle(vertx, deployment, bytesPerSecond.getAsInt()))
        : writer;
  }

  /** Succeeds if the brokers are reachable. */
  public Future<Void> reachable() {
    return offsets.reachable();
  }

  /** Closes all clients. Records that the brokers have not acknowledged get up to 2 s. */
  public Future<Void> close() {
    return readers.close().eventually(writer::close).eventually(offsets::close);
  }

  /**
   * Agent topics have their own consumer. On a shared one, heartbeats would wait behind the
   * deployments' topics at start, and agents would be reported as down.
   */
  private record Readers(KafkaEventReader deployments, KafkaEventReader sites)
      implements EventReader {

    @Override
    public Subscription subscribe(
        String topic, @Nullable String tenant, Handler<ReceivedEvent> handler) {
      return (tenant == null ? sites : deployments).subscribe(topic, tenant, handler);
    }

    Future<Void> close() {
      return deployments.close().eventually(sites::close);
    }
  }
}
