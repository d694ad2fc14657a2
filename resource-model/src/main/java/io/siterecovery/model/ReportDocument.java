package io.siterecovery.model;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A report as an auditor reads it. The saved page and the console only lay it out, so both have the
 * same wording. Every string is plain text. No digest covers it, so its wording can change.
 *
 * @param findings what a reader must not miss, starting with the result
 */
public record ReportDocument(String title, List<Finding> findings, List<Section> sections) {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  public ReportDocument {
    sections = sections.stream().filter(section -> !section.rows().isEmpty()).toList();
  }

  /** The report of a finished run, with the losses that were measured after it ended. */
  public static ReportDocument of(
      RunReport report, @Nullable List<GroupOutcome.MeasuredLoss> measured) {
    return new RunDocument(report, RunReport.orEmpty(measured)).write();
  }

  /** The report of a test failover whose {@code status.result} is set. */
  public static ReportDocument ofTest(
      String name, String uid, TestFailoverSpec spec, TestFailoverStatus status) {
    return new TestDocument(name, uid, spec, status).write();
  }

  public enum Tone {
    SUCCESS,
    WARNING,
    DANGER,
    NEUTRAL;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public enum Layout {
    /** Each row is a term and its value. */
    FACTS,
    /** Each row is one sentence. */
    LIST,
    TABLE;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public record Finding(Tone tone, String text, @Nullable String detail) {}

  public record Cell(String text, @Nullable Tone tone) {}

  public record Section(String title, Layout layout, List<String> columns, List<List<Cell>> rows) {

    /** Takes terms and values in turn, and leaves out the terms without a value. */
    static Section facts(String title, @Nullable String... pairs) {
      List<List<Cell>> rows = new ArrayList<>();
      for (int i = 0; i < pairs.length; i += 2) {
        if (pairs[i + 1] != null) {
          rows.add(row(pairs[i], pairs[i + 1]));
        }
      }
      return new Section(title, Layout.FACTS, List.of(), rows);
    }

    static Section list(String title, List<String> items) {
      return new Section(
          title, Layout.LIST, List.of(), items.stream().map(item -> row(sentence(item))).toList());
    }

    static Section table(String title, List<String> columns, Stream<List<Cell>> rows) {
      return new Section(title, Layout.TABLE, columns, rows.toList());
    }
  }

  static List<Cell> row(@Nullable Object... values) {
    return Stream.of(values)
        .map(value ->
            value instanceof Cell cell ? cell : new Cell(Objects.toString(value, ""), null))
        .toList();
  }

  /** The first line of a message says what happened. The others advise the operator. */
  static @Nullable String cause(@Nullable String message) {
    return message == null ? null : message.lines().findFirst().orElse("");
  }

  /** The first letter stays as it is, because a message can begin with a name. */
  static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }

  static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  static String user(@Nullable String name) {
    return Objects.requireNonNullElse(name, "A user whose name could not be verified");
  }

  static @Nullable String time(@Nullable Instant at) {
    return at == null ? null : TIME.format(at);
  }

  /** For example 45 s, 5 min, or 1 h 2 min 3 s. */
  static String duration(long seconds) {
    List<String> parts = new ArrayList<>();
    if (seconds >= 3600) {
      parts.add(seconds / 3600 + " h");
    }
    if (seconds / 60 % 60 > 0) {
      parts.add(seconds / 60 % 60 + " min");
    }
    if (seconds % 60 > 0 || parts.isEmpty()) {
      parts.add(seconds % 60 + " s");
    }
    return String.join(" ", parts);
  }
}
