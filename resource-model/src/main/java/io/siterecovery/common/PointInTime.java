package io.siterecovery.common;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The time to which a restore or a test goes back. It never selects a point that is later than the
 * user said, because the damage may be in it. It does not select a much earlier one either, because
 * that would silently discard a day.
 *
 * @param text the value in its usual spelling
 * @param before the end of the second or minute that was given; empty for {@code latest}
 */
public record PointInTime(String text, Optional<Instant> before) {

  public static final String EXPECTED = "latest, or a time with its zone such as 2027-01-09T03:00Z";

  /** KubeVirt's time of a snapshot, which the console shows, is later than LINSTOR's. */
  private static final Duration TOLERANCE = RestorePoint.MAX_SPREAD.plusMinutes(1);

  /** Empty unless the value is as {@link #EXPECTED}. */
  public static Optional<PointInTime> parse(String value) {
    String text =
        value.strip().toUpperCase(Locale.ROOT).replaceFirst(" ?UTC$", "Z").replace(' ', 'T');
    if (text.equals("LATEST")) {
      return Optional.of(new PointInTime("latest", Optional.empty()));
    }
    try {
      Instant at = OffsetDateTime.parse(text).toInstant().truncatedTo(ChronoUnit.SECONDS);
      return Optional.of(
          new PointInTime(
              text, Optional.of(at.plusSeconds(text.matches(".*T\\d+:\\d+:.*") ? 1 : 60))));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /** The value that names a point exactly. */
  public static PointInTime of(Instant second) {
    return new PointInTime(second.toString(), Optional.of(second.plusSeconds(1)));
  }

  /** Whether a time is later than the user said. */
  public boolean excludes(Instant time) {
    return before.filter(end -> !time.isBefore(end)).isPresent();
  }

  /** Whether a time that is not excluded is recent enough to be what the user meant. */
  public boolean isNear(Instant time) {
    return before.filter(time.plus(TOLERANCE)::isBefore).isEmpty();
  }

  /**
   * The last point that is not excluded, however old it is.
   *
   * @param points oldest first
   * @param disks those that the point should have
   */
  public <S extends RestorePoint.Part> Optional<RestorePoint<S>> last(
      List<RestorePoint<S>> points, Collection<String> disks) {
    List<RestorePoint<S>> earlier = points.stream().filter(one -> !excludes(one.time())).toList();
    // Two points of the same second have the same name.
    return earlier.reversed().stream()
        .filter(one -> one.time().equals(earlier.getLast().time()))
        .filter(one -> one.lacking(disks).isEmpty())
        .findFirst()
        .or(() -> earlier.reversed().stream().findFirst());
  }
}
