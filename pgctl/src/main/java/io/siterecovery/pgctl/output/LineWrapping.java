package io.siterecovery.pgctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Wraps text at word boundaries to fit the terminal. Commands are never wrapped, because a shell
 * would run the first line on its own. An overlong line is still copied as a single line.
 */
final class LineWrapping {

  private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;]*m");

  /** The text that stays on one line: a command up to the end of its clause, or a single word. */
  private static final Pattern PART =
      Pattern.compile(
          "((?:pgctl|kubectl|drbdadm|drbdsetup|virtctl|linstor|echo) (?:'[^']*+'|[^';,.]++|[;,.](?! ))*+(?:[;,.](?= )|$)"
              + "|[^ ]+)(?: |$)");

  /**
   * Wraps a text into lines.
   *
   * @param first the prefix of the first line
   * @param further the prefix of all other lines
   */
  static List<String> lines(String first, String further, String text, int width) {
    List<String> lines = new ArrayList<>();
    String start = first;
    for (String paragraph : text.lines().toList()) {
      StringBuilder line = new StringBuilder(start);
      int columns = length(start);
      boolean empty = true;
      for (MatchResult part : PART.matcher(paragraph).results().toList()) {
        String word = part.group(1);
        if (!empty && columns + 1 + length(word) > width) {
          lines.add(line.toString());
          line = new StringBuilder(further);
          columns = length(further);
          empty = true;
        }
        line.append(empty ? "" : " ").append(word);
        columns += (empty ? 0 : 1) + length(word);
        empty = false;
      }
      lines.add(line.toString());
      start = further;
    }
    return lines.isEmpty() ? List.of(first.stripTrailing()) : lines;
  }

  /** The display width of a text, ignoring colour codes. */
  static int length(CharSequence text) {
    String visible = COLOUR.matcher(text).replaceAll("");
    return visible.codePointCount(0, visible.length());
  }

  private LineWrapping() {}
}
