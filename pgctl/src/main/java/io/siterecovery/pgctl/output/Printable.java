package io.siterecovery.pgctl.output;

import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes control characters, so that text from a resource cannot move the cursor, hide a warning
 * or reorder a command. It uses JSON escapes, so JSON output keeps its meaning.
 */
public final class Printable {

  private static final String CONTROL =
      "[\\p{Cc}\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069]";

  /**
   * Marks pgctl's own colour codes until they are printed. External text cannot guess the random
   * number, so it cannot set a colour.
   */
  private static final String OWN_COLOUR =
      "\u001b[" + (ThreadLocalRandom.current().nextLong() >>> 1) + ";";

  private static final String NOT_OWN = "(?!" + Pattern.quote(OWN_COLOUR) + ")";
  private static final Pattern IN_LINE = Pattern.compile(NOT_OWN + CONTROL);
  private static final Pattern IN_TEXT = Pattern.compile("(?![\n\t])" + NOT_OWN + CONTROL);

  /** Escapes line breaks too, which would forge a row of a table or a line of pgctl. */
  public static String line(String text) {
    return escaped(IN_LINE, text);
  }

  /** Keeps line breaks and tabs. */
  static String text(String text) {
    return escaped(IN_TEXT, text);
  }

  /** Keeps the line breaks of a message, and indents its later lines so that they belong to it. */
  public static String message(String text) {
    return text(text).replace("\n", "\n  ");
  }

  static String coloured(String code, String text) {
    return OWN_COLOUR + code + "m" + text + OWN_COLOUR + "0m";
  }

  /** Converts pgctl's colour markers in an escaped text to ANSI codes. */
  static String withColours(String escaped) {
    return escaped.replace(OWN_COLOUR, "\u001b[");
  }

  private static String escaped(Pattern control, String text) {
    return control
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement("\\u%04x".formatted((int) found.group().charAt(0))));
  }

  private Printable() {}
}
