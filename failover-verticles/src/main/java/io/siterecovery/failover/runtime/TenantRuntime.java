package io.siterecovery.failover.runtime;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clock, executor and reconcile loops of one deployment, and the groups that this instance may act
 * for.
 */
public final class TenantRuntime {

  private static final Logger LOG = LoggerFactory.getLogger(TenantRuntime.class);

  private static final long NEVER_SEEN = -1;

  private final Ports ports;
  private final TenantExecutor executor;
  private final RandomGenerator jitter;
  private final ReconcileErrors errors;
  private final Map<GroupId, Long> terms = new HashMap<>();
  private final List<Runnable> closers = new ArrayList<>();
  private boolean started;
  private boolean closed;

  public TenantRuntime(Ports ports, TenantExecutor executor, RandomGenerator jitter) {
    this.ports = ports;
    this.executor = executor;
    this.jitter = jitter;
    this.errors = new ReconcileErrors(ports.tenant().name(), ports.counters());
  }

  public String tenant() {
    return ports.tenant().name();
  }

  public String instanceId() {
    return ports.instanceId();
  }

  public TenantExecutor executor() {
    return executor;
  }

  public Instant now() {
    return ports.clock().instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /**
   * @param urgency of the calls to API servers in a step
   */
  public <K> ReconcileQueue<K> queue(Function<K, Urgency> urgency, ReconcileQueue.Step<K> step) {
    return queue(executor, urgency, step);
  }

  /** A queue for steps that only compute, and that all other work may overtake. */
  public <K> ReconcileQueue<K> backgroundQueue(ReconcileQueue.Step<K> step) {
    return queue(executor.background(), _ -> Urgency.TELLS, step);
  }

  private <K> ReconcileQueue<K> queue(
      TenantExecutor on, Function<K, Urgency> urgency, ReconcileQueue.Step<K> step) {
    ReconcileQueue<K> queue =
        new ReconcileQueue<>((subject, each) -> loop(on, subject, each), urgency, step);
    onClose(queue::close);
    return queue;
  }

  public ReconcileLoop loop(String subject, ReconcileLoop.Step step) {
    ReconcileLoop loop = loop(executor, subject, step);
    onClose(loop::close);
    return loop;
  }

  private ReconcileLoop loop(TenantExecutor on, String subject, ReconcileLoop.Step step) {
    ReconcileLoop.Step counted =
        () -> {
          ports.counters().count(Metric.RECONCILES, Map.of());
          return step.run();
        };
    return new ReconcileLoop(on, ports.clock(), jitter, errors, subject, counted);
  }

  /** For work that is not a reconcile. A queue debounces its keys with {@code enqueueAfter}. */
  public Debouncer debouncer(Runnable task) {
    Debouncer debouncer = new Debouncer(executor, task);
    onClose(debouncer::close);
    return debouncer;
  }

  private void onClose(Runnable closer) {
    if (closed) {
      closer.run();
    } else {
      closers.add(closer);
    }
  }

  /**
   * Runs an informational write after the current task, so that the task's own requests go first.
   */
  public void report(Runnable task) {
    executor.execute(task);
  }

  /**
   * Stops all queues, loops and debouncers. Another instance runs the deployment now, so no loop
   * may start anything.
   */
  public void close() {
    closed = true;
    closers.forEach(Runnable::run);
  }

  /** Whether this instance has read the ownerships, and still runs the deployment. */
  public boolean isActive() {
    return started && !closed;
  }

  public boolean isClosed() {
    return closed;
  }

  /**
   * Permits this instance to act for groups.
   *
   * @param groups the ownerships as they were read at the start
   */
  public void start(Map<GroupId, ObservedOwnership> groups) {
    groups.forEach((group, observed) -> terms.put(group, observed.ownership().term()));
    started = true;
  }

  /** Whether this instance may act on a group, according to the ownership in the view. */
  public boolean mayActFor(GroupId group, Optional<ObservedOwnership> observed) {
    if (closed || !started) {
      return false;
    }
    boolean may =
        observed.isEmpty()
            || observed
                .get()
                .ownership()
                .isLeftTo(instanceId(), terms.getOrDefault(group, NEVER_SEEN));
    if (!may) {
      LOG.atDebug()
          .addKeyValue("tenant", tenant())
          .addKeyValue("group", group)
          .log("group is managed by another instance");
    }
    return may;
  }
}
