package io.siterecovery.tests.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The commands of a page, in code blocks and in sentences, as a reader copies them. A test that
 * runs them fails when the page and the product drift apart.
 *
 * @param page for messages
 */
record PrintedCommands(String page, List<String> commands) {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");
  private static final Pattern IN_SENTENCE = Pattern.compile("`([a-z][^` ]* [^`]+)`");

  /**
   * Reads a page.
   *
   * @param page path in the repository
   */
  static PrintedCommands of(String page) throws IOException {
    List<String> commands = new ArrayList<>();
    boolean code = false;
    StringBuilder command = new StringBuilder();
    for (String line : Files.readAllLines(ROOT.resolve(page))) {
      if (line.startsWith("```")) {
        code = !code;
      } else if (!code) {
        IN_SENTENCE.matcher(line).results().map(one -> one.group(1)).forEach(commands::add);
      } else {
        boolean more = line.endsWith("\\");
        command.append(more ? line.substring(0, line.length() - 1) : line).append(' ');
        if (!more) {
          commands.add(command.toString().replaceAll("\\s+(# .*)?$", ""));
          command.setLength(0);
        }
      }
    }
    return new PrintedCommands(page, List.copyOf(commands));
  }

  /** Those that begin with these words, in their order; there is at least one. */
  List<String> startingWith(String words) {
    List<String> found = commands.stream().filter(one -> one.startsWith(words)).toList();
    if (found.isEmpty()) {
      throw new AssertionError(page + " prints no command that begins with: " + words);
    }
    return found;
  }

  /** The code block of a page that has this word, without its fences. */
  static String block(String page, String word) throws IOException {
    return BLOCK
        .matcher(Files.readString(ROOT.resolve(page)))
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains(word))
        .findFirst()
        .orElseThrow(() -> new AssertionError(page + " has no example with: " + word));
  }
}
