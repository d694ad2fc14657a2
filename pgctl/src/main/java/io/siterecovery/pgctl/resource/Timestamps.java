package io.siterecovery.pgctl.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.pgctl.cluster.ServerClock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Parses Kubernetes timestamps without the JDK's formatter, which is slow to initialize, and prints
 * them as ages.
 */
public final class Timestamps {

  private static final int SECONDS_ONLY = "2026-01-31T23:59:59Z".length();

  /**
   * Parses a timestamp such as {@code 2026-01-31T23:59:59Z}.
   *
   * @throws java.time.DateTimeException if the text is not a valid timestamp
   */
  static Instant read(String text) {
    if (text.length() != SECONDS_ONLY || !isPlain(text)) {
      return Instant.parse(text);
    }
    return LocalDateTime.of(
            number(text, 0, 4),
            number(text, 5, 7),
            number(text, 8, 10),
            number(text, 11, 13),
            number(text, 14, 16),
            number(text, 17, 19))
        .toInstant(ZoneOffset.UTC);
  }

  private static boolean isPlain(String text) {
    for (int at = 0; at < SECONDS_ONLY; at++) {
      char form = "0000-00-00T00:00:00Z".charAt(at);
      char is = text.charAt(at);
      if (form == '0' ? is < '0' || is > '9' : is != form) {
        return false;
      }
    }
    return true;
  }

  private static int number(String text, int from, int to) {
    return Integer.parseInt(text, from, to, 10);
  }

  /** Formats an age the way kubectl does. */
  public static String ago(Instant since) {
    return length(Duration.between(since, ServerClock.LATEST.now()));
  }

  public static String length(Duration age) {
    if (age.toSeconds() < 120) {
      return Math.max(0, age.toSeconds()) + "s";
    }
    if (age.toMinutes() < 120) {
      return age.toMinutes() + "m";
    }
    return age.toHours() < 48 ? age.toHours() + "h" : age.toDays() + "d";
  }

  /** The time since a timestamp, as kubectl prints it. */
  public static String age(JsonNode timestamp) {
    return timestamp.isTextual() ? ago(read(timestamp.asText())) : "<unknown>";
  }

  private Timestamps() {}
}
