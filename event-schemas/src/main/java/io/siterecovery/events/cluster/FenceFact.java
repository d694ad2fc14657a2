package io.siterecovery.events.cluster;

import java.util.Map;

/**
 * The ConfigMap {@code site-recovery-fence} of a namespace.
 *
 * @param claims fencing token by VM name
 */
public record FenceFact(ObjectMeta meta, Map<String, String> claims) implements ClusterFact {

  public FenceFact {
    claims = Map.copyOf(claims);
  }
}
