package io.siterecovery.sandbox.players;

import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The state of DRBD on all nodes. Its monitor guards this state and that of each resource in it, so
 * callers hold it while they read or change them. They notify the listeners without it.
 */
final class DrbdKernels implements ReplicatedResource.Kernel {

  final DrbdNodes nodes = new DrbdNodes();
  final Map<String, ReplicatedResource> resources = new LinkedHashMap<>();
  final DiskTraffic traffic = new DiskTraffic();
  final DeviceUses uses = new DeviceUses();
  final List<DrbdHosts.Listener> listeners = new CopyOnWriteArrayList<>();
  final Clock clock = Clock.tick(Clock.system(ZoneId.systemDefault()), Duration.ofNanos(1_000));

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("drbd-world").factory());
  private long generation;
  boolean oneMissesSplitBrain;
  volatile DrbdBehavior behavior = DrbdBehavior.IDEAL;

  void stop() {
    timer.shutdownNow();
    synchronized (this) {
      nodes.endStreams();
    }
  }

  Optional<Replica> on(String node, String resource) {
    return Optional.ofNullable(resources.get(resource)).flatMap(r -> r.on(node));
  }

  /** Adds what guests have written since the last call. It precedes each change of the state. */
  void accountWrites() {
    traffic.account(resources.values());
  }

  /** The same for one resource, so that work on every disk does not take quadratic time. */
  void accountWrites(ReplicatedResource resource) {
    traffic.account(List.of(resource));
  }

  void changed(String resource) {
    synchronized (this) {
      // Commands wait for the timeouts of connections.
      notifyAll();
    }
    listeners.forEach(l -> l.resourceChanged(resource));
  }

  @Override
  public void event(ReplicatedResource resource, Set<Replica> touched) {
    for (Replica replica : resource.replicas) {
      List<EventStream> streams = nodes.get(replica.node).streams;
      if (!streams.isEmpty()) {
        List<EventObject> objects = replica.objects();
        boolean also = touched.contains(replica);
        streams.forEach(s -> s.show(resource.name, objects, also));
      }
    }
  }

  @Override
  public void helper(Replica replica, String keys, String helper) {
    nodes.get(replica.node).streams.forEach(s -> s.helper(keys, helper));
  }

  @Override
  public void startWork(ReplicatedResource resource, PeerLink source) {
    DiskTraffic.Work work = traffic.start(source);
    later(
        resource,
        Duration.ofMillis(work.millis()),
        () -> {
          if (traffic.finish(work)) {
            resource.resyncs.finish(source);
          }
        });
  }

  @Override
  public void later(ReplicatedResource resource, Duration delay, Runnable change) {
    Runnable locked =
        () -> {
          synchronized (this) {
            accountWrites(resource);
            change.run();
            accountWrites(resource);
          }
          changed(resource.name);
        };
    var _ = timer.schedule(locked, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public DrbdBehavior behavior() {
    return behavior;
  }

  @Override
  public long newGeneration() {
    return ++generation;
  }

  @Override
  public boolean oneMissesSplitBrain() {
    return oneMissesSplitBrain;
  }

  @Override
  public long resyncKibPerSecond() {
    return traffic.resyncKibPerSecond();
  }
}
