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

    private ZoneConditions() {}
}
