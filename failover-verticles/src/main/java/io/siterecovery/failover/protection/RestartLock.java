package io.siterecovery.failover.protection;

import java.util.function.BooleanSupplier;

/**
 * Serializes the decisions to stop a VM.
 *
 * <p>Requests are reconciled concurrently. While one waits for its decision to be stored, another
 * would not see that a VM is about to stop, and would stop a second one.
 */
final class RestartLock {

  private boolean held;

  /**
   * @param isFree whether no other VM is stopped, according to the stored requests
   * @param store stores the decision
   * @return false if the caller must retry later
   */
  boolean tryStore(BooleanSupplier isFree, Runnable store) {
    if (held) {
      return false;
    }
    held = true;
    try {
      boolean free = isFree.getAsBoolean();
      if (free) {
        store.run();
      }
      return free;
    } finally {
      held = false;
    }
  }
}
