package io.siterecovery.failover.core.status;

import io.siterecovery.common.linstor.PoolSpace;
import java.time.Instant;
import java.util.Optional;

/**
 * What is known about a storage pool that holds a replica of the deployment.
 *
 * @param pool empty while LINSTOR has not said which pool of the node that is
 * @param space as last reported
 * @param isCurrent whether that was in the latest read
 * @param failure why the latest read has not given all figures
 */
public record PoolReading(
    String site,
    String node,
    Optional<String> pool,
    Optional<PoolSpace> space,
    boolean isCurrent,
    Optional<Failure> failure) {

  public record Failure(Instant since, String why) {}

  /** As LINSTOR's pools are named in messages. */
  public String id() {
    return node + pool.map(name -> "/" + name).orElse("");
  }
}
