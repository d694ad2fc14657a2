package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Kubernetes' taint by which someone vouches that a node is off, so that its pods and volume
 * attachments are removed.
 */
public final class OutOfService {

  public static final String TAINT = "node.kubernetes.io/out-of-service";

  public static boolean isReady(JsonNode node) {
    return node.at("/status/conditions")
        .valueStream()
        .anyMatch(condition ->
            condition.path("type").asText().equals("Ready")
                && condition.path("status").asText().equals("True"));
  }

  public static boolean isMarked(JsonNode node) {
    return node.at("/spec/taints")
        .valueStream()
        .anyMatch(taint -> taint.path("key").asText().equals(TAINT));
  }

  /** Adds the taint to a Node that lacks it. */
  public static void mark(ObjectNode node) {
    if (!isMarked(node)) {
      node.withArray("/spec/taints")
          .addObject()
          .put("key", TAINT)
          .put("value", "nodeshutdown")
          .put("effect", "NoExecute");
    }
  }

  private OutOfService() {}
}
