package io.siterecovery.failover.core.failover;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** Finds existing names that are similar to a misspelled one. */
public final class SimilarNames {

  private static final int MAX = 3;

  /** The closest names first, omitting those that differ in more than a few letters. */
  public static <T> List<T> to(String typed, Collection<T> all, Function<T, String> name) {
    int max = Math.max(1, typed.length() / 3);
    return all.stream()
        .filter(each -> distance(typed, name.apply(each)) <= max)
        .sorted(
            Comparator.comparingInt((T each) -> distance(typed, name.apply(each)))
                .thenComparing(name))
        .limit(MAX)
        .toList();
  }

  /** The number of letters to add, remove or change (Levenshtein distance). */
  private static int distance(String from, String to) {
    int[] above = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      above[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int[] row = new int[to.length() + 1];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int changed = above[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(changed, 1 + Math.min(above[j], row[j - 1]));
      }
      above = row;
    }
    return above[to.length()];
  }

  private SimilarNames() {}
}
