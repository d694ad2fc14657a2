package io.siterecovery.platform.tenants;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Limits how many deployments start at the same time. If all started together, none would meet its
 * deadlines. Used from one context only.
 */
public final class TenantStartQueue {

  private final int maxStarts;
  private final SequencedMap<String, Runnable> waiting = new LinkedHashMap<>();
  private int starting;

  TenantStartQueue(int maxStarts) {
    this.maxStarts = maxStarts;
  }

  /**
   * Adds a deployment.
   *
   * @param start called when the deployment may start, possibly at once; {@link #startEnded} must
   *     follow
   */
  void add(String deployment, Runnable start) {
    waiting.put(deployment, start);
    startNext();
  }

  /** Removes a deployment that has not started yet. */
  void remove(String deployment) {
    waiting.remove(deployment);
  }

  /** A start has succeeded or failed. */
  void startEnded() {
    starting--;
    startNext();
  }

  private void startNext() {
    while (starting < maxStarts && !waiting.isEmpty()) {
      starting++;
      waiting.pollFirstEntry().getValue().run();
    }
  }
}
