package io.siterecovery.tests.released;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One public surface as text: subjects, such as a field or a command, and lines about each. A line
 * describes an output that users rely on, or, with {@code !} in front, a required input. Later
 * releases may add outputs and remove required inputs. Only new subjects may have new required
 * inputs.
 */
final class Surface {

  private static final String DEMAND = "! ";
  private static final Pattern LIMIT = Pattern.compile("! at (most|least) (-?[0-9.]+)( .*)?");

  private static final Pattern RULE =
      Pattern.compile("^! holds self\\.matches\\('([^'\\\\]*)'\\)$");

  private static final Pattern RULE_WITH_FIELD =
      Pattern.compile("! holds !has\\(self\\.(\\w+)\\) \\|\\| ");

  private static final Pattern RULE_THAT_KEEPS_FIELD =
      Pattern.compile("! holds has\\(self\\.(\\w+)\\) == has\\(oldSelf\\.\\1\\)$");

  private final Map<String, Set<String>> subjects = new TreeMap<>();

  void offer(String subject, String line) {
    of(subject).add(line);
  }

  void demand(String subject, String line) {
    of(subject).add(DEMAND + line);
  }

  private Set<String> of(String subject) {
    return subjects.computeIfAbsent(subject, _ -> new TreeSet<>());
  }

  boolean has(String subject) {
    return subjects.containsKey(subject);
  }

  boolean isEmpty() {
    return subjects.isEmpty();
  }

  /**
   * @return one line for each break, with its subject; empty if there is none
   */
  static List<String> breaks(Surface released, Surface present) {
    List<String> breaks = new ArrayList<>();
    released.subjects.forEach((subject, before) -> {
      Set<String> after = present.subjects.get(subject);
      if (after == null) {
        breaks.add(subject + ": is gone");
        return;
      }
      before.stream()
          .filter(line -> !line.startsWith(DEMAND) && !after.contains(line))
          .forEach(line -> breaks.add(subject + ": was " + line));
      after.stream()
          .filter(line -> line.startsWith(DEMAND) && !isMet(line, before))
          .filter(line -> !isOnlyForNewField(subject, line, released))
          .forEach(line -> breaks.add(subject + ": is new: " + line));
    });
    return breaks;
  }

  /** No released object has a field that is new, so none fails a rule that applies only with it. */
  private static boolean isOnlyForNewField(String subject, String demand, Surface released) {
    return Stream.of(RULE_WITH_FIELD, RULE_THAT_KEEPS_FIELD)
        .map(form -> form.matcher(demand))
        .anyMatch(rule -> rule.lookingAt() && !released.has(subject + "." + rule.group(1)));
  }

  /** True if everything that met the old demands meets this one. */
  private static boolean isMet(String demand, Set<String> before) {
    return before.contains(demand)
        || before.contains(asPattern(demand))
        || before.contains(asRequirement(demand))
        || before.stream().anyMatch(old -> isNarrower(old, demand));
  }

  /** A pattern can also be a rule, which has a message for people. */
  private static String asPattern(String demand) {
    return RULE.matcher(demand).replaceFirst("! matches $1");
  }

  /**
   * A rule that accepts every object with a field asks for no more than requiring that field did.
   */
  private static String asRequirement(String demand) {
    return demand.replaceFirst(
        "^! holds has\\(self\\.(\\w+)\\) \\|\\| has\\(self\\.\\w+\\)$", "! needs $1");
  }

  private static boolean isNarrower(String old, String demand) {
    Matcher was = LIMIT.matcher(old);
    Matcher is = LIMIT.matcher(demand);
    if (!was.matches() || !is.matches() || !was.group(1).equals(is.group(1))) {
      return false;
    }
    int difference = new BigDecimal(was.group(2)).compareTo(new BigDecimal(is.group(2)));
    return was.group(1).equals("most") ? difference <= 0 : difference >= 0;
  }

  static Surface read(String text) {
    Surface surface = new Surface();
    String subject = "";
    for (String line : text.lines().toList()) {
      if (line.startsWith("  ")) {
        surface.of(subject).add(line.substring(2));
      } else {
        subject = line;
        surface.of(subject);
      }
    }
    return surface;
  }

  String write() {
    StringBuilder text = new StringBuilder();
    subjects.forEach((subject, lines) -> {
      text.append(subject).append('\n');
      lines.forEach(line -> text.append("  ").append(line).append('\n'));
    });
    return text.toString();
  }
}
