package io.siterecovery.events.cluster;

import java.util.Map;

/**
 * The ConfigMap {@code site-recovery-fence} of a namespace.
 *
 * @param claims fencing token by entry: the name of a VM, or that of a PVC after a prefix
 */
public record FenceFact(ObjectMeta meta, Map<String, String> claims) implements ClusterFact {

  public FenceFact {
    claims = Map.copyOf(claims);
  }
}
