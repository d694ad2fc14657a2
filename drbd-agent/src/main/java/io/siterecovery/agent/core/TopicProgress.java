package io.siterecovery.agent.core;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the offsets that the site's topic has acknowledged. Offsets only grow, so a lower one
 * means that the topic was recreated and has lost all earlier records.
 */
public final class TopicProgress {

  private @Nullable Long acknowledged;

  /** The last acknowledged offset when no record was waiting. */
  private @Nullable Long settled;

  /**
   * @return whether the topic is a new one
   */
  public boolean arrived(long offset) {
    boolean isNew = acknowledged != null && offset < acknowledged;
    if (isNew) {
      settled = null;
    }
    acknowledged = offset;
    return isNew;
  }

  /** No record is waiting: later heartbeats cover all records up to here. */
  public void settle() {
    settled = acknowledged;
  }

  public @Nullable Long settled() {
    return settled;
  }
}
