package io.siterecovery.simulator.control;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ApiServerClock;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.watchers.core.ClusterFacts;
import io.siterecovery.watchers.core.FrontendVolumes;
import io.siterecovery.watchers.core.WatchedKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the objects of one cluster as facts, for one deployment in one process. After each
 * list, watch events may be delayed, duplicated, or missed until the next list.
 */
final class ClusterWatcher {

  private static final long CALM = 10 * EventQueue.SECOND;
  private static final long DOUBT = EventQueue.SECOND;
  private static final long PROBE_DEADLINE = 1_500 * EventQueue.MILLI;

  /** Called for each PersistentVolume. */
  interface OnVolume {
    void onChange(String key, @Nullable ClusterFact fact);
  }

  private static final int NO_RUN = -1;

  private final Process process;
  private final ApiServer server;
  private final @Nullable String namespace;
  private final Network network;
  private final CompactedTopic out;
  private final ClusterFacts facts;
  private final ApiServerClock serverClock;
  private @Nullable Long clockAheadSeconds;
  private final OnVolume onVolume;
  private final FrontendVolumes frontends;
  private final RandomSource random;
  private final DoubleSupplier fault;
  private final Map<WatchedKind, Stream> streams = new LinkedHashMap<>();
  private boolean reachable;
  private boolean known;
  private boolean complete;

  /** Facts that an earlier process overwrote and that are being corrected. */
  private int corrections;

  private Instant since;
  private boolean closed;

  ClusterWatcher(
      Process process,
      ApiServer server,
      List<WatchedKind> kinds,
      @Nullable String namespace,
      java.util.function.Predicate<String> ownsNamespace,
      Network network,
      CompactedTopic out,
      OnVolume onVolume,
      FrontendVolumes frontends,
      RandomSource random,
      DoubleSupplier fault) {
    this.process = process;
    this.server = server;
    this.namespace = namespace;
    this.network = network;
    this.out = out;
    this.onVolume = onVolume;
    this.frontends = frontends;
    this.random = random;
    this.fault = fault;
    this.facts = new ClusterFacts(namespace == null ? ownsNamespace : namespace::equals);
    this.since = process.clock().instant();
    this.serverClock = process.newClock();
    if (out.states().get(server.name()) instanceof ReachabilityFact before) {
      this.clockAheadSeconds = before.clockAheadSeconds();
    }
    kinds.forEach(kind -> streams.put(kind, new Stream(kind)));
  }

  /** Withdraws the completeness that an earlier run published. */
  void withdraw() {
    publish();
  }

  void start() {
    server.listen(this::changed);
    streams.values().forEach(s -> s.list(random.around(10 * EventQueue.MILLI)));
    probe();
  }

  void close() {
    closed = true;
  }

  /** Ends a watch without an error. A later list finds the changes. */
  void breakSome() {
    WatchedKind kind = random.of(List.copyOf(streams.keySet()));
    Stream stream = streams.get(kind);
    if (stream != null) {
      process
          .trace()
          .log(process.name(), () -> "watch of " + kind + " on " + server.name() + " died");
      stream.die(random.between(100, 20_000) * EventQueue.MILLI);
    }
  }

  void restartWatches() {
    streams.values().stream()
        .filter(s -> s.listed && !s.watching && !closed)
        .forEach(s -> s.list(random.around(5 * EventQueue.MILLI)));
  }

  void listAnew(String qualifiedKind) {
    streams.values().stream()
        .filter(s -> s.kind.resource().qualified().equals(qualifiedKind))
        .forEach(s -> {
          s.listed = false;
          s.list(random.around(5 * EventQueue.MILLI));
        });
  }

  private void changed(Change change) {
    if (!closed && process.alive()) {
      for (Stream stream : streams.values()) {
        if (stream.kind.resource().equals(change.key().kind()) && stream.selects(change)) {
          stream.add(change);
        }
      }
    }
  }

