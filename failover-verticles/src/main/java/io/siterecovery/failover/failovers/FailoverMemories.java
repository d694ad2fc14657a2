package io.siterecovery.failover.failovers;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The in-memory state of each Failover. It is kept by name, because the uid of a deleted Failover
 * is no longer known. A new Failover of the same name replaces the state of the old one.
 */
final class FailoverMemories {

  private record Entry(String uid, FailoverMemory memory) {}

  private final Map<String, Entry> byName = new HashMap<>();

  FailoverMemory of(String name, String uid) {
    Entry entry = byName.get(name);
    if (entry == null || !entry.uid().equals(uid)) {
      entry = new Entry(uid, new FailoverMemory());
      byName.put(name, entry);
    }
    return entry.memory();
  }

  void forget(String name) {
    byName.remove(name);
  }

  void retain(Predicate<String> exists) {
    byName.keySet().removeIf(exists.negate());
  }

  int size() {
    return byName.size();
  }
}
