package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;

/** What a deployment requires of LINSTOR satellite Pods. */
public final class LinstorPods {

  private static final String EFFECT = "NoSchedule";

  /** Whether nodes in other clusters can reach the satellite, and DRBD behind it. */
  public static boolean isInHostNetwork(JsonNode pod) {
    return pod.at("/spec/hostNetwork").asBoolean();
  }

  /**
   * Whether the satellite tolerates the agent's startup taint. The taint is removed once DRBD is
   * connected, and only the satellite can connect it.
   */
  public static boolean toleratesStartupTaint(JsonNode pod) {
    return pod.at("/spec/tolerations").valueStream().anyMatch(LinstorPods::tolerates);
  }

  private static boolean tolerates(JsonNode toleration) {
    String key = toleration.path("key").asText();
    String effect = toleration.path("effect").asText();
    return (key.isEmpty() || key.equals(ApiGroups.NODE_NOT_READY))
        && (effect.isEmpty() || effect.equals(EFFECT))
        && toleration.path("operator").asText().equals("Exists");
  }

  private LinstorPods() {}
}
