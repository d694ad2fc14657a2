package io.siterecovery.watchers;

import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.watchers.SiteStates.NodeResource;
import io.siterecovery.watchers.SiteStates.ObservedState;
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

  /**
   * For this long after a VM stops, agents send extra heartbeats so that its failover can verify
   * replication.
   */
  private static final Duration PROMPT_AFTER_A_CHANGE = Duration.ofMillis(500);

  /**
   * During an outage, the heartbeats of this period share a record. Each record lists all nodes of
   * the site and wakes the waiting failovers, so one per heartbeat would cost the square of the
   * nodes.
   */
  private static final Duration BATCH = Duration.ofMillis(100);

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
  private Map<String, RoutedBeat> heartbeats = Map.of();
  private boolean batching;
  private boolean stopped;
  private volatile boolean caughtUp;

  /**
   * Prepares the routing; {@link #start} begins it.
   *
   * @param urgent whether to forward heartbeats promptly instead of once a second. True while a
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
    sites
        .enter(tenant.vertx(), siteId, () -> new SiteStates(tenant.reader(), siteId))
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
      read.subscribe(resource, listener)
          .forEach((node, state) -> {
            NodeResource at = new NodeResource(node, resource);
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
            ? site.subscribe(resource, listener)
            : site.unsubscribe(resource, listener);
    last.forEach((node, state) -> route(new NodeResource(node, resource), state));
  }

  /** Publishes the record of a key again, because another instance overwrote it. */
  void routeAgain(String key) {
    SiteStates from = site;
    if (from == null) {
      return;
    }
    if (key.equals(cluster)) {
      publish(heartbeats);
      return;
    }
    NodeResource.parse(key.substring(cluster.length() + 1)).ifPresent(at -> routeLatest(from, at));
  }

  /**
   * Forwards the latest state of a resource, not the one of the notification. A newer state is
   * therefore never followed by an older one.
   */
  private void routeLatest(SiteStates from, NodeResource at) {
    ObservedState last = from.last(at.resource()).get(at.node());
    if (last == null) {
      routed.remove(key(at), source(at.node()));
    } else {
      route(at, last);
    }
  }

  private void route(NodeResource at, ObservedState last) {
    if (owners.owns(at.resource())) {
      routed.put(
          key(at),
          new RoutedDrbdState(cluster, siteId, last.offset(), last.appendedAt(), last.state()),
          source(at.node()));
    } else {
      routed.remove(key(at), source(at.node()));
    }
  }

  private void received(Map<String, RoutedBeat> last) {
    if (!urgent.getAsBoolean()) {
      publish(last);
      return;
    }
    heartbeats = last;
    if (!batching) {
      batching = true;
      tenant.vertx().setTimer(BATCH.toMillis(), _ -> endBatch());
    }
  }

  private void endBatch() {
    batching = false;
    if (!stopped) {
      publish(heartbeats);
    }
  }

  private void publish(Map<String, RoutedBeat> last) {
    heartbeats = last;
    if (!heartbeats.isEmpty() || routed.has(cluster)) {
      routed.put(cluster, new RoutedBeats(cluster, siteId, heartbeats), "/clusters/" + cluster);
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

  private String key(NodeResource at) {
    return cluster + "/" + at.node() + "/" + at.resource();
  }

  private String source(String node) {
    return "/clusters/" + cluster + "/nodes/" + node;
  }

  /** Passes notifications of the site to the tenant's context in their order. */
  private final class SiteListener implements SiteStates.Listener {

    private final PendingAcknowledgements pending = new PendingAcknowledgements();
    private long promptUntil = System.nanoTime();
    private final LatestHeartbeats heartbeats =
        new LatestHeartbeats(this::onTenantContext, DrbdRouter.this::received);

    @Override
    public void changed(NodeResource at, long offset) {
      pending.add(at.node(), offset);
      promptUntil = System.nanoTime() + PROMPT_AFTER_A_CHANGE.toNanos();
      onTenantContext(() -> {
        if (site != null) {
          routeLatest(site, at);
        }
      });
      heartbeats.stateFollows();
    }

    @Override
    public boolean isUrgent(String node, RoutedBeat heartbeat, boolean changed) {
      return pending.acknowledgedBy(node, heartbeat.acknowledgedOffset())
          || changed
          || System.nanoTime() - promptUntil < 0
          || urgent.getAsBoolean();
    }

    @Override
    public void heartbeats(Map<String, RoutedBeat> last) {
      heartbeats.add(last);
    }

    private void onTenantContext(Runnable work) {
      context.runOnContext(now -> {
        if (!stopped) {
          work.run();
        }
      });
    }
  }
}
