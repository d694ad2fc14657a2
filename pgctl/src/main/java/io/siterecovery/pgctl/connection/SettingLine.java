package io.siterecovery.pgctl.connection;

import io.siterecovery.pgctl.cluster.Failure;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of pgctl's configuration that sets a value: {@code KEY=value}, {@code export KEY=value} or
 * {@code KEY: value}, with optional quotes and a trailing comment.
 *
 * @param number counted from 1
 */
record SettingLine(int number, String key, String value) {

  private static final Pattern KEY =
      Pattern.compile("(?:(?i:export|set)\\s++)?([A-Za-z_][\\w-]*+)\\s*+[=:]\\s*+");

  /** Word processors and chat programs replace straight quotes with typographic ones. */
  private static final Pattern QUOTED =
      Pattern.compile("(?:[\"“”]([^\"“”]*+)[\"“”]|['‘’]([^'‘’]*+)['‘’])\\s*+(?:#.*)?");

  private static final Pattern COMMENT = Pattern.compile("(?:^|\\s)#");

  /**
   * Empty for a comment or a blank line.
   *
   * @throws Failure without the text of the line, which may be a secret in the wrong file
   */
  static Optional<SettingLine> parse(Path file, int number, String text) {
    String line = text.strip();
    if (line.isEmpty() || line.startsWith("#") || line.equals("---")) {
      return Optional.empty();
    }
    Matcher start = KEY.matcher(line);
    if (!start.lookingAt()) {
      throw Failure.at(file, number, "expected KEY=value. Fix the line, or comment it out with #");
    }
    String key = start.group(1).toUpperCase(Locale.ROOT).replace('-', '_');
    String rest = line.substring(start.end());
    Matcher quoted = QUOTED.matcher(rest);
    if (quoted.matches()) {
      String value = quoted.group(1) != null ? quoted.group(1) : quoted.group(2);
      return Optional.of(new SettingLine(number, key, value.strip()));
    }
    if (rest.matches("[\"“”'‘’].*")) {
      throw Failure.at(file, number, "the value of " + key + " must end with its closing quote");
    }
    Matcher comment = COMMENT.matcher(rest);
    String value = comment.find() ? rest.substring(0, comment.start()) : rest;
    return Optional.of(new SettingLine(number, key, value.strip()));
  }
}
