package io.siterecovery.platform.kafka;

import io.siterecovery.events.KafkaLogin;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer that all topics share. It is opened after the first topic has been found, so a
 * broker has accepted its user. Another broker may not know the user yet and refuse it. Such a
 * producer fails for every further record and must be discarded. All methods may block.
 */
final class LazyProducer {

  private static final Logger LOG = LoggerFactory.getLogger(LazyProducer.class);

  private final Supplier<Producer<String, byte[]>> opening;
  private @Nullable Producer<String, byte[]> opened;
  private boolean closed;

  LazyProducer(Supplier<Producer<String, byte[]>> opening) {
    this.opening = opening;
  }

  synchronized Producer<String, byte[]> get() {
    if (closed) {
      throw new IllegalStateException("closed");
    }
    if (opened == null) {
      opened = opening.get();
    }
    return opened;
  }

  /** Closes a producer that has failed, unless it was replaced already. */
  synchronized void discard(Producer<String, byte[]> producer, Throwable cause) {
    if (producer.equals(opened) && !closed) {
      LOG.atWarn()
          .addKeyValue("reason", KafkaLogin.reason(cause))
          .log("Kafka producer failed; it will be recreated for the next record");
      opened = null;
      producer.close(Duration.ZERO);
    }
  }

  synchronized void close(Duration timeout) {
    closed = true;
    if (opened != null) {
      opened.close(timeout);
    }
  }
}
