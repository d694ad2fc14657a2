package io.siterecovery.simulator;

import io.siterecovery.failover.core.Decisions;
import io.siterecovery.failover.core.group.GroupDecision;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.control.Bugs;
import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.control.ProcessEnvironment;
import io.siterecovery.simulator.control.SlowProcessor;
import io.siterecovery.simulator.control.Write;
import io.siterecovery.simulator.control.WriteInterceptor;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.mutant.AlteredDecisions;
import io.siterecovery.simulator.oracle.Violation;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Counts the writes and decisions until new groups are protected. */
final class NewGroups implements WriteInterceptor {

  /** The name under which the decisions are counted. */
  static final String DECISIONS = "decisions";

  private static final long SECOND = EventQueue.SECOND;
  private static final long QUIET = 9 * SECOND;

  /** Time limit, so that a control plane that never stops writing fails the run. */
  private static final long MAX = 600 * SECOND;

  private static final long SEED = 1;

  private final EventQueue events = new EventQueue();
  private final RunTrace trace = new RunTrace(events, false);
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Layout layout;
  private final World world;
  private final ControlPlane control;
  private long lastWrite;

  /**
   * @param task CPU time of each control plane task
   */
  NewGroups(int groups, int vms, Duration task) {
    RandomSource random = new RandomSource(SEED);
    layout = Layout.unprotected(groups, vms);
    world = new World(layout, events, random.fork(), trace);
    control =
        new ControlPlane(
            events,
            random.fork(),
            trace,
            new ProcessEnvironment(world, new Network(random.fork()), this, new Counting(task)));
  }

  /** Returns the counts as the results of the outcome. */
  Outcome run() {
    for (Group group : layout.groups()) {
      ObjectKey key = new ObjectKey(ResourceKind.PROTECTION_GROUP, group.namespace(), group.name());
      world.at(World.EAST).delete(Author.ofUser("owner"), key, null);
    }
    control.start();
    until(20 * SECOND);
    counts.clear();
    lastWrite = events.micros();
    layout.groups().forEach(group -> world.writeGroup(group, group.members()));
    long latest = events.micros() + MAX;
    while (isBusy() && events.micros() < latest) {
      until(events.micros() + SECOND);
    }
    Optional<Violation> endless =
        isBusy()
            ? Optional.of(
                new Violation("NoWritesWhenIdle", "the control plane is still writing: " + counts))
            : Optional.empty();
    return new Outcome(SEED, endless, 0, lastWrite / 1e6, counts, List.of());
  }

  private boolean isBusy() {
    return events.micros() - lastWrite < QUIET;
  }

  private void until(long micros) {
    boolean more = true;
    while (more) {
      more = events.step(micros);
    }
  }

  @Override
  public Action beforeWrite(Process process, String cluster, Write write) {
    lastWrite = events.micros();
    count(cluster + " " + write.verb() + " " + write.key().kind().kind());
    return Action.GO_ON;
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  private final class Counting implements Bugs {

    private final Duration task;

    Counting(Duration task) {
      this.task = task;
    }

    @Override
    public TenantExecutor turns(TenantExecutor original) {
      return task.isZero() ? original : new SlowProcessor(original, task);
    }

    @Override
    public Decisions decisions(Decisions original) {
      return new AlteredDecisions(original) {
        @Override
        public GroupDecision group(GroupObservation observed) {
          count(DECISIONS);
          return super.group(observed);
        }
      };
    }
  }
}