  private void probe() {
    boolean reachable = network.reaches(server.name());
    long takes = reachable ? random.around(3 * EventQueue.MILLI) : PROBE_DEADLINE;
    process
        .agenda()
        .after(
            takes,
            () ->
                process.deliver(() -> {
                  if (closed) {
                    return;
                  }
                  turned(reachable);
                  process
                      .agenda()
                      .after(reachable ? CALM : DOUBT, () -> process.deliver(this::again));
                }));
  }

  private void again() {
    if (!closed) {
      probe();
    }
  }

  private void turned(boolean responds) {
    boolean back = known && responds && !reachable;
    if (!known || reachable != responds) {
      since = process.clock().instant();
    }
    known = true;
    reachable = responds;
    if (back) {
      streams.values().stream()
          .filter(s -> !s.listed)
          .forEach(s -> s.list(random.around(20 * EventQueue.MILLI)));
    }
    publish();
  }

  /** An earlier process overwrote a fact. Until it is corrected, the facts are not complete. */
  void overwritten() {
    corrections++;
    progressed();
    out.settled()
        .onComplete(_ -> {
          corrections--;
          if (!closed) {
            progressed();
          }
        });
  }

  private void publish() {
    out.put(server.name(), reachability());
  }

  private ReachabilityFact reachability() {
    return new ReachabilityFact(
        reachable, complete, since, server.siteId(), "", null, clockAheadSeconds);
  }

  private boolean isListed() {
    return corrections == 0 && streams.values().stream().allMatch(s -> s.listed);
  }

  private void progressed() {
    if (!isListed()) {
      complete = false;
      publish();
      return;
    }
    out.settled()
        .onComplete(_ -> {
          if (!closed && isListed()) {
            complete = true;
            publish();
          }
        });
  }

  private void apply(ClusterFacts.Change change) {
    ClusterFact fact = change.fact();
    if (fact instanceof PersistentVolumeFact volume) {
      fact = frontends.observe(change.name(), volume);
    } else if (change.kind() == WatchedKind.PERSISTENT_VOLUME) {
      frontends.volumeGone(change.name());
    }
    put(change.kind(), change.namespace(), change.name(), fact);
    if (change.kind() == WatchedKind.DRBD_VOLUME) {
      new TreeMap<>(frontends.changed(change.namespace(), change.name(), (CustomResourceFact) fact))
          .forEach((name, volume) -> put(WatchedKind.PERSISTENT_VOLUME, "", name, volume));
    }
  }

  private void put(WatchedKind kind, String in, String name, @Nullable ClusterFact fact) {
    String key = new FactKey(server.name(), kind.resource().qualified(), in, name).toString();
    if (fact == null) {
      out.remove(key);
    } else {
      out.put(key, (Record) fact);
    }
    if (kind == WatchedKind.PERSISTENT_VOLUME) {
      onVolume.onChange(key, fact);
    }
  }

  /** The watch of one kind. */
  private final class Stream {
    private final WatchedKind kind;
    private final TreeMap<String, String> observed = new TreeMap<>();
    private final List<Change> pending = new ArrayList<>();
    private boolean listed;
    private boolean watching;
    private int life;

    /** The run whose list has arrived. Its changes are delivered only after the list. */
    private int listedIn = NO_RUN;

    /** The run whose changes are about to be delivered. */
    private int waking = NO_RUN;

    Stream(WatchedKind kind) {
      this.kind = kind;
    }

    boolean selects(Change change) {
      Stored object = change.now() != null ? change.now() : change.before();
      return object != null && selects(object);
    }

    boolean selects(Stored object) {
      String in = object.key().namespace();
      if (namespace != null && !in.equals(namespace)) {
        return false;
      }
      if (kind == WatchedKind.LAUNCHER_POD) {
        return object.text("metadata", "labels", "kubevirt.io").equals("virt-launcher");
      }
      return kind != WatchedKind.FENCE || object.key().name().equals(ApiGroups.FENCE);
    }

    void list(long takes) {
      int mine = ++life;
      pending.clear();
      watching = false;
      process.agenda().after(takes, () -> snapshot(mine));
    }

