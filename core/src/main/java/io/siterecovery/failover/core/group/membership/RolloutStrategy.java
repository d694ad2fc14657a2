package io.siterecovery.failover.core.group.membership;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads from the KubeVirt resource what happens to a running VM whose affinity changes. With {@code
 * LiveUpdate}, KubeVirt only copies the affinity to the VMI. Otherwise it asks for a restart.
 */
public final class RolloutStrategy {

  private static final Pattern VERSION = Pattern.compile("v?(\\d{1,4})\\.(\\d{1,4})\\b");

  /** Minor versions of KubeVirt 1 from which LiveUpdate needs no gate, and is the default. */
  private static final int UNGATED_SINCE = 5;

  private static final int DEFAULT_SINCE = 6;

  public static boolean isLiveUpdate(JsonNode kubeVirt) {
    JsonNode configuration = kubeVirt.at("/spec/configuration");
    Matcher version = VERSION.matcher(kubeVirt.at("/status/observedKubeVirtVersion").asText());
    // Distributions name their version by a digest, and set the strategy themselves.
    boolean numbered = version.lookingAt();
    return switch (configuration.path("vmRolloutStrategy").asText("")) {
      case "" -> numbered && isAtLeast(version, DEFAULT_SINCE);
      case "LiveUpdate" ->
          !numbered
              || isAtLeast(version, UNGATED_SINCE)
              || configuration
                  .at("/developerConfiguration/featureGates")
                  .valueStream()
                  .anyMatch(gate -> gate.asText().equals("VMLiveUpdateFeatures"));
      default -> false;
    };
  }

  private static boolean isAtLeast(Matcher version, int minor) {
    int major = Integer.parseInt(version.group(1));
    return major > 1 || (major == 1 && Integer.parseInt(version.group(2)) >= minor);
  }

  private RolloutStrategy() {}
}
