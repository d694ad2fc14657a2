package io.siterecovery.failover.core.testfailover;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads durations as users write them: {@code 2h}, {@code 1h30m}. */
public final class RetentionTime {

  private static final Duration DEFAULT = Duration.ofHours(24);

  /**
   * The duration; 24 hours if the text is absent.
   *
   * @throws java.time.format.DateTimeParseException for a text that the CRD refuses, too
   */
  public static Duration parse(@Nullable String text) {
    return text == null ? DEFAULT : Duration.parse("PT" + text.toUpperCase(Locale.ROOT));
  }

  private RetentionTime() {}
}
