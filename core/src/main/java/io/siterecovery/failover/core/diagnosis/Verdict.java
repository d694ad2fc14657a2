package io.siterecovery.failover.core.diagnosis;

/** The state of a site, in one word. */
public enum Verdict {
    HEALTHY("Healthy"),
    /** The API server of the site is silent, but its VMs are alive and write. */
    API_ONLY_DOWN("ApiOnlyDown"),
    /** Both sites answer, but DRBD's replication between them is interrupted. */
    LINK_DOWN("LinkDown"),
    /**
     * The API server and the node agents of the site are silent, and DRBD has no connection to it.
     */
    SITE_DOWN("SiteDown"),
    AGENTS_DOWN("AgentsDown"),
    UNKNOWN("Unknown");

    private final String word;

    Verdict(String word) {
        this.word = word;
    }

    /** The word in the status of a ProtectionZone. */
    public String word() {
        return word;
    }
}
