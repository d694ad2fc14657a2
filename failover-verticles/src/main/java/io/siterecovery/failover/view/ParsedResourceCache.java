package io.siterecovery.failover.view;

import io.siterecovery.events.cluster.CustomResourceFact;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Caches our parsed custom resources. A group is reconciled many times between changes to its
 * objects, and parsing is the most expensive part.
 */
final class ParsedResourceCache {

  private static final int MAX_ENTRIES = 10_000;

  private record Parsed(CustomResourceFact of, Object value) {}

  private final Map<String, Parsed> byUid = new HashMap<>();

  /**
   * @param read the parser, always the same for one kind
   */
  @SuppressWarnings({
    "unchecked",
    "ReferenceEquality"
  }) // A kind has one type, and the same object has the same parsed form.
  <T> T of(CustomResourceFact fact, Function<CustomResourceFact, T> read) {
    Parsed known = byUid.get(fact.meta().uid());
    if (known != null && known.of() == fact) {
      return (T) known.value();
    }
    T value = read.apply(fact);
    if (byUid.size() >= MAX_ENTRIES) {
      byUid.clear();
    }
    byUid.put(fact.meta().uid(), new Parsed(fact, value));
    return value;
  }

  void forget() {
    byUid.clear();
  }
}