    /** Delivers the list of one moment. Later changes are watched. */
    private void snapshot(int mine) {
      if (mine != life || closed || !process.alive()) {
        return;
      }
      if (!network.reaches(server.name())) {
        lost();
        return;
      }
      ResourceKind resource = kind.resource();
      List<Stored> there =
          server
              .list(resource, resource.namespaced() ? namespace : "")
              .filter(this::selects)
              .toList();
      watching = true;
      process
          .agenda()
          .after(
              random.around(3 * EventQueue.MILLI),
              () ->
                  process.deliver(() -> {
                    if (mine == life && !closed) {
                      listed(there);
                    }
                  }));
    }

    private void listed(List<Stored> there) {
      serverClock.request().accept(server.dateHeader());
      clockAheadSeconds =
          ReachabilityFact.clockAheadSeconds(
              clockAheadSeconds,
              Duration.between(process.clock().instant(), serverClock.instant()));
      TreeSet<String> gone = new TreeSet<>(observed.keySet());
      for (Stored object : there) {
        gone.remove(location(object));
        observed(object);
      }
      gone.forEach(this::vanished);
      publishTombstones();
      listed = true;
      listedIn = life;
      progressed();
      drain();
    }

    void add(Change change) {
      if (!watching) {
        return;
      }
      if (!network.reaches(server.name())) {
        // The connection hangs, so events from this time are lost with it.
        lost();
        return;
      }
      pending.add(change);
      int mine = life;
      if (waking != mine) {
        waking = mine;
        long lag =
            random.chance(fault.getAsDouble())
                ? random.between(1, 10_000) * EventQueue.MILLI
                : random.around(2 * EventQueue.MILLI);
        process
            .agenda()
            .after(
                lag,
                () ->
                    process.deliver(() -> {
                      if (mine == life) {
                        waking = NO_RUN;
                        if (listedIn == mine && !closed) {
                          drain();
                        }
                      }
                    }));
      }
    }

    private void drain() {
      List<Change> now = List.copyOf(pending);
      pending.clear();
      for (Change change : now) {
        if (change.now() != null) {
          observed(change.now());
          if (random.chance(fault.getAsDouble() / 5)) {
            observed(change.now());
          }
        } else if (change.before() != null) {
          vanished(location(change.before()));
        }
      }
    }

    void die(long until) {
      watching = false;
      int mine = ++life;
      pending.clear();
      process
          .agenda()
          .after(
              until,
              () ->
                  process.deliver(() -> {
                    if (mine == life && !closed) {
                      list(random.around(5 * EventQueue.MILLI));
                    }
                  }));
    }

    private void lost() {
      life++;
      watching = false;
      pending.clear();
      process.deliver(() -> {
        if (!closed) {
          listed = false;
          progressed();
          retry(life);
        }
      });
    }

    private void retry(int mine) {
      process
          .agenda()
          .after(
              random.around(EventQueue.SECOND),
              () ->
                  process.deliver(() -> {
                    if (mine == life && !closed) {
                      list(random.around(5 * EventQueue.MILLI));
                    }
                  }));
    }

    private String location(Stored object) {
      return object.key().namespace() + "/" + object.key().name();
    }

    private void observed(Stored object) {
      observed.put(location(object), "");
      facts
          .observed(kind, object.key().namespace(), object.key().name(), object.fact(kind))
          .forEach(ClusterWatcher.this::apply);
    }

    private void vanished(String location) {
      observed.remove(location);
      int slash = location.indexOf('/');
      facts
          .vanished(kind, location.substring(0, slash), location.substring(slash + 1))
          .forEach(ClusterWatcher.this::apply);
    }

    /** Publishes tombstones for facts of an earlier run whose objects no longer exist. */
    private void publishTombstones() {
      String prefix = server.name() + "/" + kind.resource().qualified() + "/";
      for (String key : out.keys()) {
        if (key.startsWith(prefix) && !observed.containsKey(key.substring(prefix.length()))) {
          out.remove(key);
          if (kind == WatchedKind.PERSISTENT_VOLUME) {
            onVolume.onChange(key, null);
          }
        }
      }
    }
  }
}
