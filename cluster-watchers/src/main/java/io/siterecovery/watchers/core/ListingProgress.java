package io.siterecovery.watchers.core;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks which kinds of a cluster have been listed, and therefore whether its facts are complete.
 */
public final class ListingProgress {

  public enum State {
    LISTING,
    LISTED,
    NOT_SERVED,
    NOT_INSTALLED,
    LOST
  }

  private final Map<WatchedKind, State> states = new LinkedHashMap<>();

  public ListingProgress(Collection<WatchedKind> kinds) {
    kinds.forEach(kind -> states.put(kind, State.LISTING));
  }

  public Set<WatchedKind> kinds() {
    return states.keySet();
  }

  public boolean is(WatchedKind kind, State state) {
    return states.get(kind) == state;
  }

  public void put(WatchedKind kind, State state) {
    states.put(kind, state);
  }

  /**
   * Another instance overwrote facts of a kind. The kind counts as not listed until it is listed
   * again: decisions would otherwise be based on old facts.
   *
   * @param qualified as in facts' keys
   */
  public void overwritten(String qualified) {
    List.copyOf(states.keySet()).stream()
        .filter(kind -> kind.resource().qualified().equals(qualified))
        .forEach(kind -> states.put(kind, State.LISTING));
  }

  /** Whether every kind that the safety checks depend on has been listed. */
  public boolean isComplete() {
    return states.entrySet().stream()
        .allMatch(e ->
            e.getValue() == State.LISTED
                || e.getValue() == State.NOT_INSTALLED
                || !e.getKey().isNeeded());
  }

  /** The kinds that cannot be listed, and why; empty if there are none. */
  public String missing() {
    Set<String> lines = new TreeSet<>();
    states.forEach((kind, state) -> {
      if (state == State.NOT_INSTALLED || state == State.NOT_SERVED) {
        lines.add("not installed: " + kind.resource().qualified());
      } else if (state == State.LOST) {
        lines.add("watch interrupted: " + kind.resource().qualified());
      }
    });
    return String.join(", ", lines);
  }
}
