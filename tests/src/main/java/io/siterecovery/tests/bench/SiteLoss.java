package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.quickstart.TenantFleet;
import java.time.Duration;
import java.util.Locale;

/**
 * The primary sites of all deployments are lost at once, and return.
 *
 * @param reported until each ProtectionZone says that its site is down
 * @param healthy from the return until each says that both sites are healthy
 */
record SiteLoss(Duration reported, Duration healthy) {

    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final String ZONES = "/apis/siterecovery.trilio.io/v1alpha1/protectionzones";

    static SiteLoss of(TenantFleet fleet) {
        try (BareApi quorum = new BareApi(fleet.quorumKubeconfig());
                WatchedCollection zones = new WatchedCollection(quorum, ZONES)) {
            return new SiteLoss(
                    until(fleet::losePrimarySites, zones, "SiteDown"),
                    until(fleet::restorePrimarySites, zones, "Healthy"));
        }
    }

    private static Duration until(Runnable event, WatchedCollection zones, String verdict) {
        long begun = System.nanoTime();
        event.run();
        zones.until(all -> all.values().stream().allMatch(zone -> says(zone, verdict)), TIMEOUT);
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    private static boolean says(JsonNode zone, String ofPrimary) {
        return zone.at("/status/sites/0/verdict").asText().equals(ofPrimary)
                && zone.at("/status/sites/1/verdict").asText().equals("Healthy");
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "all report the loss of their primary sites after %d s, and their return after %d s",
                reported.toSeconds(),
                healthy.toSeconds());
    }
}
