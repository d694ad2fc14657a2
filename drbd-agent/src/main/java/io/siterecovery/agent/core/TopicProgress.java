package io.siterecovery.agent.core;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the offsets that the site's topic has acknowledged. Offsets only grow, so a lower one
 * means that the topic was recreated and has lost all earlier records. A higher one proves nothing
 * after a long failure: the site's other agents may have filled a new topic past our offset.
 */
public final class TopicProgress {

  /** Less than a broker needs to start, and to be given its users and topics. */
  private static final Duration TOO_SHORT_TO_LOSE_DATA = Duration.ofSeconds(5);

  private @Nullable Long acknowledged;

  /** The last acknowledged offset when no record was waiting. */
  private @Nullable Long settled;

  /**
   * @param failedFor how long Kafka had accepted no record before this one
   * @return whether the topic may be a new one
   */
  public boolean arrived(long offset, Duration failedFor) {
    boolean isNew =
        acknowledged != null
            && (offset < acknowledged || failedFor.compareTo(TOO_SHORT_TO_LOSE_DATA) > 0);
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
