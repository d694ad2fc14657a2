package io.siterecovery.watchers;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.Watch;
import io.siterecovery.watchers.core.ClusterFacts;
import io.siterecovery.watchers.core.FrontendVolumes;
import io.siterecovery.watchers.core.ListingProgress;
import io.siterecovery.watchers.core.ListingProgress.State;
import io.siterecovery.watchers.core.Projections;
import io.siterecovery.watchers.core.WatchedKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the kinds of one cluster and publishes a fact for each object of the tenant. */
final class ClusterWatch {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);

  /**
   * How long an API server must return 404 before a kind counts as not installed. During startup,
   * an API server briefly returns 404 for kinds that it will serve.
   */
  private static final Duration NOT_INSTALLED_AFTER = Duration.ofSeconds(3);

  private static final Duration RELIST_DELAY = Duration.ofMillis(100);

  /**
   * Up to this many namespaces get a watch of their own per kind. With more, the whole cluster is
   * watched, because one connection has too few streams; the API server then sends the objects of
   * other tenants, too.
   */
  private static final int MAX_NAMESPACES = 3;

  /** Receives the facts that other parts of the tenant's watchers need. */
  interface Listener {

    /**
     * A PersistentVolume of the tenant changed.
     *
     * @param fact null: the volume is gone
     */
    void volume(String key, @Nullable ClusterFact fact);

    /** Any other object was created or changed. */
    void observed(ClusterFact fact);
  }

  private final TenantContext tenant;
  private final KubernetesCluster cluster;
  private final @Nullable CommonObjects common;
  private final List<String> namespaces;
  private final Predicate<String> ownsNamespace;
  private final LatestStates states;
  private final ClusterFacts facts;
  private final Listener listener;
  private final FrontendVolumes frontends;
  private final ListingProgress progress;
  private final Map<WatchedKind, List<Watch>> watches = new LinkedHashMap<>();

  /** Volumes whose attachments were skipped, because the tenant did not own them yet. */
  private final Set<String> unattributed = new HashSet<>();

  private final Set<String> pendingRelists = new HashSet<>();
  private final ReachabilityMonitor monitor;
  private boolean stopped;

  /**
   * Prepares the watches; {@link #start} opens them.
   *
   * @param common source of the cluster-scoped objects, shared by all tenants; null: watch them
   *     directly
   * @param ownsNamespace whether a namespace is the tenant's; called on any thread
   * @param namespaces all namespaces of the tenant; empty: not restricted
   * @param frontends as they are known from an earlier run
   */
  ClusterWatch(
      TenantContext tenant,
      KubernetesCluster cluster,
      @Nullable CommonObjects common,
      List<WatchedKind> kinds,
      Predicate<String> ownsNamespace,
      List<String> namespaces,
      LatestStates states,
      ReachabilityMonitor monitor,
      FrontendVolumes frontends,
      Listener listener) {
    this.tenant = tenant;
    this.cluster = cluster;
    this.common = common;
    this.namespaces = namespaces;
    this.ownsNamespace = ownsNamespace;
    this.states = states;
    this.monitor = monitor;
    this.frontends = frontends;
    this.listener = listener;
    this.facts = new ClusterFacts(ownsNamespace);
    this.progress = new ListingProgress(kinds);
  }

  String cluster() {
    return cluster.name();
  }

  void start() {
    removeUnwatched();
    for (WatchedKind kind : progress.kinds()) {
      // An attachment belongs to the tenant that has its volume, so volumes are listed first.
      if (kind != WatchedKind.VOLUME_ATTACHMENT && !kind.isConfiguration()) {
        startWatch(kind);
      }
    }
  }

  /** Removes facts of an earlier run whose kind or namespace is no longer watched. */
  private void removeUnwatched() {
    for (String key : states.keys(cluster.name() + "/")) {
      FactKey fact = FactKey.parse(key);
      boolean ours = fact.namespace().isEmpty() || ownsNamespace.test(fact.namespace());
      if (!ours || !isWatched(fact)) {
        states.remove(key, source());
      }
    }
  }

  private boolean isWatched(FactKey fact) {
    for (WatchedKind kind : progress.kinds()) {
      if (kind.resource().qualified().equals(fact.kind()) && kind.covers(fact.name())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Starts to watch configuration kinds unless they are watched already.
   *
   * @param kinds as in {@link FactKey}
   */
  void watchConfiguration(Set<String> kinds) {
    for (WatchedKind kind : progress.kinds()) {
      if (kind.isConfiguration()
          && kinds.contains(kind.resource().qualified())
          && !watches.containsKey(kind)) {
        startWatch(kind);
      }
    }
  }

  /** Another instance overwrote facts of a kind. */
  void overwritten(String kind) {
    progress.overwritten(kind);
    publishCompleteness();
    relist(kind);
  }

  private void relist(String kind) {
    if (stopped || !pendingRelists.add(kind)) {
      return;
    }
    // An instance that overwrites facts does so in bursts; one list per burst is enough.
    tenant
        .vertx()
        .setTimer(
            RELIST_DELAY.toMillis(),
            fired -> {
              pendingRelists.remove(kind);
              if (!stopped) {
                restart(kind);
              }
            });
  }

  private void restart(String qualified) {
    for (WatchedKind kind : List.copyOf(watches.keySet())) {
      if (kind.resource().qualified().equals(qualified)) {
        watches.getOrDefault(kind, List.of()).forEach(Watch::close);
        progressed(kind, State.LISTING);
        startWatch(kind);
      }
    }
  }

  void stop() {
    stopped = true;
    watches.values().forEach(all -> all.forEach(Watch::close));
  }

  private void startWatch(WatchedKind kind) {
    if (kind == WatchedKind.VOLUME_ATTACHMENT) {
      unattributed.clear();
    }
    OneKind handler = new OneKind(kind);
    if (common != null && kind.isCommon()) {
      watches.put(kind, List.of(common.subscribe(kind, cluster, handler)));
      return;
    }
    if (!kind.resource().namespaced()
        || namespaces.isEmpty()
        || namespaces.size() > MAX_NAMESPACES) {
      watches.put(kind, List.of(startWatch(kind, null, handler)));
      return;
    }
    MultiNamespaceWatch parts = new MultiNamespaceWatch(handler);
    Map<String, Keeper> each = new LinkedHashMap<>();
    namespaces.forEach(namespace -> each.put(namespace, parts.part(namespace)));
    List<Watch> all = new ArrayList<>();
    each.forEach((namespace, part) -> all.add(startWatch(kind, namespace, part)));
    watches.put(kind, all);
  }

  private Watch startWatch(WatchedKind kind, @Nullable String namespace, Keeper handler) {
    return cluster.follow(kind.resource(), namespace, selector(kind), handler);
  }

  private static Selector selector(WatchedKind kind) {
    if (kind == WatchedKind.LAUNCHER_POD) {
      return Selector.labels("kubevirt.io=virt-launcher");
    }
    if (kind == WatchedKind.FENCE) {
      return Selector.named(ApiGroups.FENCE);
    }
    return kind.isConfiguration() ? Selector.METADATA : Selector.ALL;
  }

  private void apply(ClusterFacts.Change change) {
    String key = key(change.kind(), change.namespace(), change.name());
    ClusterFact fact = change.fact();
    if (fact instanceof PersistentVolumeFact volume) {
      fact = frontends.observe(change.name(), volume);
    } else if (change.kind() == WatchedKind.PERSISTENT_VOLUME) {
      frontends.volumeGone(change.name());
    }
    publish(change.kind(), key, fact);
    if (change.kind() == WatchedKind.DRBD_VOLUME) {
      frontends
          .changed(change.namespace(), change.name(), (CustomResourceFact) fact)
          .forEach((name, volume) ->
              publish(
                  WatchedKind.PERSISTENT_VOLUME,
                  key(WatchedKind.PERSISTENT_VOLUME, "", name),
                  volume));
    }
  }

  private void publish(WatchedKind kind, String key, @Nullable ClusterFact fact) {
    if (fact == null) {
      states.remove(key, source());
    } else {
      states.put(key, (Record) fact, source());
    }
    if (kind == WatchedKind.PERSISTENT_VOLUME) {
      listener.volume(key, fact);
    } else if (fact != null) {
      listener.observed(fact);
    }
  }

  private String key(WatchedKind kind, String namespace, String name) {
    return new FactKey(cluster.name(), kind.resource().qualified(), namespace, name).toString();
  }

  private void progressed(WatchedKind kind, State now) {
    progress.put(kind, now);
    publishCompleteness();
  }

  private void publishCompleteness() {
    if (!progress.isComplete()) {
      monitor.completeness(false, progress.missing());
      return;
    }
    states
        .settled()
        .onSuccess(published -> {
          if (!stopped && progress.isComplete()) {
            monitor.completeness(true, progress.missing());
          }
        });
  }

  private String source() {
    return "/clusters/" + cluster.name();
  }

  /** Receives the objects of one kind. Its memory is the set of published facts. */
  private final class OneKind implements Keeper, CommonObjects.Listener {

    private final WatchedKind kind;

    OneKind(WatchedKind kind) {
      this.kind = kind;
    }

    @Override
    public Set<ObjectName> kept() {
      Set<ObjectName> kept = new HashSet<>();
      String all = cluster.name() + "/" + kind.resource().qualified() + "/";
      for (String key : states.keys(all)) {
        FactKey fact = FactKey.parse(key);
        if (kind.covers(fact.name())) {
          kept.add(new ObjectName(fact.namespace(), fact.name()));
        }
      }
      return kept;
    }

    @Override
    public void observed(GenericKubernetesResource object) {
      String name = object.getMetadata().getName();
      String in = ObjectName.of(object).namespace();
      boolean ours = !kind.resource().namespaced() || ownsNamespace.test(in);
      if (kind.covers(name) && (ours || states.has(key(kind, in, name)))) {
        facts
            .observed(kind, in, name, Projections.project(kind, object))
            .forEach(ClusterWatch.this::apply);
      }
    }

    /**
     * Most of these objects belong to other tenants, so the published names are looked up once.
     * Otherwise startup would build a key for every volume of every other tenant.
     */
    @Override
    public void all(CommonFacts.Listing objects) {
      Set<String> former =
          kept().stream().map(ObjectName::name).collect(Collectors.toCollection(HashSet::new));
      for (String name : objects.namesFor(ownsNamespace)) {
        ClusterFact fact = Objects.requireNonNull(objects.get(name));
        if (isOurs(fact)) {
          former.remove(name);
          take(name, fact);
        }
      }
      for (String name : former) {
        ClusterFact others = objects.get(name);
        if (others == null) {
          vanished(name);
        } else {
          take(name, others);
        }
      }
      listed();
    }

    @Override
    public void observed(String name, ClusterFact fact) {
      if (isOurs(fact) || states.has(key(kind, "", name))) {
        take(name, fact);
      }
    }

    private void take(String name, ClusterFact fact) {
      boolean owned = facts.ownsVolume(name);
      facts.observed(kind, "", name, fact).forEach(ClusterWatch.this::apply);
      if (kind == WatchedKind.PERSISTENT_VOLUME
          && !owned
          && facts.ownsVolume(name)
          && unattributed.remove(name)) {
        relist(WatchedKind.VOLUME_ATTACHMENT.resource().qualified());
      }
    }

    private boolean isOurs(ClusterFact fact) {
      return switch (fact) {
        case PersistentVolumeFact volume ->
            volume.claimNamespace() != null && ownsNamespace.test(volume.claimNamespace());
        case VolumeAttachmentFact attachment -> {
          boolean ours = facts.ownsVolume(attachment.volume());
          if (!ours) {
            unattributed.add(attachment.volume());
          }
          yield ours;
        }
        default -> true;
      };
    }

    @Override
    public void vanished(String name) {
      if (kind == WatchedKind.PERSISTENT_VOLUME) {
        unattributed.remove(name);
      }
      vanished("", name);
    }

    @Override
    public void vanished(String in, String name) {
      if (kind.covers(name)) {
        facts.vanished(kind, in, name).forEach(ClusterWatch.this::apply);
      }
    }

    @Override
    public void listed() {
      progressed(kind, State.LISTED);
      if (kind == WatchedKind.PERSISTENT_VOLUME
          && !watches.containsKey(WatchedKind.VOLUME_ATTACHMENT)) {
        startWatch(WatchedKind.VOLUME_ATTACHMENT);
      }
    }

    @Override
    public void lost(KubernetesFailure failure) {
      LOG.atInfo()
          .addKeyValue("tenant", tenant.tenant().name())
          .addKeyValue("cluster", cluster.name())
          .addKeyValue("kind", kind.resource().qualified())
          .addKeyValue("reason", failure.reason())
          .addKeyValue("detail", failure.message())
          .log("watch interrupted");
      switch (failure.reason()) {
        case NOT_FOUND -> notServed();
        case UNREACHABLE, FORBIDDEN, OTHER -> {
          progressed(kind, State.LOST);
          monitor.suspect();
        }
        case CONFLICT, ALREADY_EXISTS, INVALID, EXPIRED, WRONG_CLUSTER ->
            progressed(kind, State.LOST);
      }
    }

    private void notServed() {
      if (progress.is(kind, State.LISTED) || !kept().isEmpty()) {
        // The kind was served before, so a 404 does not prove that its objects are gone.
        progressed(kind, State.LOST);
        return;
      }
      progressed(kind, State.NOT_SERVED);
      tenant
          .vertx()
          .setTimer(
              NOT_INSTALLED_AFTER.toMillis(),
              fired -> {
                if (progress.is(kind, State.NOT_SERVED) && !stopped) {
                  progressed(kind, State.NOT_INSTALLED);
                }
              });
    }
  }
}
