package io.siterecovery.failover.core.testfailover;

import io.siterecovery.model.UserText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The times of a cron expression with five fields, in a time zone.
 *
 * <p>As in cron, if both the day of the month and the day of the week are restricted, one of them
 * has to match. A time that the clock skips in spring is moved by the skipped hour. A time that
 * occurs twice in autumn counts once.
 *
 * @param either whether a match of {@code days} or of {@code weekdays} is enough
 */
public record CronSchedule(
    long minutes, long hours, long days, long months, long weekdays, boolean either, ZoneId zone) {

  /** The 29th of February may be eight years away. */
  private static final int MAX_DAYS = 366 * 8;

  private enum Field {
    MINUTE("minute", 0, 59),
    HOUR("hour", 0, 23),
    DAY("day of the month", 1, 31),
    MONTH(
        "month", 1, 12, "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV",
        "DEC"),
    /** Both 0 and 7 are Sunday. */
    WEEKDAY("day of the week", 0, 7, "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");

    private final String words;
    private final int least;
    private final int max;

    @SuppressWarnings("ImmutableEnumChecker") // It is List.of.
    private final List<String> names;

    Field(String words, int least, int max, String... names) {
      this.words = words;
      this.least = least;
      this.max = max;
      this.names = List.of(names);
    }

    /** The allowed numbers as bits. */
    long read(String text) {
      long all = 0;
      for (String part : text.split(",", -1)) {
        all |= part(part);
      }
      return all;
    }

    private long part(String part) {
      String[] stepped = part.split("/", -1);
      String[] range = stepped[0].split("-", -1);
      if (stepped.length > 2 || range.length > 2) {
        throw wrong(part);
      }
      boolean any = stepped[0].equals("*");
      int from = any ? least : number(range[0], part);
      boolean open = any || (range.length == 1 && stepped.length == 2);
      int to = open ? max : number(range[range.length - 1], part);
      int step = stepped.length == 1 ? 1 : count(stepped[1], part);
      if (from > to || step == 0) {
        throw wrong(part);
      }
      long bits = 0;
      for (int i = from; i <= to; i += step) {
        bits |= 1L << i;
      }
      return bits;
    }

    private int number(String text, String part) {
      int named = names.indexOf(text.toUpperCase(Locale.ROOT));
      int number = named < 0 ? count(text, part) : named + least;
      if (number < least || number > max) {
        throw wrong(part);
      }
      return number;
    }

    private int count(String text, String part) {
      if (!text.matches("[0-9]{1,2}")) {
        throw wrong(part);
      }
      return Integer.parseInt(text);
    }

    private IllegalArgumentException wrong(String part) {
      return new IllegalArgumentException(
          "cron: \"%s\" is not a valid %s; use %d to %d, a list (1,2), a range (1-5) or a step (*/2)"
              .formatted(part, words, least, max));
    }
  }

  /**
   * Reads an expression.
   *
   * @param zone UTC if it is absent
   * @throws IllegalArgumentException with a user-facing message
   */
  public static CronSchedule parse(String cron, @Nullable String zone) {
    String[] fields = UserText.line(cron).strip().split(" +", -1);
    if (fields.length != 5) {
      throw new IllegalArgumentException(
          "cron has %d fields, expected 5: minute, hour, day of the month, month, day of the week"
              .formatted(fields.length));
    }
    long weekdays = Field.WEEKDAY.read(fields[4]);
    CronSchedule schedule =
        new CronSchedule(
            Field.MINUTE.read(fields[0]),
            Field.HOUR.read(fields[1]),
            Field.DAY.read(fields[2]),
            Field.MONTH.read(fields[3]),
            (weekdays | weekdays >> 7) & 0x7f,
            !fields[2].startsWith("*") && !fields[4].startsWith("*"),
            zone(zone));
    if (schedule.next(Instant.EPOCH).isEmpty()) {
      throw new IllegalArgumentException(
          "cron: the schedule never runs, because day \"%s\" does not occur in month \"%s\""
              .formatted(fields[2], fields[3]));
    }
    return schedule;
  }

  private static ZoneId zone(@Nullable String name) {
    try {
      return name == null ? ZoneOffset.UTC : ZoneId.of(name);
    } catch (DateTimeException unknown) {
      throw new IllegalArgumentException(
          "timeZone: unknown time zone \"%s\"; use an IANA name such as Europe/Berlin"
              .formatted(name),
          unknown);
    }
  }

  /** The first time after a moment. */
  public Optional<Instant> next(Instant after) {
    LocalDate day = after.atZone(zone).toLocalDate();
    return IntStream.range(0, MAX_DAYS)
        .mapToObj(day::plusDays)
        .filter(this::matches)
        .flatMapToLong(date -> times(date).filter(at -> at > after.getEpochSecond()))
        .mapToObj(Instant::ofEpochSecond)
        .findFirst();
  }

  /** The last time before this moment, or at it. */
  public Optional<Instant> latest(Instant until) {
    LocalDate day = until.atZone(zone).toLocalDate();
    return IntStream.range(0, MAX_DAYS)
        .mapToObj(day::minusDays)
        .filter(this::matches)
        .map(date -> times(date).filter(at -> at <= until.getEpochSecond()).max())
        .flatMap(last -> last.stream().boxed())
        .map(Instant::ofEpochSecond)
        .findFirst();
  }

  private boolean matches(LocalDate date) {
    boolean day = has(days, date.getDayOfMonth());
    boolean weekday = has(weekdays, date.getDayOfWeek().getValue() % 7);
    return has(months, date.getMonthValue()) && (either ? day || weekday : day && weekday);
  }

  /** The times of one day in the order of its local clock, as seconds since 1970. */
  private LongStream times(LocalDate date) {
    return IntStream.range(0, 24 * 60)
        .filter(minute -> has(hours, minute / 60) && has(minutes, minute % 60))
        .mapToLong(minute -> date.atTime(minute / 60, minute % 60).atZone(zone).toEpochSecond());
  }

  private static boolean has(long bits, int number) {
    return (bits >> number & 1) == 1;
  }
}
