package io.siterecovery.failover.core.failover;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Joins messages whose first line is a summary and whose other lines are next steps. A command ends
 * its line, so that users can copy it.
 */
public final class Sentences {

  public static String joined(String... texts) {
    return joined(List.of(texts));
  }

  /** Joins all first lines into one, and appends each distinct further line. */
  public static String joined(List<String> texts) {
    List<String> filled = texts.stream().filter(text -> !text.isEmpty()).toList();
    String first =
        filled.stream().map(text -> text.split("\n", 2)[0]).collect(Collectors.joining("; "));
    return Stream.concat(
            Stream.of(first), filled.stream().flatMap(text -> text.lines().skip(1)).distinct())
        .collect(Collectors.joining("\n"));
  }

  private Sentences() {}
}
