package io.siterecovery.failover.core.status;

import io.siterecovery.model.Finding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Orders, dates and compares lists of findings. */
public final class FindingLists {

  static final Comparator<Finding> URGENCY =
      Comparator.comparingInt((Finding finding) -> Finding.SEVERITIES.indexOf(finding.severity()))
          .thenComparing(finding -> FindingType.of(finding));

  /**
   * @param type Raised, Changed or Resolved
   */
  public record Change(String type, Finding finding) {}

  /** The list to store. A finding without a time keeps the one at which it was first stored. */
  static List<Finding> ordered(List<Finding> found, @Nullable List<Finding> stored, Instant now) {
    Map<String, Finding> before = byKey(stored);
    return byKey(found).values().stream()
        .sorted(URGENCY)
        .limit(Finding.MAX_FINDINGS)
        .map(one ->
            one.since() != null
                ? one
                : one.withSince(
                    Optional.ofNullable(before.get(one.key())).map(Finding::since).orElse(now)))
        .toList();
  }

  /** Details change with every step of a resync or a failover, so they alone are no change. */
  public static List<Change> changes(@Nullable List<Finding> before, List<Finding> after) {
    Map<String, Finding> remaining = byKey(before);
    List<Change> changes = new ArrayList<>();
    for (Finding finding : after) {
      Finding old = remaining.remove(finding.key());
      if (old == null) {
        changes.add(new Change("Raised", finding));
      } else if (!old.withDetails(finding.details()).equals(finding)) {
        changes.add(new Change("Changed", finding));
      }
    }
    remaining.values().forEach(gone -> changes.add(new Change("Resolved", gone)));
    return changes;
  }

  /** The worst of a group's findings that keeps its plans from being ready. */
  public static Optional<Finding> blocker(@Nullable List<Finding> ofGroup) {
    return items(ofGroup).filter(finding -> FindingType.of(finding).blocks).findFirst();
  }

  private static Map<String, Finding> byKey(@Nullable List<Finding> findings) {
    Map<String, Finding> byKey = new LinkedHashMap<>();
    items(findings).forEach(finding -> byKey.putIfAbsent(finding.key(), finding));
    return byKey;
  }

  static <T> Stream<T> items(@Nullable List<T> list) {
    return list == null ? Stream.empty() : list.stream();
  }

  /** The later lines of a message give a next step, and a finding has only one: its action. */
  static List<String> firstLine(String message) {
    return message.lines().limit(1).toList();
  }

  private FindingLists() {}
}
