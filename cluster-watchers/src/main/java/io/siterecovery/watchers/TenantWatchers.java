package io.siterecovery.watchers;

import static io.siterecovery.watchers.core.WatchedKind.PROTECTION_REQUEST;

import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.TenantPart;
import io.siterecovery.watchers.core.FrontendVolumes;
import io.siterecovery.watchers.core.ReferredKinds;
import io.siterecovery.watchers.core.ResourceOwners;
import io.siterecovery.watchers.core.WatchedKind;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches the clusters of one tenant and routes the DRBD state of its resources. All work runs on
 * the tenant's context.
 */
final class TenantWatchers implements TenantPart, ClusterWatch.Listener {

  /** How long a stop waits until the broker has all records. The next instance reads them. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

  /** How long a start waits for the agents' current heartbeats. */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(2);

  private final TenantContext tenant;
  private final SharedVerticles<SiteStates> sites;
  private final SharedVerticles<CommonObjects> clusters;
  private final Context context;
  private final LatestStates facts;
  private final LatestStates routed;
  private final ResourceOwners owners = new ResourceOwners();
  private final Map<String, ReachabilityMonitor> monitors = new ConcurrentSkipListMap<>();
  private final List<ClusterWatch> watches = new ArrayList<>();
  private final Map<String, DrbdRouter> routers = new HashMap<>();

  /**
   * Kinds of objects that VMs and routes refer to, besides disks. Only these are watched, because
   * each watch costs resources here and at the API server, and most deployments need few kinds.
   */
  private final Set<String> referredTo = new HashSet<>();

  private final Map<String, FrontendVolumes> frontends = new HashMap<>();

  private volatile boolean stopped;

  TenantWatchers(
      TenantContext tenant,
      SharedVerticles<SiteStates> sites,
      SharedVerticles<CommonObjects> clusters) {
    this.tenant = tenant;
    this.sites = sites;
    this.clusters = clusters;
    this.context = tenant.vertx().getOrCreateContext();
    LatestStates.Channel outlet = LatestStates.Channel.of(tenant);
    this.facts =
        new LatestStates(
            outlet,
            Topics.clusters(tenant.tenant().name()),
            this::factOverwritten,
            this::topicRecreated);
    this.routed =
        new LatestStates(
            outlet,
            Topics.drbd(tenant.tenant().name()),
            this::routedOverwritten,
            this::topicRecreated);
  }

  /**
   * Completes when the facts of earlier runs are no longer marked as complete. The lists of the
   * clusters follow later.
   */
  Future<TenantWatchers> start() {
    Map<String, ReachabilityFact> before = new HashMap<>();
    Future<Void> factsRead =
        facts.readBack((key, data) -> {
          if (data instanceof ReachabilityFact fact) {
            before.put(key, fact);
          } else if (data instanceof PersistentVolumeFact volume) {
            owners.put(key, volume);
          } else if (data instanceof ConfigurationFact) {
            referredTo.add(FactKey.parse(key).kind());
          } else if (data instanceof VirtualMachineFact vm) {
            observed(vm);
          } else if (data instanceof CustomResourceFact resource) {
            drbdVolume(FactKey.parse(key), resource);
          }
        });
    Future<CommonObjects> onPrimary = enter(tenant.primary());
    Future<CommonObjects> onDr = enter(tenant.dr());
    return Future.all(factsRead, routed.readBack((key, data) -> {}), onPrimary, onDr)
        .compose(done -> {
          removeOtherClusters();
          List<KubernetesCluster> replaced = replaced(before);
          replaced.forEach(site -> before.remove(site.name()));
          watch(tenant.primary(), onPrimary.result(), before);
          watch(tenant.dr(), onDr.result(), before);
          watch(tenant.quorum(), null, before);
          // Only now that the facts are marked as incomplete: their removal would
          // otherwise read as deletions.
          replaced.forEach(this::removePredecessor);
          return Future.all(facts.settled(), routed.settled());
        })
        .compose(done -> {
          watches.forEach(ClusterWatch::start);
          watches.forEach(watch -> watch.watchConfiguration(referredTo));
          routeIfKnown(tenant.primary());
          routeIfKnown(tenant.dr());
          return currentHeartbeats();
        })
        .onFailure(failed -> leave())
        .map(done -> this);
  }

  /** Without this, a disk would briefly appear to have no DRBD resource after a restart. */
  private void drbdVolume(FactKey key, CustomResourceFact fact) {
    if (key.kind().equals(ResourceKind.DRBD_VOLUME.qualified())) {
      frontends(key.cluster()).changed(key.namespace(), key.name(), fact);
    }
  }

  private FrontendVolumes frontends(String cluster) {
    return frontends.computeIfAbsent(cluster, _ -> new FrontendVolumes());
  }

  private void leave() {
    clusters.leave(tenant.vertx(), tenant.primary().server());
    clusters.leave(tenant.vertx(), tenant.dr().server());
  }

