package io.siterecovery.simulator.control;

import io.siterecovery.events.Topics;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.TenantWork;
import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.ReceivedEvent;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.Tenant;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.World;
import io.siterecovery.watchers.core.FrontendVolumes;
import io.siterecovery.watchers.core.ResourceOwners;
import io.siterecovery.watchers.core.WatchedKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One deployment in one process: the watchers of its clusters, and the code that decides and acts.
 */
final class TenantProcess {

  private final Process process;
  private final Tenant tenant;
  private final ProcessEnvironment around;
  private final RandomSource random;
  private final CompactedTopic facts;
  private final CompactedTopic routed;
  private final ResourceOwners owners = new ResourceOwners();
  private final Map<String, ClusterWatcher> follows = new LinkedHashMap<>();
  private final List<Router> routers = new ArrayList<>();
  private final List<TopicReader> readers = new ArrayList<>();
  private final Producer producer;
  private final TenantWork work;
  private int toRead = 2;
  private boolean closed;

  /**
   * @param assignment number of this assignment
   */
  TenantProcess(
      Process process,
      Tenant tenant,
      long assignment,
      ProcessEnvironment around,
      RandomSource random) {
    this.process = process;
    this.tenant = tenant;
    this.around = around;
    this.random = random;
    World world = around.world();
    String instanceId = "%08d-%s".formatted(assignment, process.name());
    this.producer =
        new Producer(
            process,
            instanceId,
            assignment,
            world.broker(),
            random.fork(),
            (topic, key) -> around.published().by(tenant.name(), topic, key));
    this.facts = new CompactedTopic(producer, world.broker(), Topics.clusters(tenant.name()));
    this.routed = new CompactedTopic(producer, world.broker(), Topics.drbd(tenant.name()));
    Ports ports =
        new Ports(
            tenant,
            instanceId,
            client(World.QUORUM),
            client(World.EAST),
            client(World.WEST),
            producer,
            process.clock(),
            ServiceClient.Factory.NONE,
            Optional.empty(),
            new InternalErrors(),
            Optional.empty(),
            new AtomicLong());
    Decisions decisions = around.bugs().decisions(new Decisions.Core());
    this.work =
        new TenantWork(
            around.bugs().ports(ports),
            around.bugs().turns(process.turns()),
            decisions,
            random.fork().generator());
  }

  private KubernetesApi client(String cluster) {
    return around.client(process, tenant, cluster);
  }

  void start() {
    facts
        .states()
        .forEach((key, data) -> {
          if (data instanceof PersistentVolumeFact volume) {
            owners.put(key, volume);
          }
        });
    // The model has no configuration: its VMs refer to nothing.
    List<WatchedKind> kinds =
        WatchedKind.ofWorkloadCluster().stream()
            .filter(kind -> !kind.isConfiguration() && isPlayed(kind))
            .toList();
    follow(World.EAST, kinds, null);
    follow(World.WEST, kinds, null);
    follow(
        World.QUORUM,
        WatchedKind.ofQuorumCluster().stream().filter(this::isPlayed).toList(),
        tenant.namespace());
    follows.values().forEach(ClusterWatcher::withdraw);
    facts.settled().onComplete(_ -> watched());
  }

  private boolean isPlayed(WatchedKind kind) {
    boolean isTest = kind == WatchedKind.of(ResourceKind.TEST_FAILOVER);
    if (kind.resource().kind().startsWith("Recovery")) {
      return around
          .world()
          .at(World.QUORUM)
          .list(ResourceKind.RECOVERY_PLAN, null)
          .findAny()
          .isPresent();
    }
    return (!kind.isOfDrbdOperator() || tenant.usesDrbdOperator())
        && around.bugs().watches(kind)
        && (!isTest || around.world().linstor().isPresent());
  }

  private void follow(String cluster, List<WatchedKind> kinds, @Nullable String namespace) {
    follows.put(
        cluster,
        new ClusterWatcher(
            process,
            around.world().at(cluster),
            kinds,
            namespace,
            tenant::ownsNamespace,
            around.network(),
            facts,
            this::volume,
            frontends(cluster),
            random.fork(),
            around.watchFaultRate()));
  }

  /** Begins with the DRBDVolumes that an earlier run has published, as the product does. */
  private FrontendVolumes frontends(String cluster) {
    FrontendVolumes frontends = new FrontendVolumes();
    facts
        .states()
        .forEach((text, data) -> {
          if (data instanceof CustomResourceFact volume) {
            FactKey key = FactKey.parse(text);
            if (key.cluster().equals(cluster)
                && key.kind().equals(ResourceKind.DRBD_VOLUME.qualified())) {
              frontends.changed(key.namespace(), key.name(), volume);
            }
          }
        });
    return frontends;
  }

  /** No fact of an earlier run counts as complete any more, so the work may start. */
  private void watched() {
    if (closed) {
      return;
    }
    follows.values().forEach(ClusterWatcher::start);
    for (String site : List.of(World.EAST, World.WEST)) {
      String siteId = around.world().at(site).siteId();
      Router router = new Router(process, site, siteId, owners, routed);
      routers.add(router);
      String topic = Topics.siteDrbd(siteId);
      long end = around.world().broker().topic(topic).end();
      readers.add(read(topic, end, router::received, router::caughtUp));
    }
    readers.add(read(Topics.clusters(tenant.name()), facts.readUntil(), this::fact, this::read));
    readers.add(
        read(
            Topics.drbd(tenant.name()),
            routed.readUntil(),
            event -> {
              routed.read(event);
              work.drbd(event);
            },
            this::read));
  }

  private void fact(ReceivedEvent event) {
    CompactedTopic.Overwritten overwritten = facts.read(event);
    work.fact(event);
    FactKey key = FactKey.parse(event.key());
    ClusterWatcher follow = follows.get(key.cluster());
    if (follow == null || overwritten == CompactedTopic.Overwritten.NOTHING) {
      return;
    }
    if (overwritten == CompactedTopic.Overwritten.UNKNOWN) {
      follow.listAnew(key.kind());
    }
    follow.overwritten();
  }

  private TopicReader read(
      String topic,
      long since,
      java.util.function.Consumer<io.siterecovery.platform.ReceivedEvent> handler,
      Runnable caughtUp) {
    return new TopicReader(
        process,
        around.world().broker(),
        topic,
        since,
        random.fork(),
        around.topicFaultRate(),
        handler,
        caughtUp);
  }

  private void read() {
    toRead--;
    if (toRead == 0 && !closed) {
      process.trace().log(process.name(), () -> "starts deployment " + tenant.name());
      work.start();
    }
  }

  private void volume(String key, @Nullable ClusterFact fact) {
    for (String resource : owners.put(key, (PersistentVolumeFact) fact)) {
      routers.forEach(r -> r.ownershipChanged(resource));
    }
  }

  void breakSomeWatch() {
    if (!closed) {
      random.of(List.copyOf(follows.values())).breakSome();
    }
  }

  void repairWatches() {
    follows.values().forEach(ClusterWatcher::restartWatches);
  }

  /** Stops the work, because the deployment is assigned to another process. */
  void close() {
    if (!closed) {
      closed = true;
      follows.values().forEach(ClusterWatcher::close);
      routers.forEach(Router::close);
      readers.forEach(TopicReader::close);
      work.close();
    }
  }
}
