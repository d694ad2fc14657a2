package io.siterecovery.failover.runtime;

/**
 * Defers informational writes, so that a fast failover does not compete with them for CPU time and
 * API calls.
 */
public interface DeferredWork {
  void run(Runnable work);
}
