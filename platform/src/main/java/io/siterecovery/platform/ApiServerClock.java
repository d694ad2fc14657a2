package io.siterecovery.platform;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of an API server, kept by this process's monotonic clock between its responses.
 *
 * <p>The control plane takes all its times from the quorum cluster's. So every instance agrees with
 * the others, with the timestamps of the objects there, and with the clients that read its status,
 * whatever the clock of its own machine says, and however that is set.
 *
 * <p>The Date header has whole seconds. The clock starts from the machine's, and is set only when a
 * header refutes it, so it stays exact while the two machines agree.
 */
public final class ApiServerClock extends Clock {

  /** The header drops up to a second, and a proxy may have cached the time for another. */
  private static final Duration MAX_HEADER_AGE = Duration.ofSeconds(2);

  private final LongSupplier nanos;

  /** The time when {@code nanos} was zero. */
  private volatile Instant origin;

  public ApiServerClock() {
    this(Instant.now(), System::nanoTime);
  }

  /**
   * @param now by this machine's clock
   * @param nanos a monotonic clock
   */
  public ApiServerClock(Instant now, LongSupplier nanos) {
    this.nanos = nanos;
    this.origin = now.minusNanos(nanos.getAsLong());
  }

  /** Call it before a request is sent, and give the result the response's Date header, if any. */
  public Consumer<@Nullable String> request() {
    long sent = nanos.getAsLong();
    return header -> {
      try {
        if (header != null) {
          responded(sent, DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from));
        }
      } catch (DateTimeParseException malformed) {
        // The clock runs on from the last header that could be read.
      }
    };
  }

  private synchronized void responded(long sent, Instant date) {
    long received = nanos.getAsLong();
    if (origin.plusNanos(received).isBefore(date)
        || origin.plusNanos(sent).isAfter(date.plus(MAX_HEADER_AGE))) {
      origin = date.minusNanos(received);
    }
  }

  @Override
  public Instant instant() {
    return origin.plusNanos(nanos.getAsLong()).truncatedTo(ChronoUnit.MICROS);
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  @SuppressWarnings("UnnecessaryMethodReference")
  public Clock withZone(ZoneId zone) {
    // A Clock is itself an InstantSource, whose withZone would be this method again.
    InstantSource source = this::instant;
    return source.withZone(zone);
  }
}