  /**
   * Completes when current heartbeats are published, or after 2 s. Heartbeats from a previous run
   * are stale and would make live agents appear unreachable. The timeout keeps a site with an
   * unreadable topic from delaying startup.
   */
  private Future<?> currentHeartbeats() {
    List<Future<Void>> started = routers.values().stream().map(DrbdRouter::started).toList();
    return Future.all(started)
        .compose(done -> routed.settled())
        .timeout(HEARTBEAT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .otherwiseEmpty();
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    Promise<Void> done = Promise.promise();
    context.runOnContext(now -> {
      watches.forEach(ClusterWatch::stop);
      leave();
      monitors.values().forEach(ReachabilityMonitor::stop);
      routers.values().forEach(DrbdRouter::stop);
      Future.all(facts.settled(), routed.settled())
          .timeout(FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .onComplete(flushed -> {
            facts.close();
            routed.close();
            done.complete();
          });
    });
    return done.future();
  }

  @Override
  public Optional<String> notReady() {
    List<String> missing = new ArrayList<>();
    monitors.values().forEach(monitor -> monitor.notReady().ifPresent(missing::add));
    List.copyOf(routers.values()).forEach(router -> router.notReady().ifPresent(missing::add));
    return missing.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", missing));
  }

  private Future<CommonObjects> enter(KubernetesCluster site) {
    return clusters.enter(tenant.vertx(), site.server(), CommonObjects::new);
  }

  /** Removes facts of clusters that no longer belong to this tenant. */
  private void removeOtherClusters() {
    Set<String> ours = Set.of(tenant.tenant().primary(), tenant.tenant().dr(), FactKey.QUORUM);
    for (String key : facts.keys("")) {
      if (!ours.contains(clusterOf(key))) {
        facts.remove(key, "/");
        owners.put(key, null);
      }
    }
    for (String key : routed.keys("")) {
      if (!ours.contains(clusterOf(key))) {
        routed.remove(key, "/");
      }
    }
  }

  /** The sites whose facts came from another physical cluster than the current one. */
  private List<KubernetesCluster> replaced(Map<String, ReachabilityFact> before) {
    return Stream.of(tenant.primary(), tenant.dr())
        .filter(site -> {
          ReachabilityFact last = before.get(site.name());
          return last != null
              && !last.siteId().isEmpty()
              && site.siteId().filter(id -> !id.equals(last.siteId())).isPresent();
        })
        .toList();
  }

  /**
   * Removes the facts and DRBD states of the cluster that had a site's name before. Objects and
   * nodes of the new cluster may have the same names, with unrelated versions.
   */
  private void removePredecessor(KubernetesCluster site) {
    String name = site.name();
    String source = "/clusters/" + name;
    for (String key : facts.keys(name + "/")) {
      facts.remove(key, source);
      owners.put(key, null);
    }
    routed.keys(name + "/").forEach(key -> routed.remove(key, source));
    routed.put(name, new RoutedBeats(name, site.siteId().orElseThrow(), Map.of()), source);
  }

  private static String clusterOf(String key) {
    int slash = key.indexOf('/');
    return slash < 0 ? key : key.substring(0, slash);
  }

  /**
   * Readers may have missed the last facts of the old topic. The DRBD topic shows the loss first,
   * because it has heartbeats. The agents publish their own states again.
   */
  private void topicRecreated() {
    facts.publishAgain();
  }

  private void factOverwritten(String key) {
    FactKey fact = FactKey.parse(key);
    ReachabilityMonitor monitor = monitors.get(fact.cluster());
    if (monitor == null) {
      return;
    }
    if (fact.isReachability()) {
      monitor.publish();
    }
    watches.stream()
        .filter(watch -> !fact.isReachability() && watch.cluster().equals(fact.cluster()))
        .forEach(watch -> watch.overwritten(fact.kind()));
  }

  private void routedOverwritten(String key) {
    DrbdRouter router = routers.get(clusterOf(key));
    if (router != null) {
      router.routeAgain(key);
    }
  }

  private void watch(
      KubernetesCluster cluster,
      @Nullable CommonObjects common,
      Map<String, ReachabilityFact> before) {
    boolean quorum = cluster.name().equals(FactKey.QUORUM);
    ReachabilityMonitor monitor =
        new ReachabilityMonitor(
            tenant, cluster, facts, before.get(cluster.name()), () -> routeIfKnown(cluster));
    monitors.put(cluster.name(), monitor);
    String own = tenant.tenant().namespace();
    watches.add(
        new ClusterWatch(
            tenant,
            cluster,
            common,
            kinds(quorum),
            quorum ? own::equals : tenant.tenant()::ownsNamespace,
            quorum ? List.of(own) : workloadNamespaces(),
            facts,
            monitor,
            frontends(cluster.name()),
            this));
    monitor.start();
  }

  private List<WatchedKind> kinds(boolean quorum) {
    List<WatchedKind> all =
        quorum ? WatchedKind.ofQuorumCluster() : WatchedKind.ofWorkloadCluster();
    return tenant.tenant().usesDrbdOperator()
        ? all
        : all.stream()
            // A ProtectionRequest that was created by mistake still gets a status.
            .filter(kind -> !kind.isOfDrbdOperator() || kind == PROTECTION_REQUEST)
            .toList();
  }

  private List<String> workloadNamespaces() {
    return Objects.requireNonNullElse(tenant.tenant().zone().namespaces(), List.of());
  }

  @Override
  public void observed(ClusterFact fact) {
    if (referredTo.addAll(ReferredKinds.of(fact))) {
      // At both sites, because the other one may already have a copy.
      watches.forEach(watch -> watch.watchConfiguration(referredTo));
    }
  }

  @Override
  public void volume(String key, @Nullable ClusterFact fact) {
    for (String resource : owners.put(key, (PersistentVolumeFact) fact)) {
      routers.values().forEach(router -> router.ownershipChanged(resource));
    }
  }

  private boolean isInDoubt() {
    // This runs for every heartbeat of every agent, so it avoids the overhead of a stream.
    for (ReachabilityMonitor monitor : monitors.values()) {
      if (monitor.isInDoubt()) {
        return true;
      }
    }
    return false;
  }

  private void routeIfKnown(KubernetesCluster cluster) {
    String name = cluster.name();
    if (stopped || name.equals(FactKey.QUORUM) || routers.containsKey(name)) {
      return;
    }
    cluster
        .siteId()
        .ifPresent(siteId -> {
          DrbdRouter router =
              new DrbdRouter(tenant, sites, name, siteId, owners, routed, this::isInDoubt);
          routers.put(name, router);
          router.start();
        });
  }
}
