package io.siterecovery.failover.core.diagnosis;

import io.siterecovery.failover.core.ownership.ClusterId;

/**
 * A fault that keeps the control plane from observing a site. It says nothing about the site
 * itself, so it must never be reported as a fault of the site or of its node agents.
 */
public sealed interface Outage {
    /** What happened and why. */
    String description();

    /** The next step. A command ends the text. */
    String remedy(String deployment);

    /** The site's API server responds, and rejects the control plane's credential. */
    record Credential(ClusterId site, String how) implements Outage {
        @Override
        public String description() {
            return "%s rejects the control plane's credential (%s)".formatted(site, how);
        }

        @Override
        public String remedy(String deployment) {
            return "replace the credential: pgctl deployment replace-credential %s --site %s"
                    .formatted(deployment, site);
        }
    }

    /**
     * Reports of node agents cannot arrive.
     *
     * @param ended Kafka is back, and the agents may still be reconnecting
     */
    record Kafka(String why, boolean ended) implements Outage {
        @Override
        public String description() {
            return ended
                    ? "Kafka is back after an outage, and node agents have not reconnected yet"
                    : "Kafka is unavailable (%s), so node agents cannot report".formatted(why);
        }

        @Override
        public String remedy(String deployment) {
            return ended
                    ? "wait a minute for the agents"
                    : "restore Kafka; its data is not needed. See: pgctl explain kafka";
        }
    }
}
