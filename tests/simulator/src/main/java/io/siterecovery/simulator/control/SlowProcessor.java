package io.siterecovery.simulator.control;

import io.siterecovery.failover.runtime.TenantExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/** Lets each task take some time before the next one begins. */
public final class SlowProcessor implements TenantExecutor {

  private final TenantExecutor turns;
  private final Duration task;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private boolean busy;

  public SlowProcessor(TenantExecutor turns, Duration task) {
    this.turns = turns;
    this.task = task;
  }

  @Override
  public void execute(Runnable work) {
    waiting.add(work);
    if (!busy) {
      busy = true;
      next();
    }
  }

  private void next() {
    Runnable work = waiting.poll();
    busy = work != null;
    if (work != null) {
      turns.after(
          task,
          () -> {
            turns.execute(this::next);
            work.run();
          });
    }
  }

  @Override
  public Timer after(Duration delay, Runnable work) {
    return turns.after(delay, () -> execute(work));
  }
}
