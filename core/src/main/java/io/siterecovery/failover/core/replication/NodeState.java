package io.siterecovery.failover.core.replication;

import io.siterecovery.common.OutOfService;
import io.siterecovery.events.cluster.NodeFact;

/** What a reachable API server says about a node. */
public enum NodeState {
  READY,
  /** Its Node is not Ready, or was deleted. */
  NOT_READY,
  /** Its Node is not Ready, and has the taint {@code node.kubernetes.io/out-of-service}. */
  OUT_OF_SERVICE;

  public static NodeState of(NodeFact node) {
    if (node.ready()) {
      return READY;
    }
    return node.taintKeys().contains(OutOfService.TAINT) ? OUT_OF_SERVICE : NOT_READY;
  }
}
