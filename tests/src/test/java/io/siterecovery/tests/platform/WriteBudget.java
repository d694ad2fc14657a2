package io.siterecovery.tests.platform;

import org.jspecify.annotations.Nullable;

/** Ends a process after a number of writes to any server. */
final class WriteBudget {

  /** The outcome of a write. */
  enum Outcome {
    DONE,
    DONE_AND_NOT_HEARD,
    NOT_DONE
  }

  private final boolean lastIsDone;
  private final @Nullable String last;
  private int left;
  private boolean dead;

  /**
   * @param writes number of writes; the process ends at the last one
   * @param lastIsDone whether the last write takes effect
   */
  WriteBudget(int writes, boolean lastIsDone) {
    this.left = writes;
    this.last = null;
    this.lastIsDone = lastIsDone;
  }

  /**
   * @param last description of the last write
   */
  WriteBudget(String last, boolean lastIsDone) {
    this.left = Integer.MAX_VALUE;
    this.last = last;
    this.lastIsDone = lastIsDone;
  }

  static WriteBudget eternal() {
    return new WriteBudget(Integer.MAX_VALUE, false);
  }

  synchronized Outcome nextWrite(String write) {
    if (dead) {
      return Outcome.NOT_DONE;
    }
    if (--left > 0 && !write.equals(last)) {
      return Outcome.DONE;
    }
    dead = true;
    return lastIsDone ? Outcome.DONE_AND_NOT_HEARD : Outcome.NOT_DONE;
  }

  synchronized boolean isDead() {
    return dead;
  }
}
