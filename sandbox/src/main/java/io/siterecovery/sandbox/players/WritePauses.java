package io.siterecovery.sandbox.players;

import java.util.ArrayList;
import java.util.List;

/** Remembers when LINSTOR suspended the writes of a resource, and when it resumed them. */
public final class WritePauses {

  /**
   * One of them, in nanoseconds as {@link System#nanoTime} counts them.
   *
   * @param until {@link Long#MAX_VALUE} while it lasts
   */
  public record Pause(String resource, long since, long until) {

    public boolean overlaps(Pause other) {
      return since < other.until && other.since < until;
    }
  }

  private final List<Pause> all = new ArrayList<>();

  /** Every suspend command starts a pause, even if writes are already suspended. */
  synchronized void suspended(String resource) {
    all.add(new Pause(resource, System.nanoTime(), Long.MAX_VALUE));
  }

  synchronized void resumed(String resource) {
    long now = System.nanoTime();
    all.replaceAll(pause ->
        pause.resource().equals(resource) && pause.until() == Long.MAX_VALUE
            ? new Pause(resource, pause.since(), now)
            : pause);
  }

  /** In the order of their beginnings. */
  public synchronized List<Pause> all() {
    return List.copyOf(all);
  }
}
