package io.siterecovery.platform;

import java.util.Comparator;

/**
 * The priority of API server calls when more are queued than may run concurrently. It is scoped to
 * the running task: every call within {@link #during} inherits it.
 *
 * @param level lower levels go first
 * @param left the number of remaining steps. Within a level, the task with the fewest goes first,
 *     so that some tasks finish early instead of all finishing last
 */
public record Urgency(int level, int left) implements Comparable<Urgency> {

  private static final int MAX_IMPORTANT = 1;
  private static final int MIN_IMPORTANT = 5;
  private static final Comparator<Urgency> SOONER =
      Comparator.comparingInt(Urgency::level).thenComparingInt(Urgency::left);
  private static final ScopedValue<Urgency> CURRENT = ScopedValue.newInstance();

  /** For calls that all other work depends on, such as lists. */
  public static final Urgency FIRST = new Urgency(MAX_IMPORTANT - 1, 0);

  /** For a group without a priority. */
  public static final Urgency NORMAL = new Urgency(3, 0);

  /** For status updates and Events, on which no other work depends. */
  public static final Urgency TELLS = new Urgency(MIN_IMPORTANT + 1, 0);

  /**
   * The urgency of a group's calls.
   *
   * @param priority of the group, 1 to 5; other values are replaced by the nearest of these
   */
  public static Urgency ofPriority(int priority) {
    return new Urgency(Math.clamp(priority, MAX_IMPORTANT, MIN_IMPORTANT), 0);
  }

  /** A copy with this number of remaining steps. */
  public Urgency withLeft(int steps) {
    return new Urgency(level, steps);
  }

  public static Urgency current() {
    return CURRENT.orElse(NORMAL);
  }

  /** Runs the work. Its calls have this urgency. */
  public <T, X extends Throwable> T during(ScopedValue.CallableOp<T, X> work) throws X {
    return ScopedValue.where(CURRENT, this).call(work);
  }

  @Override
  public int compareTo(Urgency other) {
    return SOONER.compare(this, other);
  }
}
