package io.siterecovery.model;

import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Words values for messages, in the same way for the control plane and its clients. */
public final class UserText {

  /** How many names a message lists. The others are counted. */
  public static final int MAX_NAMED = 5;

  private static final Pattern CLAUSE_END = Pattern.compile("[.;] | \\(|\\n");
  private static final Pattern LINE_BREAK = Pattern.compile("\\R");

  /**
   * A value that enters a message. With a line break, it could pass for the message's next step.
   */
  public static String line(String value) {
    return LINE_BREAK.matcher(value).replaceAll(" ");
  }

  public static String line(String value, int maxLength) {
    String line = line(value);
    return line.codePointCount(0, line.length()) <= maxLength
        ? line
        : line.substring(0, line.offsetByCodePoints(0, maxLength - 1)) + "…";
  }

  /**
   * Shortens a message to whole clauses. Half of a command is worse than none: it may disconnect a
   * replica, and not connect it.
   */
  public static String shortened(String message, int maxLength) {
    if (message.length() <= maxLength) {
      return message;
    }
    int end =
        CLAUSE_END
            .matcher(message)
            .region(0, maxLength)
            .results()
            .mapToInt(MatchResult::start)
            .max()
            .orElse(maxLength - 1);
    return message.substring(0, message.offsetByCodePoints(end + 1, -1)) + "…";
  }

  /** For example "1 VM" or "2 VMs". */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** For example "a, b, c, d, e and 2 more". */
  public static <T> String names(List<T> all, Function<T, String> name) {
    return all.stream().limit(MAX_NAMED).map(name).collect(Collectors.joining(", "))
        + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : "");
  }

  private UserText() {}
}
