package io.siterecovery.watchers;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.watchers.SiteStates.ObservedState;
import io.siterecovery.watchers.SiteStates.Place;
import io.siterecovery.watchers.core.PendingAcknowledgements;
import io.siterecovery.watchers.core.ResourceOwners;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the DRBD states that agents of one physical cluster publish for the tenant's resources.
 * Each record keeps the offset and append time of the original, so that readers know its age even
 * if it was delayed.
 */
final class DrbdRouter {

    private static final Logger LOG = LoggerFactory.getLogger(DrbdRouter.class);

    /** For so long after a VM has stopped, agents send more heartbeats for its failover's proof. */
    private static final Duration PROMPT_AFTER_A_CHANGE = Duration.ofMillis(500);

    private final TenantContext tenant;
    private final Context context;
    private final SharedVerticles<SiteStates> sites;
    private final String cluster;
    private final String siteId;
    private final ResourceOwners owners;
    private final LatestStates routed;
    private final BooleanSupplier urgent;
    private final SiteListener listener = new SiteListener();
    private final Promise<Void> started = Promise.promise();
    private @Nullable SiteStates site;
    private Map<String, RoutedBeat> beats = Map.of();
    private boolean stopped;
    private volatile boolean caughtUp;

    /**
     * Prepares the routing; {@link #start} begins it.
     *
     * @param urgent whether to forward heartbeats at once instead of once a second. True while a
     *     site has a problem, because failovers may wait for the next heartbeat of the other site's
     *     nodes. Called on any thread
     */
    DrbdRouter(
            TenantContext tenant,
            SharedVerticles<SiteStates> sites,
            String cluster,
            String siteId,
            ResourceOwners owners,
            LatestStates routed,
            BooleanSupplier urgent) {
        this.tenant = tenant;
        this.context = tenant.vertx().getOrCreateContext();
        this.sites = sites;
        this.cluster = cluster;
        this.siteId = siteId;
        this.owners = owners;
        this.routed = routed;
        this.urgent = urgent;
    }

    void start() {
        sites.enter(tenant.vertx(), siteId, () -> new SiteStates(tenant.reader(), siteId))
                .onSuccess(read -> context.runOnContext(now -> begin(read)));
        LOG.atInfo()
                .addKeyValue("tenant", tenant.tenant().name())
                .addKeyValue("cluster", cluster)
                .addKeyValue("site", siteId)
                .log("routing DRBD state");
    }

    private void begin(SiteStates read) {
        if (stopped) {
            return;
        }
        site = read;
        Map<String, RoutedBeat> last = read.join(listener);
        Set<String> known = new HashSet<>();
        for (String resource : owners.resources()) {
            read.follow(resource, listener)
                    .forEach(
                            (node, state) -> {
                                Place at = new Place(node, resource);
                                known.add(key(at));
                                route(at, state);
                            });
        }
        removeUnknown(known);
        publish(last);
        caughtUp = true;
        started.complete();
    }

    /** Completes when all records that agents had published at the start have been forwarded. */
    Future<Void> started() {
        return started.future();
    }

    void stop() {
        stopped = true;
        if (site != null) {
            // Without this, the next instance would read old heartbeats and report the agents as
            // silent.
            publish(beats);
            site.leave(listener);
        }
        sites.leave(tenant.vertx(), siteId);
    }

    Optional<String> notReady() {
        return caughtUp ? Optional.empty() : Optional.of("reading the DRBD state of " + cluster);
    }

    /** A resource was added to the tenant's resources or removed from them. */
    void ownershipChanged(String resource) {
        if (site == null) {
            return;
        }
        Map<String, ObservedState> last =
                owners.owns(resource)
                        ? site.follow(resource, listener)
                        : site.unfollow(resource, listener);
        last.forEach((node, state) -> route(new Place(node, resource), state));
    }

    /** Publishes the record of a key again, because another instance overwrote it. */
    void routeAgain(String key) {
        SiteStates from = site;
        if (from == null) {
            return;
        }
        if (key.equals(cluster)) {
            publish(beats);
            return;
        }
        Place.parse(key.substring(cluster.length() + 1)).ifPresent(at -> routeLatest(from, at));
    }

    /**
     * Forwards the latest state of a resource, not the one of the notification. A newer state is
     * therefore never followed by an older one.
     */
    private void routeLatest(SiteStates from, Place at) {
        ObservedState last = from.last(at.resource()).get(at.node());
        if (last == null) {
            routed.remove(key(at), source(at.node()));
        } else {
            route(at, last);
        }
    }

    private void route(Place at, ObservedState last) {
        if (owners.owns(at.resource())) {
            routed.put(
                    key(at),
                    new RoutedDrbdState(
                            cluster, siteId, last.offset(), last.appendedAt(), last.state()),
                    source(at.node()));
        } else {
            routed.remove(key(at), source(at.node()));
        }
    }

    private void publish(Map<String, RoutedBeat> last) {
        beats = last;
        if (!beats.isEmpty() || routed.has(cluster)) {
            routed.put(cluster, new RoutedBeats(cluster, siteId, beats), "/clusters/" + cluster);
        }
    }

    /**
     * Sends the heartbeats to readers in this process, or publishes them if there are none. They
     * come every second for each deployment and have no value later.
     */
    private void sendBeats(Map<String, RoutedBeat> last) {
        if (routed.sendLocally(cluster, new RoutedBeats(cluster, siteId, last))) {
            beats = last;
        } else {
            publish(last);
        }
    }

    /** Removes records of an earlier run for which the agents' topic has no state. */
    private void removeUnknown(Set<String> known) {
        for (String key : routed.keys(cluster + "/")) {
            if (!known.contains(key)) {
                routed.remove(key, "/clusters/" + cluster);
            }
        }
    }

    private String key(Place at) {
        return cluster + "/" + at.node() + "/" + at.resource();
    }

    private String source(String node) {
        return "/clusters/" + cluster + "/nodes/" + node;
    }

    /** Passes notifications of the site to the tenant's context in their order. */
    private final class SiteListener implements SiteStates.Listener {

        private final PendingAcknowledgements pending = new PendingAcknowledgements();
        private long promptUntil = System.nanoTime();
        private final LatestBeats beats =
                new LatestBeats(this::onTenantContext, DrbdRouter.this::sendBeats);

        @Override
        public void changed(Place at, long offset) {
            pending.add(at.node(), offset);
            promptUntil = System.nanoTime() + PROMPT_AFTER_A_CHANGE.toNanos();
            onTenantContext(
                    () -> {
                        if (site != null) {
                            routeLatest(site, at);
                        }
                    });
            beats.stateFollows();
        }

        @Override
        public boolean isUrgent(String node, RoutedBeat beat, boolean changed) {
            return pending.acknowledgedBy(node, beat.acknowledgedOffset())
                    || changed
                    || System.nanoTime() - promptUntil < 0
                    || urgent.getAsBoolean();
        }

        @Override
        public void beats(Map<String, RoutedBeat> last) {
            beats.add(last);
        }

        private void onTenantContext(Runnable work) {
            context.runOnContext(
                    now -> {
                        if (!stopped) {
                            work.run();
                        }
                    });
        }
    }
}
