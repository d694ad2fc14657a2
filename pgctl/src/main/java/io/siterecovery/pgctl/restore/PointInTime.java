package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import io.siterecovery.pgctl.cluster.Failure;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of {@code --at}. It never selects a point that is later than the user said, because the
 * damage may be in it. It does not select a much earlier one either, because that would silently
 * discard a day. Pure.
 *
 * @param before the end of the second or minute that was given; empty for {@code latest}
 */
record PointInTime(Optional<Instant> before) {

  /** KubeVirt's time of a snapshot, which the console shows, is later than LINSTOR's. */
  private static final Duration TOLERANCE = RestorePoint.MAX_SPREAD.plusMinutes(1);

  static final class Reader implements ITypeConverter<PointInTime> {
    @Override
    public PointInTime convert(String value) {
      String text =
          value.strip().toUpperCase(Locale.ROOT).replaceFirst(" ?UTC$", "Z").replace(' ', 'T');
      if (text.equals("LATEST")) {
        return new PointInTime(Optional.empty());
      }
      try {
        Instant at = OffsetDateTime.parse(text).toInstant().truncatedTo(ChronoUnit.SECONDS);
        return new PointInTime(
            Optional.of(at.plusSeconds(text.matches(".*T\\d+:\\d+:.*") ? 1 : 60)));
      } catch (DateTimeParseException _) {
        throw new TypeConversionException(
            "expected latest, or a time with its zone such as 2027-01-09T03:00Z, but got "
                + Failure.quoted(value));
      }
    }
  }

  /**
   * @param points oldest first, and at least one
   * @throws Failure if no point has that time and all the disks
   */
  RestorePoint select(List<RestorePoint> points, Collection<String> disks) {
    Instant end = before.orElse(Instant.MAX);
    List<RestorePoint> earlier = points.stream().filter(one -> one.time().isBefore(end)).toList();
    if (earlier.isEmpty()
        || (before.isPresent() && earlier.getLast().time().plus(TOLERANCE).isBefore(end))) {
      throw refusal(
          "there is no snapshot at that time. The nearest: "
              + points
                  .subList(
                      Math.max(0, earlier.size() - 1), Math.min(points.size(), earlier.size() + 1))
                  .stream()
                  .map(one -> one.time().toString())
                  .collect(Collectors.joining(" and ")));
    }
    // Two points of the same second have the same name.
    RestorePoint point =
        earlier.reversed().stream()
            .filter(one -> one.time().equals(earlier.getLast().time()))
            .filter(one -> one.lacking(disks).isEmpty())
            .findFirst()
            .orElse(earlier.getLast());
    List<String> lacking = point.lacking(disks);
    if (!lacking.isEmpty()) {
      throw refusal(
          "disk %s has no snapshot within %d minutes of %s. Choose another time, or restore only the others with --disk %s"
              .formatted(
                  String.join(", ", lacking),
                  RestorePoint.MAX_SPREAD.toMinutes(),
                  point.time(),
                  String.join(",", new TreeSet<>(point.snapshots().keySet()))));
    }
    return point;
  }
}
