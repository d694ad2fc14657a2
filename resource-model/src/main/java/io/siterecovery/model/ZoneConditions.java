package io.siterecovery.model;

import java.util.List;

/**
 * ProtectionZone conditions that explain why the control plane cannot observe its sites. Each is
 * either False or absent.
 */
public final class ZoneConditions {
  public static final String KAFKA = "KafkaAvailable";

  /** Reason of {@link #KAFKA} while the brokers are unreachable. */
  public static final String UNREACHABLE = "Unreachable";

  public static final String PRIMARY_CREDENTIAL = "PrimaryCredentialAccepted";
  public static final String DR_CREDENTIAL = "DrCredentialAccepted";

  /** In the order of the sites. */
  public static final List<String> CREDENTIALS = List.of(PRIMARY_CREDENTIAL, DR_CREDENTIAL);

  /** Reason of {@link #KAFKA} from the end of an outage until the node agents report again. */
  public static final String RECONNECTING = "AgentsReconnecting";

  /**
   * Clients need this too, because a control plane that starts without Kafka runs no deployment.
   */
  public static Finding kafkaFinding(Condition kafka) {
    boolean ended = kafka.reason().equals(RECONNECTING);
    return Finding.of(
            Finding.CRITICAL,
            "KafkaUnavailable",
            null,
            ended
                ? "Kafka is back. The state of the sites is unknown until the node agents have reconnected"
                : "Kafka is unavailable, so the state of the sites is unknown and failovers cannot start")
        .withSince(kafka.lastTransitionTime())
        .withDetails(kafka.message().lines().limit(ended ? 0 : 1).toList())
        .withAction(ended ? null : Finding.Action.of(Finding.Action.EXPLAIN));
  }

  private ZoneConditions() {}
}
