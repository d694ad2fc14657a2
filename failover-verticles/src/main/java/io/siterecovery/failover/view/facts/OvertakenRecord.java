package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import org.jspecify.annotations.Nullable;

/**
 * The topic's last record for an object of which the view has a newer version. The topic usually
 * catches up within milliseconds, but never after an etcd restore.
 *
 * @param recorded null if the topic does not have the object
 * @param known null if the view has observed its deletion
 */
public record OvertakenRecord(
    FactKey key, @Nullable ClusterFact recorded, @Nullable ClusterFact known) {

  /**
   * Whether the API server has lost the later state.
   *
   * @param resourceVersion of the object, read after that state was known; null: it does not exist
   */
  public boolean countsAgain(@Nullable String resourceVersion) {
    if (resourceVersion == null) {
      // An object that the topic has will get a tombstone there.
      return recorded == null;
    }
    long now = Facts.version(resourceVersion);
    return known == null
        ? recorded != null && now <= Facts.version(recorded)
        : now < Facts.version(known);
  }
}
