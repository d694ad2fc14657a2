package io.siterecovery.pgctl.cluster;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/**
 * The time of a server, from the Date header of its last response. The user's machine may have the
 * wrong time.
 */
public final class ServerClock {

  /** The header has whole seconds, so a local clock that is this close is more exact. */
  private static final Duration TOLERANCE = Duration.ofSeconds(2);

  /**
   * That of whichever server has responded last. All times that pgctl shows were set by servers.
   */
  public static final ServerClock LATEST = new ServerClock(Clock.systemUTC());

  private record Reading(String header, Instant local) {}

  private final Clock local;
  private volatile @Nullable Reading last;

  ServerClock(Clock local) {
    this.local = local;
  }

  /**
   * The header is parsed only when it is needed, because the JDK's formatter is slow to initialize.
   */
  void set(@Nullable String header) {
    if (header != null) {
      last = new Reading(header, local.instant());
    }
  }

  public Instant now() {
    return local.instant().plus(offset());
  }

  /** How far the second clock is ahead of the first; zero if the header could not show it. */
  static Duration difference(Instant one, Instant other) {
    Duration ahead = Duration.between(one, other);
    return ahead.abs().compareTo(TOLERANCE) < 0 ? Duration.ZERO : ahead;
  }

  private Duration offset() {
    Reading reading = last;
    if (reading == null) {
      return Duration.ZERO;
    }
    try {
      return difference(
          reading.local(),
          DateTimeFormatter.RFC_1123_DATE_TIME.parse(reading.header(), Instant::from));
    } catch (DateTimeParseException malformed) {
      return Duration.ZERO;
    }
  }
}
