package io.siterecovery.platform.flowcontrol;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The limiters of a process, one for each physical cluster that it calls. */
public final class ClusterCallLimiters {

  private final Map<String, ClusterCallLimiter> bySite = new ConcurrentHashMap<>();

  /**
   * The limiter of a physical cluster.
   *
   * @param siteId first characters of the UID of its kube-system namespace
   */
  ClusterCallLimiter of(String siteId) {
    return bySite.computeIfAbsent(siteId, _ -> new ClusterCallLimiter());
  }
}
