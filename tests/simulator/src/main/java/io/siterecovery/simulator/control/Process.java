package io.siterecovery.simulator.control;

import io.siterecovery.failover.runtime.TenantExecutor;
import io.siterecovery.platform.ApiServerClock;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/** One control plane process. It can be paused or killed at any point. */
@SuppressWarnings("AvoidCommonTypeNames") // java.lang.Process is not used here
public final class Process {

  private final String name;
  private final EventQueue agenda;
  private final RunTrace runTrace;
  private final long clockOffset;
  private final ApiServerClock clock;
  private final double clockRate;
  private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
  private boolean alive = true;
  private boolean paused;

  /**
   * @param name identifies it to other processes
   * @param clockOffset how far its clock is ahead, in microseconds
   * @param clockRate the speed of its clock relative to simulated time
   */
  Process(String name, EventQueue events, RunTrace trace, long clockOffset, double clockRate) {
    this.name = name;
    this.agenda = events;
    this.runTrace = trace;
    this.clockOffset = clockOffset;
    this.clockRate = clockRate;
    this.clock = newClock();
  }

  public String name() {
    return name;
  }

  public boolean alive() {
    return alive;
  }

  public boolean paused() {
    return paused;
  }

  EventQueue agenda() {
    return agenda;
  }

  RunTrace trace() {
    return runTrace;
  }

  /** Delivers an event to the process, deferring it while the process is paused. */
  void deliver(Runnable what) {
    if (paused) {
      backlog.add(what);
    } else if (alive) {
      what.run();
    }
  }

  public void kill() {
    if (alive) {
      runTrace.log(name, () -> "is killed");
    }
    alive = false;
    backlog.clear();
  }

  public void pause(long micros) {
    if (!paused && alive) {
      paused = true;
      runTrace.log(name, () -> "is paused for " + micros / 1000 + " ms");
      agenda.after(micros, this::resume);
    }
  }

  public void resume() {
    if (paused) {
      paused = false;
      runTrace.log(name, () -> "resumes");
      while (!paused && !backlog.isEmpty()) {
        deliver(backlog.poll());
      }
    }
  }

  TenantExecutor turns() {
    return new TenantExecutor() {
      @Override
      public void execute(Runnable work) {
        agenda.after(0, () -> deliver(() -> agenda.onThread(work)));
      }

      @Override
      public Timer after(Duration delay, Runnable work) {
        long micros = (long) (Math.max(1, delay.toMillis()) * EventQueue.MILLI / clockRate);
        boolean[] cancelled = new boolean[1];
        EventQueue.Entry entry =
            agenda.after(
                micros,
                () ->
                    deliver(() -> {
                      if (!cancelled[0]) {
                        agenda.onThread(work);
                      }
                    }));
        return () -> {
          cancelled[0] = true;
          entry.cancel();
        };
      }
    };
  }

  /** The time of the quorum cluster, as this process knows it. */
  ApiServerClock clock() {
    return clock;
  }

  /** The clock of a client of this process that has had no response yet. */
  ApiServerClock newClock() {
    LongSupplier micros = () -> (long) (agenda.micros() * clockRate);
    return new ApiServerClock(
        EventQueue.instant(0).plus(clockOffset + micros.getAsLong(), ChronoUnit.MICROS),
        () -> micros.getAsLong() * 1000);
  }
}
