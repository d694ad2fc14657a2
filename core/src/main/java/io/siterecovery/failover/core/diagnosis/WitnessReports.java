package io.siterecovery.failover.core.diagnosis;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The latest reports of a site's three witnesses: its API server, its node agents, and the DRBD
 * connections of the other site.
 *
 * @param api whether the API server answers, and since when
 * @param agents when a node agent of the site was last heard
 * @param links the state of the other site's DRBD connections to this site
 * @param withoutDrbd nodes whose agent reports that DRBD's module is not loaded
 * @param outage what keeps the control plane from the API server or the agents
 */
public record WitnessReports(
        ClusterId site,
        Api api,
        Optional<Instant> agents,
        Links links,
        Set<String> withoutDrbd,
        Optional<Outage> outage) {
    public WitnessReports {
        withoutDrbd = Set.copyOf(withoutDrbd);
    }

    public WitnessReports(ClusterId site, Api api, Optional<Instant> agents, Links links) {
        this(site, api, agents, links, Set.of(), Optional.empty());
    }

    /**
     * @param unread why not all objects of a site that answers are known; empty if they are
     */
    public record Api(boolean answers, Instant since, String unread) {
        public Api(boolean answers, Instant since) {
            this(answers, since, "");
        }
    }

    /** DRBD's connections to the site, as node agents of the other site report them. */
    public sealed interface Links {
        /**
         * The node agents of the other site are silent, or there is no DRBD connection between the
         * sites.
         *
         * @param heard when an agent that has such a connection was last heard
         */
        record Unknown(Optional<Instant> heard) implements Links {}

        /**
         * At least one connection is Connected.
         *
         * @param primary whether a peer at the site is Primary, which means that its VMs write
         */
        record Connected(boolean primary) implements Links {}

        record Cut(Instant since) implements Links {}
    }
}
